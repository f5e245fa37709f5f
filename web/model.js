// The shape of the member's responses. Invariant: whatever leaves this file has the types that the views rely on,
// however hostile the response was, and every list is bounded. A response that only one module reads is described there,
// with these checks, so that the other views don't wait for it.

export const MEMBERS_MAX = 256;
const HYPOTHESES_MAX = 64;
const COVERS_MAX = 128;
export const NOTES_MAX = 64;
export const PAGE_MAX = 1000;
const PROPOSALS_MAX = 8 * MEMBERS_MAX;

/** Takes a value and the name of its field; returns what is kept, or throws.
 *  @template T
 *  @typedef {(value: any, field?: string) => T} Check */

/** @type {(field: string) => never} */
export const fail = (field) => {
  throw new TypeError(`this member sent a response with an invalid “${field}”`);
};

/** @type {Check<string>} */
export const text = (value, field) => (typeof value === 'string' && value.length <= 4096 ? value : fail(field));
/** @type {Check<number>} */
export const number = (value, field) => (Number.isFinite(value) ? value : fail(field));
/** @type {Check<number>} */
export const count = (value, field) => (Number.isInteger(value) && value >= 0 ? value : fail(field));
/** @type {Check<boolean>} */
export const isTrue = (value) => value === true;
/** @type {Check<number>} */
export const share = (value, field) => Math.min(1, Math.max(0, number(value, field)));
/** @type {(pattern: RegExp) => Check<string>} */
export const like = (pattern) => (value, field) => (typeof value === 'string' && pattern.test(value) ? value : fail(field));
/** @type {<W extends string>(...words: W[]) => Check<W>} */
export const oneOf = (...words) => (value, field) => (words.includes(value) ? value : fail(field));
/** @type {<T>(check: Check<T>) => Check<T | null>} */
export const maybe = (check) => (value, field) => (value === null || value === undefined ? null : check(value, field));
/** @type {<T>(check: Check<T>, most?: number) => Check<T[]>} */
export const listOf = (check, most = 100000) => (value, field) =>
  (Array.isArray(value) && value.length <= most ? value.map((each) => check(each, field)) : fail(field));
/** @type {<C extends Record<string, Check<any>>>(checks: C) => Check<{[F in keyof C]: ReturnType<C[F]>}>} */
export const object = (checks) => (value) =>
  Object.assign({}, ...Object.entries(checks).map(([field, check]) => ({ [field]: check(value?.[field], field) })));
/** @template {Record<string, Check<any>>} C @param {C} checks */
export const perMember = (checks) => listOf(object({ member: count, name: text, ...checks }), MEMBERS_MAX);

export const questionId = like(/^[0-9a-f]{32}$/);
export const status = oneOf('open', 'decided', 'undecided');
/** @type {Check<string>} */
export const time = (value, field) => (Date.parse(like(/^[\d-]{10}T[\d:]{8}Z$/)(value, field)) >= 0 ? value : fail(field));
const posterior = listOf(share, HYPOTHESES_MAX);
const logs = listOf(number, HYPOTHESES_MAX);
const interval = object({ members: count, low: maybe(number), high: maybe(number) });

// Measured values stay text, so that nothing rounds them.
export const decimal = like(/^-?\d{1,20}(\.\d{1,15})?$/);
const range = object({ members: count, low: maybe(decimal), high: maybe(decimal) });

export const topicName = like(/^[a-z][a-z0-9-]{0,31}$/);
const trackRecord = (value, field) => {
  const record = object({ verdicts: count, right: count })(value, field);
  return record.verdicts >= Math.max(1, record.right) && record.verdicts <= 1e6 ? record : fail(field);
};
const terms = object({
  prior: posterior, prior_quanta: logs, cap: number, rho: share, decide_at: number, min_margin: count, min_support: count, min_contributors: count,
  window: number, deadline: number, track_record: maybe(trackRecord), compat: maybe(text), one_in: maybe(count), by_class: isTrue,
});

export const place = oneOf('listed', 'disputed', 'unlisted');
export const finding = object({
  standing: place, below: maybe(place), witnesses: count, witnesses_wanted: count, cover: maybe(object({ subject: text })),
  witnessed_by: perMember({}), objected_by: perMember({}), held_by: maybe(text),
  covers: listOf(object({ subject: text, question: questionId }), COVERS_MAX),
});

export const reason = maybe(oneOf('no_quorum', 'weak_evidence', 'over_bound', 'too_many_waiting', 'low_credit', 'unseen_rival'));
/** The API has null where the checkers don't know, and no field while there is no answer. @type {Check<string | null>} */
export const answer = (value, field) => (value === undefined ? null : value === null ? '?' : text(value, field));
/** Each checker's vote, by its name. @type {Check<[string, string][]>} */
const votes = (value, field) => Object.entries(value ?? {}).slice(0, MEMBERS_MAX).map(([name, vote]) => [name, text(vote, field)]);
export const ballots = perMember({ vote: maybe(text), odds: count });
const belief = object({
  list: maybe(finding), jury: maybe(object({ one_in: count, by_class: isTrue, odds: count, members: count })), ballots: maybe(ballots),
  reason, answer, answer_votes: votes, reports: maybe(perMember({ favours: maybe(text), nats: number })),
  question: questionId, title: text, subject: maybe(text), asker: maybe(text), mode: oneOf('pool', 'panel', 'number', 'median', 'independent', 'tracked'),
  promise: maybe(object({ members: count, lead_quanta: number, leader: text, rival: text, totals: perMember({ total_quanta: number }) })),
  textbook: maybe(object({ sum: object({ log_odds_quanta: logs }) })), capped: maybe(count),
  status, finality: oneOf('local', 'committed', 'provisional', 'final'), outcome: maybe(text),
  family: maybe(text), canary: maybe(text), topic: maybe(topicName), terms: maybe(terms), support: maybe(count), disputed: isTrue,
  calibrated: maybe(object({ label: text, probability: share, decided: isTrue, version: count })),
  standing: maybe(object({ closed: isTrue, lifetime: maybe(number), since_us: count })),
  number: maybe(object({ unit: maybe(text), tolerance: decimal, observed_us: maybe(count), value: maybe(decimal), ranges: maybe(object({ live: range, safe: range })) })),
  readings: maybe(perMember({ value: decimal })), round: maybe(object({ step: text, until_us: maybe(count), awaited: perMember({}) })),
  hypotheses: listOf(text, HYPOTHESES_MAX), posterior, log_odds_quanta: logs, flip_margin: count,
  intervals: object({ live: interval, safe: interval }), contributors: count, items: count, height: count, threshold: text,
  lacks: listOf(object({ what: text, has: number, needs: number, enough_if_independent: isTrue, detail: text }), NOTES_MAX),
  notes: listOf(object({ kind: text, observation: maybe(text), text }), NOTES_MAX), in_vain: count,
});

/** Whether each report counts at once, without waiting for others on its observation. @param {string} mode */
export const hasTotals = (mode) => mode !== 'panel' && mode !== 'number';

/** @param {ReturnType<typeof belief>} question */
const isPromiseWhole = ({ mode, promise, textbook, hypotheses, terms: its }) => (['median', 'independent'].includes(mode)
  ? its && promise?.members >= Math.max(1, promise?.totals.length) && promise.members <= MEMBERS_MAX && textbook?.sum.log_odds_quanta.length === hypotheses.length : !promise);

/** @param {ReturnType<typeof belief>} question */
const isCaseOf = ({ jury, mode }) => jury !== null || mode === 'tracked';

/** `top` indexes the leading hypothesis; `isOpen` means that it still takes evidence. A case, of a calibrated jury or a topic of questions,
 *  has no probabilities. @param {unknown} value */
export function readQuestion(value) {
  const question = belief(value);
  const { hypotheses: { length }, log_odds_quanta: logOdds, standing } = question;
  const isCase = isCaseOf(question);
  const shares = isCase ? 0 : length;
  if ((question.number ? length > 0 : length < 2) || question.posterior.length !== shares || logOdds.length !== shares) fail('posterior');
  if (question.number?.value && !question.number.ranges) fail('ranges');
  if (isCase && !(standing && question.terms && question.subject && question.topic)) fail('jury');
  if (!isPromiseWhole(question)) fail('promise');
  return { ...question, isCase, top: logOdds.indexOf(Math.max(...logOdds)), isOpen: standing ? !standing.closed : question.status === 'open' };
}

export const readQuestions = object({
  questions: listOf(readQuestion, PAGE_MAX), total: count, matched: count,
  counts: object({ open: count, decided: count, undecided: count }),
});

const topicFields = {
  topic: topicName, hypotheses: listOf(text, HYPOTHESES_MAX), mode: text, lifetime: number, terms, warning: maybe(text),
  marking: oneOf('green', 'amber', 'amber+strict', 'red'), kind: oneOf('list', 'jury', 'series', 'question'),
  roles: maybe(object({ answers_needed: count, checkers: maybe(listOf(text, MEMBERS_MAX)), stations: maybe(listOf(text, MEMBERS_MAX)) })),
  check_one_in: maybe(count), answer_within: maybe(number), waiting_max: maybe(count),
  secret: isTrue, early: isTrue, unit: maybe(text), period: maybe(count), relative_tolerance: maybe(share),
  witnesses: maybe((value, field) => (value === 'auto' ? 'auto' : count(value, field))), covers: maybe(isTrue), objections: maybe(count),
  witnesses_wanted: maybe(count), withstands: maybe(count), checkers: maybe(object({ members: listOf(text, MEMBERS_MAX), time_limit: number })),
};
/** `wanted` is null for a proposal to end the topic. @param {any} value */
const proposal = (value) => ({
  ...object({ proposal: questionId, topic: topicName, votes: listOf(text, MEMBERS_MAX), needed: count })(value),
  wanted: value.end === true ? null : object(topicFields)(value),
});

export const readTopics = object({
  topics: listOf(object({ ...topicFields, subjects: count, listed: count, disputed: count }), PAGE_MAX), proposals: listOf(proposal, PROPOSALS_MAX),
});

const dissentFigures = { strikes: count, weight: share, alarmed: isTrue };

export const straying = listOf(object({ name: maybe(text), topic: topicName, subject: text, missed: count, rounds: count }), 1024);

export const ban = { subject: text, host: text, jail: maybe(text), since_us: maybe(number), until_us: number };
export const blocking = { blocked: isTrue, lift: maybe(oneOf('unban', 'unblock')) };

export const readEvidence = object({
  evidence: listOf(object({
    member: count, name: text, kind: oneOf('tell', 'retract'), observation: text, executed: isTrue, wall_us: number,
    llr: maybe(number), loglik: maybe(logs), value: maybe(decimal), vote: maybe(text), held: maybe(isTrue),
    reach: maybe(oneOf('and-below', 'only-below')), until_us: maybe(number), proof: maybe(like(/^\/v1\/certificates\/[0-9a-f]{32}\/report\?[a-z\d=&]+$/)),
    attachment: maybe(object({ state: oneOf('kept', 'erased', 'missing'), bytes: maybe(count), url: like(/^\/v1\/contents\/[\d-]+$/) })),
  })),
  counted: maybe(perMember({ loglik: logs, told_us: maybe(count) })), next: maybe(text),
});

export const readHistory = object({
  points: listOf(object({ time_us: maybe(number), status, posterior, value: maybe(decimal), flip_margin: count, contributors: count }), PAGE_MAX),
});

export const readStatus = object({
  member: count, name: text, heads: count, chain: like(/^[0-9a-f]{64}$/), epoch: count, rules: count, height: count, final_height: count,
  peers: perMember({ heard_ms_ago: maybe(number), trouble: maybe(text) }),
  lanes: perMember({ seq: count, committed_seq: count, forked: isTrue, sealed: isTrue }), unreachable: perMember({}),
  room: object({ used: count, common: count, members: perMember({ held: count }) }),
  awaiting_vote: listOf(object({ what: text, proposers: perMember({}), needed: count, command: text }), MEMBERS_MAX + PROPOSALS_MAX),
  threshold: text, base_threshold: text, apart: count, provisional: count,
});

export const readHealth = object({
  verdict: oneOf('ok', 'warning', 'critical'), summary: text, troubles: listOf(object({ level: text, detail: text, next: text })),
});

const influence = object({
  topic: topicName, held: count, holes: count, holes_used: number, resting: count, resting_used: number,
  covered_ipv4: count, covered_ipv6_48s: count, covered_domains: count, covers_muted: count,
});
export const readMembers = object({
  quorum: count,
  members: perMember({
    weight: share, reputation: share, suspicion: share, alarmed: isTrue, straying, proof: maybe(text),
    dissent: maybe(object({ ...dissentFigures, here: object(dissentFigures), opposed: listOf(count, 256), window: object({ questions: count }) })),
    room_used: maybe(share), lists: maybe(listOf(influence, PAGE_MAX)),
  }),
});

export const readRole = object({ role: maybe(oneOf('list', 'own', 'report,list', 'report,own', 'read', 'station', 'write', 'admin')) });

export const readWritten = object({
  ack: text, seq: count, duplicate: isTrue, warning: maybe(text), refusals: maybe(listOf(object({ detail: text }))),
});

/** @typedef {ReturnType<typeof readQuestion>} Question */
/** @typedef {ReturnType<typeof readQuestions>} Listing */
/** @typedef {ReturnType<typeof readEvidence>} Evidence */
/** @typedef {Evidence['evidence'][0]} Report */
/** @typedef {ReturnType<typeof readHistory>['points'][0]} Point */
/** @typedef {ReturnType<typeof readStatus>} Status */
/** @typedef {ReturnType<typeof readMembers>['members'][0]} Member */
/** @typedef {ReturnType<typeof ballots>[0]} Ballot */
/** @typedef {ReturnType<typeof finding>} Finding */
/** @typedef {ReturnType<typeof terms>} Terms */
/** @typedef {ReturnType<typeof readTopics>['topics'][0]} Topic */
/** @typedef {ReturnType<typeof proposal>} Proposal */
