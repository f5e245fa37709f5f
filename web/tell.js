// Adding evidence to a question or a topic, in the name of the member that serves the page.
import { card, folded, hint, html, render, theirs } from './dom.js';
import { choice, choices, field, form, hasDraft, input, onlyIf, select } from './form.js';
import { group, isAccepted, nameOf, write } from './group.js';
import { hasTotals, readWritten } from './model.js';
import { mayWrite, signInPrompt } from './session.js';

/** @import { Question, Report } from './model.js' */
/** @import { Values } from './form.js' */
/** A question, or a topic, for which the form asks for the subject.
 *  @typedef {Pick<Question, 'hypotheses' | 'isOpen' | 'topic'> & Partial<Pick<Question, 'question' | 'subject' | 'number'>> & {mode: string}} Target */

const SUGGESTIONS_MAX = 20;
const STRENGTHS = { 2: 'Weak: 2 to 1', 4: 'Moderate: 4 to 1', 10: 'Strong: 10 to 1', 100: 'Very strong: 100 to 1', 1000: 'Overwhelming: 1,000 to 1' };

/** A comma may part decimals, thousands or two numbers, and a browser's own field for numbers drops it. @param {string} text */
function numberOf(text) {
  const plain = text.replace('−', '-').replace(/^\+/, '');
  if (/^-?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(plain)) return plain.replace(/^(-?)\./, (_, sign) => `${sign}0.`).replace(/\.(?!\d)/, '');
  throw new Error(`“${text}” is not one number. Write it like -1250.5, with a point before the decimals and no comma`);
}

/** A billionth of a nat changes nothing, so those are always rounded. @type {(question: Target, values: Values) => object} */
function tellClaim({ number, hypotheses }, values) {
  if (number) return { value: numberOf(values.value), round: Boolean(values.round) };
  if (values.exact) return { loglik: hypotheses.map((_, i) => numberOf(values[`loglik-${i}`])), round: true };
  return { loglik: hypotheses.map((_, i) => (`${i}` === values.favours ? Math.log(Number(values.strength)).toFixed(9) : '0')) };
}

/** @type {(question: Target, values: Values) => Promise<string | import('./form.js').Pending>} */
async function submitTell(question, values) {
  if (!values.observation) throw new Error('Give the observation a name');
  const about = question.topic ? { topic: question.topic, subject: question.subject ?? values.subject } : { question: question.question };
  const written = readWritten(await write('/v1/evidence', {
    ...about, observation: values.observation, content: values.content || undefined, ...tellClaim(question, values),
  }).catch((error) => {
    throw error.problem === 'TOO_FINE' ? new Error('The value has more decimals than this question takes. Shorten it, or choose “Round it”') : error;
  }));
  const problem = written.refusals?.[0]?.detail ?? written.warning;
  if (problem) throw new Error(`Your report was recorded but does not count: ${problem}`);
  const name = () => html('q', {}, theirs(values.observation));
  if (written.duplicate && isAccepted(written)) return 'You had already sent this report, so nothing changed.';
  return {
    isDone: () => isAccepted(written), done: ['Your report was added: ', name(), '.'],
    waiting: ['Your report ', name(), ' is saved on this member. The group has not accepted it yet, and you need not send it again.'],
  };
}

/** @param {Target} question */
const hypothesisFields = ({ hypotheses }) => [
  onlyIf('exact', '',
    choices('What does it point to?', hypotheses.map((name, value) => choice({ name: 'favours', value, required: true }, theirs(name))),
      choice({ name: 'favours', value: 'none' }, 'Can’t say')),
    field('How strong is it?', select('strength', STRENGTHS, '4'), 'How much more likely you would be to see this if that answer were true.')),
  onlyIf('exact', 'on', hint('For each answer, the log-likelihood of what you saw, in nats. The highest is the one that it points to.'),
    hypotheses.map((name, i) => field(['Log-likelihood if ', html('q', {}, theirs(name))], input(`loglik-${i}`, { required: true })))),
];

/** @param {Target} question */
const numberFields = ({ number }) => [field(['Value', number.unit && [' in ', theirs(number.unit)]], input('value', { required: true })),
  choice({ type: 'checkbox', name: 'round' }, 'Round it', 'If it has more decimals than the question takes.')];

/** @param {Target} question */
function tellForm(question) {
  const { number, mode } = question;
  return form('Add evidence', (values) => submitTell(question, values),
    !question.question && field('Subject', input('subject', { required: true, maxlength: 400 }), 'An address, domain, URL or hash, in any spelling.'),
    field('Observation', input('observation', { required: true, maxlength: 128, list: !hasTotals(mode) && 'observations' }),
      hasTotals(mode) ? 'A short name for what you saw, such as “scan of 1 March”.' : 'Use exactly the same name as the other members. It counts once enough of them report on it.'),
    number ? numberFields(question) : hypothesisFields(question),
    folded('More options', field('Supporting notes', html('textarea', { name: 'content', rows: 3, dir: 'auto' }), 'Shared with all members.'),
      !number && choice({ type: 'checkbox', name: 'exact' }, 'Enter exact numbers')));
}

/** The form is built once, so live updates leave what is being typed alone. */
export function tellCard() {
  const intro = html('div', { class: 'stack' });
  const suggestions = html('datalist', { id: 'observations' });
  const element = card('tell', 'Add evidence', intro, suggestions);
  /** @type {HTMLFormElement} */
  let fields;
  /** @type {(question: Target, reports: Report[]) => void} */
  function draw(question, reports) {
    if (question.isOpen) fields ??= element.appendChild(tellForm(question));
    element.hidden = !fields;
    if (!fields) return;
    fields.hidden = !mayWrite();
    const isStranded = !question.isOpen && hasDraft(fields);
    fields.classList.toggle('closed', !question.isOpen && !isStranded);
    fields.querySelector('.submit').toggleAttribute('hidden', isStranded);
    const invitation = mayWrite() ? hint('You are reporting as ', theirs(nameOf(group.status)), '.') : signInPrompt('add evidence');
    render(intro, question.isOpen ? invitation : !isStranded ? hint('This question has now closed.')
      : html('p', { class: 'notice warn' }, 'This question has now closed, so the draft below can’t be sent. It stays here for you to copy.'));
    const names = new Set([...reports].sort((a, b) => b.wall_us - a.wall_us).map(({ observation }) => observation));
    render(suggestions, [...names].slice(0, SUGGESTIONS_MAX).map((value) => html('option', { value })));
  }
  return { element, draw };
}
