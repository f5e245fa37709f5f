// The first view: votes that are wanted, each topic with its latest changes, and the newest questions.
import { loadTopics, markingChip, proposalCard } from './adopted.js';
import { answerOf, statusChip } from './belief.js';
import { card, facts, hint, html, render, table, theirList, theirs } from './dom.js';
import { entriesAddress, figure } from './format.js';
import { group, groupName, nameOf } from './group.js';
import { Hosts } from './hosts.js';
import { Lately, listFigures, whyForm } from './lately.js';
import { readQuestions } from './model.js';
import { readJson } from './net.js';
import { Pulse } from './pulse.js';
import { topicLink } from './terms.js';

/** @import { Listing, Topic } from './model.js' */

const LISTS_DETAILED = 3; // The others show only their counts, so that a poll stays cheap with many topics.
const MEMBERS_SHOWN = 10;
const QUESTIONS_SHOWN = 5;

const awaitedCard = () => group.status.awaiting_vote.length > 0 && card('awaited', 'Waiting for this member’s vote',
  group.status.awaiting_vote.map(({ what, proposers, needed, command }) => html('div', { class: 'notice open' },
    html('p', {}, html('strong', {}, 'Proposed: ', theirs(what), '. '), `${proposers.length} of the ${needed} votes needed: `, theirList(proposers.map(nameOf)), '.'),
    html('code', { class: 'id' }, theirs(command)))),
  hint('The operator votes with the command. These are other members’ words, so check them first.'));

/** @type {(topic: Topic, pulse: Pulse, lately?: Lately, hosts?: Hosts) => HTMLElement} */
const topicCard = (topic, pulse, lately, hosts) => html('section', { class: 'card topic', id: `topic-${topic.topic}` },
  html('div', { class: 'spread figures' },
    html('div', { class: 'actions' }, html('h2', {}, topicLink(topic.topic)), markingChip(topic), topic.kind !== 'list' && html('span', { class: 'chip' }, topic.kind)),
    topic.kind === 'list' ? listFigures(topic, hosts?.isShown) : facts({ Subjects: figure(topic.subjects) })),
  topic.kind === 'list' && html('p', { class: 'actions' }, html('a', { class: 'button', href: entriesAddress(topic.topic, 'listed') }, 'Entries'),
    html('a', { class: 'button', href: `#/topics/${topic.topic}` }, 'Download or verify this list')),
  lately && [pulse.tiles(lately), lately.moves(), lately.shares(MEMBERS_SHOWN)],
  topic.kind === 'list' && topic.subjects === 0 && hint('Nobody reports here yet. Members add their lists with ', html('code', {}, 'credimus import'), '.'));

/** @param {Listing} listing */
const askedCard = ({ questions, matched }) => matched > 0 && card('asked', 'Newest questions',
  table(['Question', 'Answer', 'Status'], questions.map((one) => [html('a', { href: `#/questions/${one.question}` }, theirs(one.title)), answerOf(one), statusChip(one)])),
  html('p', {}, html('a', { href: '#/questions' }, 'See all questions')));

/** @returns {import('./app.js').View} */
export function topicsView() {
  /** @type {Awaited<ReturnType<typeof loadTopics>> & {asked: Listing, detailed: Map<string, Lately>, hosts: Map<string, Hosts>}} */
  let shown;
  let searched = '';
  const pulse = new Pulse();
  const [intro, search, cards] = ['', 'search', 'stack'].map((name) => html('div', { class: name }));
  return {
    element: html('div', { class: 'stack' }, html('div', { class: 'spread intro' }, intro, search), cards),
    title: () => 'Topics',
    async load() {
      const [{ topics, proposals }, asked] = await Promise.all([loadTopics(),
        readJson(`/v1/questions?topics=false&order=newest&limit=${QUESTIONS_SHOWN}`).then(readQuestions)]);
      topics.sort((a, b) => Math.sign(b.subjects) - Math.sign(a.subjects) || Number(b.topic === 'threats') - Number(a.topic === 'threats'));
      const lists = topics.filter(({ topic, kind, subjects }) => kind === 'list' && (subjects > 0 || topic === 'threats')).slice(0, LISTS_DETAILED);
      const detailed = new Map(lists.map(({ topic }) => [topic, shown?.detailed.get(topic) ?? new Lately(topic)]));
      if (detailed.size > 0) pulse.load();
      const hosts = new Map(lists.map(({ topic }) => [topic, shown?.hosts.get(topic) ?? new Hosts(topic)]));
      await Promise.all([...detailed.values(), ...hosts.values()].map((part) => part.load()));
      shown = { topics, proposals, asked, detailed, hosts };
    },
    draw() {
      const [first = ''] = shown.detailed.keys();
      if (first !== searched) search.replaceChildren(first && whyForm(first));
      searched = first;
      render(intro, html('h1', {}, 'What ', theirs(groupName()), ' believes'),
        html('p', { class: 'soft' }, group.members.length > 1 ? `${group.members.length} members pool signed evidence and agree on one answer.`
          : 'A group of one: what its hosts and feeds report is listed.'));
      render(cards, [...shown.hosts.values()].map((hosts) => hosts.card()), awaitedCard(),
        shown.topics.map((one) => topicCard(one, pulse, shown.detailed.get(one.topic), shown.hosts.get(one.topic))),
        shown.topics.length === 0 && hint('Topics need rules 5, to which the members can vote to move.'),
        shown.proposals.map(proposalCard), askedCard(shown.asked));
    },
  };
}
