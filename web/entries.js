// A list as a table: who stands behind each entry, what is disputed, and what lacks one witness. The member filters and pages.
import { loadTopics } from './adopted.js';
import { hint, html, render, table, theirList, theirs } from './dom.js';
import { entriesAddress, figure, whyAddress } from './format.js';
import { group, nameOf, want } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';
import { PAGE_ROWS, pager, queryOf, searchField } from './pager.js';

/** @import { Topic } from './model.js' */

const readEntries = is.object({
  matched: is.count, offset: is.count, next: is.maybe(is.text),
  entries: is.listOf(is.object({
    subject: is.text, witnessed_by: is.perMember({}), objected_by: is.perMember({}),
    list: is.object({ standing: is.place, witnesses: is.count, witnesses_wanted: is.count, cover: is.maybe(is.object({ subject: is.text })) }),
  }), is.PAGE_MAX),
});
/** @typedef {ReturnType<typeof readEntries>} Page */
/** `cursors` lead to each page after the first. @typedef {{standing: string, text: string, cursors: string[]}} Query */

const NAMES_SHOWN = 8;
const REST_TIMES = 20; // A page costs the member a walk through all subjects, so it is read again only after so many times as long.
const STANDINGS = { listed: 'Listed', disputed: 'Disputed', nearly: 'Nearly listed', reported: 'All reported' };

/** @type {(topic: Topic, standing: string) => string} */
const meaningOf = ({ witnesses_wanted: wanted }, standing) => ({
  listed: wanted > 1 ? `At least ${wanted} members report each of these.` : 'These are on the list.',
  disputed: 'These would be listed without the members who object.',
  nearly: 'Each of these lacks one more member’s report.',
  reported: 'Everything that any member reports on, or did until lately.',
})[standing];

/** @param {{member: number, name: string}[]} members */
const namesOf = (members) => [theirList(members.slice(0, NAMES_SHOWN).map(nameOf)), members.length > NAMES_SHOWN && ` and ${members.length - NAMES_SHOWN} more`];

/** @param {Page['entries'][0]['list']} list */
function standingChip({ standing, cover, witnesses, witnesses_wanted: wanted }) {
  if (standing === 'listed') return html('span', { class: 'chip threat', title: cover && `Through ${cover.subject}` }, cover ? 'Covered' : 'Listed');
  if (standing === 'disputed') return html('span', { class: 'chip warn' }, 'Disputed');
  return html('span', { class: 'chip' }, witnesses > 0 && wanted > witnesses ? `Needs ${wanted - witnesses} more` : 'Not listed');
}

/** @type {(topic: string, entry: Page['entries'][0]) => import('./dom.js').Children} */
const entryRow = (topic, { subject, list, witnessed_by: witnesses, objected_by: objectors }) => [
  html('a', { href: whyAddress(topic, subject) }, theirs(subject)),
  standingChip(list),
  [html('strong', {}, `${witnesses.length}`), ' ', html('span', { class: 'soft' }, namesOf(witnesses)),
    objectors.length > 0 && html('span', { class: 'warn' }, ' · against: ', namesOf(objectors))],
  list.standing === 'listed' && html('a', { href: `${whyAddress(topic, subject)}&unblock` }, 'Unblock…'),
];

/** @type {(topic: Topic, query: Query, change: (change: Partial<Query>) => void) => HTMLElement[]} */
function standingFilters(topic, query, change) {
  const counts = { listed: topic.listed, disputed: topic.disputed, reported: topic.subjects };
  return Object.entries(STANDINGS).filter(([standing]) => standing !== 'nearly' || topic.witnesses_wanted > 1).map(([standing, label]) =>
    html('button', { 'aria-pressed': `${standing === query.standing}`, onclick: () => change({ standing }) },
      label, ' ', html('span', { class: 'soft' }, standing in counts && figure(counts[standing]))));
}

/** @param {string} address a topic's name, "/entries" and a query @returns {import('./app.js').View} */
export function entriesView(address) {
  const [name] = address.split('/');
  const given = new URLSearchParams(address.replace(/^[^?]*/, ''));
  /** @type {Query} */
  let query = { standing: Object.hasOwn(STANDINGS, given.get('standing')) ? given.get('standing') : 'listed', text: given.get('text') ?? '', cursors: [] };
  /** @type {Topic} */
  let topic;
  /** @type {{page: Page, query: Query, height: number, restUntilMs: number}} */
  let shown;
  /** @param {Partial<Query>} changes */
  const change = (changes) => {
    query = { ...query, cursors: [], ...changes };
    history.replaceState(null, '', entriesAddress(name, query.standing, query.text));
    want('refresh');
  };
  const [head, filters, rows, pages] = ['stack head', 'filters', 'card entries', 'spread pager'].map((kind) => html('div', { class: kind }));
  const body = html('div', { class: 'stack' }, html('div', { class: 'toolbar', role: 'search' }, searchField(query.text, 400, 'Part of an address or name', 'Search entries', change), filters), rows, pages);
  return {
    element: html('div', { class: 'stack' }, head, body),
    title: () => `Entries of ${name}`,
    async load() {
      topic = (await loadTopics()).topics.find((one) => one.topic === name && one.kind === 'list');
      if (query.standing === 'nearly' && !(topic?.witnesses_wanted > 1)) query = { ...query, standing: 'listed' };
      const [asked, height, startMs] = [query, group.status?.height, performance.now()];
      if (!topic || (shown?.query === asked && (shown.height === height || startMs < shown.restUntilMs))) return;
      const filter = queryOf({ standing: asked.standing, text: asked.text, cursor: asked.cursors.at(-1), limit: PAGE_ROWS });
      const page = readEntries(await readJson(`/v1/topics/${name}/entries?${filter}`));
      shown = { page, query: asked, height, restUntilMs: startMs + REST_TIMES * (performance.now() - startMs) };
    },
    draw() {
      body.hidden = !topic;
      render(head, html('a', { class: 'back', href: `#/topics/${name}` }, `← ${name}`), html('h1', {}, topic ? 'Entries' : 'There is no such list'));
      if (!topic) return;
      const { entries } = shown.page;
      render(filters, standingFilters(topic, query, change));
      render(rows, hint(meaningOf(topic, shown.query.standing), entries.length > 1 && group.members.length > 1 && shown.query.standing !== 'nearly' && ' Those with the most witnesses come first.'),
        entries.length > 0 ? table(['Subject', 'Standing', 'Witnesses', 'Action'], entries.map((entry) => entryRow(name, entry)))
          : html('p', { class: 'empty' }, shown.query.text ? 'Nothing here matches the search.' : 'There are none now.'));
      render(pages, pager(shown.page, entries.length, 'subject', shown.query.cursors, change));
    },
  };
}
