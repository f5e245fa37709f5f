// The verifier's steps for the table of a group's spot check (docs/clients/formats.md, "The group's spot check"). They prove that the group
// signed it. They don't compute it again from the ballots.
import { LINK, ascend, flatListOf, readBoxes } from './boxes.js';
import { positionOf, provenJury } from './rows.js';
import { sha256 } from './trie.js';
import { MEMBERS_MAX, MILLION, ONE_IN_MAX, blob, cborDecode, decimalOf, encoder, equal, hash, insist, insistIncluded, isShown, listOf, number, only,
  properName, shown, tuple, uint, uint32, uint63, upTo } from './verify.js';

const [FINAL, BLANK] = [5n, 255];
const SECRETS = ['none', 'committed', 'revealed'];
const FINDINGS = [null, 'lapsed', 'broken', 'unclear', 'kept'];

const small = (check) => (value, name) => Number(check(value, name));
const millionths = (check) => (value, name) => Number(check(value, name)) / 1e6;
const count = small(uint32);
const RECORD = tuple({
  kind: only(25n), ...LINK, classes: listOf(shown(128), 2, 64), oneIn: small(number(2n, 2000n)), byClass: upTo(1n), size: small(number(2n, 4000n)),
  after: uint63, afterHash: hash, until: uint, untilHash: hash, leaf: uint63, skipped: small(uint63), leftOut: small(uint63),
  members: listOf(tuple({ place: upTo(255n), name: properName, since: uint63, proof: upTo(1n), part: upTo(2n), said: hash }), 1, MEMBERS_MAX),
  checker: count, nonce: hash, block: hash, openedUs: uint, endedUs: uint, stage: only(FINAL), answers: blob,
  summary: tuple({ digest: hash, oldest: uint, newest: uint, decided: count, wrongAtMost: count,
    oneIn: small(number(2n, ONE_IN_MAX)), verdicts: count, wrong: count, blank: count, low: millionths(upTo(MILLION)), high: millionths(upTo(MILLION)),
    finding: number(2n, 4n), scores: flatListOf({ weight: millionths(uint32), votes: count, right: count }) }) });
const ROW_NUMBERS = tuple({ number: uint, odds: count, ballots: small(upTo(256n)) });

function readRecord(bytes) {
  const record = RECORD(cborDecode(bytes), 'the spot check');
  const { size, members, answers, summary } = record;
  insist(size >= 2 * record.oneIn - 3 && record.until - record.after <= MILLION && !(record.byClass && answers.includes(BLANK)) && answers.length === size,
    'its sample does not suit its terms');
  insist(ascend(members.map(({ place }) => place)) && SECRETS[members[record.checker]?.part] === 'revealed', 'its draw is malformed');
  insist([summary.oldest, summary.newest].every((time) => time * MILLION <= record.openedUs) && summary.wrongAtMost <= summary.decided
    && summary.wrong + summary.blank <= summary.verdicts && summary.verdicts <= size && summary.scores.length === members.length
    && summary.scores.every(({ votes, right }) => right <= votes && votes <= size), 'its summary does not add up');
  return record;
}

function readRow(line, { classes, oneIn }) {
  const [subject, place, status, top, ...more] = line.split('\t');
  const { odds, ballots } = ROW_NUMBERS([place, ...more].map((text) => decimalOf(text, 'a number in a row')), 'a row');
  const outcome = top === '-' ? null : classes[Number(decimalOf(top, 'the outcome of a row'))];
  const fits = odds >= oneIn ? status === 'decided' && outcome !== null : status === 'undecided' && outcome === null;
  insist(isShown(subject, 400) && outcome !== undefined && (fits || status === 'checked'), 'a row is malformed');
  return { subject, status, outcome, odds, ballots };
}

/** Under the names of the API, so that one view shows both. */
function checkOf({ summary, members, ...record }, rows) {
  const { wrong, blank, low, high } = summary;
  return {
    topic: record.topic, number: Number(record.number), checker: members[record.checker].name, one_in: record.oneIn, by_class: record.byClass === 1n,
    cases: rows.length, size: record.size, skipped: record.skipped, left_out: record.leftOut, decided: summary.decided, wrong_at_most: summary.wrongAtMost,
    after: positionOf(record.after, record.afterHash), position: positionOf(record.until, record.untilHash), newestUs: summary.newest * MILLION, rows,
    members: members.map(({ name, proof, part }, i) => ({ name, proof: proof === 1n, secret: SECRETS[part], ...summary.scores[i] })),
    immediate: { one_in: summary.oneIn, decided: summary.verdicts, wrong, blank, error_rate: wrong / record.size, low, high, finding: FINDINGS[summary.finding] },
  };
}

export async function stepCheck(found) {
  const { file, checkpoint } = found;
  await insistIncluded(file.belief, file.index, checkpoint.size, file.proof, checkpoint.root, 'the spot check');
  const record = readRecord(file.belief);
  const digest = await sha256(encoder.encode(file.rows.map((line) => `row ${line}\n`).join('')));
  insist(equal(digest, record.summary.digest), 'its rows are not the table the members signed');
  const rows = file.rows.map((line) => readRow(line, record));
  const [checked, decided] = ['checked', 'decided'].map((wanted) => rows.filter(({ status }) => status === wanted));
  insist(rows.length === Number(record.until - record.after) && decided.length === record.summary.decided
    && equal(checked.map(({ outcome }) => outcome), Array.from(record.answers, (answer) => (answer === BLANK ? null : record.classes[answer]))),
  'its rows do not match its answers and counts');
  Object.assign(found, { record, check: checkOf(record, rows) });
  return `the ${rows.length} rows are the signed table of spot check ${record.number}`;
}

export async function stepBoxes({ file, record }) {
  if (file.boxes.length === 0) return null;
  const boxes = await readBoxes(file.boxes, record.untilHash);
  const [newest, oldest] = [boxes[0], boxes.at(-1)];
  insist(newest.before + newest.count === record.until && oldest.before === record.after && equal(oldest.beforeHash, record.afterHash),
    'its ballot boxes are not those of its cases');
  return 'its ballots are the ones that were fixed before the draw';
}

/** Without it, a server could hide the checks that have lapsed. */
export async function stepHistory(found) {
  const { record, check } = found;
  const jury = await provenJury(found, record.topic);
  insist(jury?.checks && jury.cases.since === record.jury && jury.checks.ended >= record.number, 'it lacks the history of its jury’s spot checks');
  check.history = { ended: Number(jury.checks.ended), lapsed: Number(jury.checks.lapsed), lapsed_cases: Number(jury.checks.lapsedCases) };
  check.caseload = { pending: Number(jury.cases.pending), lapsed: Number(jury.cases.lapsed) };
  return 'the history of the jury’s spot checks is in the signed state';
}
