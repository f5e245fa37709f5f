// Whether one can act on a valid certificate. It follows the table of src/engine/verify/verifier/judge.c, and shares its vectors.
import { errorsOf } from './tracked.js';

const ONE_IN = 99;
const AGE_US = 3600e6;
const AHEAD_US = 300e6;
const [RULES_DOCKETS, RULES_SPOT_CHECKS] = [10n, 11n];

/** @typedef {{nowUs?: number, oneIn?: number, maxAgeUs?: number, allowIndependent?: boolean, allowUnpromised?: boolean,
 *    allowPartial?: boolean, allowBrokenBound?: boolean, allowRefuted?: boolean, checker?: string, validOnly?: boolean}} Terms */
/** `waiver` is the option of `credimus verify` that accepts it. @typedef {{code: string, waiver: string | null, says: string}} Flaw */
/** @typedef {(result: any, terms: Terms) => Flaw | false} Rule */

/** @type {(code: string, waiver: string | null, says: string) => Flaw} */
const flaw = (code, waiver, says) => ({ code, waiver, says });
/** @param {number | bigint} members */
const liarsOf = (members) => Math.floor((Number(members) - 1) / 3);

/** @type {Rule} */
const verdictFlaw = ({ claim, belief, isCalibration }) => claim === 'belief' && (isCalibration || belief.status !== 1n)
  && flaw('NO_VERDICT', 'valid-only', 'it has no verdict');

/** An asker chooses its question's terms, while a topic's are the group's. @type {Rule} */
function promiseFlaw({ claim, belief, roster }, { oneIn, allowIndependent, allowUnpromised }) {
  if (claim !== 'belief' || belief.topic) return false;
  if (!belief.promise) return !allowUnpromised && flaw('NO_PROMISE', 'allow-unpromised', 'its asker chose terms that put no bound on wrong verdicts');
  if (Number(belief.terms.decideAt) < Math.floor(1e9 * Math.log(oneIn ?? ONE_IN)))
    return flaw('WEAK_PROMISE', 'one-in', `its asker chose a weaker bound than 1 wrong verdict in ${oneIn ?? ONE_IN}`);
  if (liarsOf(belief.promise.members) < liarsOf(roster.heads))
    return flaw('FEWER_LIARS', 'valid-only', 'its bound allows for fewer liars than the group that signed it');
  if (belief.subject && !belief.isOwnerless) return flaw('HAS_OWNER', 'valid-only', 'its first asker chose its title and could close it');
  return belief.modeName === 'independent' && !allowIndependent
    && flaw('CLAIMS_INDEPENDENCE', 'allow-independent', 'its bound holds only if the members’ evidence is independent');
}

/** Even a list's subject that has ended can come back. @param {any} result */
const canChange = ({ claim, belief }) => claim === 'list' || claim === 'absence'
  || (claim === 'belief' && (belief.standing?.closed === 0n || (belief.topic && belief.modeName === 'pool')));

/** New signatures don't make an old verdict recent. @type {(result: any, timeUs: number, notBeforeUs: number) => Flaw | false} */
function namedAgeFlaw(result, timeUs, notBeforeUs) {
  const { claim, belief } = result;
  const verdictUs = claim === 'belief' && !canChange(result) ? Number(belief.standing?.sinceUs ?? belief.endedUs ?? 0) : timeUs;
  if (Math.min(timeUs, verdictUs || timeUs) < notBeforeUs) return flaw('STALE', null, 'it is older than you allow');
  return !verdictUs && flaw('AGE_UNKNOWN', 'valid-only', 'its verdict was reached before rules 13, and has no signed time');
}

/** A number may have been measured long before and still be the latest, so by default the state's time counts. @type {Rule} */
function ageFlaw(result, { nowUs = 1000 * Date.now(), maxAgeUs }) {
  const { state, asOfUs, isVerdict } = result;
  const isNamed = maxAgeUs !== undefined;
  if (!isNamed && !canChange(result)) return false;
  const timeUs = isNamed || isVerdict ? Number(asOfUs) : Math.min(Number(state.timeUs), Number(state.settledUs ?? state.timeUs));
  if (timeUs > nowUs + AHEAD_US) return flaw('CLOCK_AHEAD', isNamed ? null : 'valid-only', 'it is from the future, so its age is unknown');
  if (!isNamed) return timeUs + AGE_US < nowUs && flaw('STALE', 'max-age', 'it is more than an hour old, and may have changed since');
  return namedAgeFlaw(result, timeUs, nowUs - maxAgeUs);
}

/** Whoever serves a table chooses its end, and can take its count off. @type {Rule} */
function tableFlaw({ claim, table, roster }, { allowPartial }) {
  if (claim !== 'table' || allowPartial) return false;
  if (table.caseload) return table.caseload.later > 0 && flaw('CUT_SHORT', 'allow-partial', `cases were sealed after its end: ${table.caseload.later}`);
  return roster.rules >= RULES_DOCKETS && flaw('NOT_COUNTED', 'allow-partial', 'it lacks the count of its jury’s cases');
}

/** A check that lapses finds nothing, so a checker can't clear a finding that way. @type {Rule} */
function boundFlaw({ belief, table, topic, roster }, { allowBrokenBound }) {
  if (!belief?.jury || allowBrokenBound) return false;
  if (table && !table.caseload)
    return roster.rules >= RULES_SPOT_CHECKS && flaw('CHECKS_UNKNOWN', 'allow-broken-bound', 'it does not show what its jury’s spot checks have found');
  const checks = (table ?? topic)?.checks;
  return checks?.broken > 0n && checks.broken >= checks.lastFinal
    && flaw('BOUND_BROKEN', 'allow-broken-bound', `spot check ${checks.broken} calls the jury’s bound broken`);
}

/** A row has its time in whole seconds, and no record earns a verdict in its first. @type {(sealed: any, present: any, first: any) => boolean} */
const hasEnded = ({ sinceHeight, sinceUs }, present, { ms }) => present !== null && (present.hasEnded || present.record.sinceHeight !== sinceHeight
  || (sinceHeight > present.topic.cases.since && ms <= Number(sinceUs) / 1000));

/** A truth that is over the bound stops its rivals. @type {(result: any, verdicts: any[]) => Flaw | false} */
function overFlaw({ belief, present }, verdicts) {
  const [{ counts }, { oneIn }] = present ? [present.record, present.topic.terms] : [belief.record, belief.terms];
  for (const [h, truth] of belief.hypotheses.entries()) {
    const { wrong, questions } = errorsOf(counts, counts[h]);
    if (wrong * oneIn > questions && verdicts.some(({ outcome }) => outcome !== truth))
      return flaw('BOUND_BROKEN', 'allow-broken-bound', `its topic is now over its bound of 1 in ${oneIn}: ${wrong} of ${questions} questions that were ${truth} count as wrong`);
  }
  return false;
}

/** @param {any} result @returns {{outcome: string}[]} */
const verdictsOf = ({ belief, table }) => (table?.rows ?? [{ outcome: belief.status === 1n ? belief.hypotheses[Number(belief.top)] : null }])
  .filter(({ outcome }) => outcome !== null);

/** A table has no answers. @type {Rule} */
export function trackFlaw(result, { checker = '', allowBrokenBound, allowRefuted }) {
  const { belief, present } = result;
  const verdicts = belief?.record ? verdictsOf(result) : [];
  if (verdicts.length === 0) return false;
  const unnamed = belief.record.trusted.find((name) => !checker.split(',').includes(name));
  if (unnamed) return flaw('CHECKER_NOT_NAMED', 'checker', `its record rests on the word of the checker ${unnamed}, whom you have not named as trusted`);
  if (hasEnded(belief.record, present, verdicts[0])) return !allowRefuted && flaw('RECORD_ENDED', 'allow-refuted', 'its topic or its track record has ended');
  const answer = present?.answer?.answer;
  return (!allowBrokenBound && overFlaw(result, verdicts)) || (!allowRefuted && belief.hypotheses.includes(answer) && answer !== verdicts[0].outcome
    && flaw('CONTRADICTED', 'allow-refuted', `its answer contradicts it: the checkers say ${answer}`));
}

/** The first default that a result of verifyCertificate fails; null if one can act on it. @type {(result: any, terms?: Terms) => Flaw | null} */
export function flawOf(result, terms = {}) {
  for (const rule of terms.validOnly ? [] : [verdictFlaw, promiseFlaw, ageFlaw, tableFlaw, boundFlaw, trackFlaw]) {
    const found = rule(result, terms);
    if (found) return found;
  }
  return null;
}
