// A question's verdict is worth only the track record that it carries. These are the verifier's steps that read that record, test the
// verdict on it, and read what the group has signed since (docs/clients/formats.md, "Track records").
import { sha256 } from './trie.js';
import { MEMBERS_MAX, MILLION, TRACK_TERMS, UINT_MAX, amount, blob, cborDecode, decimalOf, encoder, hash, insist, insistInTrie, insistIncluded, isAbsent,
  isName, listOf, nameList, number, only, readTopic, seconds, shown, textOf, toHex, topicName, tuple, uint, uint63, upTo } from './verify.js';

const WAITING_MAX_13 = 100n * MILLION;
const CREDIT_NEEDED_13 = 50n;
const CREDIT_NEEDED = 20n;
const STAKE = 4n;

const count = upTo(2n ** 53n - 1n);
const COUNTS = { answered: count, wrong: count, right: count, mistaken: count, overdue: count, forfeited: count };
const SINCE = { terms: TRACK_TERMS, sinceHeight: number(1n, UINT_MAX), sinceUs: uint };
const RECORD_13 = tuple({ ...SINCE, waiting: upTo(WAITING_MAX_13), counts: listOf(tuple({ ...COUNTS, credit: upTo(100n) }), 2, 16) });
const RECORD = tuple({
  ...SINCE, waiting: uint, counts: listOf(tuple({ ...COUNTS, credit: amount, awaited: count, excused: count, confirmed: count, staked: count }), 2, 16),
  trusted: nameList(768), listed: count });
const PRESENT = tuple({ word: shown(5), record: (value) => value, answers: hash });
const ANSWERS = tuple({
  kind: only(26n), topic: topicName, since: uint63, number: number(1n, 2n ** 63n - 1n), previous: uint63, skip: uint63, before: uint63, hash, rows: blob });

/** @type {(counts: any[], field: string) => bigint} */
export const totalOf = (counts, field) => counts.reduce((sum, of) => sum + of[field], 0n);

/** What the bound holds against one truth. An overdue or forfeited verdict for another hypothesis counts as a wrong one.
 *  @type {(counts: any[], truth: any) => {wrong: bigint, questions: bigint}} */
export function errorsOf(counts, truth) {
  const unconfirmed = totalOf(counts, 'overdue') + totalOf(counts, 'forfeited') - truth.overdue - truth.forfeited;
  return { wrong: truth.wrong + unconfirmed, questions: truth.answered + unconfirmed };
}

/** Checkers who can answer alone among so many `heads` are among those who ever could. */
function readRecord(value, hypotheses, heads) {
  const hasStakes = value?.length !== 5;
  const record = (hasStakes ? RECORD : RECORD_13)(value, 'the track record');
  const { terms, counts, waiting } = record;
  const alone = terms.answersNeeded > 0n && 3n * terms.answersNeeded < heads ? terms.checkers : [];
  const addsUp = hasStakes ? totalOf(counts, 'overdue') + totalOf(counts, 'awaited') === waiting && alone.every((name) => record.trusted.includes(name))
    && counts.every((of) => of.awaited <= of.staked && of.credit >= -of.staked) : terms.isPlain && totalOf(counts, 'overdue') <= waiting;
  insist(addsUp && counts.length === hypotheses.length && terms.stations.length === 0 && counts.every((of) => of.wrong + of.right <= of.answered)
    && totalOf(counts, 'wrong') === totalOf(counts, 'mistaken'), 'no answers could have made its track record');
  return { trusted: alone, ...record, hasStakes };
}

/** With this verdict among the unconfirmed ones. */
const coversStakes = (of) => of.confirmed >= STAKE * (of.mistaken + of.overdue + of.forfeited + of.excused + of.awaited + 1n)
  && of.credit >= CREDIT_NEEDED && of.credit >= STAKE * (of.staked + 1n);

/** Whether a record allows a verdict for the hypothesis with this index. @type {(record: any, oneIn: bigint, outcome: number) => boolean} */
function allowsVerdict({ counts, terms, waiting, hasStakes }, oneIn, outcome) {
  const rivals = counts.filter((_, h) => h !== outcome);
  return rivals.map((of) => errorsOf(counts, of)).every(({ wrong, questions }) => wrong * oneIn <= questions)
    && (terms.waitingMax === 0n || waiting < terms.waitingMax)
    && (hasStakes ? coversStakes(counts[outcome]) && rivals.every((of) => of.answered >= oneIn) : counts[outcome].credit >= CREDIT_NEEDED_13);
}

export function stepRecord({ belief, file }) {
  if (!belief.standing.closed) return null;
  insist(belief.kind === 12n, 'a sealed question must come from the log');
  const record = readRecord(belief.seal, belief.hypotheses, belief.heads);
  insist(record.sinceHeight <= belief.standing.since && record.sinceUs <= belief.standing.sinceUs && (file.hasPresent || !record.hasStakes),
    'no answers could have made its track record');
  belief.record = record;
  if (belief.status !== 1n) return null;
  insist(allowsVerdict(record, belief.terms.oneIn, Number(belief.top)), 'its track record does not allow its verdict');
  return 'its track record allows its verdict';
}

/** The answer is a hypothesis, "outage" or "?". @type {(line: string, hypotheses: string[]) => any} */
function readAnswer(line, hypotheses) {
  const [question, numberText = '', verdict, answer, earlier, time = '', ...checkers] = line.split('\t');
  const truths = hypotheses.map((_, h) => `${h}`);
  const number = decimalOf(numberText, 'the number of an answer');
  insist(/^[0-9a-f]{32}$/.test(question) && number > 0n && [...truths, '-'].includes(verdict) && [...truths, '?', 'outage'].includes(answer)
    && [...truths, '?', 'outage', '-'].includes(earlier) && earlier !== answer && checkers.length > 0 && checkers.length <= MEMBERS_MAX
    && checkers.every(isName), 'an answer is malformed');
  return { question, number, answer: hypotheses[Number(answer)] ?? answer, checkers, ms: 1000 * Number(seconds(decimalOf(time, 'a time'), 'a time')) };
}

/** The last row on this question in a record of the log. */
async function provenAnswer({ file: { answers }, checkpoint, belief }, topic) {
  await insistIncluded(answers.record, answers.index, checkpoint.size, answers.proof, checkpoint.root, 'its answer');
  const record = ANSWERS(cborDecode(answers.record), 'the record of answers');
  const lines = textOf(record.rows, 'the answers').split('\n');
  insist(record.topic === topic.name && record.since === topic.cases.since && lines.pop() === '', 'its answers are not those of its topic');
  const own = lines.map((line) => readAnswer(line, belief.hypotheses))
    .filter(({ question, number }) => question === toHex(belief.question) && number === belief.docket[0]);
  insist(own.length > 0, 'none of its answers is to its question');
  return own[own.length - 1];
}

/** A later topic of the same name began to count after the verdict, or is of another kind. */
export async function stepPresent(found) {
  const { file, state, belief } = found;
  if (!file.hasPresent) return null;
  const [key, topic] = [await sha256(encoder.encode(belief.topic)), file.topic && readTopic(file.topic)];
  if (topic) await insistInTrie(key, file.topic, file.topicPath, state.topics, 'the topic');
  insist(topic ? topic.name === belief.topic : file.ended?.neighbour && await isAbsent(key, file.ended, state.topics), 'it does not show what became of its topic');
  if (belief.standing.closed && (!topic?.track || topic.cases?.since > belief.standing.since)) {
    insist(!file.answers, 'its answers are not those of its topic');
    found.present = { hasEnded: true, topic: null, record: null, answer: null };
    return 'its topic has ended';
  }
  const signed = PRESENT(topic.present, 'the present track record');
  const record = readRecord(signed.record, topic.hypotheses, 0n);
  insist(signed.word === 'track' && record.hasStakes, 'its topic has no present track record');
  found.present = { hasEnded: false, topic, record, answer: file.answers ? await provenAnswer(found, topic) : null };
  return 'its topic’s present track record is in the signed state';
}
