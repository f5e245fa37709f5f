// "Is it working, and for whom?" at a glance: whether this member's sources deliver, whether its firewalls follow, and what the group does for it.
import { html, theirs } from './dom.js';
import { figure, percent, sentence } from './format.js';
import { group, nameOf, want } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';

/** @import { Child } from './dom.js' */

const readSources = is.object({
  other_reports: is.count,
  sources: is.listOf(is.object({
    name: is.text, kind: is.text, state: is.oneOf('ok', 'waiting', 'failing', 'stale'), reports: is.count, last_success_us: is.maybe(is.count),
    token: is.maybe(is.text), topic: is.maybe(is.topicName), origin: is.maybe(is.text), last_failure_us: is.maybe(is.count), failure: is.maybe(is.text),
    lists: is.maybe(is.listOf(is.object({
      name: is.text, state: is.oneOf('ok', 'failing', 'stale'), entries: is.count, last_success_us: is.maybe(is.count), stale_from_us: is.maybe(is.count),
      origin: is.maybe(is.text), publisher: is.maybe(is.text), terms: is.maybe(is.text), failure: is.maybe(is.text), notice: is.maybe(is.text),
    }))),
    support: is.maybe(is.object({ entries: is.count, orphaned: is.count, paired: is.count, first: is.maybe(is.text), second: is.maybe(is.text) })),
  })),
});

const readFollowers = is.object({
  followers: is.listOf(is.object({ topic: is.topicName, token: is.maybe(is.text), address: is.maybe(is.text), state: is.oneOf('current', 'behind', 'silent'), last_visit_us: is.count })),
});

const FRESH_MS = 4000; // There may be thousands of followers, and their visits bring no event.

/** The word and the tone of each state, the worst first. @type {Record<string, [string, string]>} */
export const STATES = {
  stale: ['stale', 'bad'], failing: ['failing', 'bad'], trouble: ['in trouble', 'bad'], silent: ['silent', 'bad'], waiting: ['waiting', 'warn'], behind: ['catching up', 'open'],
  ok: ['working', 'good'], current: ['up to date', 'good'],
};

/** @type {(href: string | null, label: string, value: Child, tone: string, says: Child) => HTMLElement} */
const tile = (href, label, value, tone, says) => html(href ? 'a' : 'div', { class: 'tile', href },
  html('span', { class: 'hint' }, label), html('strong', { class: tone }, value), html('span', { class: 'hint' }, says));

/** The worst state is the headline. @type {(label: string, rows: {state: string}[], none: string, well: string) => HTMLElement} */
function statesTile(label, rows, none, well) {
  const found = Object.entries(STATES).map(([state, [word, tone]]) => ({ word, tone, count: rows.filter((row) => row.state === state).length })).filter(({ count }) => count > 0);
  const [worst, ...rest] = found.map(({ word, count }) => `${figure(count)} ${word}`);
  return tile('#/sources', label, worst ?? 'None', found[0] ? `lamp ${found[0].tone}` : 'soft', worst ? rest.join(', ') || well : none);
}

/** @param {{new: number, listed_before: number} | null} own @param {{reports: number} | undefined} feed of several lists */
function foresightTile(own, feed) {
  const [label, name] = ['Blocked in advance', theirs(nameOf(group.status))];
  if (group.members.length === 1 && feed) return tile('#/sources', label, figure(feed.reports), '', 'entries from public lists');
  if (group.members.length === 1) return tile(null, label, 'Needs partners', 'soft', 'Other members’ reports would block attackers before they reach you.');
  if (!own?.new) return tile(null, label, '–', 'soft', own ? [name, ' has reported no new attacker in 14 days.'] : 'Counting…');
  return tile(null, label, `${figure(own.listed_before)} of ${figure(own.new)}`, '',
    [`${percent(own.listed_before, own.new)} of the attackers that `, name, ' reported in 14 days were listed already.']);
}

export class Pulse {
  /** @type {(ReturnType<typeof readSources> & ReturnType<typeof readFollowers>) | null} */
  shown = null;
  problem = '';
  #freshUntilMs = 0;

  /** It never fails, since a list is worth showing without it. */
  async load() {
    if (performance.now() < this.#freshUntilMs) return;
    this.#freshUntilMs = Infinity;
    try {
      const [sources, followers] = await Promise.all([readJson('/v1/sources').then(readSources), readJson('/v1/followers').then(readFollowers)]);
      [this.shown, this.problem] = [{ ...sources, ...followers }, ''];
    } catch (error) {
      [this.shown, this.problem] = [null, sentence(error.message)];
    }
    this.#freshUntilMs = performance.now() + FRESH_MS;
    want('redraw');
  }

  /** Hosts may report to any list. @param {import('./lately.js').Lately} lately */
  tiles({ topic, own }) {
    const ofTopic = (rows) => rows.filter((row) => (row.topic ?? topic) === topic);
    return html('div', { class: 'tiles' }, this.shown ? [
      statesTile('This member’s sources', ofTopic(this.shown.sources), 'No import, feed or host reports through it.', 'imports, feeds and hosts'),
      statesTile('This member’s followers', ofTopic(this.shown.followers), 'No firewall follows this list here.', 'firewalls and resolvers'),
    ] : tile('#/sources', 'Sources and followers', '–', 'soft', this.problem || 'Loading…'), foresightTile(own, ofTopic(this.shown?.sources ?? []).find(({ lists }) => lists?.length)));
  }
}
