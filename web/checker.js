// The page of `credimus spot-check --web`: one case at a time, by keyboard. All state is the server's (src/labels/labels_cli/spot/page/spot_desk.c).
// Invariant: a key counts only while its case is on the screen, and the next case shows only after the answer is on disk.
import { FEW_CLASSES, classKeys, findClasses } from './checker_classes.js';
import { own, remember } from './checker_trail.js';
import { byId, hint, html, render, theirs } from './dom.js';

const BLANK = -1;
const NO_CLASS = -2;
const KEYBOARD = '1234567890abcdefghijklmnopqrstuvwxyz';
const KEY_NAMES = { ArrowLeft: '←', ArrowRight: '→', Escape: 'Esc', Delete: 'Del', 'Control+Enter': 'Ctrl+Enter' };
const STEPS = { ArrowDown: 1, ArrowUp: -1 };
const NO_CLASS_WORD = '(no class)';
const WRITES = ['write', 'end'];
const SHORT_TEXT = 30;
const LEAD_TEXT = 280;
const TINY_IMAGE = 128;
const LAST_LINE_PX = 24;
/** A key bounces within this time, and nobody reads a case in it. */
const BOUNCE_MS = 120;
/** Whoever presses Backspace again within this time is still erasing. */
const ERASING_MS = 1000;
const HEARTBEAT_MS = 2000;
const SILENCE_MS = 10000;
/** The server gives each tab other cases. */
const TAB = 1 + crypto.getRandomValues(new Uint32Array(1))[0];

/** The server's last reply. */
let view;
/** @type {'cases' | 'result' | 'search'} */
let mode = 'cases';
/** The last search for a case. */
let found;
let isBusy = false;
let isBeating = false;
let heartbeat = Promise.resolve();
/** The count of changes that the report on the screen has. */
let reported = 0;
/** What the last answer has replaced. @type {import('./dom.js').Child} */
let replaced = null;
/** When the field for a class was last changed, since this case came. One Backspace too many must not leave the case. */
let typedAt = -Infinity;
/** Why the command does not answer, or ''. */
let silence = '';
const work = html('div', { class: 'work' });
const nearby = html('aside', { class: 'list' });
const onward = html('div', { class: 'onward' });
/** They outlive the case, so that no letter is lost while the next one loads. */
const classField = html('input', { id: 'search', 'aria-label': 'Find a class', placeholder: 'Type a class; Enter takes the marked one', autocomplete: 'off', autocapitalize: 'off' });
const caseField = html('input', { id: 'lookup', type: 'search', 'aria-label': 'Find a case', placeholder: 'An id, a label or words of the case; then Enter', maxlength: 100 });

const number = (count) => count.toLocaleString('en');
const left = () => view.count - view.answered;
const isSample = () => view.stage === 'sample';
const fileName = (path) => html('b', {}, theirs(path.split('/').at(-1)));

// Calls.

const send = (action, body, options) => fetch(action, { method: 'POST', body: JSON.stringify({ ...body, tab: TAB }), ...options });

/** A browser can't tell a command that has stopped from a connection that is cut. */
async function ask(action, body, signal) {
  let response;
  try {
    response = await send(action, body, { signal });
    const reply = await response.json();
    silence = '';
    return reply;
  } catch (error) {
    silence = response?.status === 403 ? 'The command was started anew. Open the address that it has printed.'
      : 'The command does not answer. If the connection is cut, this page goes on when it is back. If the command has stopped, run it again, and open the new address.';
    throw error;
  }
}

async function post(action, body) {
  const reply = await ask(action, body, action === 'answer' || action === 'view' ? AbortSignal.timeout(6 * SILENCE_MS) : null);
  await Promise.all((reply.case?.cells ?? []).filter((cell) => cell.image).map(loadPicture));
  return reply;
}

async function loadPicture(cell) {
  const image = html('img', { src: cell.image, alt: 'The image to check' });
  const isThere = await new Promise((resolve) => {
    image.onload = () => resolve(true);
    image.onerror = () => resolve(false);
  });
  image.classList.toggle('tiny', image.naturalWidth < TINY_IMAGE);
  cell.picture = isThere ? image : [html('p', { class: 'missing' }, 'This is no image within the folder of --show:'), theirs(cell.text)];
}

function modeAfter(action, reply) {
  if (action === 'find') return 'search';
  const isOver = !reply.case && reply.answered === reply.count;
  return reply.stage === 'review' && (reply.stage !== view?.stage || isOver || WRITES.includes(action)) ? 'result' : 'cases';
}

/** The result is written before it shows, which also gives the tab's case back. */
async function exchange(action, body) {
  let reply = await post(action, body);
  const next = modeAfter(action, reply);
  replaced = reply.saved && body.was !== BLANK && body.was !== body.answer
    && ['You have changed ', theirs(body.subject), ' from ', showAnswer(body.was), ' to ', showAnswer(body.answer) || 'no answer', '. ',
      keyed(undefined, 'Undo', () => call('answer', { ...body, was: body.answer, answer: body.was }))];
  if (reply.saved) remember(body);
  else if (reply.error && action === 'answer') reply.error = `Your answer was not saved: ${reply.error}`;
  if (next === 'result' && !WRITES.includes(action) && !reply.error) reply = await post('write', {});
  found = reply.found ?? found;
  [view, mode] = [reply, next];
}

async function call(action, body = {}) {
  if (isBusy) return;
  isBusy = true;
  typedAt = -Infinity;
  byId('main').ariaBusy = 'true';
  const steady = new Promise((resolve) => { setTimeout(resolve, body.step ? 0 : BOUNCE_MS); });
  if (action === 'close') byId('count').textContent = view.for_group ? 'Waiting for the group…' : 'Deciding…';
  try {
    await heartbeat;
    await exchange(action, body);
    draw();
  } catch {
    if (view) view.error = 'Your last step is not confirmed, but all earlier answers are saved';
    drawAlert();
  }
  await steady;
  isBusy = false;
  byId('main').ariaBusy = 'false';
}

/** Keeps this tab's case its own, and shows the other tabs' progress. A tab that waits takes the first case that is given back. */
async function beat() {
  if (isBusy || !view || view.ended) return;
  isBeating = true;
  const [action, body] = mode !== 'cases' ? ['wait', {}] : ['view', view.case ? { stage: view.stage, place: view.place } : {}];
  const reply = await ask(action, body, AbortSignal.timeout(SILENCE_MS)).catch(() => null);
  isBeating = false;
  if (isBusy) return;
  drawAlert();
  if (!reply) return;
  const isIdle = mode === 'cases' && !view.case;
  if (reply.stage !== view.stage || (isIdle && (reply.case || reply.answered !== view.answered || reply.working !== view.working))) {
    setTimeout(() => call('view'));
    return;
  }
  Object.assign(view, { answered: reply.answered, others: reply.others, changes: reply.changes, nearby: reply.nearby });
  drawProgress();
}

const go = (place, step) => call('view', { stage: view.stage, place: Math.max(place, 0), step });
/** This tab's answers, newest last. Going back walks up from the case that it came to. */
function trail() {
  const answers = own(view.stage);
  const at = mode === 'cases' && view.case ? answers.findIndex(({ place }) => place === view.place) : -1;
  return at < 0 ? answers : answers.slice(0, at);
}
const goBack = () => go(trail().at(-1).place);
const find = () => call('find', { words: caseField.value });

function give(answer) {
  if (isBusy) return;
  const typed = classField.value.trim() !== '';
  classField.value = '';
  if (!matchMedia('(pointer: coarse)').matches) classField.blur(); // A phone would put its keyboard away.
  call('answer', { stage: view.stage, place: view.place, subject: view.case.subject, was: view.case.answer, answer, typed });
}

// Views.

/** Every key is that of a button on the screen. The second half of a double click would answer the next case. */
const keyed = (key, label, act, attributes = {}) => html('button', { type: 'button', 'data-key': key, onclick: ({ detail }) => detail > 1 || act(), ...attributes },
  key && html('kbd', {}, KEY_NAMES[key] ?? key), label);

const showAnswer = (answer) => answer !== BLANK && html('span', { class: 'chip' }, theirs(view.classes[answer] ?? 'no class'));
/** What the table has for a case, and whose that is. */
const showLabel = ({ answer, origin }) => (answer !== BLANK ? ['reviewed ', showAnswer(answer)]
  : origin ? [origin.checked ? 'checked ' : 'verdict ', showAnswer(origin.label < 0 ? NO_CLASS : origin.label)] : 'undecided');
/** Whoever has typed a wrong name presses Backspace once for each letter, and must stay with that case. */
const isAtTypedAnswer = () => Boolean(view.case) && own(view.stage).some(({ place, typed }) => typed && place === view.place);
/** It names the answer, so that a slip is seen at once. */
const showWayBack = () => keyed(isAtTypedAnswer() ? undefined : 'Backspace', ['Last answer', showAnswer(trail().at(-1)?.answer ?? BLANK)], goBack, { disabled: trail().length === 0 });

function markMore() {
  const content = byId('content');
  if (content) byId('more').hidden = content.scrollHeight - content.scrollTop - content.clientHeight < LAST_LINE_PX;
}

function showCells() {
  const cells = view.case.cells.filter((cell) => cell.text.trim());
  if (view.case.cells.length === 0) cells.push({ name: 'id (give --show to see more)', text: view.case.subject });
  if (cells.length === 0) return hint('This case is empty.');
  const longest = Math.max(...cells.map((cell) => (cell.picture ? Infinity : cell.text.length)));
  const hasLead = longest <= LEAD_TEXT && cells.filter(({ text }) => text.length > SHORT_TEXT).length <= 1;
  const sizeOf = ({ text }) => (hasLead && text.length === longest ? 'lead' : text.length > SHORT_TEXT && 'long');
  return html('dl', {}, cells.map((cell) => html('div', { class: cell.picture ? 'picture' : sizeOf(cell) },
    html('dt', {}, theirs(cell.name)), html('dd', { dir: 'auto' }, cell.picture ?? cell.text))));
}

/** A tap on a button leaves the focus in the field. */
const keepTyping = (event) => { if (document.activeElement === classField) event.preventDefault(); };

function showClasses() {
  const keys = classKeys(view.classes);
  const isMany = view.classes.length > FEW_CLASSES;
  const buttons = view.classes.map((name, c) => keyed(keys[c], theirs(name), () => give(c), { 'aria-pressed': String(view.case.answer === c) }));
  const order = [...buttons.keys()].sort((a, b) => (keys.every(Boolean) ? KEYBOARD.indexOf(keys[a]) - KEYBOARD.indexOf(keys[b]) : 0));
  const list = html('div', { class: isMany ? 'classes many' : 'classes', role: 'group', 'aria-label': 'Classes', onmousedown: keepTyping });
  let [shown, marked] = [order, 0];
  const mark = () => buttons.forEach((button, c) => button.classList.toggle('marked', shown !== order && c === shown[marked]));
  classField.classList.toggle('spare', !isMany && keys.every(Boolean));
  classField.oninput = (event) => {
    if (event) typedAt = performance.now();
    [shown, marked] = [classField.value.trim() ? findClasses(view.classes, classField.value) : order, 0];
    // The list keeps its height, or the field above it would move.
    if (shown !== order && list.isConnected) list.style.height ||= `${list.getBoundingClientRect().height}px`;
    list.replaceChildren(...shown.map((c) => buttons[c]), shown.length === 0 ? hint('No class has these words. Esc clears them.') : '');
    mark();
  };
  classField.onkeydown = (event) => {
    const { key, repeat, isComposing } = event;
    if (key === 'Escape') {
      event.stopPropagation();
      [classField.value, typedAt] = ['', -Infinity];
      classField.blur();
      draw();
    } else if (key === 'Enter' && !repeat && !isComposing && shown !== order) {
      (buttons[shown[marked]] ?? (classField.value.trim() === '?' ? work.querySelector('[data-key="?"]') : null))?.click();
    } else if (STEPS[key] && shown !== order && shown.length > 0) {
      event.preventDefault();
      marked = Math.max(0, Math.min(shown.length - 1, marked + STEPS[key]));
      mark();
      buttons[shown[marked]].scrollIntoView({ block: 'nearest' });
    }
  };
  list.append(...order.map((c) => buttons[c]));
  return [classField, list];
}

function showTools() {
  const { answer, origin } = view.case;
  return html('div', { class: 'tools', onmousedown: keepTyping },
    !origin && [showWayBack(), keyed('ArrowLeft', 'Previous', () => go(view.place - 1, -1)), keyed('ArrowRight', 'Next', () => go(view.place + 1, 1))],
    answer !== BLANK && keyed('Delete', origin ? 'Back to the verdict' : 'Clear', () => give(BLANK)),
    !view.needs_classes && !origin?.checked && keyed('?', 'No class fits', () => give(NO_CLASS), { 'aria-pressed': String(answer === NO_CLASS) }),
    origin ? keyed('Escape', 'Search', find) : isSample() ? left() === 0 && keyed('Escape', 'Done', () => call('view')) : keyed('Escape', 'Result', () => call('write')));
}

/** Nobody should replace an answer without knowing that there is one, or whose it is. */
function showStanding() {
  const { answer } = view.case;
  const isOwn = own(view.stage).some((it) => it.place === view.place && it.answer === answer);
  return answer !== BLANK && html('p', { id: 'standing' }, isOwn ? 'You have answered ' : 'Another tab, or an earlier run, has answered ', showAnswer(answer), '. A new answer replaces that.');
}

function showCase() {
  const { subject, origin, taken } = view.case;
  return [
    html('section', { class: 'card' },
      html('div', { class: 'title' }, html('h1', {}, origin ? ['Label: ', showLabel(view.case)] : `Case ${number(view.place + 1)} of ${number(view.count)}`),
        hint(taken && 'Open in another tab · ', 'id ', html('span', { id: 'subject' }, theirs(subject)), view.case.number && ` · number ${view.case.number} in the topic`)),
      showStanding(),
      html('div', { id: 'content', class: 'content', tabindex: 0, onscroll: markMore }, showCells()),
      html('p', { id: 'more', class: 'hint' }, html('kbd', {}, '↓'), 'There is more below')),
    origin?.checked ? hint('The sample is closed, so this answer can\'t be changed.') : showClasses(),
    showTools(),
  ];
}

/** The arrows lead from the field through the hits, and back. */
function moveAmongHits(event) {
  if (!STEPS[event.key]) return;
  const stops = [caseField, ...byId('found').querySelectorAll('button')];
  event.preventDefault();
  stops[stops.indexOf(document.activeElement) + STEPS[event.key]]?.focus();
}

function showSearch() {
  caseField.onkeydown = ({ key, isComposing }) => {
    if (key === 'Enter' && !isComposing) find();
    if (key === 'Escape') call('write');
  };
  const rows = found.cases.map((it) => html('button', { type: 'button', onclick: () => go(it.place) },
    html('span', { class: 'place' }, theirs(it.subject)), theirs(it.text === it.subject ? '' : it.text), html('span', { class: 'label' }, showLabel(it))));
  return [
    html('div', { class: 'onward' }, html('h1', {}, 'Look up a case')), caseField,
    html('section', { id: 'found', class: 'card list' }, rows, found.more && hint('There are more. Add a word.'),
      rows.length === 0 && hint(caseField.value.trim() ? 'No case has all of these words.' : 'Find any case of the table, to see its label or to correct its verdict.')),
    html('div', { class: 'tools' }, keyed('Escape', 'Result', () => call('write')), keyed(undefined, 'Cases that fit no class', () => {
      caseField.value = NO_CLASS_WORD;
      find();
    })),
  ];
}

const showNearby = () => [html('h2', {}, 'Answers'),
  view.nearby.map(({ place, text, answer }) => html('button', { type: 'button', onclick: () => go(place), 'aria-current': place === view.place && 'true' },
    html('span', { class: 'place' }, number(place + 1)), theirs(text), showAnswer(answer))),
  hint('Each answer is saved at once in ', fileName(view.sheet), '.'),
  isSample() && hint('The predictions are hidden, so that they can\'t sway you.', !view.needs_classes && ' If no class fits, that counts as the models\' mistake.')];

const showPause = (title, ...children) => html('section', { class: 'card pause' }, html('h1', {}, title), children);

/** No key that answers a case can close the sample. */
const showClosing = () => showPause(`All ${number(view.count)} cases are answered`,
  html('p', {}, view.for_group && 'Closing the sample signs your answers and sends them to the group. ',
    'Once the sample is closed, its answers can\'t be changed. Answers that lean towards the result would void the bound on errors.'),
  view.working > 0 && html('p', { id: 'standing' }, 'Another tab has a case open, and may be mending its answer. You can close the sample when it has left that case.'),
  keyed('Control+Enter', 'Close the sample and see the result', () => call('close'), { class: 'primary', disabled: view.working > 0 }),
  html('div', { class: 'tools' }, showWayBack(), keyed('ArrowLeft', 'Look through them', () => go(view.count - 1))));

const showWaiting = () => showPause('Other tabs have the last cases', html('p', {}, 'This tab goes on as soon as they are answered, or one of those tabs is closed.'),
  html('div', { class: 'tools' }, showWayBack(), !isSample() && keyed('Escape', 'Result', () => call('write'))));

const showFiles = () => ['The table is in ', fileName(view.table), view.report && [', and the report in ', fileName(view.report)], '.'];

const showOnward = () => [
  html('div', {}, html('h1', {}, left() > 0 ? `${number(left())} undecided ${left() === 1 ? 'case is' : 'cases are'} left for you` : 'No undecided case is left'),
    view.changes !== reported ? hint('The report below lacks the latest answers of other tabs.') : view.written && hint(showFiles())),
  view.changes !== reported && keyed('r', 'Update it', () => call('write')),
  keyed('/', 'Look up a case', find),
  left() > 0 ? [keyed('q', 'Stop for now', () => call('end')), keyed('Enter', 'Answer them', () => call('view'), { class: 'primary' })]
    : [trail().length > 0 && keyed('Backspace', 'Last answer', goBack), keyed('Enter', 'Finish', () => call('end'), { class: 'primary' })]];

/** All that other tabs can change. */
function drawProgress() {
  byId('count').replaceChildren(html('b', {}, number(left())), ` left of ${number(view.count)}`, view.others > 0 ? ` · ${view.others + 1} tabs` : '');
  byId('progress').value = view.count > 0 ? view.answered / view.count : 1;
  nearby.hidden = mode !== 'cases' || view.ended || Boolean(view.case?.origin);
  render(nearby, !nearby.hidden && showNearby());
  render(onward, mode === 'result' && showOnward());
}

function drawAlert() {
  byId('alert').textContent = [view?.error && `${view.error[0].toUpperCase()}${view.error.slice(1)}.`, silence].filter(Boolean).join(' ');
}

function drawHeader() {
  const current = isSample() ? 0 : mode !== 'cases' || view.case?.origin ? 1 : 2;
  const steps = { [isSample() ? '1. Sample' : '✓ Sample']: isSample() && 'view', '2. Result': !isSample() && 'write', '3. Undecided cases': !isSample() && left() > 0 && 'view' };
  byId('steps').replaceChildren(...Object.entries(steps).map(([name, action], step) =>
    html('button', { type: 'button', disabled: !action || view.ended, onclick: () => call(action), 'aria-current': step === current && 'step' }, name)));
  document.title = `Spot check of ${view.name}`;
  byId('name').replaceChildren(theirs(view.name));
  drawAlert();
  render(byId('replaced'), replaced);
  byId('notice').replaceChildren(...(view.missing_images && own(view.stage).length === 0 ? ['Before you begin, mend the ', theirs(view.missing_images), '.'] : []));
}

function showWork() {
  if (view.ended) {
    return showPause('Everything is saved', html('p', {}, showFiles()),
      hint(view.others > 0 ? 'You can close this tab. The command goes on for the other tabs.' : 'You can close this tab. The same command opens the page again.'));
  }
  if (mode !== 'cases') return mode === 'result' ? [onward, html('iframe', { id: 'report', src: 'report', title: 'The report' })] : showSearch();
  return view.case ? showCase() : left() > 0 ? showWaiting() : showClosing();
}

/** The field for a class stays in the document, since a phone puts its keyboard away otherwise. */
function drawWork() {
  /** @type {any[]} */
  const parts = [showWork()].flat(Infinity).filter(Boolean);
  const at = classField.isConnected ? parts.indexOf(classField) : -1;
  if (at < 0) return work.replaceChildren(...parts);
  for (const old of [...work.children]) if (old !== classField) old.remove();
  classField.before(...parts.slice(0, at));
  return classField.after(...parts.slice(at + 1));
}

function draw() {
  reported = view.changes;
  if (!work.isConnected) byId('main').replaceChildren(work, nearby);
  drawHeader();
  drawWork();
  drawProgress();
  const isTyping = classField.isConnected && (classField.value !== '' || document.activeElement === classField);
  if (isTyping) classField.oninput(null);
  (byId('lookup') ?? (isTyping ? classField : byId('content')) ?? byId('main')).focus({ preventScroll: true });
  markMore();
  // With the focus, the report scrolls by keyboard, and it passes the other keys on.
  byId('report')?.addEventListener('load', ({ target }) => {
    target.contentDocument?.addEventListener('keydown', press);
    target.contentWindow.focus();
  });
}

/** While the field for a class is empty, the keys work in it too. */
function isForField({ key, target }) {
  const isTyping = target === classField ? classField.value.trim() !== '' : target === caseField;
  return isTyping || (key === 'Backspace' && performance.now() < typedAt + ERASING_MS) || (key === 'Enter' && target.matches('input, button'));
}

/** Null for a key of the browser. */
function keyOf({ key, ctrlKey, metaKey, altKey }) {
  if (ctrlKey || metaKey) return key === 'Enter' ? 'Control+Enter' : null;
  return altKey ? null : key;
}

/** A letter that is no key begins a class's name. */
function press(event) {
  const key = keyOf(event);
  if (mode === 'search') moveAmongHits(event);
  if (!key || isForField({ key, target: event.target })) return;
  const buttons = [...byId('main').querySelectorAll('[data-key]')];
  const [button] = [key, key.toLowerCase()].flatMap((name) => buttons.filter(({ dataset }) => dataset.key === name));
  if (button || key === '/') event.preventDefault();
  if (!button && /^\S$/u.test(key)) byId('search')?.focus();
  if (!event.repeat || key.startsWith('Arrow')) button?.click();
}

document.addEventListener('keydown', press);
addEventListener('resize', markMore);
addEventListener('pagehide', () => send('leave', {}, { keepalive: true }));
setInterval(() => { if (!isBeating) heartbeat = beat(); }, HEARTBEAT_MS);
call('view');
