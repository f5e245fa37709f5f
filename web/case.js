// A calibrated jury's case has no probability. This says what it has instead: the odds that a majority reached, and the jury's bound.
import { html, theirs } from './dom.js';
import { figure } from './format.js';
import { boundSentence, liarsAmong, NO_BOUND } from './terms.js';

/** @import { Ballot, Question } from './model.js' */

/** Blanks and the case of letters tell two subjects apart. @param {string} subject */
export const exact = (subject) => html('code', { class: 'exact' }, theirs(subject));

/** @param {number} odds */
export const reached = (odds) => (odds > 0 ? `odds of ${figure(odds)}` : 'No majority');

/** @type {(terms: {one_in?: number, by_class?: boolean}, members: number) => HTMLElement} */
export const boundNote = (terms, members) => html('p', { class: 'notice bound' }, terms.one_in
  ? [html('strong', {}, boundSentence('case', terms.one_in, members)), terms.by_class && ' That holds within each true class.',
    ' This assumes that new cases are like the honest members’ known answers.']
  : NO_BOUND);

/** Of a sealed case. @param {Question['jury']} jury */
export function oddsNote({ odds, one_in: oneIn, members }) {
  const [majority, liars] = [Math.floor(members / 2) + 1, liarsAmong(members)];
  return html('p', { id: 'odds' }, odds > 0 ? `A majority reached ${reached(odds)}.` : 'No majority reached any odds.',
    ` A verdict takes ${reached(oneIn)}, for which ${majority} of ${members} ballots must agree with odds of ${
      figure(Math.ceil((oneIn * (members - liars)) / (majority - liars)))} or more.`);
}

/** @type {(ballot: Ballot, outcome: string | null) => boolean} */
export const contradicts = ({ vote }, outcome) => outcome !== null && vote !== null && vote !== outcome;
