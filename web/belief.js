// A question's belief in words: the answer, its basis, and what is missing.
import { hint, html, theirList, theirs } from './dom.js';
import { durationOf, figure, leadOdds, plural, probability, sentence, timeOf } from './format.js';
import { group, memory, nameOf } from './group.js';

/** @import { Finding, Question } from './model.js' */

/** @type {(question: Question, value: string) => HTMLElement} */
export const amount = ({ number }, value) => theirs(number.unit ? `${value} ${number.unit}` : value);

/** Whether the evidence puts one hypothesis ahead. @param {Question} question */
export const hasLeader = ({ contributors, log_odds_quanta: logOdds, top, outcome }) =>
  top >= 0 && (outcome !== null || (contributors > 0 && logOdds.lastIndexOf(logOdds[top]) === top));

/** In nats: over the runner-up or, beside a promise, over all other answers together. @param {Question} question */
export const leadOf = ({ log_odds_quanta: logOdds, top, promise }) => (promise?.lead_quanta ?? logOdds[top] - Math.max(...logOdds.filter((_, i) => i !== top))) / 1e9;

/** @param {Question} question */
const isOfList = ({ topic, mode }) => topic !== null && mode === 'pool';

/** The class of a hypothesis that puts something on a block list or keeps it off; otherwise null.
 *  @type {(question: Question, index: number) => string | null} */
export function toneOf(question, index) {
  if (!isOfList(question) && question.hypotheses[0] !== 'malicious') return null;
  return index === 0 ? 'threat' : 'clear';
}

/** Each tone has a shape as well as a colour. @type {(question: Question, index: number) => HTMLElement} */
export const hypothesisOf = (question, index) =>
  html('span', { class: toneOf(question, index) && `sign ${toneOf(question, index)}` }, theirs(question.hypotheses[index]));

/** @param {Question} question */
export const leaderTone = (question) => (question.status === 'decided' && toneOf(question, question.top)) || question.status;

/** Leads back to the list as it was left. */
export const backToList = () => html('a', { class: 'back', href: memory.list }, '← Questions');

/** @param {Question} question */
function verdictOf(question) {
  const index = question.hypotheses.indexOf(question.outcome);
  return index < 0 ? theirs(question.outcome) : hypothesisOf(question, index);
}

/** The answer in a few words. @param {Question} question */
export function answerOf(question) {
  const { number, outcome, hypotheses, top, contributors, isOpen } = question;
  const soft = (text) => html('span', { class: 'soft' }, text);
  if (outcome !== null) return html('strong', {}, number ? amount(question, outcome) : verdictOf(question));
  if (number?.value) return [soft('About '), amount(question, number.value)];
  if (hasLeader(question)) return [soft(isOpen ? 'Leaning ' : 'Leaned '), theirs(hypotheses[top])];
  if (contributors > 0 && !question.promise && !question.isCase) return soft('Evenly split');
  if (isOpen && question.standing?.since_us > 0) return soft('No current answer');
  return soft(isOpen ? 'No answer yet' : 'No answer');
}

/** @param {Question} question */
export function statusChip(question) {
  const { status, finality, standing, disputed, top } = question;
  const chip = (tone, label) => html('span', { class: `chip ${tone}` }, label);
  if (disputed) return chip('warn', 'Disputed');
  if (status === 'open') return chip('open', standing?.since_us > 0 ? 'Lapsed' : 'Open');
  if (finality === 'provisional') return chip('warn', 'Provisional');
  if (status !== 'decided') return chip('', 'Undecided');
  if (isOfList(question)) return top === 0 ? chip('threat', 'Listed') : chip('clear', 'Cleared');
  return chip(toneOf(question, top) ?? 'good', 'Decided');
}

/** @param {Finding} finding */
export const witnessCount = ({ witnesses, witnesses_wanted: wanted }) => `${witnesses}${witnesses > wanted ? ', more than' : ' of'} the ${wanted} that it takes`;

/** @param {Finding} finding */
function objectionOf({ standing, objected_by: objectors, held_by: holder }) {
  const who = [theirList(objectors.map(nameOf)), objectors.length === 1 ? ' objects' : ' object'];
  if (standing === 'listed') return html('p', { class: 'notice' }, who, ', but that is overruled by further witnesses, or beyond the budget for objections.');
  if (standing === 'unlisted') return html('p', {}, who, '.');
  return html('p', { class: 'notice warn' }, html('strong', {}, 'Disputed. '), 'It would be listed without the members who object: ',
    theirList(objectors.map(nameOf)), '.', holder && objectors.length > 1 && [' It takes a place in the budget of ', theirs(holder), '.']);
}

/** What stands in for odds in a list. One dot for each member that reports the subject, or would still have to. @param {Finding} finding */
export function witnessesOf(finding) {
  const { standing, witnesses, witnesses_wanted: wanted, witnessed_by: names, objected_by: objectors } = finding;
  const dots = Array.from({ length: Math.min(group.members.length, Math.max(witnesses, wanted)) }, (_, i) => html('i', { class: i >= witnesses && 'silent' }));
  return [
    html('div', { class: 'margin witnesses' }, html('span', { class: 'dots', 'aria-hidden': 'true' }, dots),
      html('p', {}, 'Reported by members: ', html('strong', {}, witnessCount(finding)), names.length > 0 && [' (', theirList(names.map(nameOf)), ')'], '.')),
    objectors.length > 0 ? objectionOf(finding) : witnesses >= wanted && standing === 'unlisted' && hint('Their reports are too weak for the topic’s terms.')];
}

/** The member's sentence on a lead is for the command line. @type {(question: Question, lack: Question['lacks'][0]) => string} */
export function lackSentence(question, { what, needs, detail }) {
  if (what !== 'lead') return sentence(detail);
  const lead = hasLeader(question) && leadOf(question) > 0 ? `The lead is ${leadOdds(leadOf(question))}` : 'No answer leads yet';
  return `${lead}, and a verdict takes ${figure(Math.round(100 * needs) / 100)} to 1.`;
}

/** @type {(question: Question, ways?: import('./dom.js').Children) => import('./dom.js').Child} */
export function whatIsMissing(question, ways = []) {
  const { lacks, status } = question;
  if (status === 'undecided') return html('p', { class: 'notice' }, 'This question closed before there was enough evidence for a verdict.');
  return lacks.length > 0 && html('div', { class: 'notice open', id: 'lacks' }, html('strong', {}, 'Still needed for a verdict'),
    html('ul', {}, [...lacks.map((lack) => lackSentence(question, lack)), ...ways].map((line) => line && html('li', {}, line))));
}

/** @param {Question} question */
export const roundWait = ({ round }) => round && html('p', { class: 'notice' }, `Waiting for ${round.step === 'opening' ? 'the opened ballots of ' : ''}`,
  theirList(round.awaited.map(({ name }) => name)), round.until_us ? `, until ${timeOf(round.until_us / 1000)}.` : '.');

/** What a closed family makes of the question. @param {Question} question */
export function calibratedLabel({ calibrated }) {
  if (!calibrated) return null;
  const { label, probability: share, decided } = calibrated;
  return ['Calibrated label: ', html('strong', {}, theirs(label)), `, ${probability(share)}, ${decided ? 'decided' : 'undecided'}.`];
}

/** How much evidence there is and, for a standing question, how long it lasts. @param {Question} question */
export function basisOf({ contributors, items, standing, status, topic, mode, promise }) {
  const basis = contributors > 0 && `${contributors} of ${promise?.members ?? group.members.length} members contributed, with ${plural(items, 'report')} in all. `;
  if (!standing || (topic && mode !== 'pool')) return hint(basis);
  const since = timeOf(standing.since_us / 1000);
  let life = standing.since_us > 0 ? `The last verdict lapsed at ${since}.` : 'This question will stay open after its verdict.';
  if (status === 'decided') life = `This verdict has stood since ${since}, and new evidence can change it.`;
  if (standing.closed) life = `This question was open until ${since}.`;
  return hint(basis, life, standing.lifetime !== null && ` Evidence counts for ${durationOf(standing.lifetime)}.`);
}

/** Evidence that does not count, and why. @param {Question} question */
export function uncounted({ notes, items, in_vain: inVain }) {
  const self = () => theirs(nameOf(group.status));
  const more = inVain - notes.filter(({ kind }) => kind === 'refused').length;
  const lines = notes.map(({ observation, text }) => (observation === null ? [`${plural(items, 'report')} received. ${sentence(text)}`]
    : [self(), '’s report on ', html('q', {}, theirs(observation)), `: ${text}.`]));
  if (more > 0) lines.push([`${plural(more, 'more report')} from `, self(), ' did not count.']);
  return lines.length > 0 && html('div', { class: 'notice warn', id: 'uncounted' }, html('strong', {}, 'Not counted'),
    html('ul', {}, lines.map((line) => html('li', {}, line))));
}
