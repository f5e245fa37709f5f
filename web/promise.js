// An answer is worth little without its chance of being wrong. This says what a question promises, and draws the totals that the
// promise rests on. Invariant: all but the members' favourites is worked out from fields that the certificate has, and none is the
// member's wording.
import { folded, hint, html, svg, theirList, theirs } from './dom.js';
import { figure, plural, probability } from './format.js';
import { boundSentence, liarsAmong } from './terms.js';
import { posteriorOf } from './verify.js';

/** @typedef {Pick<import('./model.js').Question, 'mode' | 'hypotheses' | 'promise' | 'textbook'> & {terms: {decide_at: number, prior_quanta: number[]}}} Promising */
/** @typedef {{member?: number, name?: string, total_quanta: number, isKept: boolean}} Ranked a silent member has no place */

const NAMED_MAX = 25;
const ODDS_SHOWN_MAX = 1e12;
const signed = new Intl.NumberFormat('en', { signDisplay: 'exceptZero', minimumFractionDigits: 1, maximumFractionDigits: 1 });

/** @param {any} belief of the verifier @returns {Promising} */
export const promisingOf = (belief) =>
  ({ ...belief, mode: belief.modeName, terms: { decide_at: Number(belief.terms.decideAt) / 1e9, prior_quanta: belief.terms.prior.map(Number) } });

/** decide_at is a rounded logarithm, so it gets one quantum more. @param {Promising} question */
export function promiseSentence({ terms, promise: { members } }) {
  const oneIn = Math.min(1e9, Math.floor(Math.exp(terms.decide_at + 1e-9)));
  return oneIn < 2 ? 'Its decide-at is so low that a verdict may be wrong more often than right.' : boundSentence('question', oneIn, members);
}

/** @param {Promising} question */
export function promiseNotes(question) {
  const { mode, hypotheses, promise } = question;
  const shares = posteriorOf(question.textbook.sum.log_odds_quanta);
  const most = Math.max(...shares);
  const best = hypotheses.filter((_, i) => shares[i] === most);
  return [
    html('p', { class: 'notice', id: 'promise' }, html('strong', {}, promiseSentence(question)), ' This assumes that honest members report true likelihoods. ',
      "One member's reports are added up as independent", mode === 'independent' ? ", and so are different members' totals." : '; different members may share evidence.'),
    promise.lead_quanta <= 0 && hint('The probabilities are cautious: they stay even until the evidence leads, whatever the prior.'),
    promise.totals.length > 0 && html('p', { id: 'textbook' }, html('strong', {}, 'Textbook Bayes'), ', taking every member at its word, would give: ',
      best.length > 1 ? 'a tie' : html('q', {}, theirs(best[0])), `, ${probability(most)}. One liar can set that at will.`)];
}

/** All members' totals, ascending. @param {Promising} question @returns {Ranked[]} */
export function rankedTotals({ mode, promise: { members, totals } }) {
  const first = mode === 'independent' ? liarsAmong(members) : Math.ceil(members / 2) - 1;
  const last = mode === 'independent' ? members - 1 - first : first;
  const at = totals.filter((one) => one.total_quanta <= 0).length;
  return [...totals.slice(0, at), ...Array(members - totals.length).fill({ total_quanta: 0 }), ...totals.slice(at)]
    .map((one, rank) => ({ ...one, isKept: rank >= first && rank <= last }));
}

/** A bar from 0, which ends in an arrow if it leaves the scale. @type {(total: number, low: number, high: number) => SVGElement} */
function totalBar(total, low, high) {
  const [zero, end] = [0, Math.max(low, Math.min(high, total))].map((value) => 4 + (92 * (value - low)) / (high - low));
  return svg('svg', { 'aria-hidden': 'true' }, svg('line', { x1: `${zero}%`, x2: `${zero}%`, y2: '100%' }),
    svg('rect', { x: `${Math.min(zero, end)}%`, y: '25%', width: `${Math.abs(end - zero)}%`, height: '50%' }),
    (total < low || total > high) && svg('svg', { x: `${end}%`, y: '50%' }, svg('path', { d: `M0 -9l${8 * Math.sign(total)} 9L0 9z` })));
}

/** @param {Promising} question */
function keptSentence({ mode, promise: { members } }) {
  if (mode !== 'independent') return `The total that a majority reaches, ${Math.floor(members / 2) + 1} of ${members}, is kept.`;
  return members < 4 ? 'The totals add up.' : `The totals add up, without ${liarsAmong(members)} at either end.`;
}

/** The scale follows the totals that liars can't have put there. A large group names only the ends and the edges of what is kept.
 *  A total compares only two answers, so a member that favours a third gets that in place of a bar.
 *  @type {(question: Promising, nameOf: (total: any) => string, logliks?: Map<number, number[]>) => import('./dom.js').Child} */
export function totalsChart(question, nameOf, logliks) {
  const { members, leader, rival, totals, lead_quanta: lead } = question.promise;
  if (totals.length === 0) return null;
  const ranked = rankedTotals(question).reverse();
  const [sizes, liars] = [ranked.map((one) => one.total_quanta), liarsAmong(members)];
  const reach = 2 * Math.max(question.terms.decide_at * 1e9, sizes[liars], -sizes.at(-1 - liars));
  const [low, high] = [Math.max(-reach, Math.min(0, sizes.at(-1))), Math.min(reach, Math.max(reach / 2, sizes[0]))];
  /** @param {Ranked} one */
  const drawn = ({ member, total_quanta: total }) => {
    const logs = logliks?.get(member) ?? [];
    const best = question.hypotheses.filter((_, i) => logs[i] === Math.max(...logs));
    return best.length === 0 || best.includes(leader) || best.includes(rival) ? totalBar(total, low, high)
      : html('span', { class: 'warn' }, 'favours ', html('q', {}, theirs(best[0])));
  };
  const rows = (isNamed) => html('ol', { class: 'totals', 'aria-label': 'Totals' }, ranked.map((one, i) =>
    html('li', { class: `${one.isKept ? 'kept' : 'out'}${isNamed(one, i) ? '' : ' thin'}` },
      html('span', {}, 'member' in one ? theirs(nameOf(one)) : html('i', {}, 'silent')), drawn(one),
      html('span', { class: 'share' }, signed.format(one.total_quanta / 1e9)), html('small', {}, one.isKept ? ' kept' : ' left out'))));
  const isEdge = ({ isKept }, i) => i === 0 || i === members - 1 || (isKept && !(ranked[i - 1].isKept && ranked[i + 1].isKept));
  return [
    hint('Each member’s evidence for ', html('q', {}, theirs(leader)), ' against ', html('q', {}, theirs(rival)), ', in nats. Arrows run off the scale.'),
    question.hypotheses.length > 2 && html('p', { class: 'notice' }, 'This compares only two answers. A total above 0 does not show that the member favours ',
      html('q', {}, theirs(leader)), '.'),
    members > NAMED_MAX ? [rows(isEdge), folded(`Show all ${plural(members, 'member')}`, rows(() => true))] : rows(() => true),
    hint(keptSentence(question), ` Less the rule’s deductions, that is a lead of ${signed.format(lead / 1e9)}; a verdict takes ${
      signed.format(question.terms.decide_at)}.`, ranked.some(({ isKept }) => !isKept) && ' Being left out is no accusation.')];
}

/** What would close the gap to a verdict. The rule's deductions are the difference between the kept totals and the lead.
 *  @type {(question: import('./model.js').Question, silent: string[], weightless: string[]) => import('./dom.js').Children} */
export function waysToVerdict(question, silent, weightless) {
  const { mode, promise: { members, leader, lead_quanta: lead }, terms, lacks } = question;
  const lack = lacks.find(({ what }) => what === 'lead');
  const kept = rankedTotals(question).filter(({ isKept }) => isKept).reduce((sum, one) => sum + one.total_quanta, 0);
  const needed = Math.exp(terms.decide_at + (kept - lead) / 1e9);
  const strength = [`${figure(Math.ceil(needed - 1e-6))} to 1 for `, html('q', {}, theirs(leader)), ', since the rule allows for liars.'];
  const who = members === 1 ? 'the reports' : mode === 'independent' ? 'the kept totals together' : `the reports of ${Math.floor(members / 2) + 1} members each`;
  return [
    lack && needed < ODDS_SHOWN_MAX && [`For that, ${who} must reach `, strength],
    weightless.length > 0 && [theirList(weightless), weightless.length === 1 ? ' has' : ' have', ' no weight on this question.'],
    silent.length > 0 && question.contributors > 0 && ['Ask for a report from ', theirList(silent), '.'],
    lack?.enough_if_independent && silent.length === 0
      && 'If no two members share evidence, ask again with “The members’ evidence is independent”. These reports would then be enough.'];
}

/** @param {{capped: number}} question */
export const cappedNote = ({ capped }) => capped > 0
  && html('p', { class: 'notice', id: 'capped' }, `The cap has cut off the evidence of ${plural(capped, 'member')}, so the probabilities leave some of it out.`);

/** A valid certificate proves what the group believes, not that liars had no hand in it. Subjects of topics have their own words
 *  for this. @param {any} result of the verifier */
export function doubtsOf({ belief, roster: { heads }, isCalibration }) {
  if (!belief || isCalibration || belief.topic) return null;
  const liars = liarsAmong(heads);
  const warning = (text) => html('p', { class: 'notice warn', id: 'doubts' }, text);
  if (belief.status !== 1n) return warning(`There is no verdict, since the question is ${belief.status ? 'undecided' : 'open'}.`);
  return belief.terms && !belief.promise && liars > 0 && belief.support <= liars
    && warning(`${liars} of ${heads} members could have made this answer, since its support is ${belief.support}.`);
}
