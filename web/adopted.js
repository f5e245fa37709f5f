// What the views of topics share: a topic's marking and terms, and the proposals to change them.
import { card, facts, folded, hint, html, theirList } from './dom.js';
import { durationOf, figure, plural, probability, sentence } from './format.js';
import { group } from './group.js';
import { readTopics } from './model.js';
import { readJson } from './net.js';
import { termsFacts } from './terms.js';

/** @import { Proposal, Topic } from './model.js' */

/** @param {{marking: string}} topic */
export const markingChip = ({ marking }) => html('span', { class: `chip ${marking === 'green' ? 'good' : 'warn'}` }, `TLP:${marking.toUpperCase()}`);

/** A proposal doesn't know its number of witnesses yet, unless it names one. @param {Topic | Proposal['wanted']} list */
function listTerms(list) {
  const { witnesses, witnesses_wanted: wanted, withstands, covers, objections, lifetime } = list;
  const rule = witnesses === 'auto' ? 'Over a third of the members, and usually at least 3' : 'As many members as the odds take';
  const count = wanted ?? (typeof witnesses === 'number' ? witnesses : null);
  return [facts({
    'An entry takes': count ? `${plural(count, 'member')}${witnesses === 'auto' ? ', which follows the group’s size' : ''}` : rule,
    Liars: withstands !== null && group.members.length > 1 && (withstands > 0 ? `${plural(withstands, 'liar')} can add nothing` : 'One liar could add anything'),
    'Networks and domains': covers ? 'Cover what lies in them' : 'Count only for themselves',
    'One member can hold back': `${objections} ${objections === 1 ? 'entry' : 'entries'}`,
    'A report counts for': durationOf(lifetime),
  }), folded('Odds', termsFacts(list.terms, { ...list, lifetime: 0 }))];
}

/** @param {Topic | Proposal['wanted']} topic */
export const topicTerms = (topic) => [
  topic.objections === null ? termsFacts(topic.terms, { ...topic, number: topic.kind === 'series' && { unit: topic.unit } }) : listTerms(topic),
  facts({
    Ballots: topic.kind === 'jury' && (topic.secret ? 'Secret until voting closes' : 'Open'),
    ...(topic.checkers && { Checkers: theirList(topic.checkers.members), 'A check lapses after': durationOf(topic.checkers.time_limit) }),
    ...(topic.roles && { Checkers: topic.roles.checkers ? theirList(topic.roles.checkers) : 'All members', 'An answer takes': plural(topic.roles.answers_needed, 'vote'),
      Stations: topic.roles.stations && theirList(topic.roles.stations), Answered: topic.check_one_in > 1 ? `One drawn question in ${figure(topic.check_one_in)}` : 'Every question',
      'Overdue after': durationOf(topic.answer_within), 'Verdicts that may wait': topic.waiting_max && figure(topic.waiting_max) }),
    [topic.roles ? 'A period lasts' : 'A round lasts']: topic.period && durationOf(topic.period),
    'Tolerance grows to': topic.relative_tolerance > 0 && `${probability(topic.relative_tolerance)} of the value`,
  }),
  topic.warning && html('p', { class: 'notice warn' }, sentence(topic.warning))];

export const loadTopics = async () => readTopics(await readJson('/v1/topics'));

/** @param {Proposal} proposal */
export const proposalCard = ({ proposal, topic, wanted, votes, needed }) => card(`proposal-${proposal}`, `Proposal: ${wanted ? 'terms for' : 'end'} ${topic}`,
  html('p', { class: 'actions' }, wanted && markingChip(wanted), html('span', {}, `${votes.length} of the ${needed} votes needed: `, theirList(votes))),
  wanted && topicTerms(wanted), hint('Operators vote with ', html('code', {}, `credimus topic vote MEMBER_DIR ${topic} ${proposal}`)));
