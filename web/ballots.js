// One case, of a calibrated jury or a topic of questions: why it got a verdict or none, and who said what.
import { Answering } from './answering.js';
import { answerOf, roundWait, statusChip } from './belief.js';
import { boundNote, contradicts, exact, oddsNote } from './case.js';
import { certificateCard, forgeryWarning } from './certificate.js';
import { card, hint, html, render, table, theirs } from './dom.js';
import { certifiedRecord, REASON_TEXTS } from './earned.js';
import { figure, timeOf } from './format.js';
import { group } from './group.js';
import { immediateHint, loadJuries } from './jurors.js';
import { readQuestion } from './model.js';
import { readJson } from './net.js';
import { answerBeside, isChecker, loadRecord } from './record.js';
import './rows.js';
import { mayWrite } from './session.js';
import { termsFacts, topicLink } from './terms.js';

/** @import { Question } from './model.js' */

/** @param {Question} question */
function ballotsCard({ ballots, outcome, jury }) {
  if (!ballots) return card('ballots', 'Ballots', hint('This member no longer stores them.'));
  const rows = [...ballots].sort((a, b) => b.odds - a.odds).map((one) => [theirs(one.name),
    [one.vote === null ? html('i', {}, 'abstains') : theirs(one.vote), contradicts(one, outcome) && [' ', html('span', { class: 'chip warn' }, 'Contradicts')]],
    one.odds > 0 ? figure(one.odds) : '–']);
  return card('ballots', 'Ballots', table(['Member', 'Vote', 'Odds'], rows),
    hint(ballots.length < jury.members && `${jury.members - ballots.length} of ${jury.members} members cast none in time. `,
      'Odds of 100 say that the member is this sure and wrong in at most 1 case in 100, if new cases are like its known ones.'));
}

/** @type {(question: Question, jury?: import('./jurors.js').Jury) => HTMLElement} */
const caseCard = (question, jury) => card('belief', 'The jury’s answer', html('p', { class: 'headline' }, html('span', {}, answerOf(question))),
  question.isOpen ? roundWait(question) : oddsNote(question.jury), immediateHint(jury), boundNote(question.jury, question.jury.members || group.status.heads));

/** `answering` is there for a checker that has signed in. @type {(question: Question, answering: Answering | null) => HTMLElement} */
function truthCard({ subject, hypotheses, outcome, answer, answer_votes: votes }, answering) {
  const own = answering?.given.get(subject)?.truth ?? votes.find(([name]) => name === group.status.name)?.[1];
  return card('truth', 'The checkers’ answer', answer === null ? hint('There is none yet, or this member no longer keeps it.') : html('p', { class: 'actions' }, answerBeside(answer, outcome)),
    votes.length > 0 && table(['Checker', 'Vote'], votes.map(([name, vote]) => [theirs(name), theirs(vote)])),
    answering && [hint(own === undefined ? 'Give this member’s answer:' : 'Correct this member’s answer:'), answering.buttons(subject, hypotheses, own), answering.notice()]);
}

/** @type {(question: Question, answering: Answering | null) => import('./dom.js').Child} */
const trackedCards = (question, answering) => [
  card('belief', 'The group’s verdict', html('p', { class: 'headline' }, html('span', {}, answerOf(question))),
    roundWait(question),
    question.reason && html('p', { class: 'notice' }, `There is no verdict, since ${REASON_TEXTS[question.reason]}.`),
    question.outcome !== null && html('p', {}, 'This verdict rests on the track record of ', topicLink(question), ', which its certificate carries.')),
  !question.isOpen && truthCard(question, answering),
  question.reports?.length > 0 && card('reports', 'Reports', table(['Member', 'Favours', 'By'], question.reports.map(({ name, favours, nats }) =>
    [theirs(name), favours === null ? html('i', {}, 'none') : theirs(favours), `${Number(nats.toFixed(1))} nats`])), hint('These rest on this member’s word. A report counts for at most 8 nats.'))];

/** @param {any} result of the verifier */
const certifiedNotes = (result) => (result.belief.isTracked ? result.belief.record && certifiedRecord(result) : hint('The ballots rest on this member’s word.'));

/** @type {(question: Question, jury: import('./jurors.js').Jury | undefined, answering: Answering | null) => HTMLElement[]} */
const caseParts = (question, jury, answering) => [
  html('div', { class: 'stack head' }, html('h1', {}, exact(question.subject)),
    html('p', { class: 'actions soft' }, statusChip(question), html('span', {}, 'In ', topicLink(question)),
      !question.isOpen && `Sealed ${timeOf(question.standing.since_us / 1000)}`), forgeryWarning(question)),
  html('div', { class: 'columns' }, html('div', { class: 'stack' }, question.jury ? [caseCard(question, jury), ballotsCard(question)] : trackedCards(question, answering)),
    html('div', { class: 'stack' }, certificateCard(question, certifiedNotes),
      card('terms', 'Terms', termsFacts(question.terms, question))))];

/** @param {string} id @returns {import('./app.js').View} */
export function caseView(id) {
  /** @type {Question | null} */
  let shown = null;
  /** @type {import('./jurors.js').Jury | undefined} */
  let jury;
  /** @type {Answering | null} */
  let answering = null;
  const element = html('div', { class: 'stack' });
  return {
    element,
    title: () => shown?.title ?? 'Not found',
    async load() {
      const question = await readJson(`/v1/questions/${id}`).then(readQuestion, (error) => (error.code === 404 ? null : Promise.reject(error)));
      shown = question?.isCase && question.question === id ? question : null;
      jury = shown?.jury ? (await loadJuries()).get(shown.topic) : undefined;
      const mayAnswer = shown?.mode === 'tracked' && mayWrite() && await loadRecord(shown.topic).then(isChecker, () => false);
      answering = mayAnswer ? answering ?? new Answering(shown.topic) : null;
    },
    draw: () => render(element, shown ? caseParts(shown, jury, answering)
      : html('div', { class: 'empty' }, html('h1', {}, 'Case not found'), html('a', { href: '#/' }, 'See all topics'))),
  };
}
