// One case of a calibrated jury: why it got a verdict or none, and who voted how.
import { answerOf, roundWait, statusChip } from './belief.js';
import { boundNote, contradicts, exact, oddsNote } from './case.js';
import { certificateCard, forgeryWarning } from './certificate.js';
import { card, hint, html, render, table, theirs } from './dom.js';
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
  question.isOpen ? roundWait(question) : oddsNote(question.jury), immediateHint(jury), boundNote(question.jury, question.jury.members || group.members.length));

/** @type {(question: Question, jury?: import('./jurors.js').Jury) => HTMLElement[]} */
const caseParts = (question, jury) => [
  html('div', { class: 'stack head' }, html('h1', {}, exact(question.subject)),
    html('p', { class: 'actions soft' }, statusChip(question), html('span', {}, 'In ', topicLink(question)),
      !question.isOpen && `Sealed ${timeOf(question.standing.since_us / 1000)}`), forgeryWarning(question)),
  html('div', { class: 'columns' }, html('div', { class: 'stack' }, caseCard(question, jury), ballotsCard(question)),
    html('div', { class: 'stack' }, certificateCard(question, () => hint('The ballots rest on this member’s word.')),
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
      shown = question?.jury && question.question === id ? question : null;
      jury = shown ? (await loadJuries()).get(shown.topic) : undefined;
    },
    draw: () => render(element, shown ? caseParts(shown, jury)
      : html('div', { class: 'empty' }, html('h1', {}, 'Case not found'), html('a', { href: '#/' }, 'See all topics'))),
  };
}
