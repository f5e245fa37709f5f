// Checks a certificate that somebody has received, and says what it proves. The file never leaves the browser.
// Only a report's question is looked up at the member, for the names of its answers.
import { boundNote, exact, oddsNote } from './case.js';
import { checkCard } from './certificate.js';
import { certifiedEntries, liarsClause, listCheck } from './certified.js';
import { canBeCovered } from './covers.js';
import { flawOf } from './defaults.js';
import { certifiedCases } from './docket.js';
import { button, card, facts, hint, html, render, theirs } from './dom.js';
import { REASON_TEXTS, certifiedRecord } from './earned.js';
import { certifiedCheck } from './findings.js';
import { ageOf, figure, plural, sentence, timeOf } from './format.js';
import { memory, want } from './group.js';
import { readQuestion } from './model.js';
import { readJson } from './net.js';
import { cappedNote, doubtsOf, promiseNotes, promisingOf, totalsChart } from './promise.js';
import { PROVEN_LIMIT, provenFacts } from './proven.js';
import { outcomeOf, readAndCheck, signedCheck, trust, unlessFlawed } from './trust.js';
import { LIST_BYTES_MAX, TOO_LARGE } from './verify.js';

/** @import { Child } from './dom.js' */
/** @typedef {import('./trust.js').Check} Finding */

const DAY_US = 86400e6;

/** @param {File} file @returns {Promise<Finding>} */
async function examine(file) {
  if (file.size > LIST_BYTES_MAX) return { state: 'none', says: `The certificate was not checked: ${TOO_LARGE}.` };
  const check = await readAndCheck(async () => new Uint8Array(await file.arrayBuffer()),
    (result) => ({ ...(result.claim === 'list' ? listCheck(result) : signedCheck(result, 'this')), result }));
  return { ...unlessFlawed(check, check.result && flawOf(check.result, trust)), bytes: null };
}

/** @type {(subject: string, topic: any, entry: any) => Record<string, Child>} */
const absenceOf = (subject, { hasCovers }, entry) => ({
  Proves: `That a subject has no verdict${hasCovers ? ', and is not blocked' : ''}`, Subject: theirs(subject), 'Freed by': entry && theirs(entry.subject),
  Caution: !canBeCovered(subject) && 'This holds for exactly this text. If it is another spelling of a name or an address, it says nothing about that.',
});

/** @type {(belief: any, assurance: any) => Record<string, Child>} */
const backingOf = (belief, assurance) => (assurance
  ? { 'Reported by': assurance.witnesses > 0 && `${assurance.witnesses} of ${assurance.members} members; ${liarsClause(assurance)}` }
  : { Support: outcomeOf(belief) !== null && !belief.promise && belief.support > 0n && `${belief.support}` });

/** @type {(belief: any) => Record<string, Child>} */
const wordsOf = (belief) => ({
  ...(belief.jury ? { Case: exact(belief.subject) } : { Question: belief.isTracked ? exact(belief.subject) : theirs(belief.title) }),
  Subject: belief.subject && belief.subject !== belief.title && theirs(belief.subject),
  'Worded by': belief.subject && !belief.topic && !belief.isOwnerless && 'Its first asker. Others may have asked in other words.',
});

/** @param {any} result @returns {Record<string, Child>} */
function claimOf({ claim, belief, subject, topic, isCalibration, checkpoint, entry, assurance, check, report, answerNames }) {
  if (report) return provenFacts(report, answerNames);
  const about = topic && { Topic: topic.name, Marking: `TLP:${topic.marking.toUpperCase()}` };
  if (claim === 'list') return { Proves: 'A complete list', ...about };
  if (claim === 'table') return { Proves: belief.isTracked ? 'A table of a topic’s questions' : 'A table of a jury’s cases', Topic: belief.topic };
  if (check) return { Proves: 'The table of a spot check', Topic: check.topic, Checker: theirs(check.checker) };
  if (claim === 'absence') return { ...absenceOf(subject, topic, entry), ...about };
  if (isCalibration) return { Proves: 'The calibration of a family', Family: theirs(belief.family) };
  if (!belief) return { Proves: `The group’s state at height ${figure(Number(checkpoint.height))}` };
  const outcome = outcomeOf(belief);
  return {
    Proves: outcome === null ? 'That there is no verdict' : 'A verdict', ...wordsOf(belief),
    Answer: outcome === null ? belief.disputed === 1n && 'Disputed' : html('strong', {}, theirs(`${outcome} ${belief.number?.unit ?? ''}`.trim())),
    Reason: belief.reason && sentence(REASON_TEXTS[belief.reason]), ...backingOf(belief, assurance), Topic: belief.topic, ...about,
  };
}

/** A place may have changed hands since the belief was evaluated, and a reveal moves its height. @param {any} result @returns {Child} */
function certifiedPromise({ belief, roster }) {
  const question = promisingOf(belief);
  const hasNames = roster.height === 0n || (belief.height > roster.height && belief.opening === null);
  return [promiseNotes(question), totalsChart(question, ({ member }) => (hasNames && roster.places[member]?.name) || `place ${member}`)];
}

/** How far liars could move a belief that has no verdict. @param {any} belief */
function swingOf({ status, topic, number, contributors, live, hypotheses, top }) {
  if (status === 1n || topic || number || !contributors || !live.members) return null;
  const [low, high] = [live.low, live.high].map((quanta) => (Number(quanta) / 1e9).toFixed(3));
  return hint(plural(Number(live.members), 'liar'), live.low === -(2n ** 63n) || live.high === 2n ** 63n - 1n ? ' could swing it either way.'
    : [' could put the lead of ', html('q', {}, theirs(hypotheses[top])), ` anywhere between ${low} and ${high} nats.`]);
}

/** What the verdicts in it are worth. @param {any} result @returns {Child} */
function worthOf(result) {
  const { belief } = result;
  if (result.table) return certifiedCases(result);
  if (belief.isTracked) return belief.record ? certifiedRecord(result) : hint('The question is still open.');
  if (belief.jury) return belief.standing.closed ? [oddsNote(belief.jury), boundNote(belief.jury, belief.jury.members)] : hint('The case is still open.');
  if (belief.topic && belief.modeName === 'panel') return boundNote({}, 0);
  return belief.promise ? certifiedPromise(result) : [swingOf(belief), cappedNote(belief)];
}

/** A valid certificate may be about something else than its sender says, or long outdated. @param {Finding} finding */
function claimCard({ result, list }) {
  const asOfUs = Number(result.asOfUs);
  return card('claim', 'What it says', facts({ ...claimOf(result), 'As of': `${timeOf(asOfUs / 1000)}, ${ageOf(asOfUs)}` }),
    list && certifiedEntries(list), doubtsOf(result), result.belief && worthOf(result), result.check && certifiedCheck(result.check),
    result.report ? hint(PROVEN_LIMIT) : 1000 * Date.now() - asOfUs > DAY_US && html('p', { class: 'notice warn' }, 'This is more than a day old. ',
      result.table || result.check ? 'The jury may have sealed more cases since.' : 'The group may have changed its mind since.'),
    hint('Make sure that this is what you were told it is about.'));
}

/** A finding is shown only for the file and the trust settings that it was made with. @returns {import('./app.js').View} */
export function receivedView() {
  /** @type {{file: File, generation: number, finding: Finding}} */
  let last = null;
  const findings = html('div', { class: 'stack', 'aria-live': 'polite' });
  const chooser = html('input', { type: 'file', id: 'certificate-file', hidden: true, onchange() {
    [memory.received = memory.received] = chooser.files;
    chooser.value = '';
    want('redraw');
  } });
  async function check() {
    /** @type {typeof last} */
    const own = { file: memory.received, generation: trust.generation, finding: { state: 'wait', says: 'Checking the certificate…' } };
    last = own;
    own.finding = await examine(own.file).catch((error) => ({ state: 'none', says: sentence(error.message) }));
    want('redraw');
    const { result } = own.finding;
    if (!result?.report) return;
    result.answerNames = await readJson(`/v1/questions/${result.report.question}`).then((json) => readQuestion(json).hypotheses).catch(() => []);
    want('redraw');
  }
  return {
    element: html('div', { class: 'stack slim' }, html('h1', {}, 'Verify a certificate'),
      html('div', { class: 'empty drop' }, html('p', {}, 'Drop a certificate anywhere on this page.'), chooser,
        button('Choose a file', () => chooser.click(), { class: 'primary' }), hint('It is checked in your browser, and the file is sent nowhere.')), findings),
    title: () => 'Verify',
    draw() {
      if (!memory.received) return;
      if (last?.file !== memory.received || last.generation !== trust.generation) check();
      render(findings, html('h2', {}, theirs(last.file.name)), checkCard(last.finding, ''), last.finding.result && claimCard(last.finding));
    },
  };
}
