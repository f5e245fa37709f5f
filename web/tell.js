// Adding evidence to a question or a topic, in the name of the member that serves the page.
import { card, folded, hint, html, render, theirList, theirs } from './dom.js';
import { choice, choices, field, form, input, onlyIf, select } from './form.js';
import { group, nameOf, want } from './group.js';
import { hasTotals, readWritten } from './model.js';
import { post } from './net.js';
import { mayWrite, signInPrompt } from './session.js';

/** @import { Question, Report } from './model.js' */
/** @import { Values } from './form.js' */
/** A question, or a topic, for which the form asks for the subject.
 *  @typedef {Pick<Question, 'hypotheses' | 'isOpen' | 'topic'> & Partial<Pick<Question, 'question' | 'subject' | 'number'>> & {mode: string}} Target */

const SUGGESTIONS_MAX = 20;
const STRENGTHS = { 2: 'Weak: 2 to 1', 4: 'Moderate: 4 to 1', 10: 'Strong: 10 to 1', 100: 'Very strong: 100 to 1', 1000: 'Overwhelming: 1,000 to 1' };

/** @type {(question: Target, values: Values) => object} */
function tellClaim({ number, hypotheses }, { value, loglik, favours, strength }) {
  if (number) return { value };
  if (loglik !== undefined) return { loglik: loglik.split(/[\s,]+/) };
  return { loglik: hypotheses.map((_, i) => (`${i}` === favours ? Math.log(Number(strength)).toFixed(9) : '0')) };
}

/** @type {(question: Target, values: Values) => Promise<string>} */
async function submitTell(question, values) {
  if (!values.observation) throw new Error('Give the observation a name');
  const about = question.topic ? { topic: question.topic, subject: question.subject ?? values.subject } : { question: question.question };
  const { ack, duplicate, warning, refusals } = readWritten(await post('/v1/evidence', {
    ...about, observation: values.observation, content: values.content || undefined, ...tellClaim(question, values),
  }));
  want('refresh');
  const problem = refusals?.[0]?.detail ?? warning;
  if (problem) throw new Error(`Your report was recorded but does not count: ${problem}`);
  if (duplicate) return 'You had already sent this report, so nothing changed.';
  return ack === 'committed' || ack === 'final' ? 'Your report was added.' : 'Your report is saved on this member. The group has not accepted it yet.';
}

/** @param {Target} question */
const hypothesisFields = ({ hypotheses }) => [
  onlyIf('exact', '',
    choices('What does it point to?', hypotheses.map((name, value) => choice({ name: 'favours', value, required: true }, theirs(name))),
      choice({ name: 'favours', value: 'none' }, 'Can’t say')),
    field('How strong is it?', select('strength', STRENGTHS, '4'), 'How much more likely you would be to see this if that answer were true.')),
  onlyIf('exact', 'on', field('Log-likelihoods', input('loglik', { required: true }), ['In nats, one for each of: ', theirList(hypotheses)])),
];

/** @param {Target} question */
function tellForm(question) {
  const { number, mode } = question;
  return form('Add evidence', (values) => submitTell(question, values),
    !question.question && field('Subject', input('subject', { required: true, maxlength: 400 }), 'An address, domain, URL or hash, in any spelling.'),
    field('Observation', input('observation', { required: true, maxlength: 128, list: !hasTotals(mode) && 'observations' }),
      hasTotals(mode) ? 'A short name for what you saw, such as “scan of 1 March”.' : 'Use exactly the same name as the other members. It counts once enough of them report on it.'),
    number ? field(['Value', number.unit && [' in ', theirs(number.unit)]], input('value', { type: 'number', step: 'any', required: true })) : hypothesisFields(question),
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
    fields.classList.toggle('closed', !question.isOpen);
    const invitation = mayWrite() ? hint('You are reporting as ', theirs(nameOf(group.status)), '.') : signInPrompt('add evidence');
    render(intro, question.isOpen ? invitation : hint('This question has now closed.'));
    const names = new Set([...reports].sort((a, b) => b.wall_us - a.wall_us).map(({ observation }) => observation));
    render(suggestions, [...names].slice(0, SUGGESTIONS_MAX).map((value) => html('option', { value })));
  }
  return { element, draw };
}
