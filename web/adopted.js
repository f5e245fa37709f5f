// What the views of topics share: a topic's marking and terms, and the proposals to change them.
import { card, facts, hint, html, theirList } from './dom.js';
import { durationOf, probability, sentence } from './format.js';
import { readTopics } from './model.js';
import { readJson } from './net.js';
import { termsFacts } from './terms.js';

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
