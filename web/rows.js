// A verdict's certificate can vouch for a jury's earlier cases too. These are the verifier's steps for their rows, their count and their
// ballots (docs/clients/formats.md, "Dockets" and "Roll calls").
import { ascend } from './boxes.js';
import { sha256 } from './trie.js';
import { MEMBERS_MAX, MILLION, ONE_IN_MAX, REASONS, UINT_MAX, decimalOf, encoder, equal, hash, insist, insistInTrie, isName, isShown,
  laterLines, listOf, number, readTopic, readTopicLines, toHex, tuple, uint, uint32, upTo } from './verify.js';

export { stepLate } from './boxes.js';

const DOCKET = tuple({
  number: number(1n, UINT_MAX), decided: uint, before: hash, previousLeaf: uint, skipLeaf: uint,
  ballots: listOf(tuple({ member: upTo(255n), vote: number(-1n, 63n), odds: uint32 }), 0, MEMBERS_MAX) });
const SEAL = tuple({ before: hash, jurors: hash, guilty: listOf(upTo(255n), 0, MEMBERS_MAX) });
const ROW_NUMBERS = tuple({ odds: uint32, ballots: number(1n, 256n), heads: upTo(256n), oneIn: number(2n, ONE_IN_MAX), seconds: upTo(UINT_MAX / MILLION) });

/** A question's row has its reason in place of the odds.
 *  @type {(line: string, last: {hypotheses: string[], isTracked?: boolean}) => {subject: string, outcome: string | null, odds: number, ballots: number, members: number, oneIn: number, ms: number, reason: string | null}} */
function readRow(line, { hypotheses, isTracked }) {
  const [subject, top, grounds = '', ...numbers] = line.split('\t');
  const reason = isTracked && grounds !== '-' ? grounds : null;
  const { odds, ballots, heads, oneIn, seconds } = ROW_NUMBERS([isTracked ? '0' : grounds, ...numbers].map((text) => decimalOf(text, 'a number in a row')), 'a row');
  const outcome = top === '-' ? null : hypotheses[Number(decimalOf(top, 'the outcome of a row'))];
  insist(isShown(subject, 400) && outcome !== undefined && ballots <= heads && REASONS.includes(reason)
    && (outcome !== null) === (isTracked ? reason === null : odds >= oneIn), 'a row is malformed');
  return { subject, outcome, odds: Number(odds), ballots: Number(ballots), members: Number(heads), oneIn: Number(oneIn), ms: 1000 * Number(seconds), reason };
}

/** The number of a logged case, and the running hash with its row. */
async function docketEnd({ docket, hypotheses, subject, status, top, odds, items, heads, terms, standing, isTracked, reason }) {
  const { number: count, decided, before, ballots } = DOCKET(docket, 'the docket');
  insist(decided <= count && ballots.every(({ member, vote }, i) => vote < hypotheses.length && (i === 0 || member > ballots[i - 1].member)),
    'the docket does not fit its case');
  const row = [subject, status === 1n ? top : '-', isTracked ? reason ?? '-' : odds, items, heads, terms.oneIn, standing.sinceUs / MILLION].join('\t');
  return [count, await sha256(before, encoder.encode(row))];
}

export const positionOf = (count, running) => (count > 0n ? `${count}-${toHex(running.subarray(0, 4))}` : '0');

/** The odds and the members can change within a table, so it has the least of each. */
export async function stepTable(found) {
  const { file, belief } = found;
  const [count, signed] = await docketEnd(belief);
  insist(file.after + BigInt(file.rows.length) === count, 'it does not have one row for each case of its range');
  const rows = file.rows.map((line) => readRow(line, belief));
  let running = file.afterHash;
  for (const line of file.rows) running = await sha256(running, encoder.encode(line));
  insist(equal(running, signed), 'its rows are not the cases the members signed');
  const least = (field, last) => rows.reduce((so, row) => Math.min(so, row[field]), last);
  found.table = { after: positionOf(file.after, file.afterHash), until: positionOf(count, signed), rows, caseload: null, called: 0, late: null,
    oneIn: least('oneIn', Number(belief.terms.oneIn)), members: least('members', Number(belief.heads)) };
  return `the ${rows.length} rows are the ${belief.isTracked ? 'topic' : 'jury'}’s sealed cases up to that one, with none added or left out`;
}

/** The jury's record in the first `later`, or null. */
export async function provenJury({ file, state }, name) {
  const lines = laterLines(file, 'topic');
  if (!lines) return null;
  const { topic, topicPath } = readTopicLines(lines);
  const jury = readTopic(topic);
  insist(lines.rest === '' && jury.name === name, 'its count of cases is not of its jury');
  await insistInTrie(await sha256(encoder.encode(name)), topic, topicPath, state.topics, 'its count of cases');
  return jury;
}

/** A later jury of the same name began to count after this one's last verdict. */
export async function stepCount(found) {
  const { belief, table } = found;
  const [{ cases, checks }, [end]] = [(found.file.hasPresent ? found.present.topic : await provenJury(found, belief.topic)) ?? {}, belief.docket];
  if (!cases || cases.since > belief.standing.since || cases.sealed < end) return null;
  table.checks = checks;
  found.caseload = { since: cases.since, mayBeEarly: cases.timing.early === 1n };
  table.caseload = { pending: Number(cases.pending), lapsed: Number(cases.lapsed), later: Number(cases.sealed - end) };
  return 'its count of cases is in the signed state';
}

/** The bytes of a line of jurors or ballots. `fits` judges what follows each place. */
function rollText(text, fits) {
  const words = text.split(' ').map((word) => /^(\d*)(.?)(.*)$/s.exec(word));
  insist(ascend(words.map((word) => decimalOf(word[1], 'a place'))) && words.every((word) => fits(word[2], word[3])), 'a roll call is malformed');
  return encoder.encode(text);
}

const jurorsHash = (text) => sha256(rollText(text, (mark, name) => ':!'.includes(mark) && isName(name)));

function sealOf(belief) {
  const seal = SEAL(belief.seal, 'the seal');
  insist(ascend(seal.guilty), 'a roll call is malformed');
  return seal;
}

/** Only a hash of zeros shows that the first rows have no roll call. */
export async function stepBallots({ file, belief, table }) {
  if (!file.calls) return null;
  const isBallot = (mark, text, [vote, odds = '', ...more] = text.split(':')) => mark === ':' && more.length === 0
    && (vote === '-' || decimalOf(vote, 'a vote') < belief.hypotheses.length) && decimalOf(odds, 'odds') < 2 ** 32;
  let running = file.called;
  for (const [names, lines] of file.calls) {
    const jurors = await jurorsHash(names);
    insist(lines.length > 0, 'a roll call is malformed');
    for (const line of lines) running = await sha256(running, jurors, rollText(line, isBallot));
    table.called += lines.length;
  }
  const [{ before, jurors }, uncalled] = [sealOf(belief), file.rows.length - table.called];
  const last = belief.docket[5].map(([place, vote, odds]) => `${place}:${vote < 0n ? '-' : vote}:${odds}`).join(' ');
  insist((uncalled === 0 || (uncalled > 0 && !file.called.some(Boolean))) && equal(running, await sha256(before, jurors, encoder.encode(last))),
    'its ballots are not the ones the members signed');
  return `the ballots on ${table.called} cases are signed, with the names of that time`;
}

export async function stepJurors({ file, belief }) {
  const lines = laterLines(file, 'jurors');
  if (lines) insist(equal(await jurorsHash(lines.value('jurors')), sealOf(belief).jurors) && lines.rest === '', 'its voters are not the ones the members signed');
  return null;
}
