// The members: who is connected, how much each one counts, and proofs of misbehaviour.
import { bar, button, card, download, facts, hint, html, render, table, theirList, theirs } from './dom.js';
import { batchNumber, figure, plural } from './format.js';
import { group, hasQuorum, isUnreachable, nameOf } from './group.js';
import { jurorsCard, jurorWarnings, loadJuries } from './jurors.js';
import * as is from './model.js';
import { readAll } from './net.js';

/** @import { Member } from './model.js' */

const readProofs = is.object({
  proofs: is.listOf(is.object({ member: is.count, name: is.text, kind: is.text, at: is.count, proof: is.like(/^[A-Za-z0-9+/=]*$/) })),
});
/** @typedef {ReturnType<typeof readProofs>['proofs'][0]} Proof */

const QUIET_MS = 3000;
const ASKERS_SHOWN = 4;
const OFFENCES = { fork: 'Signed two histories', vote: 'Voted twice', answer: 'Failed an honesty challenge', reveal: 'Lied about a canary' };
const TROUBLES = {
  no_address: 'No address is known', no_host: 'Its host name does not resolve', closed: 'Nothing is listening on its port',
  silent: 'No response; check the firewall', stranger: 'Another program is on its port', other_key: 'It has a different key',
  refused: 'It rejects this member’s key', other_group: 'It has a different genesis',
  out_of_scope: 'This member may not dial the address that it announces', older: 'It runs a release before 0.10.0; upgrade it',
};

/** @type {(texts: Record<string, string>, name: string | null) => string | null} */
const explain = (texts, name) => (Object.hasOwn(texts, name) ? texts[name] : name);

/** @param {Member} who */
function connectionOf({ member }) {
  const lamp = (tone, label) => html('span', { class: `lamp ${tone}` }, label);
  if (!group.isCurrent) return lamp('', 'Not known');
  if (member === group.status.member) return lamp('good', 'This member');
  const { heard_ms_ago: ms = null, trouble = null } = group.status.peers.find((peer) => peer.member === member) ?? {};
  if (isUnreachable(group.status, member) || ms === null) return [lamp('bad', 'Unreachable'), hint(explain(TROUBLES, trouble))];
  return ms < QUIET_MS ? lamp('good', 'Connected') : lamp('warn', `Quiet for ${Math.round(ms / 1000)} s`);
}

/** @type {(share: number, tone?: string) => HTMLElement} */
const meter = (share, tone) => html('span', { class: 'meter' }, bar(share, tone), `${Math.round(100 * share)}%`);

/** @param {Member} who */
function memberRow(who) {
  const { room } = group.status;
  const lane = group.status.lanes.find(({ member }) => member === who.member);
  return [
    [theirs(nameOf(who)), who.proof && html('p', { class: 'hint bad' }, explain(OFFENCES, who.proof))],
    connectionOf(who),
    [meter(who.weight, who.alarmed ? 'bad' : 'decided'), who.suspicion > 0 && hint(`Suspicion ${Math.round(100 * who.suspicion)}%`),
      who.straying.map((one) => hint(`Off in ${one.missed} of ${one.rounds} rounds of `, theirs(one.subject), ` (${one.topic})`))],
    meter(who.reputation),
    meter(Math.min(1, (room.members.find(({ member }) => member === who.member)?.held ?? 0) / room.common)),
    lane && [batchNumber(lane.seq), lane.sealed ? ', sealed' : lane.forked && ', forked'],
  ];
}

/** The askers with the highest counts come first. @param {Member} who */
function dissentRow(who) {
  const { strikes, weight, alarmed, here, opposed } = who.dissent;
  const askers = group.members.filter(({ member }) => opposed[member] > 0).sort((a, b) => opposed[b.member] - opposed[a.member]);
  const counts = askers.slice(0, ASKERS_SHOWN).map((asker) =>
    html('div', {}, `${opposed[asker.member]} of `, theirs(nameOf(asker)), `’s last ${asker.dissent?.window.questions}`));
  return [[theirs(nameOf(who)), here.alarmed && [' ', html('span', { class: 'chip warn' }, alarmed ? 'Keeps opposing' : 'Keeps opposing here')]],
    meter(here.weight, 'decided'), meter(weight, 'decided'), figure(strikes),
    askers.length === 0 ? 'None' : [counts, askers.length > ASKERS_SHOWN && hint(`And at ${plural(askers.length - ASKERS_SHOWN, 'more asker')}`)]];
}

const hasDissent = () => group.members.length > 0 && group.members.every((who) => who.dissent);

const dissentCard = () => hasDissent() && card('dissent', 'Weights on default questions',
  table(['Member', `On ${nameOf(group.status)}’s own questions`, 'On shared questions', 'Strikes', 'Opposed verdicts'], group.members.map(dissentRow)),
  hint('A member that opposes more than 6 of an asker’s last verdicts loses weight on that asker’s own questions, and at 12 all of it. ',
    'Shared questions have a subject or no owner. There only strikes count, which are the opposed verdicts that a third of the members have seen as askers.'),
  group.members.some((who) => who.dissent.here.alarmed)
    && hint('Opposing verdicts is no proof of lying. Have the member’s model mended, and it regains its weight as the askers go on. Otherwise, remove it.'));

/** @param {Member} who @param {Member['lists'][number]} list */
function influenceRow(who, list) {
  const budget = (amount, used) => html('span', { class: 'meter' }, bar(Math.min(1, used), used < 0.8 ? 'open' : 'bad'), figure(amount));
  const covers = [list.covered_ipv4 && plural(list.covered_ipv4, 'IPv4 address', 'IPv4 addresses'),
    list.covered_ipv6_48s && plural(list.covered_ipv6_48s, 'IPv6 /48', 'IPv6 /48s'), list.covered_domains && plural(list.covered_domains, 'domain', 'domains')];
  return [theirs(nameOf(who)), figure(list.held), budget(list.holes, list.holes_used), budget(list.resting, list.resting_used),
    [covers.filter(Boolean).join(', ') || 'Nothing', list.covers_muted > 0 && html('p', { class: 'hint bad' }, 'Not counted: too many exceptions')],
    `${Math.round(100 * who.room_used)}%`];
}

const influenceCards = () => (group.members[0]?.lists ?? []).map(({ topic }) => card(`influence-${topic}`, `Influence on ${topic}`,
  table(['Member', 'Held back', 'Holes', 'Resting entries', 'Covers', 'Room taken'],
    group.members.flatMap((who) => (who.lists ?? []).filter((list) => list.topic === topic).map((list) => influenceRow(who, list)))),
  hint('Holes are what exceptions cut out of listed networks and domains. Resting entries need other members’ covers. The bars show each member’s budget for them.')));

function membersSummary() {
  const { status, members, quorum } = group;
  if (!group.isCurrent) return 'This member is not responding, so the figures below may be out of date.';
  if (status.unreachable.length === 0) return `All ${members.length} members are connected.`;
  return [theirs(nameOf(status)), ' cannot reach ', theirList(status.unreachable.map(nameOf)), '. ',
    hasQuorum() ? 'Enough members are connected to keep deciding.' : `Nothing can be decided until ${quorum} members are connected.`,
    status.apart > 0 && ` ${plural(status.apart, 'member reports', 'members report')} a partition.`];
}

function membersFigures() {
  const { unreachable, threshold, base_threshold: base, provisional, room, height, final_height: certified } = group.status;
  return facts({
    Connected: group.isCurrent ? `${group.members.length - unreachable.length} of ${group.members.length}` : 'Not known',
    'Needed to decide': `${group.quorum}`,
    'Signing threshold': threshold === base ? threshold : html('span', { class: 'warn' }, `${threshold}, up from ${base}`),
    'Provisional verdicts': figure(provisional),
    'Blocks certified': `${figure(certified)} of ${figure(height)}`,
    'Room used': `${Math.round(100 * room.used / room.common)}%`,
  });
}

/** @type {(proof: Proof, index: number) => HTMLElement} */
const proofLine = (proof, index) => html('div', { class: 'spread' },
  html('p', {}, html('strong', {}, theirs(nameOf(proof))),
    proof.kind === 'fork' ? ` signed two different versions of its batch ${batchNumber(proof.at)}.` : ` signed two conflicting votes in view ${proof.at}.`),
  button('Download proof', () => download(`member-${proof.member}-${index + 1}.proof`, `credimus/proof/1 ${proof.proof}\n`)));

function noProofsHint() {
  const convicted = group.members.filter((who) => who.proof).map(nameOf);
  if (convicted.length === 0) return hint('No member has been caught signing conflicting statements.');
  return hint('The log convicts ', theirList(convicted), '. There is no proof to download.');
}

/** @returns {import('./app.js').View} */
export function membersView() {
  const element = html('div', { class: 'stack' });
  /** @type {Proof[]} */
  let proofs = [];
  let juries = new Map();
  return {
    element,
    title: () => 'Members',
    async load() {
      [{ proofs }, juries] = await Promise.all([readAll('/v1/proofs', 'proofs').then(readProofs), loadJuries()]);
    },
    draw: () => render(element,
      html('div', { class: 'intro' }, html('h1', {}, 'Members'), html('p', { class: 'soft' }, membersSummary())),
      html('div', { class: 'card figures' }, membersFigures()),
      dissentCard(),
      card('members', 'Connections and standing', table(['Member', 'Connection', hasDissent() ? 'Weight elsewhere' : 'Weight', 'Reputation', 'Room taken', 'Batches'], group.members.map(memberRow)),
        hint('Weight is how much a member’s evidence counts. It follows reputation, falls if a member keeps straying in a series, and drops to zero on proof of cheating.',
          hasDissent() && ' These weights hold in pools, plain juries and series. Default questions have their own.', ' A topic of questions learns its own reputations, which its page shows.')),
      [...juries.values()].map((jury) => jurorsCard(jury, jurorWarnings(jury))), influenceCards(),
      card('proofs', 'Proven misbehaviour', proofs.map(proofLine), proofs.length > 0
        ? hint('Anyone can check a proof with ', html('code', {}, 'credimus proof verify'), '.') : noProofsHint())),
  };
}
