// Who said what and when. Reports are read back from the lanes, which can be slow, so they load in the background.
import { amount } from './belief.js';
import { button, card, folded, hint, html, table, theirList, theirs } from './dom.js';
import { odds, sentence, timeOf } from './format.js';
import { group, nameOf, want } from './group.js';
import { readEvidence } from './model.js';
import { readAll } from './net.js';

/** @import { Evidence, Question, Report } from './model.js' */

const ROWS_FIRST = 20;
const PAGES_FIRST = 16;
const PAGES_MAX = 256;
const REST_MS = 1000; // Between two searches, so that a busy question does not keep the member searching.

/** @type {(question: Question, said: Partial<Report>) => import('./dom.js').Child} */
function claimOf(question, { kind, observation, value, vote, llr, loglik }) {
  if (kind === 'retract') return 'Withdrew its report';
  if (question.number) return amount(question, value ?? '–');
  if (loglik === null && llr === null) return theirs(vote ?? (observation === 'commitment' ? 'A secret ballot' : 'Abstains'));
  const logs = loglik ?? [llr, 0];
  const best = Math.max(...logs);
  const others = logs.filter((log) => log < best);
  if (others.length === 0) return 'Can’t say';
  return [html('strong', {}, theirList(question.hypotheses.filter((_, i) => logs[i] === best))), ' ',
    html('span', { class: 'soft', title: `Log-likelihoods: ${logs.join(', ')}` }, 'by ', odds(best - Math.max(...others)))];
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

/** @type {(question: Question, evidence: Evidence) => (report: Report) => string | undefined} says why a report does not count */
function reportCaveats({ notes, isOpen, mode, topic, standing, items, contributors }, { evidence, next }) {
  const last = lastWords(evidence);
  const observations = byObservation(evidence);
  // Heads can be counted only in a complete list, and an old verdict may have had another quorum.
  const needsQuorum = mode !== 'pool' && !topic && !next && evidence.length >= items && (isOpen || contributors === 0);
  const lifetimeS = (isOpen && mode === 'pool' && standing?.lifetime) || Infinity;
  const noteOn = ({ observation }) => notes.find((note) => note.observation === observation)?.kind;
  /** @type {Record<string, (report: Report) => boolean>} */
  const caveats = {
    Pending: ({ executed }) => !executed,
    Withdrawn: (report) => last.get(reportKey(report)).kind === 'retract',
    'Not counted': (report) => noteOn(report) === 'void' || (noteOn(report) === 'refused' && report.member === group.status.member),
    Expired: (report) => report.wall_us / 1e6 + lifetimeS < Date.now() / 1000,
    'Waiting for others': (report) => noteOn(report) === 'waiting',
    'Too few reported': ({ observation }) => needsQuorum && observations.get(observation).length < group.quorum,
    'No weight now': (report) => isOpen && group.members.some(({ member, weight }) => member === report.member && weight === 0),
  };
  return (report) => Object.keys(caveats).find((label) => report.kind === 'tell' && caveats[label](report));
}

/** @type {(question: Question, evidence: Evidence, rows: number) => HTMLElement} */
function reportsTable(question, evidence, rows) {
  const caveatOf = reportCaveats(question, evidence);
  const newest = [...evidence.evidence].reverse().sort((a, b) => b.wall_us - a.wall_us).slice(0, rows);
  return table(['Member', 'Said', 'Observation', 'When'], newest.map((report) => {
    const caveat = caveatOf(report);
    return [theirs(nameOf(report)), [claimOf(question, report), caveat && [' ', html('span', { class: 'chip warn' }, caveat)]],
      theirs(report.observation), html('span', { class: 'when' }, timeOf(report.wall_us / 1000))];
  }));
}

/** @type {(question: Question, evidence: Evidence) => HTMLElement} */
function reportsCoverage({ items }, { evidence, next }) {
  if (next) return hint('Only part of the log has been searched, so some reports may be missing.');
  if (evidence.length < items) return hint('This member no longer stores the older reports.');
  if (evidence.length === 0) return hint('No reports.');
  const heard = new Set(evidence.map(({ member }) => member));
  const silent = group.members.filter(({ member }) => !heard.has(member));
  return hint(silent.length > 0 && ['No report from ', theirList(silent.map(nameOf)), '.']);
}

export class Reports {
  /** @type {Evidence | null} */
  #loaded = null;
  #loadedFor = '';
  #wantedFor = '';
  #isLoading = false;
  #problem = '';
  #rows = ROWS_FIRST;
  #pages = PAGES_FIRST;

  get all() {
    return this.#loaded?.evidence ?? [];
  }

  /** Reads again only if something may have changed. @param {Question} question */
  async load(question) {
    const key = JSON.stringify([question, this.#pages]);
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

  #showMore() {
    this.#rows *= 4;
    if (this.#loaded.next) this.#pages = Math.min(PAGES_MAX, 2 * this.#pages);
    want('refresh');
  }

  /** @param {Question} question */
  card(question) {
    if (!this.#loaded) return card('reports', 'Who said what', hint(this.#problem || 'Loading…'));
    const { evidence, counted, next } = this.#loaded;
    const hasMore = evidence.length > this.#rows || (next && this.#pages < PAGES_MAX);
    return card('reports', 'Who said what', hint(this.#problem),
      evidence.length > 0 && reportsTable(question, this.#loaded, this.#rows), reportsCoverage(question, this.#loaded),
      hasMore && html('p', {}, button('Show more', () => this.#showMore())),
      counted?.length > 0 && folded('What counts now, by member',
        table(['Member', 'Total before the cap'], counted.map((total) => [theirs(nameOf(total)), claimOf(question, total)]))));
  }
}
