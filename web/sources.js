// Where this member's reports come from and who follows its lists, each with its last sign of life. Those in trouble come first.
import { card, hint, html, render, table, theirs } from './dom.js';
import { ageOf, figure, percent, plural, sentence, timeOf } from './format.js';
import { group, nameOf } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';
import { Pulse, STATES } from './pulse.js';

/** @import { Child, Children } from './dom.js' */

const readHosts = is.object({
  hosts: is.listOf(is.object({ name: is.text, state: is.oneOf('ok', 'waiting', 'trouble', 'silent'), trouble: is.maybe(is.text), observes: is.isTrue, bans: is.count,
    last_ban_us: is.maybe(is.count), address: is.maybe(is.text), last_visit_us: is.maybe(is.count), allowed: is.listOf(is.text) })),
});
/** @typedef {Pulse['shown']} Shown */
/** @typedef {ReturnType<typeof readHosts>['hosts']} Hosts */

const ROWS_SHOWN = 200;
const KINDS = { import: 'Import', feed: 'Feed', platform: 'TAXII or MISP' };

const code = (text) => html('code', {}, text);

/** @param {number | null} us */
const when = (us) => (us ? html('span', { title: timeOf(us / 1000) }, ageOf(us)) : 'never');

/** @param {{state: string}} row */
const stateChip = ({ state }) => html('span', { class: `chip ${STATES[state][1]}` }, STATES[state][0]);

/** @type {<R extends {state: string}>(heads: string[], rows: R[], cells: (row: R) => Children, none: Child) => Child} */
function worstFirst(heads, rows, cells, none) {
  const order = Object.keys(STATES);
  const sorted = [...rows].sort((a, b) => order.indexOf(a.state) - order.indexOf(b.state));
  return rows.length === 0 ? hint(none) : [table(heads, sorted.slice(0, ROWS_SHOWN).map(cells)),
    rows.length > ROWS_SHOWN && hint(`${figure(rows.length - ROWS_SHOWN)} more are in `, code('credimus status --json'), '.')];
}

/** @param {Shown['sources'][0]} source @returns {Children} */
const importRow = (source) => [
  [theirs(source.name), source.origin && hint(theirs(source.origin)), source.failure &&
    html('p', { class: source.state !== 'ok' && source.last_failure_us >= source.last_success_us ? 'hint bad' : 'hint' }, 'Failed ', when(source.last_failure_us), ': ', theirs(sentence(source.failure)))],
  stateChip(source), figure(source.reports), when(source.last_success_us), [KINDS[source.kind] ?? theirs(source.kind), ` into ${source.topic}`]];

/** @param {Hosts[0]} host @returns {Children} */
const hostRow = (host) => [
  [theirs(host.name), host.observes && hint('It only observes.'), host.trouble && html('p', { class: 'hint bad' }, 'It ', theirs(host.trouble), '.')],
  stateChip(host), [theirs(host.address ?? '–'), host.allowed.length > 0 && hint('Allowed: ', theirs(host.allowed.join(', ')))],
  figure(host.bans), when(host.last_ban_us), when(host.last_visit_us)];

/** @param {Shown['followers'][0]} follower @returns {Children} */
const followerRow = (follower) => [follower.token ? theirs(follower.token) : 'Without a token', stateChip(follower),
  theirs(follower.address ?? '–'), when(follower.last_visit_us), follower.topic];

/** @param {NonNullable<Shown['sources'][0]['lists']>[0]} list @returns {Children} */
const listRow = (list) => [
  [theirs(list.name), list.publisher && hint(theirs(list.publisher)), list.notice && hint(theirs(list.notice)), list.origin && hint(theirs(list.origin)), list.terms && hint('Terms: ', theirs(list.terms)),
    list.failure && html('p', { class: 'hint bad' }, theirs(sentence(list.failure)))],
  [stateChip(list), list.state === 'failing' && list.stale_from_us && hint(`Its last good copy counts until ${timeOf(list.stale_from_us / 1000)}.`), list.state === 'stale' && hint('It does not count.')],
  figure(list.entries), when(list.last_success_us)];

/** @param {NonNullable<Shown['sources'][0]['support']>} support @returns {Children} */
const supportHints = ({ entries, paired, first, second, orphaned }) => [
  paired > 0 && hint(`${figure(paired)} of its ${figure(entries)} entries (${percent(paired, entries)}) rest on one pair: `, theirs(first ?? '?'), ' and ', theirs(second ?? '?'),
    '. Two publishers are not always two observers.'),
  orphaned > 0 && html('p', { class: 'hint bad' }, `${figure(orphaned)} of its ${figure(entries)} entries need a list that does not count, and are running out.`)];

/** @param {Shown['sources'][0]} source @param {number} place @returns {Child} */
const listsCard = ({ name, lists, support }, place) => lists?.length ? card(`lists-${place}`, 'Lists of a feed', hint('The feed ', theirs(name), ' reports what enough of these have.'),
  support && supportHints(support),
  worstFirst(['List', 'State', 'Entries', 'Last good copy'], lists, listRow, '')) : null;

/** @param {Shown} shown @param {Hosts} hosts */
const sourceCards = ({ sources, followers, other_reports: others }, hosts) => [
  card('hosts', 'Hosts', worstFirst(['Host', 'State', 'Address', 'Bans', 'Last ban', 'Last visit'], hosts, hostRow, ['None yet. Add a server with ', code('credimus setup host'), '.']),
    hosts.length > 0 && hint(code('credimus source remove NAME'), ' retires a host with its token, bans and addresses.')),
  card('imports', 'Feeds and imports',
    worstFirst(['Source', 'State', 'Reports', 'Last success', 'Kind'], sources.filter(({ kind }) => kind !== 'host'), importRow,
      ['None yet. Add one with ', code('credimus feed'), ' or ', code('credimus import'), '.']),
    others > 0 && hint(`Besides: ${plural(others, 'report')} by hand, from STIX or MISP, or of a source with no run on record.`),
    sources.length > 0 && hint('A source’s reports go on counting after it has stopped. ', code('credimus source remove'), ' takes them back.')),
  ...sources.map(listsCard),
  card('followers', 'Other followers', worstFirst(['Follower', 'State', 'Address', 'Last visit', 'List'],
    followers.filter(({ token }) => !hosts.some(({ name }) => name === token)), followerRow,
    ['None since this member started. A firewall keeps its list up to date with ', code('credimus follow'), '.'])),
];

/** @returns {import('./app.js').View} */
export function sourcesView() {
  const pulse = new Pulse();
  const element = html('div', { class: 'stack sources' });
  /** @type {Hosts} */
  let hosts = [];
  return {
    element,
    title: () => 'Sources and followers',
    load: async () => {
      [{ hosts }] = await Promise.all([readJson('/v1/hosts').then(readHosts), pulse.load()]);
    },
    draw: () => render(element,
      html('div', { class: 'intro' }, html('h1', {}, 'Sources and followers'),
        html('p', { class: 'soft' }, 'Where the reports of ', theirs(nameOf(group.status)), ' come from, and who gets the list from it.')),
      pulse.shown ? sourceCards(pulse.shown, hosts) : html('p', { class: 'notice bad' }, pulse.problem)),
  };
}
