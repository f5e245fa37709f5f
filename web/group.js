// What every view knows about the group, and the log of what changed while the page was open.
import { post, readAll, readJson } from './net.js';
import { readHealth, readMembers, readStatus } from './model.js';
import { knowsRoster, loadTrust, trust } from './trust.js';

/** @import { Member, Question, Status } from './model.js' */

const CHANGES_MAX = 50;
const VERDICTS_MAX = 1000;

/** `isCurrent` is false while the member does not answer. `writes` counts those of this page. A token that `isLimited` to some
 *  topics reads nothing about the members or their health.
 *  @type {{isCurrent: boolean, isLimited: boolean, writes: number, status: Status, health: ReturnType<typeof readHealth>, members: Member[], quorum: number, changes: {ms: number, about: string, says: string}[]}} */
export const group = { isCurrent: false, isLimited: false, writes: 0, status: null, health: null, members: [], quorum: 0, changes: [] };

/** What outlives a view: how the list was left, and a certificate file to check. @type {{list: string, received: File | null}} */
export const memory = { list: '#/questions', received: null };

/** Asks app.js to draw again, to read again, or to connect again with another token.
 *  @param {'redraw' | 'refresh' | 'reconnect'} need */
export const want = (need) => void dispatchEvent(new Event(`credimus:${need}`));

/** A verified roster knows names better than the member does. @param {{member: number, name: string}} who @returns {string} */
export const nameOf = ({ member, name }) => (knowsRoster(group.status) && trust.roster.places[member]?.name) || name;

/** @returns {string} */
export const groupName = () => (trust.genesis?.chain === group.status.chain ? trust.genesis.name : trust.claimedName) ?? 'This group';

/** @type {(about: string, says: string) => void} */
function logChange(about, says) {
  group.changes = [{ ms: Date.now(), about, says }, ...group.changes].slice(0, CHANGES_MAX);
}

/** @type {(status: Status, member: number) => boolean} */
export const isUnreachable = (status, member) => status.unreachable.some((one) => one.member === member);

/** @type {(status: Status, members: Member[]) => void} */
function logGroupChanges(status, members) {
  if (group.status.epoch !== status.epoch) logChange(`Epoch ${status.epoch}`, 'began: the members or the rules changed.');
  if (group.status.threshold !== status.threshold) logChange('The signing threshold', `is now ${status.threshold}.`);
  for (const now of members) {
    const before = group.members.find(({ member }) => member === now.member) ?? now;
    const isAway = isUnreachable(status, now.member);
    if (isAway !== isUnreachable(group.status, now.member)) logChange(nameOf(now), isAway ? 'became unreachable.' : 'is back.');
    if (now.alarmed && !before.alarmed) logChange(nameOf(now), 'came under suspicion.');
    if (now.proof && !before.proof) logChange(nameOf(now), 'was caught cheating. Its evidence no longer counts.');
  }
}

/** @type {Map<string, Question>} */
const lastSeen = new Map();

/** Logs how a question's verdict changed since it was last on screen. @param {Question} now */
export function logVerdict(now) {
  const before = lastSeen.get(now.question) ?? now;
  const says = { decided: `was decided: ${now.outcome}`, undecided: 'closed undecided.', open: 'no longer has a verdict.' };
  if (before.status !== now.status || before.outcome !== now.outcome) logChange(now.title, says[now.status]);
  if (before.finality === 'provisional' && now.finality === 'final') logChange(now.title, 'is now certified.');
  if (lastSeen.size >= VERDICTS_MAX) lastSeen.clear();
  lastSeen.set(now.question, now);
}

const UNTOLD = { peers: [], lanes: [], unreachable: [], awaiting_vote: [], room: { used: 0, common: 0, members: [] }, threshold: '', base_threshold: '', apart: 0, provisional: 0 };

export async function loadGroup() {
  const [told] = await Promise.all([readJson('/v1/status'), trust.genesis ?? loadTrust()]);
  const isLimited = told?.limited === true;
  const status = readStatus(isLimited ? { ...UNTOLD, ...told } : told);
  const [health, { members, quorum }] = isLimited ? [null, { members: [], quorum: 0 }]
    : await Promise.all([readJson('/v1/health').then(readHealth), readAll('/v1/members', 'members').then(readMembers)]);
  if (group.status && !isLimited && !group.isLimited) logGroupChanges(status, members);
  Object.assign(group, { status, health, members, quorum, isLimited });
}

export const hasQuorum = () => group.members.length - group.status.unreachable.length >= group.quorum;

/** Waits for the group to accept it, unless too few members are connected for that. @type {(path: string, body: object) => Promise<any>} */
export const write = (path, body) => post(path, body, hasQuorum() ? 'committed' : 'local').finally(() => {
  group.writes++;
  want('refresh');
});

/** Whether the group has accepted a write by now. @param {{ack: string, seq: number}} written */
export const isAccepted = ({ ack, seq }) => ack === 'committed' || ack === 'final'
  || group.status?.lanes.some((lane) => lane.member === group.status.member && lane.committed_seq >= seq);
