// What the proof of one report says, for a file that was received and for a row of a question's reports.
import { button, download, hint, html, theirs } from './dom.js';
import { batchNumber, figure, sentence, timeOf } from './format.js';
import { want } from './group.js';
import './logged.js';
import { sha256 } from './trie.js';
import { fetchAndCheck, signedCheck, trust } from './trust.js';
import { toHex } from './verify.js';

/** @import { Child } from './dom.js' */
/** @import { Report } from './model.js' */
/** @import { Check } from './trust.js' */

export const PROVEN_LIMIT = 'This shows that the report was sent and logged. It does not show that it is true, or that it counted.';

const REACHES = [null, 'and-below', 'only-below']; // as the API calls them

/** @param {bigint} quanta */
const natsOf = (quanta) => Number(`${quanta}e-9`);

/** The proof has the numbers in the order of the question's answers, but not their names.
 *  @param {{said: bigint | bigint[]}} report @param {string[]} names @returns {Record<string, Child>} */
function valuesOf({ said }, names) {
  if (!Array.isArray(said)) return { Value: `${said}, which is a ballot, or a number without its decimal point` };
  const hasNames = names.length === Math.max(2, said.length);
  const answer = (i) => (hasNames ? html('q', {}, theirs(names[i])) : `answer ${i + 1}`);
  const source = hint(hasNames ? 'The names are this member’s word, and not in the proof.' : 'The answers’ names are not in the proof, and this member does not know them.');
  if (said.length === 1) return { 'Log-likelihood ratio': [`${natsOf(said[0])} nats for `, answer(0), ' against ', answer(1), source] };
  return { 'Log-likelihoods': [said.map((quanta, i) => [i > 0 && ', ', `${natsOf(quanta)} nats if `, answer(i)]), source] };
}

/** @type {(question: string, report: any) => string} */
const fileNameOf = (question, { name, seq, itemIndex }) => `report-${question.slice(0, 8)}-${name.replace(/[^\w-]/g, '_')}-${seq}-${itemIndex}.cert`;

/** @param {any} report @param {string[]} [names] of its question's answers, once they have arrived @returns {Record<string, Child>} */
export const provenFacts = (report, names = []) => ({
  Proves: 'One member’s report, which is no verdict', Author: theirs(report.name), Question: html('code', {}, report.question),
  Observation: theirs(report.observation), Topic: report.about?.topic, Subject: report.about && theirs(report.about.subject), ...valuesOf(report, names),
  Reach: report.marks && ['The subject itself', 'With the names below', 'Only the names below'][Number(report.marks.reach)],
  Until: report.marks?.untilUs > 0n ? timeOf(Number(report.marks.untilUs) / 1000) : null,
  'Hash of its content': report.content && html('code', {}, toHex(report.content)),
  'Signed clock': `Its batch ${batchNumber(Number(report.seq))} of ${timeOf(Number(report.wallUs) / 1000)}${report.deps.map(({ member, seq }, i) =>
    `, ${i === 0 ? 'after batch ' : ''}${batchNumber(Number(seq))} of place ${member}`).join('')}`,
  'In the log': `Item ${figure(Number(report.itemIndex))} of the batch at leaf ${figure(Number(report.logIndex))}`,
});

/** Whether the row shows what was signed. A ballot or a number is shown in the question's terms, which the proof lacks.
 *  @type {(shown: Report, report: any) => boolean} */
function isAsShown({ member, observation, llr, loglik, reach, until_us: untilUs }, report) {
  const logs = loglik ?? (llr === null ? [] : [llr]);
  const signed = Array.isArray(report.said) ? report.said.map(natsOf) : [];
  const marks = report.marks ?? { reach: 0n, untilUs: 0n };
  return member === report.author && observation === report.observation && logs.join() === signed.join() &&
    reach === REACHES[Number(marks.reach)] && (untilUs ?? 0) === Number(marks.untilUs);
}

/** The proofs that were asked for. A result is kept only for the row and the trust settings that it was made with. */
export class Proofs {
  /** @type {Map<string, Check>} */
  #checks = new Map();

  /** @type {(key: string, question: string, shown: Report, content?: Uint8Array) => Promise<void>} */
  async #check(key, question, shown, content) {
    const hash = content && toHex(await sha256(content));
    /** @type {(result: any) => Check} */
    const conclude = (result) => {
      const hasContent = !hash || hash === toHex(result.report.content ?? new Uint8Array());
      if (!hasContent || !isAsShown(shown, result.report)) return { state: 'bad', says: 'What this member shows differs from what was signed.' };
      return { ...signedCheck(result, 'its batch into the log'), result };
    };
    this.#checks.set(key, { state: 'wait', says: 'Checking the proof…' });
    want('redraw');
    this.#checks.set(key, await fetchAndCheck(shown.proof, { claim: 'report', question }, conclude)
      .catch((error) => ({ state: 'none', says: sentence(error.message) })));
    want('redraw');
  }

  /** `content` is what the row shows of it, if anything. @type {(question: string, shown: Report, content?: Uint8Array) => Child} */
  of(question, shown, content) {
    if (!shown.proof || !shown.executed) return null;
    const key = JSON.stringify([shown, Boolean(content), trust.generation]);
    const { state = 'none', says, bytes, result } = this.#checks.get(key) ?? {};
    if (state === 'none') return hint(says && `${says} `, button('Check its proof', () => this.#check(key, question, shown, content), { class: 'link' }));
    if (!result) return html('p', { class: state === 'bad' ? 'notice bad' : 'hint', role: state === 'bad' ? 'alert' : null }, says);
    return hint(`✓ Signed by `, theirs(result.report.name), `. ${says} `, !Array.isArray(result.report.said) && `The signed value is ${result.report.said}. `,
      button('Download the proof', () => download(fileNameOf(question, result.report), bytes), { class: 'link' }));
  }
}
