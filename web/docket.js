// A calibrated jury seals more cases than anybody reads. This shows a few at a time: as the member lists them, or as a table's
// certificate proves them.
import { boundNote, contradicts, exact, reached } from './case.js';
import { requestedCard } from './certified.js';
import { folded, hint, html, table, theirs } from './dom.js';
import { certifiedRecord } from './earned.js';
import { field, form, input } from './form.js';
import { figure, plural, timeOf } from './format.js';
import * as is from './model.js';
import { readJson } from './net.js';
import './rows.js';
import { fetchAndCheck, signedCheck } from './trust.js';

const readCases = is.object({
  sealed: is.count, kept_after: is.count, more: is.isTrue,
  cases: is.listOf(is.object({ number: is.count, question: is.questionId, subject: is.text, outcome: is.maybe(is.text), odds: is.count, time: is.time, decided_so_far: is.count, ballots: is.ballots }), is.PAGE_MAX),
});
/** @typedef {ReturnType<typeof readCases>['cases'][0]} Case */

const ROWS_SHOWN = 25;
const CASES_VERIFIED = 20000; // A browser hashes one row after another.

/** @type {(topic: string, query: string) => Promise<ReturnType<typeof readCases>>} */
export const loadCases = async (topic, query) => readCases(await readJson(`/v1/topics/${topic}/cases?${query}`));

/** @param {string | null} outcome */
export const verdictOf = (outcome) => (outcome === null ? html('span', { class: 'chip' }, 'Undecided') : html('strong', {}, theirs(outcome)));

/** @param {Case} one */
function caseRow({ question, subject, outcome, odds, ballots, time }) {
  const against = ballots.filter((ballot) => contradicts(ballot, outcome)).length;
  return [html('a', { id: `link-${question}`, href: `#/cases/${question}` }, exact(subject)), verdictOf(outcome), reached(odds),
    `${ballots.length}${against > 0 ? ` (${against} against)` : ''}`, html('span', { class: 'when' }, timeOf(Date.parse(time)))];
}

/** @param {Case[]} cases oldest first */
export const casesTable = (cases) => (cases.length === 0 ? hint('No case is sealed here yet. Members vote with ', html('code', {}, 'credimus import --known'), '.')
  : table(['Case', 'Verdict', 'Odds reached', 'Ballots', 'Sealed'], cases.map(caseRow).reverse()));

/** Liars can choose which cases get a row. @param {{pending: number, lapsed: number, later: number} | null} caseload */
function countNote(caseload) {
  if (!caseload) return html('p', { id: 'caseload' }, 'The bound also counts cases that lack a quorum, and so a row. Check that yours are all here.');
  const { pending, lapsed, later } = caseload;
  return html('p', { id: 'caseload' }, pending + lapsed === 0 ? 'Every case that has begun has a row.'
    : [html('strong', {}, `${plural(pending + lapsed, 'case')} began and got no row`),
      `: ${figure(pending)} still open, ${figure(lapsed)} lapsed. The bound counts those too, so the rows alone may be wrong more often.`],
  later > 0 && ` The jury sealed ${figure(later)} more after this table’s end.`);
}

/** @param {{ballots: number, unsettled: number}} late */
const lateNote = ({ ballots, unsettled }) => html('p', { id: 'late' }, 'It has the members’ ballots',
  ballots > 0 && `, with ${plural(ballots, 'ballot')} that came after the case was sealed`, '. ',
  unsettled > 0 && html('strong', {}, `It may lack late ballots on ${plural(unsettled, 'case')}.`));

/** Only what the certificate itself says stands beside the tick. @param {any} result of the verifier */
export function certifiedCases(result) {
  const { belief, table: { after, until, rows, oneIn, members, caseload, late } } = result;
  const [decided, last] = [rows.filter(({ outcome }) => outcome !== null).length, rows.slice(-ROWS_SHOWN)];
  const range = html('p', { id: 'range' }, `It has ${plural(rows.length, 'case')}, ${figure(decided)} of them decided: all after position ${after}, up to ${until}.`,
    ` That one was sealed at ${timeOf(Number(belief.standing.sinceUs) / 1000)}.`);
  if (belief.isTracked) {
    return [range, certifiedRecord(result),
      last.length > 0 && folded(`The last ${plural(last.length, 'row')}`, table(['Question', 'Verdict', 'Reason', 'Reports'],
        last.map((row) => [exact(row.subject), verdictOf(row.outcome), row.reason?.replaceAll('_', ' ') ?? '', `${row.ballots}`])))];
  }
  return [
    range,
    boundNote({ ...belief.jury, one_in: oneIn }, members), countNote(caseload), late && lateNote(late),
    last.length > 0 && folded(`The last ${plural(last.length, 'row')}`,
      table(['Case', 'Verdict', 'Odds reached', 'Ballots'], last.map((row) =>
        [exact(row.subject), verdictOf(row.outcome), reached(row.odds), `${row.ballots}${row.late ? ` + ${row.late} late` : ''}`]))),
  ];
}

/** A form's values are trimmed, so this reads the field itself, and trims only what is not found. @param {string} name @param {string} noun */
export function subjectForm(name, noun) {
  const subject = input('subject', { required: true, maxlength: 400 });
  const find = (text) => readJson(`/v1/topics/${name}/question?subject=${encodeURIComponent(text)}`);
  const element = form('Find', async () => {
    const found = await find(subject.value).catch((error) => (error.code === 404 && subject.value !== subject.value.trim() ? find(subject.value.trim()) : Promise.reject(error)));
    location.hash = `#/cases/${is.readQuestion(found).question}`;
    return null;
  }, field(`A ${noun}’s exact subject`, subject));
  element.classList.add('inline');
  return html('div', { class: 'card sooner' }, element);
}

/** The rows of an early jury don't count its late ballots. @param {string} name @param {string} nouns @param {() => boolean} isEarly */
export const tableCard = (name, nouns, isEarly) => requestedCard(name, 'table', `It proves up to ${figure(CASES_VERIFIED)} recent ${nouns}, and that no sealed one between them was left out.`,
  () => fetchAndCheck(`/v1/topics/${name}/table?limit=${CASES_VERIFIED}${isEarly() ? '&ballots=true' : ''}`, { claim: 'table', topic: name },
    (result) => ({ ...signedCheck(result, 'this table'), result })),
  ({ result }) => result && certifiedCases(result));
