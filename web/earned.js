// What a certified question says in place of a probability: why it has no verdict, and its track record in the words of
// src/engine/common/wire/questions/track_words.c.
import { html, theirList, theirs } from './dom.js';
import { figure, plural, timeOf } from './format.js';
import { errorsOf, totalOf } from './tracked.js';

/** @type {Record<string, string>} */
export const REASON_TEXTS = {
  no_quorum: 'too few members reported before the deadline',
  weak_evidence: 'the evidence did not single out one hypothesis',
  over_bound: 'the record had more wrong or overdue verdicts than its bound allows',
  too_many_waiting: 'too many verdicts were waiting for their answers',
  low_credit: 'too few answers had confirmed such calls',
  unseen_rival: 'another hypothesis had too seldom been the answer',
};

/** Counts are those of the verifier. `outcome` is the index of the hypothesis that a verdict is for. Rules 13 have no `hasStakes`.
 *  @typedef {{hypotheses: string[], oneIn: number, counts: any[], waiting: bigint, sinceUs: number, checkOneIn: number, periodS: number,
 *    hasStakes: boolean, trusted: string[], outcome?: number, asOfUs?: number}} Words */

const NOUNS = { 0: 'question', 60: 'minute', 3600: 'hour', 86400: 'day' };

/** @type {(words: Words, h: number) => import('./dom.js').Child} */
function saidSentence({ hypotheses, counts, checkOneIn, hasStakes, waiting, outcome }, h) {
  const { right, mistaken, awaited = 0n, overdue, forfeited, excused = 0n } = counts[h];
  const unchecked = Number(awaited + overdue + forfeited + excused);
  const [said, isExact, name] = [Number(right + mistaken) + unchecked, checkOneIn <= 1 && (hasStakes || waiting === 0n), ['“', theirs(hypotheses[h]), '”']];
  if (said === 0) return isExact ? ['It has not said ', name, outcome === undefined ? ' yet.' : ' before.'] : ['No verdict of ', name, ' is checked yet.'];
  return ['It has said ', name, ` ${isExact ? '' : 'at least '}${plural(said, 'time')}: ${plural(Number(right), 'was', 'were')} right, `,
    `${figure(Number(mistaken))} wrong, and ${plural(unchecked, 'is', 'are')} not checked.`];
}

/** @type {(words: Words, h: number) => import('./dom.js').Child} */
function truthSentence({ hypotheses, counts, periodS }, h) {
  const [of, noun] = [counts[h], NOUNS[periodS] ?? 'period'];
  const { wrong, questions } = errorsOf(counts, of);
  return [of.answered === 0n ? [`No checked ${noun} was `, theirs(hypotheses[h]), '.']
    : [`Of ${plural(Number(of.answered), `checked ${noun} that was`, `checked ${noun}s that were`)} `, theirs(hypotheses[h]),
      `, it called ${figure(Number(of.wrong))} `, counts.length === 2 ? theirs(hypotheses[1 - h]) : 'something else', '.'],
  wrong > of.wrong && ` With the overdue and forfeited verdicts, ${figure(Number(wrong))} of ${figure(Number(questions))} count${wrong === 1n ? 's' : ''} as wrong.`];
}

/** @param {Words} words */
function scopeLine({ sinceUs, asOfUs, checkOneIn, waiting, counts }) {
  const overdue = Number(totalOf(counts, 'overdue'));
  return html('p', { class: 'hint' }, `The record began at ${timeOf(sinceUs / 1000)}. `, asOfUs && `These are its counts as of ${timeOf(asOfUs / 1000)}. `,
    checkOneIn > 1 && `It covers only the one question in ${figure(checkOneIn)} that is drawn to be answered. `,
    waiting === 0n ? 'No verdict awaits its answer.'
      : `${plural(Number(waiting), 'verdict awaits its answer', 'verdicts await their answers')}, and ${plural(overdue, 'is', 'are')} overdue.`);
}

/** @param {Words} words @param {string | null} id null where a view has several */
export function recordInWords(words, id) {
  const { counts, outcome, oneIn, trusted } = words;
  const order = counts.map((_, i) => ((outcome ?? 0) + i) % counts.length);
  return html('div', { id, class: 'stack' },
    html('ul', {}, order.map((h) => html('li', {}, (outcome ?? h) === h && [html('strong', {}, saidSentence(words, h)), ' '], truthSentence(words, h)))),
    html('p', { class: 'notice bound' }, `The bound on wrong verdicts is 1 in ${figure(oneIn)} for each truth. All this holds if `,
      trusted.length === 0 ? 'the answers are true.' : [theirList(trusted), trusted.length > 1 ? ' answer truly.' : ' answers truly.']),
    scopeLine(words));
}

/** The present record if the certificate has it, and otherwise that at the seal. @param {any} result of the verifier */
export function certifiedRecord({ belief, table, present, state }) {
  const { hypotheses, status, top } = belief;
  const [record, terms, asOfUs] = present?.record?.sinceHeight === belief.record.sinceHeight
    ? [present.record, present.topic.terms, state.timeUs] : [belief.record, belief.terms, belief.standing.sinceUs];
  return [present?.answer && html('p', { id: 'signed-answer' }, 'The signed answer is ', theirs(present.answer.answer), ', by ', theirList(present.answer.checkers), '.'),
    recordInWords({ ...record, hypotheses, oneIn: Number(terms.oneIn), sinceUs: Number(record.sinceUs), asOfUs: Number(asOfUs), checkOneIn: Number(record.terms.checkOneIn),
      periodS: Number(record.terms.periodS), outcome: !table && status === 1n ? Number(top) : undefined }, 'record')];
}
