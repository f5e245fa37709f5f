// Form fields, and submitting: one request at a time, with its outcome shown beside the button.
import { html, render } from './dom.js';
import { sentence } from './format.js';

/** @import { Child, Children } from './dom.js' */
/** @typedef {Record<string, string>} Values the enabled fields by name, trimmed */

/** @type {(label: Child, control: HTMLElement, help?: Child) => HTMLElement} */
export function field(label, control, help) {
  control.id = `field-${control.getAttribute('name')}`;
  if (help) control.setAttribute('aria-describedby', `${control.id}-help`);
  return html('div', { class: 'field' }, html('label', { for: control.id }, label), control,
    help && html('p', { class: 'hint', id: `${control.id}-help` }, help));
}

/** @type {(name: string, attributes?: object) => HTMLInputElement} */
export const input = (name, attributes) => html('input', { name, autocomplete: 'off', dir: 'auto', ...attributes });

/** A field of the type "number" would drop the comma of "1,5". @type {(name: string, attributes?: object) => HTMLInputElement} */
export const wholeInput = (name, attributes) => input(name, { inputmode: 'numeric', pattern: '\\s*[0-9]{1,3}\\s*', title: 'A whole number', ...attributes });

/** @type {(name: string, labels: Record<string, string>, chosen?: string) => HTMLSelectElement} */
export const select = (name, labels, chosen) => html('select', { name },
  Object.entries(labels).map(([value, label]) => html('option', { value, selected: value === chosen }, label)));

/** A radio button, unless `attributes` name another type. @type {(attributes: object, label: Child, help?: string) => HTMLElement} */
export const choice = (attributes, label, help) => html('label', { class: 'choice' },
  html('input', { type: 'radio', ...attributes }), html('span', {}, label, help && html('small', {}, help)));

/** @type {(legend: string, ...children: Children) => HTMLElement} */
export const choices = (legend, ...children) => html('fieldset', {}, html('legend', {}, legend), children);

/** Fields that apply only while the field `name` has this value, or one of several with `|` between them.
 *  @type {(name: string, value: string, ...children: Children) => HTMLElement} */
export const onlyIf = (name, value, ...children) => html('fieldset', { class: 'stack', 'data-if': name, 'data-is': value }, children);

/** @param {HTMLFormElement} element @returns {Values} */
const valuesOf = (element) => Object.fromEntries([...new FormData(element)].map(([name, value]) => [name, `${value}`.trim()]));

/** @param {HTMLFormElement} element */
function showApplicable(element) {
  const sets = [...element.querySelectorAll('fieldset')];
  for (const set of [...sets, ...sets]) // Twice, since one may depend on a field in a later one.
    if (set.dataset.if) set.hidden = set.disabled = !set.dataset.is.split('|').includes(valuesOf(element)[set.dataset.if] ?? '');
}

/** A message for what was saved on this member, which changes when the group accepts it.
 *  @typedef {{isDone: () => boolean, waiting: Child, done: Child}} Pending */

/** Whether somebody has typed or chosen something that was not sent. @param {HTMLFormElement} element */
export const hasDraft = (element) => [...element.querySelectorAll('input, textarea')].some((/** @type {any} */ control) =>
  (['radio', 'checkbox'].includes(control.type) ? control.checked !== control.defaultChecked : control.value !== control.defaultValue));

/** @type {(outcome: HTMLElement, pending: Pending, signal: AbortSignal) => void} */
function followPending(outcome, { isDone, waiting, done }, signal) {
  const draw = () => {
    if (signal.aborted) return;
    render(outcome, isDone() ? done && html('p', { class: 'notice good' }, done) : html('p', { class: 'notice warn' }, waiting));
    if (!isDone() && outcome.isConnected) addEventListener('credimus:drawn', draw, { once: true });
  };
  draw();
}

/** `submit` returns a message on success, which clears the form. If it throws, or typing has gone on meanwhile, the input is kept.
 *  @type {(label: string, submit: (values: Values) => Promise<Child | Pending | void>, ...fields: Children) => HTMLFormElement} */
export function form(label, submit, ...fields) {
  const outcome = html('div', { role: 'status' });
  // A success is about what was sent, and would mislead beside a new draft.
  const element = html('form', { class: 'stack', method: 'post', onchange: () => showApplicable(element), oninput: () => outcome.querySelector('.good')?.remove() },
    fields, outcome, html('p', { class: 'submit' }, html('button', { class: 'primary' }, label)));
  let isBusy = false;
  let sending = new AbortController();
  element.onsubmit = async (event) => {
    event.preventDefault();
    if (isBusy) return;
    isBusy = true;
    sending.abort();
    sending = new AbortController();
    render(outcome, html('p', { class: 'notice' }, 'Sending…'));
    try {
      const values = valuesOf(element);
      const message = await submit(values);
      if (message instanceof Object && 'isDone' in message) followPending(outcome, message, sending.signal);
      else render(outcome, message ? html('p', { class: 'notice good' }, message) : null);
      if (JSON.stringify(values) === JSON.stringify(valuesOf(element))) element.reset();
      showApplicable(element);
    } catch (error) {
      render(outcome, html('p', { class: 'notice bad' }, sentence(error.message)));
    }
    isBusy = false;
  };
  showApplicable(element);
  return element;
}
