// The group's topics, and the proposals that wait for votes.
import { card, facts, hint, html, render, table, theirList } from './dom.js';
import { durationOf, figure, probability, sentence } from './format.js';
import { readTopics } from './model.js';
import { readJson } from './net.js';
import { termsFacts, topicLink } from './terms.js';

/** @import { Proposal, Topic } from './model.js' */

/** @param {{marking: string}} topic */
export const markingChip = ({ marking }) => html('span', { class: `chip ${marking === 'green' ? 'good' : 'warn'}` }, `TLP:${marking.toUpperCase()}`);

/** @param {Topic | Proposal['wanted']} topic */
export const topicTerms = (topic) => [
  termsFacts(topic.terms, { ...topic, number: topic.period && { unit: topic.unit } }),
  facts({
    Ballots: topic.kind === 'jury' && (topic.secret ? 'Secret until voting closes' : 'Open'),
    'A round lasts': topic.period && durationOf(topic.period),
    'Tolerance grows to': topic.relative_tolerance > 0 && `${probability(topic.relative_tolerance)} of the value`,
  }),
  topic.warning && html('p', { class: 'notice warn' }, sentence(topic.warning))];

export const loadTopics = async () => readTopics(await readJson('/v1/topics'));

/** @param {Proposal} proposal */
export const proposalCard = ({ proposal, topic, wanted, votes, needed }) => card(`proposal-${proposal}`, `Proposal: ${wanted ? 'terms for' : 'end'} ${topic}`,
  html('p', { class: 'actions' }, wanted && markingChip(wanted), html('span', {}, `${votes.length} of the ${needed} votes needed: `, theirList(votes))),
  wanted && topicTerms(wanted), hint('Operators vote with ', html('code', {}, `credimus topic vote MEMBER_DIR ${topic} ${proposal}`)));

/** @returns {import('./app.js').View} */
export function topicsView() {
  /** @type {ReturnType<typeof readTopics>} */
  let shown;
  const element = html('div', { class: 'stack' });
  return {
    element,
    title: () => 'Topics',
    async load() {
      shown = await loadTopics();
    },
    draw() {
      const rows = shown.topics.map((one) => [topicLink(one.topic), markingChip(one),
        ...(one.kind === 'list' ? [figure(one.listed), figure(one.disputed)] : [`A ${one.kind}`, '–']), figure(one.subjects)]);
      render(element, html('h1', {}, 'Topics'), hint('A topic is a list, a jury or a set of series that the members keep together, under terms that they voted for.'),
        html('div', { class: 'card', id: 'topics' },
          rows.length > 0 ? table(['Topic', 'Marking', 'Listed', 'Disputed', 'Reported'], rows) : hint('Topics need rules 5, to which the members can vote to move.')),
        shown.proposals.map(proposalCard));
    },
  };
}
