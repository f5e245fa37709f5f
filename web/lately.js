// The life of a block list: what was added, dropped and disputed lately, and what each member contributes.
import { bar, button, facts, hint, html, table, theirs } from './dom.js';
import { field, form, input } from './form.js';
import { ageOf, entriesAddress, figure, percent, plural, sentence, timeOf, whyAddress } from './format.js';
import { group, want } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';

/** @import { Child } from './dom.js' */

const readOverlap = is.object({
  listed: is.count, own: is.object({ new: is.count, listed_before: is.count }),
  sources: is.listOf(is.object({ name: is.text, listed: is.count, objections: is.count, entries: is.count, alone: is.count, closest: is.maybe(is.text), in_closest: is.count, copy: is.isTrue }), is.MEMBERS_MAX),
});

const moved = is.object({ days: is.listOf(is.count, is.NOTES_MAX), hours: is.listOf(is.count, is.NOTES_MAX), newest: is.listOf(is.object({ subject: is.text, time_us: is.count }), is.NOTES_MAX) });

const readMoves = is.object({ since_us: is.count, added: moved, dropped: moved, disputed: moved });
/** @typedef {ReturnType<typeof readMoves>} Moves */

const DAY_MS = 86400000;
const KINDS = { added: ['Added', '+', 'threat'], dropped: ['Removed', '−', 'clear'], disputed: ['Disputed', '', 'warn'] };

/** @param {string} topic */
export function whyForm(topic) {
  const wanted = input('wanted', { required: true, maxlength: 400, placeholder: 'Address, domain, URL or hash' });
  const element = form('Look up', async (values) => void (location.hash = whyAddress(topic, values.wanted)), field('Why is this listed?', wanted));
  element.classList.add('inline');
  return element;
}

/** @param {import('./model.js').Topic} topic @param {boolean} hasHosts whose own list it must not be mistaken for */
export function listFigures({ topic, listed, disputed, subjects, withstands }, hasHosts) {
  const link = (standing, count) => html('a', { href: entriesAddress(topic, standing) }, figure(count));
  return facts({
    [hasHosts ? 'On the group’s list' : 'Listed']: link('listed', listed), Disputed: link('disputed', disputed), Reported: link('reported', subjects),
    Withstands: withstands !== null && group.members.length > 1 && plural(withstands, 'liar'),
  });
}

/** @type {(overlap: ReturnType<typeof readOverlap>, rows: number) => Child} */
const sharesTable = ({ sources, listed }, rows) => [
  table(['Member', 'Share of the list', 'Reports', 'Seen by it alone', 'Overlaps most with', 'Objects to'], [...sources].sort((a, b) => b.listed - a.listed).slice(0, rows).map((one) => [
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
  recent;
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
    this.recent = readMoves(await readJson(`/v1/topics/${this.topic}/moves`));
    this.#count();
  }

  /** @param {string} kind */
  #column(kind) {
    const [[label, sign, tone], { days: [today = 0], newest }] = [KINDS[kind], this.recent[kind]];
    return html('div', { class: `moves-${kind}` },
      html('p', { class: 'moved' }, html('strong', { class: today > 0 && tone }, `${today > 0 ? sign : ''}${figure(today)}`), ` ${label.toLowerCase()}`, html('small', {}, ' in 24 hours')),
      html('ul', { 'aria-label': label }, newest.slice(0, this.#rows).map(({ subject, time_us: us }) => html('li', {},
        html('a', { href: whyAddress(this.topic, subject), title: timeOf(us / 1000) }, theirs(subject))))),
      newest[0] && hint(`Latest: ${ageOf(newest[0].time_us)}`));
  }

  /** @returns {Child} */
  moves() {
    const { since_us: sinceUs, added } = this.recent;
    const showAll = () => {
      this.#rows = Infinity;
      want('redraw');
    };
    return [
      html('div', { class: 'moves' }, Object.keys(KINDS).map((kind) => this.#column(kind))),
      hint(Object.keys(KINDS).some((kind) => this.recent[kind].newest.length > this.#rows) && [button('Show more names', showAll, { class: 'link' }), ' · '],
        html('a', { href: entriesAddress(this.topic, 'listed') }, 'See all entries'), ' ',
        sinceUs / 1000 > Date.now() - added.days.length * DAY_MS && `This member’s counts begin at ${timeOf(sinceUs / 1000)}.`)];
  }

  /** What the list has done for this member. */
  get own() {
    return this.#overlap?.own ?? null;
  }

  /** The members with the largest shares. @returns {Child} */
  shares(rows = Infinity) {
    return group.members.length > 1 && [hint(this.#problem || (!this.#overlap && 'Counting…')), this.#overlap && html('div', { class: 'stack shares' }, sharesTable(this.#overlap, rows))];
  }
}
