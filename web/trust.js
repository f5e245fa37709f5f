// Which genesis the page verifies against: one that the user pinned, optionally with the roster of a later epoch, or
// else the member's own. Also compares what the page shows with what a certificate says.
import { posteriorOf, readGenesis, readRoster, shortfallOf, smallGroup, verifyCertificate, whyNotHere, thresholdText, Refusal } from './verify.js';
import { forkOf, handoversFrom, historyOf, linesOf, rosterBehind, toBase64 } from './forks.js';
import { sentence } from './format.js';
import { readBytes, readJson, stored, Failure } from './net.js';

/** @typedef {object} Check
 *  @property {'good' | 'unpinned' | 'unfit' | 'bad' | 'wait' | 'none'} state
 *  @property {string} says
 *  @property {{ok: boolean, says: string}[]} [steps]
 *  @property {Uint8Array<ArrayBuffer>} [bytes] the certificate file
 *  @property {any} [result] of the verifier
 *  @property {CertifiedList} [list] */

/** @typedef {object} CertifiedList
 *  @property {string} topic
 *  @property {string[]} hypotheses
 *  @property {string} marking
 *  @property {number} height
 *  @property {number} asOfUs
 *  @property {{members: number, wanted: number, witnesses: number, withstands: number} | null} assurance
 *  @property {{subject: string, outcome: number, support: number, isDisputed: boolean, isFree: boolean, place: string, witnesses: number,
 *    below: {place: string} | null}[]} entries */

const PINNED = 'credimus.genesis';
const PINNED_ROSTER = 'credimus.roster';
const REMEMBERED = 'credimus.history';
const CHECKERS = 'credimus.checkers';
const FILE_MAX = 1 << 20;

/** genesis is null while there is none; first: the roster that is believed without proof; isKept: one is pinned that
 *  cannot be used; roster: the newest that was verified, to which history leads; height: of its note; isAlone: what was given names
 *  one key; fork: a proof of two histories. */
const NONE = { genesis: null, first: null, isPinned: false, isKept: false, isAlone: false, text: null, roster: null, problem: null,
  history: null, height: 0n, fork: null };

/** `generation` counts changes of what is trusted; `claimedName` is the group's name according to the member; `checker` has the names
 *  of those whose answers the user trusts alone, with commas. */
export const trust = { ...NONE, problem: whyNotHere(), generation: 0, claimedName: null, checker: stored(() => localStorage.getItem(CHECKERS)) ?? '' };

/** @param {string} text */
export function trustCheckers(text) {
  Object.assign(trust, { checker: text.split(/[\s,]+/).filter(Boolean).join(','), generation: trust.generation + 1 });
  stored(() => localStorage.setItem(CHECKERS, trust.checker));
}

/** @type {(text: string, first: any, genesis: any) => Promise<any>} */
async function knownBy(text, first, { roster: founders, chain }) {
  const given = historyOf(text);
  const keysOf = ({ places }) => places.map((one) => one?.key).join(' ');
  try {
    if (linesOf(given.handovers) !== text) throw new Refusal('a line is no handover');
    const proven = await rosterBehind(given.handovers.slice(0, Number(first.epoch)), founders, chain);
    if (proven.epoch === first.epoch && keysOf(proven) !== keysOf(first)) throw new Refusal('the handovers lead to other members');
    const handovers = handoversFrom(given, first.epoch);
    return { history: { firstEpoch: first.epoch, handovers, note: '' }, roster: await rosterBehind(handovers, first, chain) };
  } catch (error) {
    throw error instanceof Refusal ? new Refusal(`the roster does not follow from the genesis (${error.message})`) : error;
  }
}

async function adopt(text, isPinned, rosterText = null, remembered = '') {
  const genesis = await readGenesis(text);
  const first = rosterText === null ? genesis.roster : await readRoster(rosterText, genesis);
  const known = await knownBy(`${JSON.parse(text).handovers ?? ''}`, first, genesis);
  const isAlone = known.roster.heads === 1;
  const later = handoversFrom(historyOf(remembered), known.roster.epoch);
  const roster = await rosterBehind(later, known.roster, genesis.chain);
  Object.assign(trust, { genesis, first, isAlone, isPinned, isKept: false, text, roster, problem: null, generation: trust.generation + 1,
    history: { ...known.history, handovers: [...known.history.handovers, ...later] }, height: 0n, fork: null });
}

const rememberedText = () => `first-epoch ${trust.first.epoch}\n${linesOf(trust.history.handovers)}`;

/** Of a valid certificate that does not fork. @type {(history: import('./forks.js').History, result: any) => void} */
function remember(history, { roster, checkpoint: { height } }) {
  if (roster.epoch < trust.roster.epoch || height <= trust.height) return;
  const later = handoversFrom(history, trust.roster.epoch);
  Object.assign(trust, { roster, height, history: { ...trust.history, handovers: [...trust.history.handovers, ...later], note: history.note } });
  if (trust.isPinned && later.length > 0)
    stored(() => localStorage.getItem(PINNED) === trust.text && localStorage.setItem(REMEMBERED, rememberedText()));
}

/** The genesis with this member's handovers. Throws unless they bear out what the page trusts. */
export async function trustFile() {
  const { genesis, text, roster: known } = trust;
  const handovers = [];
  for (let { roster } = genesis; ;) {
    const bytes = await readBytes(`/v1/handovers/${roster.epoch}`).catch((error) => (error.code === 404 ? null : Promise.reject(error)));
    if (bytes === null) break;
    handovers.push(toBase64(bytes));
    roster = await rosterBehind(handovers.slice(-1), roster, genesis.chain);
  }
  if (handovers.length < known.epoch) throw new Refusal('this member does not know the newest members');
  await knownBy(linesOf(handovers), known, genesis);
  const file = JSON.parse(text);
  return JSON.stringify({ credimus_group: 1, genesis: file.genesis ?? file, handovers: linesOf(handovers) }, null, 2);
}

/** Whether the roster is that of what the status speaks of: then it says who is at a place, and not the member. */
export const knowsRoster = ({ epoch, chain }) => trust.genesis?.chain === chain && Number(trust.roster.epoch) === epoch;

export async function loadTrust() {
  const kept = stored(() => localStorage.getItem(PINNED));
  try {
    if (kept !== null) return void await adopt(kept, true, localStorage.getItem(PINNED_ROSTER), localStorage.getItem(REMEMBERED) ?? '');
  } catch (error) {
    trust.problem = `the pinned genesis is unusable (${error.message})`;
    trust.isKept = true;
    return;
  }
  try {
    const served = await readJson('/v1/genesis');
    if (typeof served?.name === 'string') trust.claimedName = served.name;
    if (!whyNotHere() && !trust.genesis) await adopt(JSON.stringify(served), false);
  } catch (error) {
    if (!(error instanceof Failure || error instanceof Refusal)) throw error;
    trust.problem = whyNotHere() ?? `this member did not provide a usable genesis (${error.message})`;
  }
}

/** Throws a Refusal when it is none; what was pinned before then stays. */
export async function pin(text, rosterText = null) {
  await adopt(text, true, rosterText);
  stored(() => {
    localStorage.removeItem(REMEMBERED);
    localStorage.setItem(PINNED, text);
    if (rosterText === null) localStorage.removeItem(PINNED_ROSTER);
    else localStorage.setItem(PINNED_ROSTER, rosterText);
  });
}

/** A trust file, a genesis, or a roster, which names its genesis by the chain id: so that one is pinned with it. */
export async function pinFile(file) {
  if (whyNotHere()) throw new Refusal(whyNotHere());
  if (file.size > FILE_MAX) throw new Refusal('the file is larger than 1 MiB');
  const text = await file.text();
  if (!text.startsWith('credimus/roster/')) return pin(text);
  if (trust.genesis === null) throw new Refusal('pin the genesis before a roster');
  return pin(trust.text, text);
}

export async function unpin() {
  stored(() => [PINNED, PINNED_ROSTER, REMEMBERED].forEach((name) => localStorage.removeItem(name)));
  Object.assign(trust, NONE);
  await loadTrust();
}

// What the page shows against what the group has signed.

// A number is written with all of its decimals; the largest ones stand for no end.
function written(value, decimals) {
  if (Math.abs(Number(value)) >= 2 ** 63) return null;
  const digits = `${value < 0n ? -value : value}`.padStart(decimals + 1, '0');
  const at = digits.length - decimals;
  return `${value < 0n ? '-' : ''}${digits.slice(0, at)}${decimals > 0 ? '.' : ''}${digits.slice(at)}`;
}

function numberOf({ number, contributors, live, safe }) {
  if (number === null) return null;
  const write = (value) => written(value, Number(number.decimals));
  const range = ({ members, low, high }) => ({ members: Number(members), low: write(low), high: write(high) });
  const [value, ranges] = contributors > 0n ? [write(number.value), { live: range(live), safe: range(safe) }] : [null, null];
  return { unit: number.unit, tolerance: write(number.tolerance), observed_us: number.observedUs ? Number(number.observedUs) : null, value, ranges };
}

const FOR_EVER = 10000n * 366n * 86400n * 1000000n;

const standingOf = ({ standing }) => standing && {
  closed: standing.closed === 1n, lifetime: standing.lifetime < FOR_EVER ? Number(`${standing.lifetime}e-6`) : null, since_us: Number(standing.sinceUs) };

// The API rounds the prior to eight digits, and cuts times at the largest signed number.
function hasSameTerms({ terms: shown }, { terms, number }) {
  if (!shown || !terms) return shown === terms;
  const scaled = (value, decimals) => Number(`${value < 2n ** 63n ? value : 2n ** 63n - 1n}e-${decimals}`);
  const decimals = number?.decimals ?? 9;
  const prior = posteriorOf(terms.prior);
  return shown.prior.length === prior.length && prior.every((share, i) => Math.abs(share - shown.prior[i]) < 1e-7) && Object.entries({
    prior_quanta: terms.prior, cap: scaled(terms.cap, decimals), rho: scaled(terms.rho, 3), decide_at: scaled(terms.decideAt, decimals),
    min_margin: terms.minMargin, min_support: terms.minSupport, min_contributors: terms.minContributors,
    window: scaled(terms.windowUs, 6), deadline: scaled(terms.deadlineUs, 6), compat: terms.compat ?? null,
    one_in: terms.oneIn ?? null, by_class: terms.byClass === 1n,
  }).every(([name, value]) => `${shown[name]}` === `${value}`);
}

const STATUSES = ['open', 'decided', 'undecided'];

/** Of a certified belief; null without a verdict. @param {any} certified @returns {string | null} */
export function outcomeOf({ status, number, hypotheses, top }) {
  if (STATUSES[Number(status)] !== 'decided') return null;
  return number ? written(number.verdict, Number(number.decimals)) : hypotheses[Number(top)];
}

// Names are not signed.
const promiseText = ({ promise, textbook }) => JSON.stringify([promise, textbook], (key, value) => (key === 'name' ? undefined : value));

function contradictions(shown, certified) {
  const status = STATUSES[Number(certified.status)];
  return Object.entries({
    title: [shown.title, certified.title],
    subject: [shown.subject, certified.subject],
    number: [shown.number, numberOf(certified)].map((one) => JSON.stringify(one)),
    'verdict time': [shown.standing, standingOf(certified)].map((one) => JSON.stringify(one)),
    hypotheses: [shown.hypotheses.join('\n'), certified.hypotheses.join('\n')],
    status: [shown.status, status],
    mode: [shown.mode, certified.modeName],
    odds: [shown.jury, certified.jury].map((one) => JSON.stringify(one)),
    promise: [shown, certified].map(promiseText),
    cap: [shown.capped >= certified.capped, true], // Before rules 8, only the member knows.
    outcome: [shown.outcome, outcomeOf(certified)],
    'flip margin': [shown.flip_margin, Number(certified.flipMargin)],
    reason: [shown.reason, certified.reason ?? null],
    'measured accuracy': [shown.terms?.track_record, certified.terms?.trackRecord].map((one) => `${one?.right} of ${one?.verdicts}`),
    support: [`${shown.support}`, `${certified.support}`],
    terms: [hasSameTerms(shown, certified), true],
    topic: [shown.topic, certified.topic],
    dispute: [shown.disputed, certified.disputed === 1n],
    contributors: [shown.contributors, Number(certified.contributors)],
    'log-odds': [shown.log_odds_quanta.join(' '), certified.logOdds.map(Number).join(' ')],
    intervals: [endsOf(shown.intervals.live, shown.intervals.safe), endsOf(certified.live, certified.safe)],
    posterior: [shown.posterior.map(rounded).join(' '), posteriorOf(certified.logOdds).map(rounded).join(' ')],
  }).filter(([, [a, b]]) => a !== b).map(([what]) => what);
}

// Unbounded ends are null in JSON, and the largest numbers in the record.
const endsOf = (...intervals) => intervals.flatMap(({ members, low, high }) => [Number(members), low, high])
  .map((end) => (end === null || Math.abs(Number(end)) >= 2 ** 63 ? 'unbounded' : Number(end))).join(' ');

const rounded = (share) => share.toFixed(6);

/** @type {(result: any, what: string) => Check} */
export function signedCheck({ signers, needed, roster, checkpoint }, what) {
  const small = smallGroup(roster.heads);
  const by = small ? `${signers.length} of ${roster.heads} signed ${what}. ${small}`
    : `${signers.length} of ${roster.heads} members signed ${what}; the ${thresholdText(checkpoint.threshold)} threshold requires ${needed}.`;
  const alone = trust.isAlone ? ' It was checked against a founder’s key alone; if the group has grown, pin a trust file.' : '';
  return trust.isPinned ? { state: 'good', says: by + alone }
    : { state: 'unpinned', says: `${by} The member list comes from this server until you pin the group.` };
}

/** @type {(shown: import('./model.js').Question, result: any) => Check} */
function judge(shown, result) {
  const { belief } = result;
  if (Number(belief.height) < shown.height) return { state: 'wait', says: 'A newer certificate is on its way.' };
  // A question that moved on since it was read is read again; a verdict never moves.
  if (Number(belief.height) > shown.height) return { state: 'wait', says: 'The answer has just changed. Checking again…' };
  const wrong = contradictions(shown, belief);
  if (wrong.length > 0) return { state: 'bad', says: `What this member shows differs from what the group signed: ${wrong.join(', ')}.` };
  return { ...signedCheck(result, shown.isOpen ? 'the current standing' : `this ${shown.outcome === null ? 'result' : 'verdict'}`), result };
}

/** @type {(check: Check, flaw: import('./defaults.js').Flaw | false | null) => Check} */
export const unlessFlawed = (check, flaw) => (!flaw || check.state === 'unfit' ? check : { ...check, state: 'unfit',
  says: `${sentence(flaw.says)} ${flaw.waiver === 'checker' ? 'You can do that in the trust settings.' : `The command accepts that only with --${flaw.waiver}.`} ${check.says}` });

/** @type {(read: () => Promise<Uint8Array<ArrayBuffer>>, conclude: (result: any) => Check) => Promise<Check>} */
export async function readAndCheck(read, conclude) {
  const { genesis, first, generation } = trust;
  if (!genesis) return { state: 'none', says: `Nothing was checked: ${trust.problem ?? 'the genesis has not loaded'}.` };
  const trusted = trust.isPinned ? trust.roster : first;
  const bytes = await read();
  const { ok, isChecked, reason, steps, result } = await verifyCertificate(bytes, genesis, trusted);
  if (!isChecked) return { state: 'none', says: `The certificate was not checked: ${reason}.`, bytes };
  const history = historyOf(new TextDecoder().decode(bytes));
  // Other checks run meanwhile, and may add to what is known.
  for (let known = null; trust.generation === generation && trust.history !== null && known !== trust.history;) {
    known = trust.history;
    const fork = await forkOf(known, history, first, genesis.chain);
    trust.fork ??= fork;
    if (fork) return { state: 'bad', says: 'Keys of this group have signed two histories, and this is not the one that you trust.', bytes };
  }
  if (!ok) return { state: 'bad', says: `The certificate is invalid: ${reason}.`, steps, bytes };
  if (trust.generation === generation && trust.history !== null) remember(history, result);
  const check = { ...conclude(result), steps, bytes };
  return check.result?.belief?.record ? unlessFlawed(check, (await import('./defaults.js')).trackFlaw(result, trust)) : check;
}

/** @type {(path: string, demand: object, conclude: (result: any) => Check) => Promise<Check>} */
export const fetchAndCheck = (path, demand, conclude) => readAndCheck(() => readBytes(path), (result) => {
  const shortfall = shortfallOf(result, demand);
  return shortfall ? { state: 'bad', says: `This certificate is ${shortfall}.` } : conclude(result);
});

/** Fetches a question's certificate and compares it with what is shown. Throws if there is none yet.
 *  @param {import('./model.js').Question} shown */
export const checkCertificate = (shown) =>
  fetchAndCheck(`/v1/certificates/${shown.question}`, { question: shown.question }, (result) => judge(shown, result));
