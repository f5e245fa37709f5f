// Chooses the view from the address, and decides when to read and draw.
import { button, byId, html } from './dom.js';
import { follow } from './net.js';
import { group, groupName, loadGroup, memory } from './group.js';
import { drawFrame } from './frame.js';
import { loadSession, wireSignIn } from './session.js';
import { drawPinning, wirePinning } from './pinning.js';

/** @typedef {object} View
 *  @property {HTMLElement} element
 *  @property {() => string} title
 *  @property {() => Promise<void>} [load] reads what the view needs
 *  @property {() => void} [draw] is called only after a load has succeeded */

const POLL_MS = 2000;
const LIVE_POLL_MS = 5000; // Some changes have no event.
const SLOW_MS = 3000; // A member that has frozen keeps its connections open.
const SETTLE_MS = 300;
const SETTLE_MS_MAX = 1500;

/** @returns {View} */
const lostView = () => ({
  title: () => 'Not found',
  element: html('div', { class: 'empty' }, html('h1', {}, 'There is no such page'), html('a', { href: '#/' }, 'See the topics')),
});

/** A browser doesn't fetch a module again once that has failed. @returns {View} */
const brokenView = () => ({
  title: () => 'Not loaded',
  element: html('div', { class: 'empty' }, html('h1', {}, 'This view could not be loaded'), button('Reload the page', () => location.reload())),
});

/** The pattern of the address, the tab that is lit, and the view, whose code is fetched on its first use.
 *  @type {[RegExp, string, (part: string) => Promise<View>][]} */
const ROUTES = [
  [/^(?:#\/?|#\/topics)?$/, '#/', async () => (await import('./topics.js')).topicsView()],
  [/^#\/topics\/([a-z][a-z0-9-]{0,31})$/, '#/', async (name) => (await import('./topic.js')).topicView(name)],
  [/^#\/topics\/([a-z][a-z0-9-]{0,31}\?.*)$/, '#/', async (address) => (await import('./why.js')).whyView(address)],
  [/^#\/topics\/([a-z][a-z0-9-]{0,31}\/entries(?:\?.*)?)$/, '#/', async (address) => (await import('./entries.js')).entriesView(address)],
  [/^#\/topics\/([a-z][a-z0-9-]{0,31}\/bans(?:\?.*)?)$/, '#/', async (address) => (await import('./bans.js')).bansView(address)],
  [/^#\/juries\/([a-z][a-z0-9-]{0,31})$/, '#/', async (name) => (await import('./jury.js')).juryView(name)],
  [/^#\/records\/([a-z][a-z0-9-]{0,31})$/, '#/', async (name) => (await import('./record.js')).recordView(name)],
  [/^#\/records\/([a-z][a-z0-9-]{0,31})\/answers$/, '#/', async (name) => (await import('./answering.js')).answeringView(name)],
  [/^#\/cases\/([0-9a-f]{32})$/, '#/', async (id) => (await import('./ballots.js')).caseView(id)],
  [/^#\/sources$/, '#/sources', async () => (await import('./sources.js')).sourcesView()],
  [/^#(?:\/|\/?questions)?(?:\?(.*))?$/, '#/questions', async (search) => (await import('./list.js')).listView(search)],
  [/^#(?:\/questions\/|q-)([0-9a-f]{32})$/i, '#/questions', async (id) => (await import('./question.js')).questionView(id)],
  [/^#\/ask$/, '#/questions', async () => (await import('./ask.js')).askView()],
  [/^#\/members$/, '#/members', async () => (await import('./members.js')).membersView()],
  [/^#\/activity$/, '#/activity', async () => (await import('./activity.js')).activityView()],
  [/^#\/verify$/, '#/verify', async () => (await import('./received.js')).receivedView()],
  [/^/, '', async () => lostView()],
];

/** @typedef {{view: View | null, made: Promise<View>, tab: string, isLoaded: boolean, isLoading: boolean, isStale: boolean}} Visit */
/** @type {Visit} */
let current;
const connection = { isLive: true, isSlow: false, failure: null, answeredMs: 0, tookMs: 0 };
let stream = new AbortController();
let pollTimer = 0;
let settleTimer = 0;

function draw() {
  const { view, tab, isLoaded } = current;
  byId('view').hidden = !isLoaded;
  document.title = isLoaded ? `${view.title()} · ${groupName()} · Credimus` : 'Credimus';
  if (isLoaded) view.draw?.();
  drawFrame(connection, tab, isLoaded);
  drawPinning();
  dispatchEvent(new Event('credimus:drawn'));
}

/** @param {Visit} visit */
async function load(visit) {
  const startMs = performance.now();
  const slowTimer = setTimeout(() => {
    connection.isSlow = true;
    draw();
  }, SLOW_MS);
  const status = loadGroup().finally(() => {
    clearTimeout(slowTimer);
    connection.isSlow = false;
  });
  const results = await Promise.allSettled([status, (group.status ? visit.made : status.then(() => visit.made)).then((view) => view.load?.())]);
  if (visit !== current) return;
  connection.tookMs = performance.now() - startMs;
  const hadFailed = connection.failure !== null;
  connection.failure = results.find((result) => result.status === 'rejected')?.reason ?? null;
  group.isCurrent = results[0].status === 'fulfilled' && connection.failure?.code !== 0;
  if (!connection.failure) {
    connection.answeredMs = Date.now();
    visit.isLoaded = true;
    if (hadFailed) await loadSession();
  } else if (connection.failure.code === 401) {
    visit.isLoaded = false;
    group.status = null;
    await loadSession();
  }
}

/** One read at a time; a request that arrives meanwhile is served next. */
async function refresh() {
  const visit = current;
  visit.isStale = visit.isLoading;
  if (visit.isLoading) return;
  visit.isLoading = true;
  await load(visit);
  visit.isLoading = false;
  if (visit !== current) return;
  clearTimeout(pollTimer);
  if (visit.isStale) refresh();
  else if (!document.hidden) pollTimer = setTimeout(refresh, connection.isLive && !connection.failure ? LIVE_POLL_MS : POLL_MS);
  draw();
}

/** A burst of events is one read, and a member that answers slowly is asked less often. */
function refreshSoon() {
  settleTimer ||= setTimeout(() => {
    settleTimer = 0;
    refresh();
  }, Math.min(SETTLE_MS_MAX, SETTLE_MS + 4 * connection.tookMs));
}

/** Browsers allow six connections to a host, so a background tab gives up its stream. */
function reconnect() {
  stream.abort();
  if (document.hidden) return;
  stream = new AbortController();
  follow(stream.signal, (isLive) => {
    connection.isLive = isLive;
    refreshSoon();
  }, refreshSoon);
}

function navigate() {
  const [pattern, tab, makeView] = ROUTES.find(([one]) => one.test(location.hash));
  /** @type {Visit} */
  const visit = { view: null, made: null, tab, isLoaded: false, isLoading: false, isStale: false };
  visit.made = makeView(pattern.exec(location.hash)[1] ?? '').catch(brokenView).then((view) => {
    if (visit === current) byId('view').replaceChildren(view.element);
    visit.view = view;
    return view;
  });
  current = visit;
  byId('view').replaceChildren();
  draw();
  refresh();
}

addEventListener('hashchange', () => {
  navigate();
  byId('main').focus({ preventScroll: true });
  scrollTo(0, 0);
});
addEventListener('dragover', (event) => event.dataTransfer.types.includes('Files') && event.preventDefault());
addEventListener('drop', (event) => {
  if (event.dataTransfer.files.length === 0) return;
  event.preventDefault();
  [memory.received] = event.dataTransfer.files;
  location.hash = '#/verify';
  draw();
});
addEventListener('credimus:redraw', draw);
addEventListener('credimus:refresh', refresh);
addEventListener('credimus:reconnect', reconnect);
document.addEventListener('visibilitychange', reconnect);
byId('skip').onclick = () => byId('main').focus();
wireSignIn();
wirePinning();
navigate();
loadSession().then(reconnect);
