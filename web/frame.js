// What surrounds every view: navigation, the state of the connection, and warnings about the group.
import { button, byId, download, hint, html, remedyOf, render, theirs } from './dom.js';
import { plural, sentence, timeOf } from './format.js';
import { group, nameOf } from './group.js';
import { openSignIn, session, signOut } from './session.js';
import { openPinning } from './pinning.js';
import { trust } from './trust.js';

/** @import { Child, Children } from './dom.js' */
/** @typedef {{isLive: boolean, isSlow: boolean, failure: (Error & {code?: number}) | null, answeredMs: number}} Connection */

const TROUBLES_SHOWN = 5;

/** @type {(tone: string, ...children: Children) => HTMLElement} */
const notice = (tone, ...children) => html('p', { class: `notice ${tone}` }, children);

/** @param {Connection} connection @returns {[tone: string, label: string]} */
function lampOf({ failure, isLive, isSlow, answeredMs }) {
  if (failure) return failure.code === 401 ? ['', 'Locked'] : ['bad', failure.code === 0 ? 'Offline' : 'Error'];
  if (!answeredMs) return ['', 'Connecting'];
  if (isSlow) return ['warn', 'No answer'];
  return isLive ? ['good', 'Live'] : ['warn', 'Polling'];
}

/** @type {(connection: Connection, isLoaded: boolean) => HTMLElement} */
function failureNotice({ failure, answeredMs }, isLoaded) {
  if (failure.code !== 401) return notice('bad', sentence(failure.message), isLoaded && ` Last updated ${timeOf(answeredMs)}.`, ' Retrying…');
  return html('div', { class: 'empty' }, html('h1', {}, 'Sign in to see what this group believes'),
    hint('This member requires an access token. Ask whoever runs it for one.'), button('Enter a token', openSignIn, { class: 'primary' }));
}

/** Those that the reader has opened or folded. On a phone they begin folded, or they would fill the screen, and so does the list of troubles. @type {Map<string, boolean>} */
const unfolded = new Map();

/** @type {(id: string, tone: string, title: string, ...children: Children) => HTMLElement} */
const warning = (id, tone, title, ...children) => html('details', {
  id, class: `notice ${tone}`, open: unfolded.get(id) ?? (id !== 'health' && matchMedia('(width > 42rem)').matches),
}, html('summary', { onclick: () => void unfolded.set(id, !byId(id).open) }, title), children);

function thresholdNotice(link) {
  const { threshold, base_threshold: base, unreachable } = group.status;
  return threshold !== base && warning('threshold', 'warn', unreachable.length > 0 ? 'The network is partitioned.' : 'The signing threshold is still raised.',
    html('p', {}, unreachable.length === 0 && 'This member reaches all others, but some have lately missed one. ',
      `New verdicts stay provisional until ${threshold} of the members have signed, instead of the usual ${base}.`, link));
}

/** As `credimus status` begins. @param {Child} link */
function healthNotice(link) {
  const { verdict, summary, troubles } = group.health;
  const tone = { ok: 'good', warning: 'warn', critical: 'bad' }[verdict];
  if (troubles.length === 0) return html('p', { id: 'health', class: `lamp ${tone}` }, summary);
  const worstFirst = ['critical', 'warning', 'ok'].flatMap((level) => troubles.filter((trouble) => trouble.level === level));
  return warning('health', tone, summary, html('ul', {}, worstFirst.slice(0, TROUBLES_SHOWN).map(({ detail, next }, i, all) =>
    html('li', {}, theirs(detail), '. ', next && all.findIndex((one) => one.next === next) === i && hint('For its operator: ', remedyOf(next))))), group.status.unreachable.length > 0 && html('p', {}, link));
}

/** @param {string} tab */
function groupNotices(tab) {
  const { chain, awaiting_vote: awaited } = group.status;
  const link = () => tab !== '#/members' && [' ', html('a', { href: '#/members' }, 'See members')];
  return [
    trust.isPinned && trust.genesis.chain !== chain && notice('bad',
      'This member belongs to a different group from the one you pinned, so nothing it shows can be verified. ',
      button('Trust settings', openPinning, { class: 'link' })),
    trust.fork && notice('bad', html('strong', {}, 'Keys of this group have signed two histories. '),
      button('Download the proof', () => download('history.fork', trust.fork), { class: 'link' })),
    group.isCurrent && !group.isLimited && [thresholdNotice(link()), healthNotice(link())],
    awaited.length > 0 && !byId('awaited') && notice('open', html('strong', {}, plural(awaited.length, 'proposal waits', 'proposals wait')),
      ' for this member’s vote. ', html('a', { href: '#/' }, 'See what is proposed')),
  ];
}

/** @type {(connection: Connection, tab: string, isLoaded: boolean) => void} */
export function drawFrame(connection, tab, isLoaded) {
  const { status } = group;
  const [tone, label] = lampOf(connection);
  const away = group.isCurrent && status?.unreachable.length;
  for (const link of byId('tabs').children) {
    link.setAttribute('aria-current', link.hash === tab ? 'page' : 'false');
    link.hidden = group.isLimited && !['#/', '#/verify'].includes(link.hash);
  }
  render(byId('away'), away > 0 && `${away} down`);
  render(byId('live'), html('span', { class: `lamp ${tone}` }, label));
  render(byId('account'), session.role ? button('Sign out', signOut) : button('Sign in', openSignIn));
  render(byId('notices'), connection.failure && failureNotice(connection, isLoaded), status && groupNotices(tab));
  render(byId('served-by'), status && ['Served by member ', theirs(nameOf(status)), ' · ']);
  byId('loading').hidden = isLoaded || connection.failure !== null;
}
