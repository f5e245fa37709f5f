// One case, of a calibrated jury or a topic of questions: why it got a verdict or none, and who said what.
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
import './rows.js';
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

/** @param {Question} question */
const trackedCards = (question) => [
  card('belief', 'The group’s answer', html('p', { class: 'headline' }, html('span', {}, answerOf(question))),
    roundWait(question),
    question.reason && html('p', { class: 'notice' }, `There is no verdict, since ${REASON_TEXTS[question.reason]}.`),
    question.outcome !== null && html('p', {}, 'This verdict rests on the track record of ', topicLink(question), ', which its certificate carries.')),
  question.reports?.length > 0 && card('reports', 'Reports', table(['Member', 'Favours', 'By'], question.reports.map(({ name, favours, nats }) =>
    [theirs(name), favours === null ? html('i', {}, 'none') : theirs(favours), `${Number(nats.toFixed(1))} nats`])), hint('These rest on this member’s word. A report counts for at most 8 nats.'))];

/** @param {any} result of the verifier */
const certifiedNotes = ({ belief }) => (belief.isTracked ? belief.record && certifiedRecord(belief) : hint('The ballots rest on this member’s word.'));

/** @type {(question: Question, jury?: import('./jurors.js').Jury) => HTMLElement[]} */
const caseParts = (question, jury) => [
  html('div', { class: 'stack head' }, html('h1', {}, exact(question.subject)),
    html('p', { class: 'actions soft' }, statusChip(question), html('span', {}, 'In ', topicLink(question)),
      !question.isOpen && `Sealed ${timeOf(question.standing.since_us / 1000)}`), forgeryWarning(question)),
  html('div', { class: 'columns' }, html('div', { class: 'stack' }, question.jury ? [caseCard(question, jury), ballotsCard(question)] : trackedCards(question)),
    html('div', { class: 'stack' }, certificateCard(question, certifiedNotes),
      card('terms', 'Terms', termsFacts(question.terms, question))))];

/** @param {string} id @returns {import('./app.js').View} */
export function caseView(id) {
  /** @type {Question | null} */
  let shown = null;
  /** @type {import('./jurors.js').Jury | undefined} */
  let jury;
  const element = html('div', { class: 'stack' });
  return {
    element,
    title: () => shown?.title ?? 'Not found',
    async load() {
      const question = await readJson(`/v1/questions/${id}`).then(readQuestion, (error) => (error.code === 404 ? null : Promise.reject(error)));
      shown = question?.isCase && question.question === id ? question : null;
      jury = shown?.jury ? (await loadJuries()).get(shown.topic) : undefined;
    },
    draw: () => render(element, shown ? caseParts(shown, jury)
      : html('div', { class: 'empty' }, html('h1', {}, 'Case not found'), html('a', { href: '#/' }, 'See all topics'))),
  };
}
