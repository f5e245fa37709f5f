// The first view: votes that are wanted, each topic with its latest changes, and the newest questions. What the group
// does not use comes last.
import { loadTopics, markingChip, proposalCard } from './adopted.js';
import { answerOf, statusChip } from './belief.js';
import { boundNote } from './case.js';
import { casesTable, loadCases } from './docket.js';
import { card, facts, hint, html, render, table, theirList, theirs } from './dom.js';
import { entriesAddress, figure } from './format.js';
import { group, groupName, nameOf } from './group.js';
import { Hosts } from './hosts.js';
import { brokenNotice, immediateHint, jurorWarnings, juryFigures, loadJuries } from './jurors.js';
import { Lately, listFigures, whyForm } from './lately.js';
import { readQuestions } from './model.js';
import { readJson } from './net.js';
import { Pulse } from './pulse.js';
import { loadRecord, recordFigures, recordWords, troubleNotices } from './record.js';
import { topicLink } from './terms.js';

/** @import { Case } from './docket.js' */
/** @import { Jury } from './jurors.js' */
/** @import { Listing, Topic } from './model.js' */

const TOPICS_DETAILED = 3; // Of each kind. The others show only their counts, so that a poll stays cheap with many topics.
const MEMBERS_SHOWN = 10;
const QUESTIONS_SHOWN = 5;

const awaitedCard = () => group.status.awaiting_vote.length > 0 && card('awaited', 'Waiting for this member’s vote',
  group.status.awaiting_vote.map(({ what, proposers, needed, command }) => html('div', { class: 'notice open' },
    html('p', {}, html('strong', {}, 'Proposed: ', theirs(what), '. '), `${proposers.length} of the ${needed} votes needed: `, theirList(proposers.map(nameOf)), '.'),
    html('code', { class: 'id' }, theirs(command)))),
  hint('The operator votes with the command. These are other members’ words, so check them first.'));

/** @type {(topic: Topic, figures: HTMLElement | false, ...children: import('./dom.js').Children) => HTMLElement} */
const topicCard = (topic, figures, ...children) => html('section', { class: 'card topic', id: `topic-${topic.topic}` },
  html('div', { class: 'spread figures' },
    html('div', { class: 'actions' }, html('h2', {}, topicLink(topic)), markingChip(topic), topic.kind !== 'list' && html('span', { class: 'chip' }, topic.kind)),
    figures || facts({ Subjects: figure(topic.subjects) })), children);

/** @type {(topic: Topic, jury?: Jury, cases?: Case[]) => HTMLElement} */
const juryCard = (topic, jury, cases) => topicCard(topic, jury && juryFigures(jury), boundNote(topic.terms, group.status.heads), jury && [immediateHint(jury), brokenNotice(jury), jurorWarnings(jury)],
  cases && [casesTable(cases), html('p', {}, html('a', { href: `#/juries/${topic.topic}` }, 'See its cases and members'))]);

/** @type {(topic: Topic, record?: import('./record.js').TrackRecord) => HTMLElement} */
const recordCard = (topic, record) => topicCard(topic, record && recordFigures(record), record && [troubleNotices(record), recordWords(record)],
  html('p', {}, html('a', { href: `#/records/${topic.topic}` }, 'See its record and questions')));

/** @type {(topic: Topic, pulse: Pulse, lately?: Lately, hosts?: Hosts) => HTMLElement} */
const listCard = (topic, pulse, lately, hosts) => topicCard(topic, listFigures(topic, hosts?.isShown),
  html('p', { class: 'actions' }, html('a', { class: 'button', href: entriesAddress(topic.topic, 'listed') }, 'Entries'),
    html('a', { class: 'button', href: `#/topics/${topic.topic}` }, 'Download or verify this list')),
  lately && [pulse.tiles(lately), lately.moves(), lately.shares(MEMBERS_SHOWN)],
  topic.subjects === 0 && hint('Nobody reports here yet. Members add their lists with ', html('code', {}, 'credimus import'), '.'));

/** @param {Listing} listing */
const askedCard = ({ questions, matched }) => matched > 0 && card('asked', 'Newest questions',
  table(['Question', 'Answer', 'Status'], questions.map((one) => [html('a', { href: `#/questions/${one.question}` }, theirs(one.title)), answerOf(one), statusChip(one)])),
  html('p', {}, html('a', { href: '#/questions' }, 'See all questions')));

/** @param {Pulse} pulse @param {{detailed: Map<string, Lately>, hosts: Map<string, Hosts>}} [shown] so far */
async function loadOverview(pulse, shown) {
  const [{ topics, proposals }, juries, asked] = await Promise.all([loadTopics(), loadJuries(),
    readJson(`/v1/questions?topics=false&order=newest&limit=${QUESTIONS_SHOWN}`).then(readQuestions)]);
  const rankOf = ({ topic, subjects }) => Math.sign(subjects + (juries.get(topic)?.sealed ?? 0));
  topics.sort((a, b) => rankOf(b) - rankOf(a) || Number(b.topic === 'threats') - Number(a.topic === 'threats'));
  const lists = topics.filter(({ topic, kind, subjects }) => kind === 'list' && (subjects > 0 || topic === 'threats')).slice(0, TOPICS_DETAILED);
  const detailed = new Map(lists.map(({ topic }) => [topic, shown?.detailed.get(topic) ?? new Lately(topic)]));
  if (detailed.size > 0) pulse.load();
  const hosts = new Map(lists.map(({ topic }) => [topic, shown?.hosts.get(topic) ?? new Hosts(topic)]));
  const [cases, records] = [new Map(), new Map()];
  const tracked = topics.filter(({ kind }) => kind === 'question').slice(0, TOPICS_DETAILED);
  const dockets = topics.filter(({ topic, terms }) => terms.one_in && juries.get(topic)?.sealed > 0).slice(0, TOPICS_DETAILED);
  await Promise.all([...[...detailed.values(), ...hosts.values()].map((part) => part.load()),
    ...tracked.map(async ({ topic }) => records.set(topic, await loadRecord(topic))),
    ...dockets.map(async ({ topic }) => cases.set(topic, (await loadCases(topic, `limit=${QUESTIONS_SHOWN}`)).cases))]);
  return { topics, proposals, asked, detailed, hosts, juries, cases, records };
}

/** All that a token for some topics may read here. */
async function loadLimited() {
  const { topics, proposals } = await loadTopics();
  const tracked = topics.filter(({ kind }) => kind === 'question').slice(0, TOPICS_DETAILED);
  const records = new Map(await Promise.all(tracked.map(async ({ topic }) => /** @type {const} */ ([topic, await loadRecord(topic)]))));
  const asked = { questions: [], total: 0, matched: 0, counts: null };
  return { topics, proposals, asked, detailed: new Map(), hosts: new Map(), juries: await loadJuries(), cases: new Map(), records };
}

/** @returns {import('./app.js').View} */
export function topicsView() {
  /** @type {Awaited<ReturnType<typeof loadOverview>>} */
  let shown;
  let searched = '';
  const pulse = new Pulse();
  /** @param {Topic} one */
  function cardOf(one) {
    if (one.kind === 'jury') return juryCard(one, shown.juries.get(one.topic), shown.cases.get(one.topic));
    if (one.kind === 'question') return recordCard(one, shown.records.get(one.topic));
    return one.kind === 'list' ? listCard(one, pulse, shown.detailed.get(one.topic), shown.hosts.get(one.topic)) : topicCard(one, false);
  }
  const [intro, search, cards] = ['', 'search', 'stack'].map((name) => html('div', { class: name }));
  return {
    element: html('div', { class: 'stack' }, html('div', { class: 'spread intro' }, intro, search), cards),
    title: () => 'Topics',
    async load() {
      shown = await (group.isLimited ? loadLimited() : loadOverview(pulse, shown));
    },
    draw() {
      // Every group has `threats`, but somebody has wanted each other topic.
      const isUsed = ({ topic, subjects }) => topic !== 'threats' || subjects > 0 || shown.hosts.get(topic)?.isShown
        || shown.detailed.get(topic)?.recent.dropped.days.some(Boolean) || (shown.topics.length === 1 && shown.asked.matched === 0);
      const used = shown.topics.filter(isUsed);
      const first = used.find(({ topic }) => shown.detailed.has(topic))?.topic ?? '';
      if (first !== searched) search.replaceChildren(first && whyForm(first));
      searched = first;
      render(intro, html('h1', {}, 'What ', theirs(groupName()), ' believes'),
        html('p', { class: 'soft' }, group.status.heads > 1 ? `${group.status.heads} members pool signed evidence and agree on one answer.`
          : 'A group of one: what its hosts and feeds report is listed.'));
      render(cards, [...shown.hosts.values()].map((hosts) => hosts.card()), awaitedCard(), used.map(cardOf),
        shown.topics.length === 0 && hint('Topics need rules 5, to which the members can vote to move.'),
        shown.proposals.map(proposalCard), askedCard(shown.asked), shown.topics.filter((one) => !isUsed(one)).map((one) => listCard(one, pulse)));
    },
  };
}
