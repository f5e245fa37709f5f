// Checks certificates in the background and shows the result. Invariant: a result is remembered together with everything
// that was shown and trusted, so a tick never stays beside something that has changed.
import { button, card, download, folded, hint, html, theirs } from './dom.js';
import { sentence } from './format.js';
import { group, want } from './group.js';
import { openPinning } from './pinning.js';
import { checkCertificate, trust } from './trust.js';

/** @import { Question } from './model.js' */
/** @import { Check } from './trust.js' */

const CHECKS_MAX = 200;
const RUNNING_MAX = 3;
const RETRY_MS_FIRST = 1000;
const RETRY_MS_MAX = 20000;

const BADGES = {
  good: ['✓', 'Verified in your browser'], unpinned: ['✓', 'Signatures are valid'], bad: ['✗', 'Verification failed'],
  unfit: ['!', 'Valid, but do not act on it'], wait: ['…', 'Not verified yet'], none: ['–', 'Cannot be verified here'],
};

/** @type {Map<string, {check: Check, retryMs: number, waitMs: number}>} */
const checks = new Map();
let running = 0;

/** @type {(key: string, question: Question) => Promise<void>} */
async function startCheck(key, question) {
  const entry = { check: null, waitMs: RETRY_MS_FIRST, ...checks.get(key), retryMs: Infinity };
  checks.set(key, entry);
  if (checks.size > CHECKS_MAX) checks.delete(checks.keys().next().value);
  running++;
  entry.check = await checkCertificate(question).catch((error) => ({ state: 'wait', says: sentence(error.message) }));
  running--;
  if (entry.check.state === 'wait') entry.retryMs = Date.now() + entry.waitMs;
  entry.waitMs = Math.min(2 * entry.waitMs, RETRY_MS_MAX);
  want('redraw');
}

/** What is known so far; starts a check if one is due. @param {Question} question @returns {Check} */
function checkOf(question) {
  if (!trust.genesis) return { state: 'none', says: sentence(trust.problem ?? 'the genesis has not loaded') };
  if (question.finality === 'provisional')
    return { state: 'wait', says: `This verdict is provisional until ${group.status.threshold} of the members have signed it.` };
  const key = JSON.stringify([question, trust.generation]);
  if (running < RUNNING_MAX && Date.now() >= (checks.get(key)?.retryMs ?? 0)) startCheck(key, question);
  return checks.get(key)?.check ?? { state: 'wait', says: 'Checking the certificate…' };
}

/** @param {Check['state']} state */
function badgeOf(state) {
  const [sign, label] = BADGES[state];
  return html('span', { class: `badge ${state}`, role: 'img', 'aria-label': label, title: label }, sign);
}

/** @param {Question} question */
export const badge = (question) => badgeOf(checkOf(question).state);

/** @param {Question} question */
export function forgeryWarning(question) {
  const words = { bad: 'Do not rely on this answer: it failed verification.', unfit: 'Do not act on this verdict.' }[checkOf(question).state];
  return words && html('p', { class: 'notice bad', role: 'alert' }, `${words} See the certificate for details.`);
}

/** @param {Question} question @param {(result: any) => import('./dom.js').Child} notesOn */
export const certificateCard = (question, notesOn) => checkCard(checkOf(question), `${question.question}.cert`, notesOn);

/** @param {Check} check @param {string} fileName @param {(result: any) => import('./dom.js').Child} [notesOn] a certificate that holds */
export function checkCard({ state, says, steps, bytes, result }, fileName, notesOn, id = 'certificate', title = 'Certificate') {
  return card(id, title,
    html('p', { class: `check ${state}` }, badgeOf(state), html('strong', {}, BADGES[state][1])),
    hint(says), result && notesOn?.(result),
    html('p', { class: 'actions' }, button(state === 'unpinned' ? 'Pin this group' : 'Trust settings', openPinning),
      bytes && button('Download', () => download(fileName, bytes))),
    steps && folded('What was checked',
      html('ol', {}, steps.map((step) => html('li', { class: step.ok ? null : 'bad' }, !step.ok && 'Failed: ', theirs(sentence(step.says))))),
      hint('To check it offline: ', html('code', {}, `credimus verify FILE --genesis trust.json${result?.check ? ` --topic ${result.check.topic} --spot-check` : ''}${result?.report ? ' --report' : ''}`))));
}
