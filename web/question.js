// One question's page.
import { answerOf, backToList, basisOf, calibratedLabel, hasLeader, leadOf, roundWait, statusChip, uncounted, whatIsMissing, witnessesOf } from './belief.js';
import { certificateCard, forgeryWarning } from './certificate.js';
import { card, facts, folded, hint, html, render, theirs } from './dom.js';
import { figure, leadOdds } from './format.js';
import { logVerdict, nameOf } from './group.js';
import { historyCard } from './history.js';
import { readHistory, readQuestion } from './model.js';
import { readJson } from './net.js';
import { cappedNote, doubtsOf, promiseNotes, promiseSentence, totalsChart, waysToVerdict } from './promise.js';
import { Reports } from './reports.js';
import { flipMargin, numberScale, posteriorBars } from './scales.js';
import { tellCard } from './tell.js';
import { accuracyNote, NO_BOUND, supportOf, termsFacts, termsOrigin, topicLink } from './terms.js';

/** @import { Point, Question } from './model.js' */

const MODES = {
  median: 'May overlap (median)', independent: 'Independent',
  pool: 'Each member has its own (pool)', panel: 'Members assess the same thing (panel)', number: 'Members measure the same thing',
};

/** @param {Question} question */
const questionHead = (question) => [
  html('h1', {}, theirs(question.title)),
  html('p', { class: 'actions soft' }, statusChip(question),
    question.subject && question.subject !== question.title && html('span', {}, 'About ', theirs(question.subject)),
    question.topic && html('span', {}, 'In ', topicLink(question)),
    question.asker && html('span', {}, 'Asked by ', theirs(question.asker))),
  forgeryWarning(question),
];

const questionNotFound = () => html('div', { class: 'empty' }, html('h1', {}, 'Question not found'),
  hint('The link may belong to another group, or to a subject that nobody reports on any more. A question that was just asked appears here once the group accepts it.'));

/** @type {(question: Question, reports: Reports) => import('./dom.js').Child} */
const oddsOf = (question, reports) => (question.promise ? [promiseNotes(question),
  whatIsMissing(question, waysToVerdict(question, reports.silent(question).map(nameOf), reports.weightless(question).map(nameOf)))] : [
  question.number ? numberScale(question, reports.readings(question)) : posteriorBars(question),
  question.topic && question.mode === 'panel' && html('p', { class: 'notice' }, NO_BOUND),
  cappedNote(question), accuracyNote(question), !(question.list && question.disputed) && supportOf(question), flipMargin(question), html('p', { class: 'notice' }, calibratedLabel(question)),
  roundWait(question), whatIsMissing(question)]);

/** The member says "place 3" if that may have changed hands; no name has a blank. @param {Question} question @param {Reports} reports */
const totalsCard = (question, reports) => question.promise?.totals.length > 0
  && card('totals', 'The members’ totals', totalsChart(question, (total) => (total.name.includes(' ') ? `place ${total.member}` : nameOf(total)), reports.logliks(question)));

/** @type {(question: Question, reports: Reports) => HTMLElement} */
const answerCard = (question, reports) => card('belief', 'The group’s answer',
  html('p', { class: 'headline' }, html('span', {}, answerOf(question)),
    !question.list && hasLeader(question) && leadOf(question) > 0 && html('small', {}, `by ${leadOdds(leadOf(question))}${question.promise ? ', allowing for liars' : ''}`)),
  question.list ? [witnessesOf(question.list), folded('Odds', oddsOf(question, reports))] : oddsOf(question, reports),
  uncounted(question), basisOf(question));

/** @param {Question} question */
const detailsCard = ({ question, mode, family, canary, threshold, height }) => card('details', 'Details', facts({
  ID: html('code', { class: 'id' }, question),
  Evidence: MODES[mode],
  Family: family && theirs(family),
  Canary: canary && ['The known answer was ', theirs(canary)],
  'Signing threshold': threshold,
  'Block height': figure(height),
}));

/** @param {string} id @returns {Promise<{question: Question, points: Point[]} | null>} null if there is no such question */
async function loadQuestion(id) {
  try {
    const [question, { points }] = await Promise.all([
      readJson(`/v1/questions/${id}`).then(readQuestion), readJson(`/v1/questions/${id}/history`).then(readHistory)]);
    if (question.question !== id) throw new Error('this member answered with a different question');
    return { question, points };
  } catch (error) {
    if (error.code === 404) return null;
    throw error;
  }
}

/** @param {string} id @returns {import('./app.js').View} */
export function questionView(id) {
  /** @type {Awaited<ReturnType<typeof loadQuestion>>} */
  let shown = null;
  const reports = new Reports();
  const tell = tellCard();
  const [head, answer, certificate, record, details] = ['head', '', '', 'later', 'later'].map((name) => html('div', { class: `stack ${name}` }));
  const columns = html('div', { class: 'columns' },
    html('div', { class: 'stack' }, answer, record), html('div', { class: 'stack' }, certificate, tell.element, details));
  return {
    element: html('div', { class: 'stack' }, head, columns),
    title: () => shown?.question.title ?? 'Not found',
    async load() {
      shown = await loadQuestion(id.toLowerCase());
      if (shown?.question.isCase && head.isConnected) location.replace(`#/cases/${shown.question.question}`);
      if (!shown || shown.question.isCase) return;
      logVerdict(shown.question);
      reports.load(shown.question);
    },
    draw() {
      if (shown?.question.isCase) return;
      columns.hidden = !shown;
      render(head, backToList(), shown ? questionHead(shown.question) : questionNotFound());
      if (!shown) return;
      const { question, points } = shown;
      render(answer, answerCard(question, reports), totalsCard(question, reports));
      render(certificate, certificateCard(question, (result) => [doubtsOf(result), question.promise && hint('Signed with it: ', promiseSentence(question))]));
      render(record, historyCard(question, points), reports.card(question));
      render(details, question.terms && card('terms', 'Terms', termsFacts(question.terms, question), termsOrigin(question)), detailsCard(question));
      tell.draw({ ...question, isOpen: question.isOpen && !(question.topic && question.mode !== 'pool') }, reports.all);
    },
  };
}
