// What one of the group's spot checks has found, in words: as the member lists it, or as its certificate proves it.
import { exact } from './case.js';
import './checked.js';
import { bar, folded, hint, html, table, theirs } from './dom.js';
import { figure, percent, plural } from './format.js';
import { liarsAmong } from './terms.js';

const ROWS_SHOWN = 25;

/** @param {number} share */
export const rate = (share) => `${(100 * share).toFixed(1)}%`;

const FINDINGS = { kept: 'was kept', broken: 'is broken', unclear: 'is not confirmed, since too few drawn cases test it, or too many are blank' };

/** @param {any} check a final one */
export const findingSentence = ({ size, immediate: { decided, wrong, low, high, one_in: oneIn, finding } }) => (decided === 0
  ? 'None of the drawn cases had an immediate verdict.'
  : `The immediate verdicts were wrong in ${figure(wrong)} of ${figure(size)} drawn cases, which puts their error rate at ${rate(low)} to ${rate(high)}.`
    + ` Their bound of 1 in ${figure(oneIn)} ${FINDINGS[finding]}.`);

/** @param {{ended: number, lapsed: number, lapsed_cases: number}} history */
export const lapseNote = ({ ended, lapsed, lapsed_cases: cases }) => lapsed > 0 && html('p', {},
  `${figure(lapsed)} of ${plural(ended, 'spot check')} lapsed, with ${plural(cases, 'case')}. A checker can hide a bad result that way.`);

/** @param {any} check a final one */
export function weightsTable({ members }) {
  const most = Math.max(...members.map(({ weight }) => weight)) || 1;
  const meter = (share, text) => html('span', { class: 'meter' }, bar(share, 'decided'), text);
  const chip = (text) => [' ', html('span', { class: 'chip warn' }, text)];
  return table(['Member', 'Accuracy', 'Weight'], members.map(({ name, proof, secret, weight, votes, right }) => [
    [theirs(name), proof && chip('Caught cheating'), secret === 'committed' && chip('Secret missing')],
    votes > 0 ? meter(right / votes, `${percent(right, votes)} of ${figure(votes)}`) : 'No votes', meter(weight / most, weight.toFixed(2))]));
}

/** @param {any} check */
function promiseNote({ one_in: oneIn, by_class: byClass, checker, members }) {
  const liars = liarsAmong(members.length);
  return html('p', { class: 'notice bound' },
    html('strong', {}, `On average, at most 1 unchecked case in ${figure(oneIn)} gets a verdict that `, theirs(checker), ' would call wrong.'),
    ` That holds${byClass ? ' within each true class' : ''} if this checker is honest, even if cases drift`,
    liars > 0 && ` and ${liars} of ${members.length} members ${liars === 1 ? 'lies' : 'lie'}`, '.');
}

/** Only what the certificate itself says stands beside the tick. @param {any} check of the verifier */
export function certifiedCheck(check) {
  const { number, cases, size, decided, skipped, left_out: leftOut, history, caseload, rows } = check;
  const [last, blanks] = [rows.slice(-ROWS_SHOWN), rows.filter(({ status, outcome }) => status === 'checked' && outcome === null).length];
  return [
    html('p', {}, `Spot check ${number} has ${plural(cases, 'case')}: all after position ${check.after}, up to ${check.position}. `, theirs(check.checker),
      ` checked ${figure(size)}${blanks > 0 ? `, but left ${figure(blanks)} blank` : ''}. Of the others, ${figure(decided)} have a verdict.`,
      decided > 0 && ` With 95% confidence, at most ${figure(check.wrong_at_most)} of those are wrong.`,
      skipped + leftOut > 0 && ` It leaves out ${plural(leftOut, 'case')} without a quorum, and ${figure(skipped)} that waited too long.`,
      caseload.pending + caseload.lapsed > 0
        && ` Of the jury’s cases that have begun, ${figure(caseload.pending)} are still open and ${figure(caseload.lapsed)} have lapsed.`),
    promiseNote(check), weightsTable(check), html('p', {}, findingSentence(check)), lapseNote(history),
    history.ended > number && html('p', { class: 'notice warn' }, `This is not the latest: spot check ${history.ended} has ended since.`),
    folded(`The last ${plural(last.length, 'row')}`, table(['Case', 'Outcome', 'Status'],
      last.map(({ subject, outcome, status }) => [exact(subject), theirs(outcome ?? '–'), status]))),
    hint('The page does not compute the table again. ', html('code', {}, 'credimus verify --spot-check'), ' does, if the certificate has the ballots.'),
  ];
}
