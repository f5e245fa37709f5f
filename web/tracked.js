// A question's verdict is worth only the track record that it carries. This is the verifier's step that reads that record, and tests
// the verdict on it (docs/clients/formats.md, "Track records").
import { MILLION, TRACK_TERMS, UINT_MAX, insist, listOf, number, tuple, uint, upTo } from './verify.js';

const WAITING_MAX = 100n * MILLION;
const CREDIT_NEEDED = 50n;

const count = upTo(2n ** 53n - 1n);
const RECORD = tuple({
  terms: TRACK_TERMS, sinceHeight: number(1n, UINT_MAX), sinceUs: uint, waiting: upTo(WAITING_MAX),
  counts: listOf(tuple({ answered: count, wrong: count, right: count, mistaken: count, overdue: count, forfeited: count, credit: upTo(100n) }), 2, 16) });

/** @type {(counts: any[], field: string) => bigint} */
export const totalOf = (counts, field) => counts.reduce((sum, of) => sum + of[field], 0n);

/** What the bound holds against one truth. An overdue or forfeited verdict for another hypothesis counts as a wrong one.
 *  @type {(counts: any[], truth: any) => {wrong: bigint, questions: bigint}} */
export function errorsOf(counts, truth) {
  const unconfirmed = totalOf(counts, 'overdue') + totalOf(counts, 'forfeited') - truth.overdue - truth.forfeited;
  return { wrong: truth.wrong + unconfirmed, questions: truth.answered + unconfirmed };
}

export function stepRecord({ belief }) {
  if (!belief.standing.closed) return null;
  insist(belief.kind === 12n, 'a sealed question must come from the log');
  const record = RECORD(belief.seal, 'the track record');
  const { terms, counts, waiting } = record;
  insist(counts.length === belief.hypotheses.length && record.sinceHeight <= belief.standing.since && record.sinceUs <= belief.standing.sinceUs
    && counts.every((of) => of.wrong + of.right <= of.answered) && totalOf(counts, 'wrong') === totalOf(counts, 'mistaken')
    && totalOf(counts, 'overdue') <= waiting, 'no answers could have made its track record');
  belief.record = record;
  if (belief.status !== 1n) return null;
  const own = counts[Number(belief.top)];
  const rivals = counts.filter((of) => of !== own).map((of) => errorsOf(counts, of));
  insist(rivals.every(({ wrong, questions }) => wrong * belief.terms.oneIn <= questions) && waiting < terms.waitingMax && own.credit >= CREDIT_NEEDED,
    'its track record does not allow its verdict');
  return 'its track record allows its verdict';
}
