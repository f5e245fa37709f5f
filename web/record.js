// The page of a topic of questions: why it holds verdicts back, its track record in words and plots, and its newest questions. A record is
// no probability, so none is shown.
import { loadTopics, markingChip, proposalCard, topicTerms } from './adopted.js';
import { Assets } from './assets.js';
import { exact } from './case.js';
import { fatesChart, reputationsTable } from './curves.js';
import { subjectForm, tableCard, verdictOf } from './docket.js';
import { card, facts, hint, html, remedyOf, render, table, theirs } from './dom.js';
import { REASON_TEXTS, recordInWords } from './earned.js';
import { figure, percent, sentence, timeOf } from './format.js';
import { group, hasQuorum } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';

const QUESTIONS_SHOWN = 15;
const HYPOTHESES_MAX = 16;
const POINTS_MAX = 65;
const COUNTS = ['answered', 'right', 'wrong', 'undecided', 'mistaken', 'overdue', 'forfeited', 'awaited', 'excused'];

const tallies = is.listOf(is.count, HYPOTHESES_MAX);
const recordFields = is.object({
  checkers: is.listOf(is.object({ member: is.count }), is.MEMBERS_MAX), trusted: is.listOf(is.text, is.MEMBERS_MAX), stakes: is.isTrue,
  one_in: is.count, terms: is.object({ check_one_in: is.count, period: is.maybe(is.count) }), since: is.object({ time: is.time }),
  sealed: is.count, decided: is.count, pending: is.count, answers: is.count, due: is.count, waiting: is.count,
  troubles: is.listOf(is.object({ name: is.text, level: is.text, cause: is.text, remedy: is.text }), is.NOTES_MAX),
  hypotheses: is.listOf(is.object({ name: is.text, held_back: is.reason, answered: is.count, right: is.count, wrong: is.count, undecided: is.count,
    mistaken: is.count, overdue: is.count, forfeited: is.count, awaited: is.count, excused: is.count, credit: is.number }), HYPOTHESES_MAX),
  members: is.listOf(is.object({ name: is.text, reputation: is.share }), is.MEMBERS_MAX),
  history: is.listOf(is.object({ answers: is.count, right: tallies, wrong: tallies, undecided: tallies, reputations: is.listOf(is.share, is.MEMBERS_MAX) }), POINTS_MAX),
});
/** @typedef {ReturnType<typeof recordFields>} TrackRecord */

const readSealed = is.object({
  cases: is.listOf(is.object({ question: is.questionId, subject: is.text, outcome: is.maybe(is.text), reason: is.reason, time: is.time, answer: is.answer }), is.PAGE_MAX),
});

/** @param {string} topic */
export async function loadRecord(topic) {
  const record = recordFields(await readJson(`/v1/topics/${topic}/record`));
  const isWhole = ({ right, wrong, undecided, reputations }) =>
    [right, wrong, undecided].every(({ length }) => length === record.hypotheses.length) && reputations.length === record.members.length;
  return record.history.every(isWhole) ? record : is.fail('history');
}

/** @param {TrackRecord} record */
export const isChecker = ({ checkers }) => checkers.some(({ member }) => member === group.status.member);

/** @param {TrackRecord} record */
export const recordFigures = ({ sealed, decided, answers, due, pending }) => facts({
  Questions: figure(sealed), Decided: sealed > 0 && percent(decided, sealed), Answered: figure(answers), Due: due > 0 && figure(due), Open: pending > 0 && figure(pending) });

/** @param {TrackRecord} record */
export const troubleNotices = ({ troubles }) => troubles.map(({ level, cause, remedy }) =>
  html('p', { class: `notice trouble ${level === 'ok' ? 'open' : 'warn'}` }, html('strong', {}, theirs(sentence(cause))), ' ', remedyOf(remedy)));

/** In the words that a certificate's record gets. @param {TrackRecord} record */
export const recordWords = ({ trusted, stakes, one_in: oneIn, terms, since, waiting, hypotheses }) => recordInWords({
  hypotheses: hypotheses.map(({ name }) => name), oneIn, trusted, hasStakes: stakes, checkOneIn: terms.check_one_in, periodS: terms.period ?? 0,
  sinceUs: 1000 * Date.parse(since.time), waiting: BigInt(waiting),
  counts: hypotheses.map((of) => Object.fromEntries(COUNTS.map((count) => [count, BigInt(of[count])]))),
}, null);

/** @type {(answer: string | null, outcome: string | null) => import('./dom.js').Child} */
export const answerBeside = (answer, outcome) => (answer === null ? '–' : [theirs(answer === '?' ? 'not known' : answer),
  outcome !== null && !['?', 'outage', outcome].includes(answer) && [' ', html('span', { class: 'chip warn' }, 'Contradicts')]]);

/** In an outage nothing is decided, whatever the record allows. @param {TrackRecord} record */
const mayDecide = ({ troubles }) => group.isCurrent && (group.isLimited || hasQuorum()) && !troubles.some(({ name }) => name === 'station_silent');

/** @type {(record: TrackRecord, h: number) => HTMLElement} */
function hypothesisCard(record, h) {
  const { name, answered, credit, held_back: reason } = record.hypotheses[h];
  return html('section', { id: `hypothesis-${h}`, class: 'card' }, html('h2', {}, 'Questions that were ', theirs(name)),
    answered > 0 ? fatesChart(record, h) : hint('No answer has named it yet.'),
    html('p', {}, 'Calls for ', theirs(name), ` have a credit of ${credit}. `, reason ? `The next one would be no verdict: ${REASON_TEXTS[reason]}.`
      : mayDecide(record) && 'The next one would be a verdict.'));
}

/** @param {ReturnType<typeof readSealed>['cases']} sealed oldest first */
const sealedCard = (sealed) => card('cases', 'Recent questions', sealed.length === 0
  ? hint('No question is sealed here yet. Members report with ', html('code', {}, 'credimus tell --topic'), ' or ', html('code', {}, 'credimus import --topic'), '.')
  : table(['Question', 'Verdict', 'Answer', 'Sealed'], sealed.map(({ question, subject, outcome, reason, time, answer }) => [
    html('a', { id: `link-${question}`, href: `#/cases/${question}` }, exact(subject)), [verdictOf(outcome), reason && hint(reason.replaceAll('_', ' '))], answerBeside(answer, outcome),
    html('span', { class: 'when' }, timeOf(Date.parse(time)))]).reverse()));

/** @param {string} name @param {Assets} assets */
async function loadTracked(name, assets) {
  const { topics, proposals } = await loadTopics();
  const topic = topics.find((one) => one.topic === name && one.kind === 'question');
  if (!topic) return null;
  const [record, { cases }] = await Promise.all([loadRecord(name), readJson(`/v1/topics/${name}/cases?limit=${QUESTIONS_SHOWN}`).then(readSealed), assets.load(topic)]);
  return { topic, record, cases, proposals: proposals.filter((one) => one.topic === name) };
}

/** @param {string} name @returns {import('./app.js').View} */
export function recordView(name) {
  /** @type {Awaited<ReturnType<typeof loadTracked>>} */
  let shown = null;
  const assets = new Assets();
  const certificateOf = tableCard(name, 'questions', () => false);
  const [head, life, side] = ['head', '', ''].map((kind) => html('div', { class: `stack ${kind}` }));
  const columns = html('div', { class: 'columns' }, html('div', { class: 'stack' }, life), html('div', { class: 'stack' }, subjectForm(name, 'question'), side));
  return {
    element: html('div', { class: 'stack' }, head, columns),
    title: () => name,
    async load() {
      shown = await loadTracked(name, assets);
    },
    draw() {
      columns.hidden = !shown;
      if (!shown) return render(head, html('div', { class: 'empty' }, html('h1', {}, 'Topic not found'), html('a', { href: '#/' }, 'See all topics')));
      const { topic, record, cases, proposals } = shown;
      render(head, html('div', { class: 'spread figures' }, html('div', { class: 'actions' }, html('h1', {}, name), markingChip(topic)), recordFigures(record)), troubleNotices(record),
        isChecker(record) && html('p', {}, html('a', { class: 'button', href: `#/records/${name}/answers` }, 'Answer the due questions')));
      render(life, card('track-record', 'Track record', recordWords(record), hint('These counts rest on this member’s word. A verdict’s certificate proves them.')), assets.card(),
        record.hypotheses.map((_, h) => hypothesisCard(record, h)),
        card('reputations', 'Reputations', reputationsTable(record),
          hint('How much each member’s evidence counts in this topic, as learned from the answers. A low one proves no fault: a good sensor can add little to the others.')),
        sealedCard(cases));
      return render(side, cases.length > 0 && certificateOf(), card('terms', 'Terms', topicTerms(topic)), proposals.map(proposalCard));
    },
  };
}
