// Who said what and when. Reports are read back from the lanes, which can be slow, so they load in the background.
import { amount, hypothesisOf } from './belief.js';
import { button, card, download, folded, hint, html, table, theirList, theirs } from './dom.js';
import { odds, plural, sentence, timeOf } from './format.js';
import { group, hasQuorum, isAccepted, nameOf, want, write } from './group.js';
import { hasTotals, readEvidence, readWritten } from './model.js';
import { readAll, readBytes } from './net.js';
import { Proofs } from './proven.js';
import { mayWrite } from './session.js';

/** @import { Evidence, Member, Question, Report } from './model.js' */

const ROWS_FIRST = 20;
const CONTENT_BYTES_UNASKED = 1024;
const PAGES_FIRST = 16;
const PAGES_MAX = 256;
const REST_MS = 1000; // Between two searches, so that a busy question does not keep the member searching.
const ROUNDED_NATS = 1e-6;
const WEAK_NATS = 1.38; // Just under 4 to 1; a plain listing is worth a little more.
const REACHES = { 'and-below': ', with the names below', 'only-below': ', only the names below' };

/** @type {(question: Question, said: Partial<Report>, hasOdds?: boolean) => import('./dom.js').Child} */
function claimOf(question, { kind, observation, value, vote, llr, loglik }, hasOdds = true) {
  if (kind === 'retract') return 'Withdrew its report';
  if (question.number) return amount(question, value ?? '–');
  if (loglik === null && llr === null) return theirs(vote ?? (observation === 'commitment' ? 'A secret ballot' : 'Abstains'));
  const logs = loglik ?? [llr, 0];
  const best = Math.max(...logs);
  const others = logs.filter((log) => log < best);
  if (others.length === 0) return hasOdds ? 'Can’t say' : 'An exception';
  const lead = best - Math.max(...others);
  return [html('strong', {}, [...question.hypotheses.keys()].filter((i) => logs[i] === best).map((i, nth) => [nth > 0 && ', ', hypothesisOf(question, i)])),
    html('span', { class: 'soft odds', title: `Log-likelihoods: ${logs.join(', ')}` }, hasOdds ? ` by ${odds(lead)}` : lead < WEAK_NATS && ', weakly')];
}

/** @param {Report} report */
const reportKey = ({ member, observation }) => `${member} ${observation}`;

/** Each member's last word on each observation. @param {Report[]} reports in lane order */
const lastWords = (reports) => new Map(reports.filter(({ executed }) => executed).map((report) => [reportKey(report), report]));

/** The reports that stand, by observation. @param {Report[]} reports */
function byObservation(reports) {
  /** @type {Map<string, Report[]>} */
  const observations = new Map();
  for (const report of lastWords(reports).values())
    if (report.kind === 'tell') observations.set(report.observation, [...observations.get(report.observation) ?? [], report]);
  return observations;
}

/** @type {(question: Question, evidence: Evidence, weightless: Member[]) => (report: Report) => string | undefined} says why a report does not count */
function reportCaveats({ notes, isOpen, mode, topic, standing, items, contributors }, { evidence, next }, weightless) {
  const last = lastWords(evidence);
  const observations = byObservation(evidence);
  // Heads can be counted only in a complete list, and an old verdict may have had another quorum.
  const needsQuorum = !hasTotals(mode) && !topic && !next && evidence.length >= items && (isOpen || contributors === 0);
  const lifetimeS = (isOpen && mode === 'pool' && standing?.lifetime) || Infinity;
  const noteOn = ({ observation }) => notes.find((note) => note.observation === observation)?.kind;
  /** @type {Record<string, (report: Report) => boolean>} */
  const caveats = {
    Pending: ({ executed }) => !executed,
    Withdrawn: (report) => last.get(reportKey(report)).kind === 'retract',
    Replaced: (report) => mode === 'pool' && standing !== null && last.get(reportKey(report)) !== report,
    'Not counted': (report) => noteOn(report) === 'void' || (noteOn(report) === 'refused' && report.member === group.status.member),
    Expired: (report) => report.wall_us / 1e6 + lifetimeS < Date.now() / 1000,
    'No longer counts': ({ held }) => held === false,
    'Waiting for others': (report) => noteOn(report) === 'waiting',
    'Too few reported': ({ observation }) => needsQuorum && observations.get(observation).length < group.quorum,
    [isOpen ? 'No weight now' : 'No weight']: (report) => weightless.some(({ member }) => member === report.member),
  };
  return (report) => Object.keys(caveats).find((label) => report.kind === 'tell' && caveats[label](report));
}

/** null unless the bytes are text. @param {Uint8Array} bytes */
function textOf(bytes) {
  try {
    return bytes.includes(0) ? null : new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}

/** The supporting contents that were fetched. They are only ever shown as text, or saved under a harmless name. */
class Contents {
  /** @type {Map<string, {bytes?: Uint8Array<ArrayBuffer>, says?: string}>} */
  #fetched = new Map();

  /** @param {string} url */
  async #fetch(url) {
    this.#fetched.set(url, { says: 'Loading…' });
    this.#fetched.set(url, await readBytes(url).then((bytes) => ({ bytes }), (error) => ({ says: sentence(error.message) })));
    want('redraw');
  }

  /** @param {Report} report */
  bytesOf({ attachment }) {
    return attachment?.state === 'kept' ? this.#fetched.get(attachment.url)?.bytes : undefined;
  }

  /** @type {(report: Report, isWanted: boolean) => import('./dom.js').Child} */
  of({ attachment }, isWanted) {
    if (!attachment) return null;
    const { state, bytes: size, url } = attachment;
    if (state !== 'kept') return hint(state === 'erased' ? 'Its content was erased at this member.' : 'Its content has not reached this member.');
    if (!this.#fetched.has(url) && isWanted && size <= CONTENT_BYTES_UNASKED) this.#fetch(url);
    const { bytes, says } = this.#fetched.get(url) ?? {};
    if (!bytes) return hint(says && `${says} `, says !== 'Loading…' && button(`Show the content, ${plural(size, 'byte')}`, () => this.#fetch(url), { class: 'link' }));
    const text = textOf(bytes);
    return [text !== null && html('pre', { tabindex: 0 }, theirs(text)),
      (text === null || size > CONTENT_BYTES_UNASKED) && hint(button(`Save the content, ${plural(size, 'byte')}`, () => download('content.bin', bytes), { class: 'link' }))];
  }
}

/** A ballot or a reading of a round stays. @type {(question: Question, report: Report, caveat?: string) => boolean} */
const mayRetract = ({ isOpen, topic, mode }, { kind, member, observation }, caveat) => mayWrite() && isOpen && !(topic && observation === 'sightings')
  && !(topic && mode !== 'pool')
  && kind === 'tell' && member === group.status.member && !['Pending', 'Withdrawn', 'Replaced', 'Not counted', 'Expired', 'No longer counts'].includes(caveat);

/** @type {(question: Question, evidence: Evidence, silent: Member[]) => HTMLElement} */
function reportsCoverage({ items }, { evidence, next }, silent) {
  if (next) return hint('Only part of the log has been searched, so some reports may be missing.');
  if (evidence.length < items) return hint('This member no longer stores the older reports.');
  if (evidence.length === 0) return hint('No reports.');
  return hint(silent.length > 0 && ['No report from ', theirList(silent.map(nameOf)), '.']);
}

export class Reports {
  /** @type {Evidence | null} */
  #loaded = null;
  #loadedFor = '';
  #wantedFor = '';
  #isLoading = false;
  #problem = '';
  #refusal = '';
  /** @type {ReturnType<typeof readWritten>} */
  #retraction = null;
  #contents = new Contents();
  #proofs = new Proofs();
  #rows = ROWS_FIRST;
  #pages = PAGES_FIRST;

  /** @param {boolean} [hidesReplaced] until they are asked for */
  constructor(hidesReplaced = false) {
    this.hidesReplaced = hidesReplaced;
  }

  get all() {
    return this.#loaded?.evidence ?? [];
  }

  /** Reads again only if something may have changed. A pending report leaves the question as it is. @param {Question} question */
  async load(question) {
    const heard = group.status && !hasQuorum() && group.status.lanes.map(({ seq }) => seq);
    const key = JSON.stringify([question, this.#pages, group.writes, heard]);
    this.#wantedFor = key;
    if (this.#isLoading || (key === this.#loadedFor && this.all.every(({ executed }) => executed))) return;
    this.#isLoading = true;
    try {
      this.#loaded = readEvidence(await readAll(`/v1/questions/${question.question}/evidence?limit=250`, 'evidence', this.#pages));
      this.#loadedFor = key;
      this.#problem = '';
    } catch (error) {
      this.#problem = sentence(error.message);
    }
    want('redraw');
    await new Promise((resolve) => setTimeout(resolve, REST_MS));
    this.#isLoading = false;
    if (this.#wantedFor !== key) want('refresh');
  }

  /** The state forgets the readings of a number that has ended: they are the newest observation that all contributors reported.
   *  @param {Question} question */
  readings({ readings, contributors }) {
    if (readings) return readings;
    const endOf = (reports) => Math.max(...reports.map((report) => report.wall_us));
    return [...byObservation(this.all).values()].filter(({ length }) => length >= contributors).sort((a, b) => endOf(b) - endOf(a))[0] ?? [];
  }

  /** What each member's reports add up to. The state forgets that when a question ends, and a part of them would mislead.
   *  @param {Question} question @returns {Map<number, number[]>} */
  logliks({ items }) {
    const isWhole = !this.#loaded?.next && this.all.length >= items;
    const sums = new Map();
    const told = [...isWhole ? lastWords(this.all).values() : []].map(({ member, loglik, llr }) => ({ member, loglik: loglik ?? (llr !== null && [llr, 0]) }));
    for (const { member, loglik } of this.#loaded?.counted ?? told)
      if (loglik) sums.set(member, loglik.map((log, i) => log + (sums.get(member)?.[i] ?? 0)));
    return sums;
  }

  /** The members of whom there is no report, not even a pending one. @param {Question} question */
  silent({ items }) {
    if (!this.#loaded || this.#loaded.next || this.all.length < items) return [];
    return group.members.filter(({ member }) => !this.all.some((report) => report.member === member));
  }

  /** The weight on a question with a promise depends on its asker. It shows in the signed totals, where a member's word for the leader is 0.
   *  @param {Question} question */
  weightless(question) {
    const { promise, hypotheses, isOpen, items } = question;
    if (!promise) return group.members.filter(({ weight }) => isOpen && weight === 0);
    const isInStep = this.all.filter(({ executed }) => executed).length <= items || !isOpen;
    const logliks = this.logliks(question);
    return group.members.filter(({ member, proof }) => {
      const [leader, rival] = [promise.leader, promise.rival].map((name) => logliks.get(member)?.[hypotheses.indexOf(name)]);
      const total = promise.totals.find((one) => one.member === member);
      return total ? isInStep && total.total_quanta === 0 && leader - rival > ROUNDED_NATS : isOpen && proof;
    });
  }

  #showMore() {
    this.#rows *= 4;
    if (this.#loaded.next) this.#pages = Math.min(PAGES_MAX, 2 * this.#pages);
    want('refresh');
  }

  /** @type {(question: Question, report: Report) => Promise<void>} */
  async #retract({ question }, { observation }) {
    if (!confirm(`Retract this member’s report “${observation}”?`)) return;
    try {
      this.#retraction = readWritten(await write('/v1/retract', { question, observation }));
      this.#refusal = this.#retraction.refusals?.[0]?.detail ?? '';
    } catch (error) {
      this.#refusal = error.message;
    }
    want('refresh');
  }

  /** @param {Question} question */
  #table(question) {
    const caveatOf = reportCaveats(question, this.#loaded, this.weightless(question));
    const wanted = this.all.filter((report) => !this.hidesReplaced || caveatOf(report) !== 'Replaced');
    const newest = [...wanted].reverse().sort((a, b) => b.wall_us - a.wall_us).slice(0, this.#rows);
    const showReplaced = () => {
      this.hidesReplaced = false;
      want('redraw');
    };
    const hasMore = wanted.length > this.#rows || (this.#loaded.next && this.#pages < PAGES_MAX);
    const rows = newest.length > 0 && table(['Member', 'Said', 'Observation', 'When'], newest.map((report, row) => {
      const caveat = caveatOf(report);
      return [theirs(nameOf(report)), [claimOf(question, report, !question.list), REACHES[report.reach],
        report.until_us && `, until ${timeOf(report.until_us / 1000)}`, caveat && [' ', html('span', { class: 'chip warn' }, caveat)]],
        [theirs(report.observation), this.#contents.of(report, row < ROWS_FIRST),
          this.#proofs.of(question.question, report, this.#contents.bytesOf(report))],
        [html('span', { class: 'when' }, timeOf(report.wall_us / 1000)),
          mayRetract(question, report, caveat) && html('p', {}, button('Retract', () => this.#retract(question, report)))]];
    }));
    return [rows, html('p', { class: 'actions' }, hasMore && button('Show more', () => this.#showMore()),
      wanted.length < this.all.length && button(`Show ${plural(this.all.length - wanted.length, 'replaced report')}`, showReplaced))];
  }

  /** @param {Question} question */
  card(question) {
    return card('reports', 'Who said what', this.parts(question));
  }

  /** @param {Question} question @returns {import('./dom.js').Child} */
  parts(question) {
    if (!this.#loaded) return hint(this.#problem || 'Loading…');
    const { evidence, counted } = this.#loaded;
    const totals = counted?.length > 0 && folded('What counts now, by member', table(['Member', question.promise ? 'Total' : 'Total before the cap'], counted.map((total) =>
      [theirs(nameOf(total)), [claimOf(question, total), total.told_us && html('span', { class: 'when' }, ` as of ${timeOf(total.told_us / 1000)}`)]])));
    if (totals && evidence.length < question.items) totals.toggleAttribute('open', true);
    return [hint(this.#problem), html('p', { class: 'notice bad', role: 'alert' }, this.#refusal && sentence(this.#refusal)),
      this.#retraction && !isAccepted(this.#retraction) && html('p', { class: 'notice warn' }, 'The retraction is saved on this member. The group has not accepted it yet.'),
      this.#table(question), reportsCoverage(question, this.#loaded, this.silent(question)), totals];
  }
}
