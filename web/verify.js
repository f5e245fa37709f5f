// Judges a certificate without trusting whoever handed it over: docs/clients/formats.md ("Certificate file", "By hand") and
// docs/trust/protocol.md (1, 5, 6, 8), on WebCrypto; runs in browsers and in Node.
//
// Invariant: nothing is reported that is not bound to the signed checkpoint, nothing accepted that the formats do not
// have, and each epoch's members are believed because a quorum of those before signed for them.
import { concat, listRoot, sha256, trieClimb, trieLeaf } from './trie.js';

const CERTIFICATE_BYTES_MAX = 1 << 20;
export const LIST_BYTES_MAX = 256 << 20;
const LATER_LINE_BYTES_MAX = 48 << 10;
const LATER_FIELDS_BYTES_MAX = 6144;
const KEY_BITS = 256;
const LOOKUPS_MAX = 129;
const MEMBERS_MIN = 4;
const PLACES_MIN = 4;
const RULES_SMALL_GROUPS = 6;
export const MEMBERS_MAX = 256;
const HANDOVERS_MAX = 256;
const PROOF_HASHES_MAX = 64;
const FULL_WEIGHT = 65536n;
const INT_MIN = -(2n ** 63n);
const INT_MAX = 2n ** 63n - 1n;
export const UINT_MAX = 2n ** 64n - 1n;
const APART_FROM = 2n; // the level "major"
const RULES_NEWEST = 14;
const VALUE_MAX = 2n ** 53n - 1n;
const TERM_MAX = 50000n * 10n ** 9n;
export const ONE_IN_MAX = 1000000n;
export const MILLION = 1000000n;
const MODES = ['panel', 'pool', 'number', null, 'median', 'independent'];
const MODE_TRACKED = 6n;
export const REASONS = [null, 'no_quorum', 'weak_evidence', 'over_bound', 'too_many_waiting', 'low_credit', 'unseen_rival'];
export const TOO_LARGE = 'a browser can check up to 256 MiB; use credimus verify';

/** Why something does not hold. */
export class Refusal extends Error {}

/** It may well hold, but it takes a newer release or a later roster to tell. */
export class NotChecked extends Refusal {}

export function insist(condition, why) {
  if (!condition) throw new Refusal(why);
}

// Bytes.

export const encoder = new TextEncoder();
const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function textOf(bytes, what) {
  try {
    return utf8.decode(bytes);
  } catch {
    throw new Refusal(`${what} is not UTF-8`);
  }
}

export const toHex = (bytes) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');

export const equal = (a, b) => a.length === b.length && a.every((byte, i) => byte === b[i]);

// Padded base64 whose unused bits are zero: one text for the same bytes.
function fromBase64(text, what) {
  insist(text.length > 0 && text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text), `${what} is not base64`);
  const binary = atob(text);
  insist(btoa(binary) === text, `${what} is not canonical base64`);
  return Uint8Array.from(binary, (char) => char.charCodeAt(0));
}

export function decimalOf(text, what) {
  insist(/^(0|[1-9][0-9]{0,19})$/.test(text), `${what} is not a plain decimal number`);
  const value = BigInt(text);
  insist(value <= UINT_MAX, `${what} is too large`);
  return value;
}

// CBOR: the deterministic subset. Integers become BigInt, null is null; maps and tags do not occur in records.

class CborReader {
  constructor(bytes) {
    this.bytes = bytes;
    this.at = 0;
  }

  take(count) {
    insist(count <= this.bytes.length - this.at, 'a record ends early');
    this.at += count;
    return this.bytes.subarray(this.at - count, this.at);
  }

  argument(info) {
    if (info < 24) return BigInt(info);
    insist(info <= 27, 'a record has a head that is not canonical');
    const width = 1 << (info - 24);
    let value = 0n;
    for (const byte of this.take(width)) value = (value << 8n) | BigInt(byte);
    const least = width === 1 ? 24n : 1n << BigInt(4 * width);
    insist(value >= least, 'a record has a number that is not in its shortest form');
    return value;
  }

  value(depth) {
    insist(depth <= 8, 'a record is nested too deep');
    const head = this.take(1)[0];
    if (head === 0xf6) return null;
    const argument = this.argument(head & 31);
    switch (head >> 5) {
      case 0: return argument;
      case 1: return -1n - argument;
      case 2: return this.take(Number(argument));
      case 3: return textOf(this.take(Number(argument)), 'a text in a record');
      case 4:
        insist(argument <= this.bytes.length - this.at, 'a record ends early');
        return Array.from({ length: Number(argument) }, () => this.value(depth + 1));
      default: throw new Refusal('a record has an unknown type');
    }
  }
}

export function cborDecode(bytes) {
  const reader = new CborReader(bytes);
  const value = reader.value(1);
  insist(reader.at === bytes.length, 'a record has trailing bytes');
  return value;
}

/** Values that lie end to end. */
export function cborSequence(bytes) {
  const [reader, values] = [new CborReader(bytes), []];
  while (reader.at < bytes.length) values.push(reader.value(1));
  return values;
}

function cborHead(major, argument) {
  if (argument < 24n) return Uint8Array.of((major << 5) | Number(argument));
  const info = argument < 256n ? 24 : argument < 65536n ? 25 : argument < 2n ** 32n ? 26 : 27;
  const bytes = [];
  for (let i = (1 << (info - 24)) - 1; i >= 0; i--) bytes.push(Number((argument >> BigInt(8 * i)) & 255n));
  return Uint8Array.of((major << 5) | info, ...bytes);
}

export function cborEncode(value) {
  if (typeof value === 'bigint') return value >= 0n ? cborHead(0, value) : cborHead(1, -1n - value);
  if (value === null) return Uint8Array.of(0xf6);
  if (value instanceof Uint8Array) return concat(cborHead(2, BigInt(value.length)), value);
  if (typeof value === 'string') {
    const bytes = encoder.encode(value);
    return concat(cborHead(3, BigInt(bytes.length)), bytes);
  }
  return concat(cborHead(4, BigInt(value.length)), ...value.map(cborEncode));
}

// Records: a table of fields each. A field is a name and a check, which returns what is kept.

export const number = (least, most) => (value, name) => {
  insist(typeof value === 'bigint' && value >= least && value <= most, `${name} is not a number in its range`);
  return value;
};
export const upTo = (most) => number(0n, most);
export const only = (value) => number(value, value);
export const uint = upTo(UINT_MAX);
export const uint32 = upTo(2n ** 32n - 1n);
export const uint63 = upTo(INT_MAX);
export const seconds = upTo(UINT_MAX / MILLION);
export const int = number(INT_MIN, INT_MAX);
const share = upTo(FULL_WEIGHT);
export const bytesOf = (count) => (value, name) => {
  insist(value instanceof Uint8Array && value.length === count, `${name} is not ${count} bytes`);
  return value;
};
export const hash = bytesOf(32);
export const isShown = (text, most) =>
  !/\p{Cc}/u.test(text) && text.length > 0 && encoder.encode(text).length <= most;
export const isName = (text) => isShown(text, 64) && !/[\p{White_Space}+]/u.test(text);
export const shown = (most) => (value, name) => {
  insist(typeof value === 'string' && isShown(value, most), `${name} is not a text of 1 to ${most} bytes`);
  return value;
};
export const properName = (value, name) => {
  insist(typeof value === 'string' && isName(value), `${name} is not a valid member name`);
  return value;
};
export const blob = (value, name) => bytesOf(value?.length)(value, name);
export const orNull = (check) => (value, name) => (value === null ? null : check(value, name));
export const listOf = (check, least, most) => (value, name) => {
  insist(Array.isArray(value) && value.length >= least && value.length <= most, `${name} has the wrong length`);
  return value.map((element) => check(element, name));
};
/** @type {(fields: object) => (value: any, name: string) => any} */
export const tuple = (fields) => (value, name) => {
  const names = Object.keys(fields);
  insist(Array.isArray(value) && value.length === names.length, `${name} has the wrong length`);
  return Object.fromEntries(names.map((field, i) => [field, fields[field](value[i], field)]));
};
/** A tuple that may end with later fields, which are skipped. */
const growing = (fields) => (value, name) => {
  const count = Object.keys(fields).length;
  insist(Array.isArray(value), `${name} has the wrong length`);
  insist(value.slice(count).reduce((sum, one) => sum + cborEncode(one).length, 0) <= LATER_FIELDS_BYTES_MAX, `${name} is too large`);
  return tuple(fields)(value.slice(0, count), name);
};

function checkThreshold({ numerator, denominator }, what) {
  insist(denominator >= 1n && denominator <= 1000n, `${what}: the denominator is not 1 to 1000`);
  insist(3n * numerator > 2n * denominator && numerator <= denominator, `${what} is not above 2/3 and at most 1`);
  return { numerator, denominator };
}
const threshold = (value, name) => checkThreshold(tuple({ numerator: uint32, denominator: uint32 })(value, name), name);
const interval = tuple({ members: upTo(256n), low: int, high: int });

const BELIEF_PLAIN = {
  kind: number(12n, 14n), question: bytesOf(16), title: shown(512),
  hypotheses: listOf(shown(128), 0, 64), mode: upTo(5n), status: upTo(2n),
  top: upTo(63n), logOdds: listOf(number(INT_MIN, 0n), 0, 64), contributors: upTo(256n),
  items: uint, flipMargin: upTo(256n), marginExact: upTo(1n), live: interval,
  safe: interval, threshold, height: uint, commitment: hash,
  opening: orNull(number(-1n, 63n)), family: orNull(shown(64)) };
export const amount = number(-VALUE_MAX, VALUE_MAX);
/** A tuple whose last field is left out when it says nothing. */
const ending = (fields, last) => (value, name) =>
  tuple(value?.length > Object.keys(fields).length ? { ...fields, ...last } : fields)(value, name);
const MEASURE = { unit: orNull(shown(32)), decimals: upTo(15n) };
const ABOUT = tuple({
  subject: orNull(shown(400)),
  standing: orNull(tuple({ lifetime: number(1n, UINT_MAX), closed: upTo(1n), since: uint, sinceUs: uint })),
  number: orNull(ending({ ...MEASURE, tolerance: number(1n, INT_MAX), value: amount, verdict: amount }, { observedUs: number(1n, UINT_MAX) })) });
const TERMS_WITH_TRACK = ending({
  prior: listOf(number(-TERM_MAX, TERM_MAX), 0, 64), cap: upTo(TERM_MAX), rho: upTo(1000n), decideAt: number(1n, TERM_MAX), minMargin: upTo(256n),
  minSupport: upTo(256n), minContributors: upTo(256n), windowUs: uint, deadlineUs: uint },
{ trackRecord: tuple({ verdicts: number(1n, 1000000n), right: upTo(1000000n) }) });
const zero = only(0n);
const TERMS_OF_ODDS = tuple({
  prior: listOf(zero, 2, 64), cap: zero, rho: zero, decideAt: zero, minMargin: zero, minSupport: zero, minContributors: zero, windowUs: uint,
  deadlineUs: zero, oneIn: number(2n, ONE_IN_MAX), byClass: upTo(1n) });
const hasOdds = (terms) => terms?.length === 11;
const TERMS = (value, name) => (value?.length === 10 && value[9] === 1n
  ? { ...TERMS_WITH_TRACK(value.slice(0, 9), name), compat: '0.1' } : (hasOdds(value) ? TERMS_OF_ODDS : TERMS_WITH_TRACK)(value, name));
export const topicName = (value, name) => {
  insist(typeof value === 'string' && /^[a-z][a-z0-9-]{0,31}$/.test(value), `${name} is not a valid topic name`);
  return value;
};
const BELIEF_WITH_TERMS = { ...BELIEF_PLAIN, about: ABOUT, terms: TERMS, support: upTo(256n), topic: orNull(topicName), disputed: upTo(1n) };
const CASE = { ...BELIEF_WITH_TERMS, mode: zero, logOdds: listOf(zero, 2, 64), flipMargin: zero, support: zero, topic: topicName, odds: uint32, heads: upTo(256n) };
const QUESTION = { ...CASE, mode: only(MODE_TRACKED), logOdds: listOf(zero, 2, 16), odds: upTo(6n) }; // its reason stands in place of the odds
const BELIEF = (value, name) => value.length > 20 ? growing(value[4] === MODE_TRACKED ? QUESTION : hasOdds(value[20]) ? CASE : BELIEF_WITH_TERMS)(value, name)
  : tuple(value.length === 20 ? { ...BELIEF_PLAIN, about: ABOUT } : BELIEF_PLAIN)(value, name); // what says nothing is not written
const PROMISE = tuple({
  members: number(1n, 256n), lead: int, rival: upTo(63n), textbook: listOf(int, 2, 64),
  totals: listOf(orNull(number(-INT_MAX, INT_MAX)), 1, MEMBERS_MAX) });

const MARKINGS = ['green', 'amber', 'amber+strict', 'red'];
const SHARED = { hypotheses: listOf(shown(128), 0, 64), mode: upTo(2n), lifetime: uint, marking: upTo(3n), terms: TERMS };
/** Names in ascending order, of at most so many bytes as they are encoded. */
export const nameList = (most) => (value, name) => {
  const names = listOf(properName, 0, MEMBERS_MAX)(value, name);
  const keys = names.map((one) => toHex(encoder.encode(one)));
  insist(keys.every((key, i) => i === 0 || key > keys[i - 1]) && names.flatMap((one) => [...cborEncode(one)]).length <= most, `${name} is no list of names`);
  return names;
};
const CHECKING = { checkOneIn: number(1n, MILLION), answerWithinUs: number(MILLION, 3660n * 86400n * MILLION), waitingMax: upTo(100n * MILLION) };
const PLAIN_TERMS = tuple({ checker: properName, ...CHECKING });
const FULL_TERMS = tuple({
  checkers: nameList(768), ...CHECKING, answersNeeded: upTo(256n), stations: nameList(4096), periodS: upTo(366n * 86400n), offsetS: uint32, restarts: uint32 });
/** Terms that rules 13 could have are written as they were then. */
export function TRACK_TERMS(value, name) {
  const isPlain = value?.length === 4;
  const terms = isPlain ? { ...PLAIN_TERMS(value, name), checkers: [value[0]], answersNeeded: 1n, stations: [], periodS: 0n, offsetS: 0n, restarts: 0n }
    : FULL_TERMS(value, name);
  const isLone = terms.checkers.length === 1 && terms.answersNeeded === 1n;
  insist(terms.answersNeeded <= (terms.checkers.length || MEMBERS_MAX) && (isLone || terms.checkOneIn === 1n) && terms.offsetS < (terms.periodS || 1n)
    && isPlain === (isLone && terms.waitingMax > 0n && terms.stations.length === 0 && terms.periodS + terms.restarts === 0n), `${name} do not fit each other`);
  return { ...terms, isPlain, checker: isLone ? terms.checkers[0] : null };
}
const SHARED_BY_MODE = {
  0: { ...SHARED, jury: tuple({ secret: upTo(1n), strengths: listOf(tuple({ name: properName, strength: uint }), 0, MEMBERS_MAX) }) },
  2: { ...SHARED, series: tuple({ ...MEASURE, period: number(1n, 366n * 86400n), relative: upTo(1000000n) }) },
  6: { ...SHARED, hypotheses: listOf(shown(128), 2, 16), mode: only(MODE_TRACKED), terms: TERMS_OF_ODDS, track: TRACK_TERMS } };
const TOPIC = growing({
  kind: only(23n), name: topicName,
  shared: (value, name) => tuple(SHARED_BY_MODE[Number(value?.[1])] ?? SHARED)(value, name),
  height: uint, list: hash, count: uint });
const LIST_FIELD = tuple({
  word: shown(4), terms: tuple({ witnesses: orNull(upTo(256n)), covers: upTo(1n), objections: upTo(1000000n) }), wanted: number(1n, 256n) });
const CASES_FIELD = tuple({ word: shown(5), timing: tuple({ deadlineUs: uint, early: upTo(1n) }), since: number(1n, UINT_MAX),
  sealed: upTo(INT_MAX), pending: upTo(INT_MAX), lapsed: upTo(INT_MAX) });
const CHECKS_FIELD = tuple({ word: shown(6), checkers: tuple({ names: listOf(properName, 1, 16), limitUs: number(1n, UINT_MAX) }),
  history: tuple({ opened: uint63, ended: uint63, lapsed: uint63, lapsedCases: uint63, lastFinal: uint63, broken: uint63,
    finding: upTo(4n), oneIn: upTo(ONE_IN_MAX), newest: seconds }) });

/** The history of a jury's spot checks, which follows its count of cases; null if it has no checkers. */
function readChecks(cases, field) {
  if (!cases || field?.length !== 3 || field[0] !== 'checks') return null;
  const { checkers, history } = CHECKS_FIELD(field, 'the history of spot checks');
  const [names, { opened, ended, lapsed, lastFinal, broken }] = [checkers.names.map((name) => toHex(encoder.encode(name))), history];
  insist(names.every((name, i) => i === 0 || name > names[i - 1]) && (opened === ended || opened === ended + 1n)
    && [lapsed, lastFinal, broken].every((count) => count <= ended), 'the history of spot checks is malformed');
  return history;
}

/** From rules 6 on, a list's first later field says how many witnesses an entry takes, and whether entries cover. */
export function readTopic(bytes) {
  const value = cborDecode(bytes);
  const isField = (field, word, length) => Array.isArray(field) && field.length === length && field[0] === word;
  const { shared, ...topic } = TOPIC(value, 'the topic');
  const list = isField(value[6], 'list', 3) ? LIST_FIELD(value[6], 'the terms of the list') : null;
  insist(!list || shared.mode === 1n, 'only a list has witnesses');
  topic.cases = isField(value[6], 'cases', 6) ? CASES_FIELD(value[6], 'the count of cases') : null;
  topic.checks = readChecks(topic.cases, value[7]);
  if (shared.track && topic.cases) topic.present = value[7];
  insist(!topic.cases || shared.terms.oneIn, 'only a calibrated jury counts cases');
  if (shared.track) insist(shared.terms.byClass === 0n, 'the terms do not suit a topic of questions');
  else if (shared.terms.oneIn) insist(shared.jury?.secret === 0n && shared.jury.strengths.length === 0, 'the terms do not suit a calibrated jury');
  else insist(shared.terms.cap > 0n, 'the terms have no cap');
  return { ...topic, ...shared, marking: MARKINGS[shared.marking], wanted: Number(list?.wanted ?? 0), hasCovers: list?.terms.covers === 1n };
}

const PARAMETERS = tuple({
  kind: only(16n), numerator: uint32, denominator: uint32, enhanced: upTo(1n),
  snapshot: orNull(tuple({ height: number(1n, UINT_MAX), bytes: number(1n, UINT_MAX), root: hash })) });

const STATE_PLAIN = {
  kind: only(13n), height: uint, block: hash, timeUs: uint, questions: hash,
  members: hash, parameters: hash };
const STATE = (value, name) =>
  (value?.length > 7 ? growing({ ...STATE_PLAIN, subjects: hash, topics: hash, settledUs: uint }) : tuple(STATE_PLAIN))(value, name);

const MEMBER = tuple({
  kind: only(15n), number: upTo(255n), name: orNull(properName), key: hash,
  weight: share, level: upTo(3n), reputation: share, suspicion: share,
  reason: upTo(6n), proof: upTo(4n) });

const CALIBRATION_1 = {
  kind: only(18n), family: shown(64), labels: uint32, questions: uint, answers: uint,
  decided: uint, canaries: uint, leak: tuple({ leak: uint32, alarm: uint32 }),
  margin: orNull(int),
  members: listOf(tuple({ reports: uint, skill: int, group: uint32, discounted: uint }), 1, MEMBERS_MAX),
  results: hash, height: uint };
const CALIBRATION = (value, name) => // version 1 is not written
  tuple(value?.length === 13 ? { ...CALIBRATION_1, version: number(2n, 2n ** 32n - 1n) } : CALIBRATION_1)(value, name);

const ROSTER_1 = {
  kind: only(20n), epoch: uint, height: uint, threshold,
  places: number(BigInt(PLACES_MIN), BigInt(MEMBERS_MAX)),
  members: listOf(tuple({ place: upTo(255n), name: properName, key: hash }), 1, MEMBERS_MAX) };
const ROSTER = (value, name) => // rules 1 are not written
  tuple(value?.length === 7 ? { ...ROSTER_1, rules: number(2n, 2n ** 32n - 1n) } : ROSTER_1)(value, name);

export const HANDOVER = tuple({
  kind: only(21n),
  checkpoint: tuple({ height: uint, size: number(3n, UINT_MAX), root: hash, epoch: uint,
    numerator: uint32, denominator: uint32 }),
  signatures: listOf(tuple({ member: upTo(255n), signature: bytesOf(64) }), 1, MEMBERS_MAX),
  peaks: listOf(hash, 0, 64), roster: blob, state: blob });

function checkAbout({ about, status, height, terms }) {
  const { subject, standing, number: its } = about;
  insist(terms || subject !== null || standing !== null || its !== null, 'the belief has an empty description');
  insist(standing === null || status !== (standing.closed ? 0n : 2n), 'the belief is marked both open and closed');
  insist(standing === null || standing.since <= height, 'the verdict is newer than the belief');
  insist(terms || !its?.observedUs, 'a belief without terms has no time of measurement');
  insist(!terms?.trackRecord || terms.trackRecord.right <= terms.trackRecord.verdicts, 'more verdicts are right than were counted');
  insist(its === null || status === 1n || its.verdict === 0n, 'the belief has a verdict but is not decided');
}

function checkBelief(belief) {
  const count = belief.hypotheses.length;
  const { about = {} } = belief;
  const isNumber = Boolean(about.number);
  if (belief.about) checkAbout(belief);
  insist(isNumber === (belief.mode === 2n) && (isNumber ? count === 0 : count > 1), 'the belief has the hypotheses of another kind of question');
  insist([belief.live, belief.safe].every(({ low, high }) => low <= high), 'the belief has an empty interval');
  insist(belief.logOdds.length === count, 'the belief does not have one number for each hypothesis');
  insist(new Set(belief.hypotheses).size === count, 'the belief has one hypothesis twice');
  insist(isNumber ? belief.top === 0n : belief.logOdds[Number(belief.top)] === 0n, 'the leading hypothesis has no lead');
  insist(belief.opening === null || belief.opening < BigInt(count), 'the revealed answer is not one of the hypotheses');
  insist(!belief.terms || belief.terms.prior.length === count, 'the terms do not have one prior for each hypothesis');
  insist(!belief.topic || about.subject !== null, 'the belief has a topic but no subject');
  insist(!belief.disputed || (belief.topic && belief.status === 0n), 'only an open subject can be disputed');
  return { subject: null, standing: null, number: null, terms: null, support: null, topic: null, disputed: 0n, ...about, ...belief };
}

/** The prior and the sum of all totals, against the likeliest. A record has the mean of `averaged` totals. @param {bigint[]} mean @param {bigint[]} prior @param {number} averaged */
export function textbookSum(mean, prior, averaged) {
  const sums = mean.map((odds, i) => prior[i] + BigInt(averaged) * (odds - prior[i]));
  const most = sums.reduce((a, b) => (a > b ? a : b));
  return sums.map((sum) => Math.max(Number(sum - most), -(2 ** 61)));
}

/** In the form that the API gives it, without names. The totals ascend, and those of silent members are left out. */
function readPromise({ mode, terms, standing, family, topic, status, hypotheses, top }, field) {
  insist(terms && !standing && !family && !topic, 'a question of this kind has no promise');
  insist(['cap', 'rho', 'minMargin', 'minSupport', 'windowUs', 'trackRecord', 'compat'].every((name) => !terms[name]), 'the terms do not suit a promise');
  const { members, lead, rival, textbook, totals } = PROMISE(field, 'the promise');
  const told = [...totals.keys()].filter((place) => totals[place] !== null).sort((a, b) => Number(totals[a] - totals[b]));
  insist(told.length <= members && members <= totals.length && rival < hypotheses.length && rival !== top
    && textbook.length === hypotheses.length && Math.max(...textbook.map(Number)) === 0, 'the promise does not fit the belief');
  insist(status !== 1n || lead >= terms.decideAt, 'the verdict lacks the lead that it promises');
  return {
    promise: { members: Number(members), lead_quanta: Number(lead), leader: hypotheses[top], rival: hypotheses[rival],
      totals: told.map((member) => ({ member, total_quanta: Number(totals[member]) })) },
    textbook: { sum: { log_odds_quanta: textbookSum(textbook, terms.prior, MODES[Number(mode)] === 'independent' ? 1 : told.length) } } };
}

/** What a belief's first later field says depends on its mode. */
function readLater(belief, field) {
  const modeName = MODES[belief.mode];
  insist(modeName, 'the belief has an unknown mode');
  if (belief.mode > 2n) return { modeName, capped: 0, ...readPromise(belief, field) };
  insist(belief.terms?.cap !== 0n, 'the terms have no cap');
  const isCount = modeName === 'pool' && !belief.topic && typeof field === 'bigint' && field > 0n && field <= belief.contributors;
  return { modeName, capped: isCount ? Number(field) : 0, promise: null, textbook: null };
}

/** A calibrated jury's case has odds, as the API gives them, and no probability. Only a table reads its docket field. */
function readCase({ standing, status, contributors, items, heads, odds, terms, mode, top }, docket, seal) {
  insist(standing && contributors <= items && items <= heads && (standing.closed ? items > 0n : heads + odds === 0n), 'the counts of the case do not fit');
  const shared = { capped: 0, promise: null, textbook: null, logOdds: [], docket, seal };
  if (mode === MODE_TRACKED) {
    insist(terms.byClass === 0n && (status === 2n) === (odds > 0n) && (status === 1n || top === 0n), 'the status of the question does not fit its reason');
    return { ...shared, modeName: 'tracked', isTracked: true, reason: REASONS[Number(odds)], record: null };
  }
  insist((status === 1n) === (odds >= terms.oneIn), 'the status of the case is not what its odds give');
  return { ...shared, modeName: 'panel',
    jury: { one_in: Number(terms.oneIn), by_class: terms.byClass === 1n, odds: Number(odds), members: Number(heads) } };
}

function readBelief(bytes) {
  const value = cborDecode(bytes);
  insist(Array.isArray(value) && [12n, 14n, 18n].includes(value[0]), 'the belief record has the wrong type');
  if (value[0] === 18n) return CALIBRATION(value, 'the calibration');
  const belief = checkBelief(BELIEF(value, 'the belief'));
  const endTime = !belief.standing && !belief.topic && belief.status !== 0n && value[belief.mode > 2n ? 26 : 25];
  return { ...belief, endedUs: typeof endTime === 'bigint' && endTime > 0n ? endTime : undefined, jury: null, isOwnerless: belief.mode > 2n && value[25] === 1n,
    ...(belief.terms?.oneIn ? readCase(belief, value[26], value[27]) : readLater(belief, value[24])) };
}

// Trees (RFC 9162, section 2.1).

export const leafHash = (bytes) => sha256(Uint8Array.of(0), bytes);
const nodeHash = (left, right) => sha256(Uint8Array.of(1), left, right);

export const merkleRoot = (leaves) => (leaves.length === 0 ? sha256() : rootBehind([], 0n, leaves));

/** RFC 9162, section 2.1.3.2: where a proof leads to from a leaf; null when it does not fit the tree. */
export async function merkleClimb(leaf, index, size, proof) {
  if (index >= size) return null;
  let at = index;
  let last = size - 1n;
  let root = leaf;
  for (const sibling of proof) {
    if (last === 0n) return null;
    if ((at & 1n) === 1n || at === last) {
      root = await nodeHash(sibling, root);
      while ((at & 1n) === 0n && at !== 0n) {
        at >>= 1n;
        last >>= 1n;
      }
    } else {
      root = await nodeHash(root, sibling);
    }
    at >>= 1n;
    last >>= 1n;
  }
  return last === 0n ? root : null;
}

/** The root over complete subtrees, the smallest first as the bits of `count` say, and the leaves behind them. */
async function rootBehind(peaks, count, leaves) {
  let edge = peaks;
  for (const [i, leaf] of leaves.entries()) {
    let node = await leafHash(leaf);
    let full = 0;
    for (let bits = count + BigInt(i); (bits & 1n) === 1n; bits >>= 1n) node = await nodeHash(edge[full++], node);
    edge = [node, ...edge.slice(full)];
  }
  let [root] = edge;
  for (const peak of edge.slice(1)) root = await nodeHash(peak, root);
  return root;
}

export async function insistIncluded(record, index, size, proof, root, what) {
  const reached = await merkleClimb(await leafHash(record), index, size, proof);
  insist(reached !== null && equal(reached, root), `${what} is not in the log the members signed (its inclusion proof fails)`);
}

// Ed25519: the one rule of docs/clients/formats.md. WebCrypto does the equation; what it may leave open is checked before.

const P = 2n ** 255n - 19n;
const L = 2n ** 252n + 27742317777372353535851937790883648493n;
// The y of the points of order 1, 2, 4 and 8.
const Y8 = 0x7a03ac9277fdc74ec6cc392cfa53202a0f67100d760b3cba4fd84d3d706a17c7n;
const SMALL = new Set([1n, P - 1n, 0n, Y8, P - Y8]);

const modulo = (value) => ((value % P) + P) % P;

function littleEndian(bytes) {
  return BigInt(`0x${toHex(bytes.slice().reverse())}`);
}

/** @type {(base: bigint, exponent: bigint) => bigint} */
function power(base, exponent) {
  let result = 1n;
  for (let square = base, left = exponent; left > 0n; left >>= 1n, square = (square * square) % P)
    if (left & 1n) result = (result * square) % P;
  return result;
}

const D = modulo(-121665n * power(121666n, P - 2n));
const SQRT_M1 = power(2n, (P - 1n) / 4n);

/** Canonical, and none of the points of small order. */
function isPlainPoint(bytes) {
  const y = littleEndian(bytes) & (2n ** 255n - 1n);
  return y < P && !SMALL.has(y);
}

function pointOf(bytes) {
  const encoded = littleEndian(bytes);
  const y = encoded & (2n ** 255n - 1n);
  const square = modulo((y * y - 1n) * power(D * y * y + 1n, P - 2n));
  let x = power(square, (P + 3n) / 8n);
  if ((x * x) % P !== square) x = (x * SQRT_M1) % P;
  insist((x * x) % P === square, 'a key is not on the curve');
  if ((x & 1n) !== encoded >> 255n) x = P - x;
  return [x, y, 1n, (x * y) % P];
}

/** @type {(a: bigint[], b: bigint[]) => bigint[]} */
function add([x1, y1, z1, t1], [x2, y2, z2, t2]) {
  const a = modulo((y1 - x1) * (y2 - x2));
  const b = modulo((y1 + x1) * (y2 + x2));
  const c = modulo(2n * D * t1 * t2);
  const d = modulo(2n * z1 * z2);
  const [e, f, g, h] = [b - a, d - c, d + c, b + a];
  return [modulo(e * f), modulo(g * h), modulo(f * g), modulo(e * h)];
}

/** On the curve, canonical, of prime order but for the point of order two. */
export function insistKey(bytes) {
  insist(isPlainPoint(bytes), 'a key is not canonical or of small order');
  let result = [0n, 1n, 1n, 0n];
  for (let point = pointOf(bytes), left = L; left > 0n; left >>= 1n, point = add(point, point))
    if (left & 1n) result = add(result, point);
  insist(result[0] === 0n, 'a key is not of prime order');
}

export async function verifySignature(key, message, signature) {
  if (signature.length !== 64 || key.length !== 32) return false;
  if (littleEndian(signature.slice(32)) >= L) return false;
  if (!isPlainPoint(key) || !isPlainPoint(signature.slice(0, 32))) return false;
  try {
    const imported = await crypto.subtle.importKey('raw', key, { name: 'Ed25519' }, false, ['verify']);
    return await crypto.subtle.verify({ name: 'Ed25519' }, imported, signature, message);
  } catch (error) {
    if (error.name === 'NotSupportedError') throw new Refusal('this browser does not support Ed25519');
    return false;
  }
}

/** What is missing here for any judgement; null: nothing. */
export function whyNotHere() {
  if (globalThis.crypto?.subtle) return null;
  return 'browsers can check signatures only over HTTPS or on localhost';
}

// Thresholds and quorums (docs/trust/protocol.md, sections 1 and 6).

const atLeast = (a, b) => a.numerator * b.denominator >= b.numerator * a.denominator;

export const quorumOf = (members, { numerator, denominator }) =>
  (BigInt(members) * numerator + denominator - 1n) / denominator;

/** Of a threshold that is not below its base: 9/10, or 15/100 above the base. */
const isRaised = (threshold, { numerator, denominator }) => atLeast(threshold, { numerator: 9n, denominator: 10n })
  || atLeast(threshold, { numerator: 20n * numerator + 3n * denominator, denominator: 20n * denominator });

export const thresholdText = ({ numerator, denominator }) => `${numerator}/${denominator}`;

function thresholdOf(text, what) {
  const parts = text.split('/');
  insist(parts.length === 2, `${what} is not a fraction`);
  const [numerator, denominator] = parts.map((part) => decimalOf(part, what));
  return checkThreshold({ numerator, denominator }, what);
}

// Genesis.

const GENESIS_KEYS = 'created credimus members name state_bytes_max threshold';

/** JSON without what JSON.parse lets pass: keys that come twice, and numbers that are not plain. */
function strictJson(text) {
  let keys = 0;
  const bare = text.replace(/"(?:[^"\\]|\\.)*"(\s*:)?/g, (_, colon) => {
    if (colon) keys++;
    return '';
  });
  insist(/^[\s{}[\],:0-9]*$/.test(bare.replace(/\bnull\b/g, '')), 'the genesis must be JSON with only strings and whole numbers');
  const keep = function (key, value) {
    if (key !== '' && !Array.isArray(this)) keys--;
    return value;
  };
  let value;
  try {
    value = JSON.parse(text, keep);
  } catch {
    throw new Refusal('the genesis is not JSON');
  }
  insist(keys === 0, 'the genesis has a key twice');
  return value;
}

function createdUs(text) {
  const match = typeof text === 'string' && /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,6}))?Z$/.exec(text);
  insist(match, 'the genesis needs a creation time in UTC with at most six decimal places');
  const ms = Date.parse(`${match[1]}.000Z`);
  insist(ms >= 0 && new Date(ms).toISOString().startsWith(match[1]), 'the genesis has an invalid creation time');
  return BigInt(ms) * 1000n + BigInt((match[2] ?? '').padEnd(6, '0'));
}

async function memberOf(name, key) {
  return { name, key, keyId: (await sha256(encoder.encode(name), Uint8Array.of(10, 1), key)).slice(0, 4) };
}

/** Who is at which place in an epoch, and by which rules it goes; null at a vacant place. */
function rosterOf(epoch, height, inForce, places, rules) {
  const members = places.filter((one) => one !== null);
  insist(new Set(members.map(({ name }) => name)).size === members.length, 'two members have the same name');
  insist(new Set(members.map(({ key }) => toHex(key))).size === members.length, 'two members have the same key');
  return { epoch, height, threshold: inForce, places, heads: members.length, rules };
}

/** Which chain a successor goes on from, and the state that it begins with, as its record has them. */
function readPredecessor(after) {
  insist(typeof after === 'object' && after !== null &&
    Object.keys(after).sort().join(' ') === 'chain height root state state_bytes', 'the genesis does not name its predecessor properly');
  const [chain, root, state] = [after.chain, after.root, after.state].map((text) => {
    insist(typeof text === 'string' && /^[0-9a-fA-F]{64}$/.test(text), 'a hash of the predecessor is invalid');
    return Uint8Array.from(text.match(/../g), (pair) => parseInt(pair, 16));
  });
  insist(isWithin(after.height, 1, Number.MAX_SAFE_INTEGER), 'the height of the predecessor is out of range');
  insist(isWithin(after.state_bytes, 1, 2 ** 36), 'the founding state is too large');
  return [chain, BigInt(after.height), root, BigInt(after.state_bytes), state];
}

function readMember(member, i) {
  insist(typeof member === 'object' && member !== null && Object.keys(member).sort().join(' ') === 'key name',
    `member ${i} of the genesis is not a name and a key`);
  properName(member.name, `what the genesis calls member ${i}`);
  insist(typeof member.key === 'string' && /^[0-9a-fA-F]{64}$/.test(member.key), `member ${i} of the genesis has no key`);
  const key = Uint8Array.from(member.key.match(/../g), (pair) => parseInt(pair, 16));
  insistKey(key);
  return memberOf(member.name, key);
}

const isWithin = (value, least, most) => Number.isInteger(value) && value >= least && value <= most;

/** The version of a genesis record, then the fields that follow state_bytes_max. */
function genesisForm(vacant, rules, predecessor, engine = 'native') {
  if (engine !== 'native') {
    insist(engine === 'cometbft', 'the genesis names an unknown engine');
    insist(rules >= 3n, 'this engine needs rules 3 or later');
    return [4n, vacant, rules, predecessor, 1n];
  }
  if (predecessor) return [3n, vacant, rules, predecessor];
  if (rules > 1n) return [2n, vacant, rules];
  return vacant > 0n ? [1n, vacant] : [1n];
}

function membersMin(rules, engine = 'native') {
  return rules >= RULES_SMALL_GROUPS && engine === 'native' ? 1 : MEMBERS_MIN;
}

/** Reads genesis.json or a group file. Gives name, members, the roster of the first epoch and the chain id in hex; throws a Refusal. */
export async function readGenesis(text) {
  insist(text.length <= CERTIFICATE_BYTES_MAX, 'the genesis is too large');
  const file = strictJson(text);
  const { vacant = 0, rules = 1, engine, after, ...json } = (file?.credimus_group === 1 ? file.genesis : file) ?? {};
  insist(Object.keys(json).sort().join(' ') === GENESIS_KEYS, 'the genesis has missing or unknown fields');
  insist(json.credimus === 1, 'the genesis has an unsupported version');
  insist(typeof json.name === 'string' && isShown(json.name, 64), 'the genesis has an invalid name');
  insist(isWithin(json.state_bytes_max, 2 ** 20, 2 ** 36), 'state_bytes_max is out of range');
  insist(typeof json.threshold === 'string', 'the genesis has no threshold');
  const inForce = thresholdOf(json.threshold, 'the threshold of the genesis');
  insist(Array.isArray(json.members) && isWithin(json.members.length, 1, MEMBERS_MAX), 'a genesis has 1 to 256 members');
  insist(isWithin(vacant, 0, MEMBERS_MAX - json.members.length), 'the genesis has more than 256 places');
  insist(json.members.length + vacant >= PLACES_MIN, 'the genesis has fewer than 4 places');
  insist(isWithin(rules, 1, 2 ** 32 - 1), 'the rules of the genesis must be a positive number');
  if (rules > RULES_NEWEST) throw new NotChecked(`the genesis uses rules ${rules}, which need a newer release`);
  const predecessor = after === undefined ? null : readPredecessor(after);
  insist(predecessor === null || rules > 1, 'a successor needs rules 2 or later');
  const isVacant = (member) => predecessor !== null && member === null;
  insist(!isVacant(json.members.at(-1)), 'the member list ends with a vacant place');
  const places = await Promise.all(json.members.map((member, i) => isVacant(member) ? null : readMember(member, i)));
  const members = places.filter((one) => one !== null);
  insist(members.length >= membersMin(rules, engine), 'fewer than 4 members take rules 6 and the native engine');
  const [version, ...tail] = genesisForm(BigInt(vacant), BigInt(rules), predecessor, engine);
  const record = [0n, version, json.name, createdUs(json.created),
    [inForce.numerator, inForce.denominator], places.map((one) => one && [one.name, one.key]), BigInt(json.state_bytes_max), ...tail];
  return {
    name: json.name, members, chain: toHex(await sha256(cborEncode(record))),
    roster: rosterOf(0n, predecessor?.[1] ?? 0n, inForce, [...places, ...Array(vacant).fill(null)], rules),
  };
}

// The file: lines, taken from the top.

class Lines {
  constructor(text) {
    this.rest = text;
  }

  take() {
    const end = this.rest.indexOf('\n');
    insist(end >= 0, 'the file ends in the middle of a line');
    const line = this.rest.slice(0, end);
    this.rest = this.rest.slice(end + 1);
    return line;
  }

  nextIs(word) {
    return this.rest.startsWith(`${word} `);
  }

  value(word) {
    insist(this.nextIs(word), `a '${word}' line is missing`);
    return this.take().slice(word.length + 1);
  }

  decimal(word) {
    return decimalOf(this.value(word), word);
  }

  record(word) {
    return fromBase64(this.value(word), word);
  }

  /** A number that is not written if it is 0. */
  optional(word) {
    if (!this.nextIs(word)) return 0n;
    return number(1n, UINT_MAX)(this.decimal(word), word);
  }

  values(word, most) {
    const values = [];
    while (this.nextIs(word)) {
      insist(values.length < most, `there are more than ${most} lines '${word}'`);
      values.push(this.value(word));
    }
    return values;
  }

  all(word, most, read) {
    return this.values(word, most).map((value) => read(fromBase64(value, word), word));
  }

  path(word) {
    return this.values(word, KEY_BITS).map((value) => {
      const parts = value.split(' ');
      insist(parts.length === 2 && decimalOf(parts[0], word) < KEY_BITS, `${word} is not a bit and a hash`);
      return { bit: Number(parts[0]), sibling: hash(fromBase64(parts[1], word), word) };
    });
  }
}

function readVersion(bytes) {
  const match = /^credimus\/certificate\/([1-9][0-9]*)\n/.exec(String.fromCharCode(...bytes.subarray(0, 64)));
  insist(match, 'the file is not a certificate');
  const version = decimalOf(match[1], 'the version');
  if (version > 9n) throw new NotChecked('its format is newer than this page');
  return version;
}

export const readTopicLines = (lines) => ({ topic: lines.record('topic'), topicPath: lines.path('topic-branch') });

/** That a subject has an entry, or none. @param {Lines} lines */
const readLookup = (lines) => (lines.nextIs('found') ? { line: lines.value('found'), path: lines.path('found-branch') }
  : { path: lines.path('absent-branch'), neighbour: ['neighbour-key', 'neighbour-value'].map((word) => hash(lines.record(word), word)) });

/** @type {(lines: Lines, hasCovers: boolean) => object} */
function readAbsence(lines, hasCovers) {
  const absent = shown(400)(lines.value('absent'), 'the subject');
  const lookups = [readLookup(lines)];
  while (hasCovers && !lines.nextIs('state') && lookups.length < LOOKUPS_MAX) lookups.push(readLookup(lines));
  insist(hasCovers || 'neighbour' in lookups[0], 'an absence of version 2 has no entry');
  return { absent, lookups };
}

/** The topic of a verdict as it is now, and perhaps the record with its answer; or the topic's absence. @param {Lines} lines */
function readPresent(lines) {
  if (!lines.nextIs('topic')) return { ended: readLookup(lines) };
  return { ...readTopicLines(lines), answers: lines.nextIs('answers')
    && { record: lines.record('answers'), index: lines.decimal('answers-index'), proof: lines.all('answers-proof', PROOF_HASHES_MAX, hash) } };
}

/** @type {(lines: Lines, hasTopics: boolean, hasCovers: boolean, hasPresent: boolean) => any} */
function readClaim(lines, hasTopics, hasCovers, hasPresent) {
  if (hasPresent && lines.nextIs('topic')) throw new NotChecked('it is a list of answers, which this page does not read');
  if (hasTopics && lines.nextIs('topic')) {
    const topic = readTopicLines(lines);
    return lines.nextIs('absent') ? { claim: 'absence', ...topic, ...readAbsence(lines, hasCovers) } : { claim: 'list', ...topic };
  }
  insist(!hasCovers, 'version 3 is only for lists and absences');
  const belief = lines.record('belief');
  if (hasTopics && !lines.nextIs('index'))
    return { claim: 'subject', belief, path: lines.path('branch'), ...(lines.nextIs('topic') && readTopicLines(lines)) };
  return { claim: 'leaf', belief, index: lines.decimal('index'), proof: lines.all('proof', PROOF_HASHES_MAX, hash),
    ...hasPresent ? { questions: 0n, ...readPresent(lines) } : { questions: lines.optional('questions') } };
}

/** @param {Lines} lines */
const readReport = (lines) => ({
  claim: 'report', item: lines.record('item'), itemIndex: lines.decimal('item-index'), itemProof: lines.all('item-proof', PROOF_HASHES_MAX, hash),
  header: lines.record('header'), index: lines.decimal('index'), proof: lines.all('proof', PROOF_HASHES_MAX, hash),
  rosterProof: lines.all('roster-proof', PROOF_HASHES_MAX, hash) });

/** @type {(lines: Lines, file: any) => object} */
function readTableLines(lines, { hasCases, claim, questions, answers }) {
  insist(hasCases && claim === 'leaf' && questions === 0n && !answers, 'only a case in the log can end a table');
  return { claim: 'table', after: lines.decimal('after'), afterHash: hash(lines.record('after-hash'), 'after-hash'), rows: lines.values('case', Infinity) };
}

/** What follows the `later` lines. @type {(lines: Lines, file: any, version: bigint) => void} */
function readTail(lines, file, version) {
  if (version === 6n) {
    insist(file.claim === 'leaf' && file.questions === 0n, 'a spot check must be in the log');
    Object.assign(file, { claim: 'spot_check', rows: lines.values('row', Infinity), boxes: lines.all('box', Infinity, (record) => record) });
  }
  if (version === 5n || lines.nextIs('after')) Object.assign(file, readTableLines(lines, file));
  if (version === 5n) Object.assign(file, { called: hash(lines.record('ballots-hash'), 'ballots-hash'), calls: [] });
  while (file.calls && lines.nextIs('jurors')) file.calls.push([lines.value('jurors'), lines.values('ballots', Infinity)]);
  if (file.claim === 'list') file.entries = lines.values('entry', Infinity);
}

function readFile(bytes) {
  const version = readVersion(bytes);
  const [hasTopics, hasCovers, isReport] = [version >= 2n, version === 3n, version === 7n];
  insist(hasTopics || bytes.length <= CERTIFICATE_BYTES_MAX, 'the file is larger than 1 MiB');
  if (bytes.length > LIST_BYTES_MAX) throw new NotChecked(TOO_LARGE);
  const lines = new Lines(textOf(bytes, 'the file'));
  lines.take();
  const file = { hasTopics, hasCovers, hasCases: [4n, 5n, 8n, 9n].includes(version), hasTrack: version >= 8n, hasPresent: version === 9n,
    ...isReport ? readReport(lines) : readClaim(lines, hasTopics, hasCovers, version === 9n) };
  file.state = lines.record('state');
  file.stateIndex = lines.decimal('state-index');
  file.stateProof = lines.all('state-proof', PROOF_HASHES_MAX, hash);
  file.parameters = lines.record('parameters');
  file.members = lines.all('member', MEMBERS_MAX, (record) => record);
  insist(file.members.length > 0, 'there are no members');
  file.firstEpoch = hasTopics && !isReport ? lines.optional('first-epoch') : 0n;
  file.handovers = lines.all('handover', hasTopics ? Infinity : HANDOVERS_MAX, (record) => record);
  file.later = hasTopics && !isReport ? lines.all('later', Infinity, (record) => record) : [];
  insist(file.later.every((record) => record.length <= LATER_LINE_BYTES_MAX), 'a later line is too long');
  readTail(lines, file, version);
  insist(lines.take() === '', 'there is no empty line before the note');
  file.note = lines.rest;
  return file;
}

function readSignature(line) {
  insist(line.startsWith('\u2014 '), 'a line of the note is not a signature');
  const [name, blob, ...more] = line.slice(2).split(' ');
  insist(more.length === 0 && blob !== undefined && isName(name), 'a signature must consist of a name and a value');
  const bytes = fromBase64(blob, 'a signature');
  insist(bytes.length > 4, 'a signature is empty');
  return { name, keyId: bytes.slice(0, 4), signature: bytes.slice(4) };
}

function readNote(note) {
  const lines = new Lines(note);
  const origin = lines.take();
  insist(/^credimus\/[0-9a-f]{16}$/.test(origin), 'the note does not name a group');
  const checkpoint = { chain: origin.slice(9), size: decimalOf(lines.take(), 'the size of the log') };
  checkpoint.root = hash(fromBase64(lines.take(), 'the root'), 'the root');
  checkpoint.height = lines.decimal('height');
  checkpoint.epoch = lines.decimal('epoch');
  checkpoint.threshold = thresholdOf(lines.value('threshold'), 'the threshold of the note');
  const text = encoder.encode(note.slice(0, note.length - lines.rest.length));
  insist(lines.take() === '', 'there is no empty line between checkpoint and signatures');
  const signatures = [];
  while (lines.rest !== '') signatures.push(readSignature(lines.take()));
  insist(signatures.length > 0, 'nobody has signed');
  // Others may have signed, too, with keys of other kinds.
  return { checkpoint, text, signatures: signatures.filter(({ signature }) => signature.length === 64) };
}

// The steps, in order. Each gets what the ones before found, and returns what it found as a sentence.

function stepForm(found) {
  found.file = readFile(found.bytes);
  Object.assign(found, readNote(found.file.note));
  return `the file is well formed (${found.bytes.length} bytes)`;
}

function stepChain({ checkpoint, genesis }) {
  insist(checkpoint.chain === genesis.chain.slice(0, 16), 'it belongs to another group');
  return `it belongs to group ${genesis.chain.slice(0, 16)}`;
}

// The text that members sign, of a checkpoint that came without it.
const textOfCheckpoint = (chain, { height, size, root, epoch, numerator, denominator }) => encoder.encode(
  `credimus/${chain.slice(0, 16)}\n${size}\n${btoa(String.fromCharCode(...root))}\nheight ${height}\nepoch ${epoch}\n`
  + `threshold ${numerator}/${denominator}\n`);

async function insistSigned({ checkpoint, signatures }, roster, chain) {
  const text = textOfCheckpoint(chain, checkpoint);
  let from = 0n;
  for (const { member, signature } of signatures) {
    const signer = roster.places[member];
    insist(member >= from && signer, `the end of epoch ${roster.epoch} has an unknown or repeated signer`);
    insist(await verifySignature(signer.key, text, signature), `the signature of ${signer.name} on a handover does not verify`);
    from = member + 1n;
  }
  insist(BigInt(signatures.length) >= quorumOf(roster.heads, roster.threshold), `too few members signed the end of epoch ${roster.epoch}`);
}

// From rules 5 on, a group can get more places.
/** @type {(places: number, rules: number, before: number) => boolean} */
const placesFollow = (places, rules, before) => places === before || (places > before && rules >= 5);

// Keys that were members' before have been looked at.
async function rosterFrom(record, before, isNext = true) {
  const { epoch, height, threshold: inForce, places: count, members, rules = 1n } = ROSTER(cborDecode(record), 'the roster');
  insist(placesFollow(Number(count), Number(rules), before.places.length) && epoch > before.epoch && (!isNext || epoch === before.epoch + 1n),
    isNext ? 'the next roster does not follow' : 'the roster is not from a later epoch of this group');
  insist(members.length >= membersMin(Number(rules)), 'a roster of fewer than 4 members takes rules 6');
  const places = Array(Number(count)).fill(null);
  let from = 0n;
  for (const { place, name, key } of members) {
    insist(place >= from && place < count, 'the places of a roster are not in order');
    if (!before.places.some((one) => one !== null && equal(one.key, key))) insistKey(key);
    places[place] = await memberOf(name, key);
    from = place + 1n;
  }
  return rosterOf(epoch, height, inForce, places, Number(rules));
}

export async function rosterAfter(handover, roster, chain) {
  const { checkpoint, peaks } = handover;
  checkThreshold(checkpoint, 'the threshold of a handover');
  insist(checkpoint.epoch === roster.epoch, `expected the handover of epoch ${roster.epoch}, found epoch ${checkpoint.epoch}`);
  insist(checkpoint.height > roster.height, `epoch ${roster.epoch} ends before it begins`);
  await insistSigned(handover, roster, chain);
  const count = checkpoint.size - 2n;
  insist(peaks.length === count.toString(2).replaceAll('0', '').length, 'a handover has the wrong number of subtrees');
  const root = await rootBehind(peaks, count, [handover.roster, handover.state]);
  insist(equal(root, checkpoint.root), 'the next roster is not in what the members of the epoch signed');
  const next = await rosterFrom(handover.roster, roster);
  const { height } = STATE(cborDecode(handover.state), 'the state');
  insist(height === checkpoint.height && next.height === height, 'a handover names two different heights');
  return next;
}

const handoverOf = (base64) => HANDOVER(cborDecode(fromBase64(base64, 'a handover')), 'a handover');

/** The roster after a handover in base64; throws a Refusal. */
export const followHandover = (base64, roster, chain) => rosterAfter(handoverOf(base64), roster, chain);

/** What a history says of an epoch: its handover in base64 or, without one, the note. `verify` throws a Refusal unless a quorum of the
 *  roster has signed it, and gives a note without strangers' signatures. */
export function readStatement(base64, note, chain) {
  const found = base64 ? handoverOf(base64) : readNote(note);
  async function verify(roster) {
    if (base64) return void await rosterAfter(found, roster, chain);
    Object.assign(found, { roster, genesis: { chain } });
    for (const step of [stepChain, stepSignatures, stepThreshold, stepHeads]) await step(found);
    const names = [...found.signers].map((member) => roster.places[member].name);
    return note.replace(/^\u2014 (\S+) .*\n/gm, (line, name) => (names.includes(name) ? line : ''));
  }
  return { isEnd: Boolean(base64), height: found.checkpoint.height, root: toHex(found.checkpoint.root), verify };
}

async function stepEpochs(found) {
  const { file, genesis, trusted } = found;
  found.roster = trusted;
  if (file.firstEpoch > trusted.epoch) throw new NotChecked(`it takes a pinned roster of epoch ${file.firstEpoch} or later`);
  insist(file.firstEpoch + BigInt(file.handovers.length) >= trusted.epoch,
    `it predates the pinned roster of epoch ${trusted.epoch}; any member can issue a newer one`);
  const handovers = file.handovers.slice(Number(trusted.epoch - file.firstEpoch));
  for (const bytes of handovers)
    found.roster = await rosterAfter(HANDOVER(cborDecode(bytes), 'a handover'), found.roster, genesis.chain);
  const by = trusted.epoch === 0n ? 'the genesis' : `the trusted members of epoch ${trusted.epoch}`;
  return `epoch ${found.roster.epoch} has ${found.roster.heads} members, traced back to ${by}`;
}

/** Reads a file of `credimus roster save`: the members of a later epoch, to be trusted instead of the genesis'. */
export async function readRoster(text, genesis) {
  insist(text.length <= CERTIFICATE_BYTES_MAX, 'the roster is too large');
  const lines = new Lines(text);
  insist(lines.take() === 'credimus/roster/1', 'the file is not a version 1 roster');
  insist(toHex(lines.record('chain')) === genesis.chain, 'the roster belongs to another group');
  const record = lines.record('roster');
  insist(lines.rest === '', 'the roster has trailing text');
  return rosterFrom(record, genesis.roster, false);
}

async function stepSignatures(found) {
  const { roster, signatures, text } = found;
  found.signers = new Set();
  for (const { name, keyId, signature } of signatures) {
    const member = roster.places.findIndex((one) => one?.name === name);
    if (member < 0 || !equal(roster.places[member].keyId, keyId)) continue;
    insist(!found.signers.has(member), `${name} has signed twice`);
    insist(await verifySignature(roster.places[member].key, text, signature), `the signature of ${name} does not verify`);
    found.signers.add(member);
  }
  return `${found.signers.size} member signatures are valid`;
}

function stepThreshold({ checkpoint, roster }) {
  insist(checkpoint.epoch === roster.epoch, `it is from epoch ${checkpoint.epoch}, but its handovers lead to epoch ${roster.epoch}`);
  insist(checkpoint.height > roster.height, 'its height is before the start of its epoch');
  insist(atLeast(checkpoint.threshold, roster.threshold), 'its threshold is below that of its epoch');
  return `the threshold ${thresholdText(checkpoint.threshold)} is not below that of epoch ${roster.epoch}`;
}

function stepHeads(found) {
  const { heads } = found.roster;
  found.needed = quorumOf(heads, found.checkpoint.threshold);
  insist(BigInt(found.signers.size) >= found.needed,
    `${found.signers.size} of ${heads} members signed, but ${found.needed} are required`);
  return `${found.signers.size} of ${heads} members signed, and ${found.needed} are required`;
}

async function stepState(found) {
  const { file, checkpoint } = found;
  found.state = STATE(cborDecode(file.state), 'the state');
  insist(found.state.height === checkpoint.height, 'the state and the signed note have different heights');
  insist(file.hasTopics === 'topics' in found.state || file.claim === 'report', 'the version of the file is not that of its state');
  insist(file.stateIndex + 1n === checkpoint.size, 'the state is not the last leaf of the log');
  await insistIncluded(file.state, file.stateIndex, checkpoint.size, file.stateProof, checkpoint.root, 'the state');
  return `the state of height ${checkpoint.height} is the last leaf of the signed log`;
}

const VACANT = { name: null, key: new Uint8Array(32) };

async function stepMembers(found) {
  const { file, roster } = found;
  insist(file.members.length === roster.places.length, 'it does not have one record for each place');
  found.members = file.members.map((bytes) => MEMBER(cborDecode(bytes), 'a member'));
  found.members.forEach((member, i) => {
    const { name, key } = roster.places[i] ?? VACANT;
    insist(member.number === BigInt(i) && member.name === name && equal(member.key, key),
      `the record of place ${i} does not match its member`);
    insist(name !== null || member.weight + member.level + member.suspicion + member.reason === 0n, 'a vacant place has weight');
  });
  insist(equal(await merkleRoot(file.members), found.state.members), 'the member records do not match the signed state');
  return `the records of ${roster.heads} members match the signed state`;
}

function stepLevels({ roster, members, checkpoint }) {
  const apart = members.filter(({ level }) => level >= APART_FROM).length;
  const isAsked = BigInt(apart) > BigInt(roster.heads) - quorumOf(roster.heads, roster.threshold);
  insist(!isAsked || isRaised(checkpoint.threshold, roster.threshold),
    `${apart} members see a partition, but the threshold was not raised`);
  return isAsked ? `${apart} members see a partition: the threshold was raised` : 'no partition called for a higher threshold';
}

async function stepParameters({ file, checkpoint, state }) {
  const { numerator, denominator, snapshot } = PARAMETERS(cborDecode(file.parameters), 'the parameters');
  const { threshold: its, height } = checkpoint;
  insist(equal(await leafHash(file.parameters), state.parameters), 'the parameters do not match the signed state');
  insist(numerator === its.numerator && denominator === its.denominator, 'the threshold does not match the signed state');
  insist(snapshot === null || snapshot.height <= height, 'the snapshot is newer than the signed note');
  return 'the threshold matches the signed state';
}

function countInnocent({ members, signers, roster }) {
  const count = members.filter(({ proof }, i) => signers.has(i) && proof === 0n).length;
  insist(BigInt(count) >= quorumOf(roster.heads, roster.threshold), `${signers.size - count} signers were caught cheating, which leaves too few`);
  return `${count} signers have no proof against them`;
}

function stepWeight(found) {
  if (found.roster.rules >= 2) return countInnocent(found);
  const sum = (members) => members.reduce((total, { weight }) => total + weight, 0n);
  const { numerator, denominator } = found.checkpoint.threshold;
  const all = sum(found.members);
  const signed = sum(found.members.filter((_, i) => found.signers.has(i)));
  insist(all > 0n && signed * denominator >= all * numerator, 'the signers do not have enough weight');
  return `the signers have ${(Number((1000n * signed) / all) / 10).toFixed(1)} % of the weight`;
}

async function stepBelief(found) {
  const { file, checkpoint, state, roster } = found;
  const belief = readBelief(file.belief);
  const inLog = belief.kind !== 14n;
  insist(inLog === (file.questions === 0n), 'the belief has the wrong kind of proof');
  insist(belief.height <= checkpoint.height, 'the belief is newer than the signed note');
  insist(belief.kind !== 18n || placesFollow(roster.places.length, roster.rules, belief.members.length), 'the calibration does not cover all members');
  const [size, root] = inLog ? [checkpoint.size, checkpoint.root] : [file.questions, state.questions];
  await insistIncluded(file.belief, file.index, size, file.proof, root, 'the belief');
  // The log keeps every verdict that a standing question ever had.
  insist(!inLog || !belief.standing || belief.standing.closed, 'it shows a past verdict as the current one');
  found.belief = belief;
  return inLog ? `the verdict is leaf ${file.index} of the signed log` : `the belief is question ${file.index} of the signed state`;
}

export async function insistInTrie(key, record, path, root, what) {
  const reached = await trieClimb(key, await trieLeaf(key, await sha256(record)), path);
  insist(equal(reached, root), `${what} is not in the state the members signed`);
}

async function stepSubject(found) {
  const { file, checkpoint, state } = found;
  const belief = readBelief(file.belief);
  insist(belief.kind === 14n, 'the belief has the wrong kind of proof');
  insist(belief.height <= checkpoint.height, 'the belief is newer than the signed note');
  await insistInTrie(concat(belief.question, new Uint8Array(16)), file.belief, file.path, state.subjects, 'the belief');
  found.belief = belief;
  return 'the belief is the current one in the signed state';
}

async function stepTopic(found) {
  const { file, state, belief } = found;
  const topic = file.topic ? readTopic(file.topic) : null;
  insist(!belief || belief.topic === (topic?.name ?? null), 'the belief does not come with its own topic');
  if (!topic) return 'it belongs to no topic';
  insist(belief || topic.mode === 1n, 'a jury or a series has no list');
  await insistInTrie(await sha256(encoder.encode(topic.name)), file.topic, file.topicPath, state.topics, 'the topic');
  // A list whose covers were just switched off can still have free entries, and so version 3.
  insist(belief || file.hasCovers === topic.hasCovers || (file.hasCovers && file.claim === 'list' && topic.wanted > 0),
    'its format is not the one for its topic');
  found.topic = topic;
  return `the topic ${topic.name} and its terms are in the signed state`;
}

function placeOf(state) {
  insist(['decided', 'disputed', 'free'].includes(state), 'an entry is malformed');
  return state === 'decided' ? 'listed' : state;
}

const countOf = (text) => Number(upTo(BigInt(MEMBERS_MAX))(decimalOf(text, 'a count in an entry'), 'a count in an entry'));

function readBelow(column) {
  const parts = column.slice('below='.length).split(',');
  insist(parts.length === 3, 'an entry is malformed');
  return { place: placeOf(parts[0]), support: countOf(parts[1]), witnesses: countOf(parts[2]) };
}

/** An entry from before rules 6 has only its support, and at least as many witnesses. */
function readEntry(line, { hypotheses, wanted, hasCovers }) {
  const [subject, top, supportText, state, ...later] = line.split('\t');
  const [place, outcome, support] = [placeOf(state), countOf(top), countOf(supportText)];
  const by = later[0]?.startsWith('by=') ? countOf(later[0].slice(3)) : null;
  const below = by !== null && later[1]?.startsWith('below=') ? readBelow(later[1]) : null;
  insist(isShown(subject, 400) && later.every((column) => isShown(column, 1024)) && encoder.encode(line).length <= 1024
    && (place !== 'free' || (by !== null && wanted > 0)), 'an entry is malformed');
  insist(outcome === 0 || (place === 'listed' && outcome < hypotheses.length), 'an entry is out of range');
  return { subject, outcome, support, isDisputed: place === 'disputed', isFree: place === 'free', place: outcome > 0 ? 'free' : place,
    witnesses: by ?? support, below: hasCovers ? below : null };
}

export async function isAbsent(key, { path, neighbour: [other, value] }, root) {
  const isZero = (bytes) => bytes.every((byte) => byte === 0);
  return isZero(root) ? path.length === 0 && isZero(other) && isZero(value)
    : !equal(key, other) && equal(await trieClimb(key, await trieLeaf(other, value), path), root);
}

/** The subject's entry in the signed list, or null. */
async function provenEntry(subject, lookup, topic) {
  insist(lookup, 'it does not prove that the subject has no verdict');
  const key = await sha256(encoder.encode(subject));
  if ('line' in lookup) {
    await insistInTrie(key, encoder.encode(lookup.line), lookup.path, topic.list, 'an entry');
    return readEntry(lookup.line, topic);
  }
  insist(await isAbsent(key, lookup, topic.list), 'it does not prove that the subject has no verdict');
  return null;
}

/** The lines in the first `later`, if they begin with this word. */
export function laterLines({ later: [first] }, word) {
  return first && equal(first.subarray(0, word.length + 1), encoder.encode(`${word} `)) ? new Lines(textOf(first, word)) : null;
}

async function stepEntry(found) {
  const { file, topic, belief } = found;
  const lines = topic?.wanted && laterLines(file, 'found');
  if (!lines) return null;
  found.entry = await provenEntry(belief.subject, readLookup(lines), topic);
  insist(lines.rest === '', 'the entry has trailing text');
  return 'its entry is in the signed list';
}

async function stepAbsence(found) {
  const { file, topic } = found;
  const { nearestEntry } = await import('./covers.js'); // Only the view of received files meets an absence, and it has this already.
  const lookups = [...file.lookups];
  const { place, entry, hasOwn } = await nearestEntry(file.absent, file.hasCovers, (subject) => provenEntry(subject, lookups.shift(), topic));
  insist(place === 'free' && !hasOwn && lookups.length === 0, 'it does not prove that the subject has no verdict');
  found.entry = entry;
  return file.hasCovers ? 'the signed list has no verdict on the subject, and does not block it' : 'the signed list has no entry for the subject';
}

async function stepList(found) {
  const { file, topic } = found;
  const root = BigInt(file.entries.length) === topic.count && await listRoot(file.entries);
  insist(root && equal(root, topic.list), 'its entries are not the list the members signed');
  found.entries = file.entries.map((line) => readEntry(line, topic));
  return `the ${topic.count} entries are the signed list, with nothing added or left out`;
}

function stepVersion({ file, belief, roster }) {
  insist(file.hasTrack === Boolean(belief?.isTracked), 'versions 8 and 9 are for exactly the questions with a track record');
  insist(file.hasPresent === (file.hasTrack && roster.rules >= 14), 'version 9 takes the place of version 8 from rules 14 on');
  insist(file.hasTrack || file.hasCases === Boolean(belief?.jury), 'version 4 is for exactly the cases of calibrated juries');
  return null;
}

/** Only the views of juries need these steps, and they have them already. @param {string} name */
const ofCases = (name) => async (found) => (found.file.hasCases ? (await import('./rows.js'))[name](found) : null);

/** @param {string} name */
const ofTracks = (name) => async (found) => (found.file.hasTrack ? (await import('./tracked.js'))[name](found) : null);

/** @param {string} name */
const ofChecks = (name) => async (found) => (await import('./checked.js'))[name](found);

/** @param {string} name */
const ofReports = (name) => async (found) => (await import('./logged.js'))[name](found);

/** A step that names claims is only for those, and one that says null had nothing to check.
 *  @type {[string, (found: any) => string | Promise<string | null>, string[]?][]} */
const STEPS = [
  ['form', stepForm], ['group', stepChain], ['epochs', stepEpochs], ['signatures', stepSignatures],
  ['threshold', stepThreshold], ['heads', stepHeads], ['state', stepState], ['members', stepMembers],
  ['partition', stepLevels], ['parameters', stepParameters], ['weight', stepWeight],
  ['belief', stepBelief, ['leaf', 'table']], ['belief', stepSubject, ['subject']], ['topic', stepTopic, ['subject', 'absence', 'list']],
  ['entry', stepEntry, ['subject']], ['absence', stepAbsence, ['absence']], ['list', stepList, ['list']],
  ['version', stepVersion], ['record', ofTracks('stepRecord')], ['present', ofTracks('stepPresent')],
  ['table', ofCases('stepTable'), ['table']], ['count', ofCases('stepCount'), ['table']], ['ballots', ofCases('stepBallots'), ['table']],
  ['jurors', ofCases('stepJurors'), ['leaf']], ['late ballots', ofCases('stepLate'), ['table']],
  ['table', ofChecks('stepCheck'), ['spot_check']], ['ballots', ofChecks('stepBoxes'), ['spot_check']], ['history', ofChecks('stepHistory'), ['spot_check']],
  ['batch', ofReports('stepBatch'), ['report']], ['report', ofReports('stepItem'), ['report']], ['author', ofReports('stepAuthor'), ['report']],
];

/** The time up to which the claim is known to hold. An ended subject can come back under the same id. */
function asOfUs({ state, belief, check, report }) {
  if (check) return check.newestUs;
  const earlier = (one, other) => (other < one ? other : one);
  if (report) return earlier(state.timeUs, report.wallUs);
  const measured = (timeUs) => earlier(earlier(timeUs, belief?.endedUs), belief?.number?.observedUs);
  if (belief?.kind !== 12n) return measured(earlier(state.timeUs, state.settledUs));
  return measured(belief.topic && belief.standing ? belief.standing.sinceUs : state.timeUs);
}

/** The fewest members behind anything in a list, or those behind a subject, and how many liars can add nothing: a quorum of them
 *  could sign anything. Null before rules 6. */
function assuranceOf({ topic, entries, entry, belief, roster }) {
  if (!topic?.wanted) return null;
  const lessened = (least, one) => (one?.place === 'listed' ? Math.min(least, one.witnesses) : least);
  const least = (entries ?? []).reduce((so, one) => lessened(lessened(so, one), one.below), topic.wanted);
  const witnesses = belief ? entry?.witnesses ?? (belief.status === 1n && belief.top === 0n ? Number(belief.support) : 0) : least;
  return { members: roster.heads, wanted: topic.wanted, witnesses, withstands: Math.max(Math.min(least, Number(quorumOf(roster.heads, roster.threshold))) - 1, 0) };
}

/** What a group of one, two or three withstands; null for a larger one. @param {number} members */
export function smallGroup(members) {
  return [
    'One member decides alone: all of this is its word, and stands still while it is down.',
    'Both members must sign: neither can forge a certificate, but the list freezes while either is down.',
    'All three members must sign: no two can forge a certificate, but the list freezes while any is down.',
  ][members - 1] ?? null;
}

function resultOf(found) {
  const { file, checkpoint, state, roster, signers, needed, members, belief = null, topic = null, entries = null, entry = null, table = null } = found;
  return {
    checkpoint, state, roster, needed, belief, members, topic, entries, entry, table, check: found.check ?? null, report: found.report,
    present: found.present ?? null,
    assurance: assuranceOf(found),
    claim: belief && !table ? 'belief' : file.claim,
    subject: table ? null : file.absent ?? belief?.subject ?? null,
    asOfUs: asOfUs(found),
    signers: [...signers].sort((a, b) => a - b).map((member) => roster.places[member].name),
    isVerdict: belief?.kind === 12n,
    isCalibration: belief?.kind === 18n,
  };
}

const namesOf = ({ belief, topic, subject, check, report }) => (report
  ? { topic: report.about?.topic ?? null, subject: report.about?.subject ?? null, question: report.question, observation: report.observation, author: report.name }
  : { topic: topic?.name ?? (check ?? belief).topic, subject, question: belief && toHex(belief.question) });
const supportOf = ({ belief }) => (belief?.status === 1n ? Number(belief.support) : 0);

/** Whether so many right verdicts, or more, come up at most one time in twenty at an accuracy of `p` millionths. It rounds as
 *  src/engine/verify/verifier/accuracy.c does. @type {(verdicts: bigint, right: bigint, p: bigint) => boolean} */
function isAccuracyShown(verdicts, right, p) {
  const one = 1n << 60n;
  let [term, tail, head, i] = [one, one, 0n, right];
  for (; i < verdicts && term >= 4096n; i++) {
    const below = (i + 1n) * (MILLION - p);
    term = (term * (verdicts - i) * p + below - 1n) / below;
    tail += term;
  }
  const wanted = 19n * (tail + term * (verdicts - i));
  for ([term, i] = [one, right]; i > 0n && term > 0n && head < wanted; i--) {
    term = (term * i * (MILLION - p)) / ((verdicts - i + 1n) * p);
    head += term;
  }
  return head >= wanted;
}

/** The one-sided 95 % Clopper-Pearson bound of a measured accuracy, rounded down to millionths.
 *  @param {{verdicts: bigint | number, right: bigint | number}} record */
export function accuracyOf(record) {
  const [verdicts, right] = [BigInt(record.verdicts), BigInt(record.right)];
  let [low, beyond] = [0n, (right * MILLION) / verdicts];
  while (low + 1n < beyond) {
    const middle = (low + beyond) / 2n;
    [low, beyond] = isAccuracyShown(verdicts, right, middle) ? [middle, beyond] : [low, middle];
  }
  return Number(low) / 1e6;
}

/** The probabilities that log-odds in quanta stand for. @param {(bigint | number)[]} logOdds */
export function posteriorOf(logOdds) {
  const most = Math.max(...logOdds.map(Number));
  const shares = logOdds.map((odds) => Math.exp((Number(odds) - most) / 1e9));
  const sum = shares.reduce((all, share) => all + share, 0);
  return shares.map((share) => share / sum);
}

/** Of a track record, it counts the verdicts for this outcome that were answered or are past due, scaled down to a million. */
function verdictAccuracy({ belief, table }) {
  if (belief?.status !== 1n || table) return 0;
  if (!belief.record) return belief.terms?.trackRecord ? accuracyOf(belief.terms.trackRecord) : 0;
  const { right, mistaken, overdue, forfeited, excused = 0n } = belief.record.counts[Number(belief.top)];
  const all = right + mistaken + overdue + forfeited + excused;
  const verdicts = all < MILLION ? all : MILLION;
  return all > 0n ? accuracyOf({ verdicts, right: (right * verdicts) / all }) : 0;
}

// What holds where a demand is silent. No subject is empty, so an absence needs one named.
const PINS = { belief: {}, table: {}, spot_check: {}, report: {}, list: { topic: 'threats' }, absence: { topic: 'threats', subject: '' } };

/** Why a valid certificate is not the one that was asked for; null if it is. Anything but a belief passes only if it is named.
 *  @param {any} result
 *  @param {{claim?: string, topic?: string, subject?: string, question?: string, observation?: string, author?: string, minSupport?: number, minAccuracy?: number, notBeforeUs?: number}} demand */
export function shortfallOf(result, { claim = 'belief', minSupport = 0, minAccuracy = 0, notBeforeUs = 0, ...pins }) {
  if (result.claim !== claim || result.isCalibration) return 'for something else';
  for (const [what, name] of Object.entries(namesOf(result)))
    if ((pins[what] ?? PINS[claim][what] ?? name) !== name) return `for a different ${what}`;
  if (supportOf(result) < minSupport) return 'not for a verdict with enough support';
  if (verdictAccuracy(result) < minAccuracy) return 'not for a verdict with enough measured accuracy';
  return result.asOfUs < notBeforeUs ? 'too old' : null;
}

/** Judges a certificate file by a genesis from readGenesis, and by the members of a later epoch if one from readRoster is given; never throws for what is in it:
 *  {ok, isChecked, steps: [{step, ok, says}], reason, result}; reason and result are null where there is none. Without isChecked it
 *  is neither valid nor invalid. */
export async function verifyCertificate(bytes, genesis, trusted = genesis.roster) {
  const found = { bytes, genesis, trusted, file: null };
  const steps = [];
  for (const [step, check, claims] of STEPS) {
    if (claims && !claims.includes(found.file.claim)) continue;
    try {
      const says = await check(found);
      if (says !== null) steps.push({ step, ok: true, says });
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      const reason = error.message;
      steps.push({ step, ok: false, says: reason });
      return { ok: false, isChecked: !(error instanceof NotChecked), steps, reason, result: null };
    }
  }
  return { ok: true, isChecked: true, steps, reason: null, result: resultOf(found) };
}
