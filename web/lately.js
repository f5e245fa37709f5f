// The life of a block list: what was added, dropped and disputed lately, and what each member contributes.
import { bar } from './belief.js';
import { chart } from './chart.js';
import { button, facts, hint, html, svg, table, theirs } from './dom.js';
import { field, form, input } from './form.js';
import { ageOf, figure, percent, plural, sentence, timeOf } from './format.js';
import { want } from './group.js';
import { readMoves, readOverlap } from './model.js';
import { readJson } from './net.js';

/** @import { Child } from './dom.js' */
/** @typedef {ReturnType<typeof readMoves>} Moves */

const DAY_MS = 86400000;
const KINDS = { added: ['Added', '+', 'threat'], dropped: ['Dropped', '−', 'clear'], disputed: ['Disputed', '', 'warn'] };

/** @type {(topic: string, subject: string) => string} */
export const whyAddress = (topic, subject) => `#/topics/${topic}?subject=${encodeURIComponent(subject)}`;

/** @param {string} topic */
export function whyForm(topic) {
  const wanted = input('wanted', { required: true, maxlength: 400, placeholder: 'Address, domain, URL or hash' });
  const element = form('Look up', async (values) => void (location.hash = whyAddress(topic, values.wanted)), field('Why is this listed?', wanted));
  element.classList.add('inline');
  return element;
}

/** @param {import('./model.js').Topic} topic */
export const listFigures = ({ listed, disputed, subjects, withstands }) =>
  facts({ Listed: figure(listed), Disputed: figure(disputed), Reported: figure(subjects), Withstands: withstands !== null && plural(withstands, 'liar') });

/** The smallest round number that is no less. @param {number} count */
const roundUp = (count) => [1, 2, 5, 10].map((step) => step * 10 ** Math.floor(Math.log10(count))).find((one) => one >= count);

/** Additions rise from the middle and drops hang from it. @param {Moves} moves */
function movesChart({ added, dropped }) {
  const most = roundUp(Math.max(1, ...added.days, ...dropped.days));
  const width = 100 / added.days.length;
  const bars = (days, tone, word) => days.map((count, day) => {
    const height = Math.max(1, (50 * count) / most);
    return count > 0 && svg('rect', { class: `solid ${tone}`, x: `${100 - (day + 0.85) * width}%`, width: `${0.7 * width}%`,
      y: `${tone === 'threat' ? 50 - height : 50}%`, height: `${height}%` }, svg('title', {}, `${figure(count)} ${word}`));
  });
  return chart({
    label: `For each day, the latest first. Added: ${added.days.join(', ')}. Dropped: ${dropped.days.join(', ')}.`,
    ticks: [`+${figure(most)}`, '0', `−${figure(most)}`], times: [`${added.days.length} days ago`, `${added.days.length / 2} days ago`, 'now'],
  }, [bars(added.days, 'threat', 'added'), bars(dropped.days, 'clear', 'dropped')]);
}

/** @type {(overlap: ReturnType<typeof readOverlap>, rows: number) => Child} */
const sharesTable = ({ sources, listed }, rows) => [
  table(['Member', 'Share of the list', 'Lists', 'Only here', 'Closest to', 'Against'], [...sources].sort((a, b) => b.listed - a.listed).slice(0, rows).map((one) => [
    theirs(one.name),
    html('span', { class: 'meter' }, bar(one.listed / Math.max(1, listed), 'open'), percent(one.listed, listed)),
    figure(one.entries), percent(one.alone, one.entries),
    one.closest === null ? '–' : [theirs(one.closest), `, ${percent(one.in_closest, one.entries)}`], figure(one.objections)])),
  sources.length > rows && hint(`${sources.length - rows} more members are on the topic’s page.`),
  sources.map(({ name, closest, copy }) => copy && closest && html('p', { class: 'notice warn' },
    theirs(name), ' adds almost nothing to ', theirs(closest), '. If one copies the other, the same evidence counts twice.')),
];

export class Lately {
  /** @type {Moves} */
  #moves;
  /** @type {ReturnType<typeof readOverlap> | null} */
  #overlap = null;
  #problem = '';
  #isCounting = false;
  #rows = 4;

  /** @param {string} topic */
  constructor(topic) {
    this.topic = topic;
  }

  /** The overlap can take seconds, so nothing waits for it. The member limits how often it counts. */
  async #count() {
    if (this.#isCounting) return;
    this.#isCounting = true;
    try {
      this.#overlap = readOverlap(await readJson(`/v1/topics/${this.topic}/overlap?cached=true`));
      this.#problem = '';
    } catch (error) {
      this.#problem = sentence(error.message);
    }
    this.#isCounting = false;
    want('redraw');
  }

  async load() {
    this.#moves = readMoves(await readJson(`/v1/topics/${this.topic}/moves`));
    this.#count();
  }

  /** @param {string} kind */
  #column(kind) {
    const [[label, sign, tone], { days: [today = 0], newest }] = [KINDS[kind], this.#moves[kind]];
    return html('div', { class: `moves-${kind}` },
      html('p', { class: 'moved' }, html('strong', { class: today > 0 && tone }, `${today > 0 ? sign : ''}${figure(today)}`), ` ${label.toLowerCase()} in 24 hours`),
      html('ul', { 'aria-label': label }, newest.slice(0, this.#rows).map(({ subject, time_us: us }) => html('li', {},
        html('a', { href: whyAddress(this.topic, subject) }, theirs(subject)), html('span', { class: 'when', title: timeOf(us / 1000) }, ageOf(us))))));
  }

  /** @returns {Child} */
  moves() {
    const { since_us: sinceUs, added } = this.#moves;
    const showAll = () => {
      this.#rows = Infinity;
      want('redraw');
    };
    return [
      html('div', { class: 'moves' }, Object.keys(KINDS).map((kind) => this.#column(kind))),
      hint(Object.keys(KINDS).some((kind) => this.#moves[kind].newest.length > this.#rows) && [button('Show more names', showAll, { class: 'link' }), ' '],
        sinceUs / 1000 > Date.now() - added.days.length * DAY_MS && `This member’s counts begin at ${timeOf(sinceUs / 1000)}.`)];
  }

  chart() {
    return [hint('Added above the line and dropped below it, for each day.'), movesChart(this.#moves)];
  }

  /** The members with the largest shares. @returns {Child} */
  shares(rows = Infinity) {
    return [hint(this.#problem || (!this.#overlap && 'Counting…')), this.#overlap && html('div', { class: 'stack shares' }, sharesTable(this.#overlap, rows))];
  }
}
