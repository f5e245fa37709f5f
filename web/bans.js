// The present bans of this member's hosts, the newest first. The member searches and pages.
import { hint, html, render } from './dom.js';
import { plural } from './format.js';
import { want } from './group.js';
import { Lifter, reasonsOf, readBans } from './hosts.js';
import { readJson } from './net.js';
import { PAGE_ROWS, pager, queryOf, searchField } from './pager.js';

/** @param {string} address a topic's name, "/bans" and a query @returns {import('./app.js').View} */
export function bansView(address) {
  const [name] = address.split('/');
  let query = { text: new URLSearchParams(address.replace(/^[^?]*/, '')).get('text') ?? '', cursors: [] };
  /** @type {{page: ReturnType<typeof readBans> | null, query: typeof query}} */
  let shown;
  /** @param {Partial<typeof query>} changes */
  const change = (changes) => {
    query = { ...query, cursors: [], ...changes };
    history.replaceState(null, '', `#/topics/${name}/bans${query.text && `?${queryOf({ text: query.text })}`}`);
    want('refresh');
  };
  const lifter = new Lifter(name);
  const [head, rows, pages] = ['stack head', 'card', 'spread pager'].map((kind) => html('div', { class: kind }));
  const body = html('div', { class: 'stack' }, html('div', { class: 'toolbar', role: 'search' }, searchField(query.text, 400, 'An address, host or jail', 'Search bans', change)), rows, pages);
  return {
    element: html('div', { class: 'stack' }, head, body),
    title: () => `Bans in ${name}`,
    async load() {
      const asked = query;
      const page = await readJson(`/v1/topics/${name}/bans?${queryOf({ text: asked.text, cursor: asked.cursors.at(-1), limit: PAGE_ROWS })}`).then(readBans, (error) => {
        if (error.code !== 404 && error.code !== 400) throw error;
        return null;
      });
      shown = { page, query: asked };
    },
    draw() {
      const { page } = shown;
      body.hidden = !page;
      render(head, html('a', { class: 'back', href: `#/topics/${name}` }, `← ${name}`), html('h1', {}, page ? 'Bans' : 'There is no such list'),
        page?.has_hosts && hint(`Your hosts block ${plural(page.blocked, 'entry', 'entries')}: `, reasonsOf(page)));
      if (!page) return;
      render(rows, lifter.table(page.bans, page.has_hosts), page.bans.length === 0 && html('p', { class: 'empty' }, shown.query.text ? 'No ban matches the search.' : 'No host bans anybody now.'));
      render(pages, pager(page, page.bans.length, 'ban', shown.query.cursors, change));
    },
  };
}
