// Why a subject is listed or not: its verdict, who said what, and the same for the networks and domains that contain it.
import { loadTopics, markingChip } from './adopted.js';
import { answerOf, basisOf, statusChip, whatIsMissing, witnessesOf } from './belief.js';
import { badge, forgeryWarning } from './certificate.js';
import { hint, html, render, theirs } from './dom.js';
import { timeOf } from './format.js';
import { Lifter } from './hosts.js';
import * as is from './model.js';
import { readQuestion } from './model.js';
import { readJson } from './net.js';
import { Reports } from './reports.js';
import { tellCard } from './tell.js';
import { supportOf } from './terms.js';
import { unblockCard } from './unblock.js';

/** @import { Question, Topic } from './model.js' */

const foundFields = {
  subject: is.text, question: is.questionId, standing: is.oneOf('listed', 'disputed', 'cleared', 'open', 'unknown'), probability: is.maybe(is.share), support: is.count,
};

const readLookup = is.object({
  subjects: is.listOf(is.object({ ...foundFields, networks: is.listOf(is.object(foundFields), is.PAGE_MAX), list: is.maybe(is.finding), left_out: is.maybe(is.object({ detail: is.text })) }), 1),
});

const readBlocking = is.object({
  has_hosts: is.isTrue,
  subjects: is.listOf(is.object({
    ...is.blocking, bans: is.listOf(is.object(is.ban), is.PAGE_MAX), lists: is.listOf(is.object({ list: is.oneOf('own', 'group'), entry: is.text, until_us: is.maybe(is.number) }), 2),
    spared: is.maybe(is.object({ by: is.text, entry: is.maybe(is.text) })),
  }), 1),
});
/** @typedef {ReturnType<typeof readLookup>['subjects'][0]} Found */
/** @typedef {ReturnType<typeof readBlocking>['subjects'][0]} Blocking */

/** Without covers, a listed network blocks its addresses whatever their own entries say. @param {Found} found */
function listedThrough({ standing, networks, list }) {
  if (list?.standing === 'listed') return list.cover;
  return standing !== 'listed' && !list?.covers.length && networks.find((one) => one.standing === 'listed');
}

/** @param {Found} found @returns {[tone: string, says: import('./dom.js').Child]} */
function summaryOf(found) {
  const { standing: byList = 'unlisted', below, witnesses } = found.list ?? {};
  const standing = byList === 'unlisted' ? found.standing : byList;
  const cover = listedThrough(found);
  if (cover) return ['sign threat', [`Listed through ${/^[\da-f.:]+\/\d+$/.test(cover.subject) ? 'the network ' : ''}`, theirs(cover.subject)]];
  if (standing === 'listed') return ['sign threat', below === 'listed' ? 'Listed, with the names below it' : 'Listed'];
  if (below === 'listed') return ['soft', 'Not itself listed, but the names below it are'];
  if (standing === 'disputed') return ['warn', 'Not listed: disputed'];
  if (standing === 'cleared') return ['sign clear', 'Not listed: cleared'];
  return ['soft', standing !== 'unknown' || witnesses ? 'Not listed: too little evidence' : 'Not listed: nobody reports on it'];
}

const LISTS = { own: 'this member’s own list', group: 'the group’s list' };
const SPARED = { allow: 'The allow list has ', objection: 'This member objects to ', filter: 'It is left out of every file' };

/** What this member's hosts do. @type {(blocking: Blocking, lifter: Lifter) => HTMLElement} */
const hostsCard = ({ blocked, lift, lists, spared, bans }, lifter) => html('section', { class: 'card', id: 'on-hosts' },
  html('h2', { class: blocked ? 'sign threat' : 'sign clear' }, blocked ? 'Blocked on your hosts' : 'Not blocked on your hosts'),
  spared && html('p', {}, Object.hasOwn(SPARED, spared.by) ? SPARED[spared.by] : 'It is spared by ', spared.entry && theirs(spared.entry), '.'),
  lists.map(({ list, entry, until_us: us }) => hint(theirs(entry), ` is on ${LISTS[list]}`, us && `, until ${timeOf(us / 1000)}`, '.')),
  lifter.table(bans.map((ban) => ({ ...ban, blocked, lift: 'unban' }))),
  lift === 'unblock' && bans.length > 0 && hint('Lifting the ban is not enough, since others report it too. Unblock frees it.'));

/** Null if no host blocks for this member. @type {(topic: string, subject: string) => Promise<Blocking | null>} */
async function loadBlocking(topic, subject) {
  const hosts = await readJson(`/v1/topics/${topic}/bans?subject=${encodeURIComponent(subject)}`).then(readBlocking, () => null);
  return hosts?.has_hosts ? hosts.subjects[0] : null;
}

/** Hosts enforce a ban before the group has it. @param {{questions: Question[], blocking?: Blocking}} shown */
const isUnheard = ({ questions, blocking }) => questions.length === 0 && blocking?.bans.length > 0;

/** @param {Parameters<typeof isUnheard>[0]} shown */
const silenceCard = (shown) => html('div', { class: 'card' }, hint(isUnheard(shown) ? 'The group has no report of this ban.'
  : 'No member reports on it, and nothing that is listed contains it. Earlier reports may have expired or been retracted.'));

/** @type {(question: Question, reports: Reports) => HTMLElement} */
const accountCard = (question, reports) => html('section', { class: 'card account', id: `account-${question.question}` },
  html('div', { class: 'spread' }, html('h2', {}, theirs(question.subject), ': ', answerOf(question)),
    html('span', { class: 'state' }, statusChip(question), badge(question))),
  forgeryWarning(question), question.list ? witnessesOf(question.list) : [supportOf(question), !question.disputed && whatIsMissing(question)],
  reports.parts(question), basisOf(question),
  html('p', {}, html('a', { href: `#/questions/${question.question}` }, 'History, terms and certificate')));

/** A subject can lose its last report between two reads. @param {{question: string}} found */
const loadQuestion = ({ question }) => readJson(`/v1/questions/${question}`).then(readQuestion, (error) => {
  if (error.code !== 404) throw error;
  return null;
});

/** Where the list has covers, they include the networks. @param {Found} found */
const concerned = (found) => [found.standing !== 'unknown' && found, ...(found.list?.covers.length ? found.list.covers : found.networks)].filter(Boolean);

/** @param {string} address a topic's name and a query @returns {import('./app.js').View} */
export function whyView(address) {
  const [name] = address.split('?');
  const query = new URLSearchParams(address.slice(name.length));
  const subject = query.get('subject')?.trim();
  /** @type {{topic: Topic, found: Found, questions: Question[], blocking?: Blocking} | null} */
  let shown = null;
  /** @type {Map<string, Reports>} */
  const reports = new Map();
  const [tell, unblock, lifter] = [tellCard(), unblockCard(query.has('unblock')), new Lifter(name)];
  const [head, accounts] = ['head', ''].map((kind) => html('div', { class: `stack ${kind}` }));
  const columns = html('div', { class: 'columns' }, accounts, html('div', { class: 'stack' }, unblock.element, tell.element));
  return {
    element: html('div', { class: 'stack' }, head, columns),
    title: () => shown?.found.subject ?? 'Not found',
    async load() {
      const topic = (await loadTopics()).topics.find((one) => one.topic === name && one.kind === 'list');
      const [found] = topic && subject ? readLookup(await readJson(`/v1/topics/${name}/lookup?subject=${encodeURIComponent(subject)}`)).subjects : [];
      const questions = found ? (await Promise.all(concerned(found).map(loadQuestion))).filter(Boolean) : [];
      if (found) await unblock.load(name, found.subject);
      const blocking = found && await loadBlocking(name, subject);
      for (const question of questions) {
        if (!reports.has(question.question)) reports.set(question.question, new Reports(true));
        reports.get(question.question).load(question);
      }
      shown = found ? { topic, found, questions, blocking } : null;
    },
    draw() {
      const back = html('a', { class: 'back', href: `#/topics/${name}` }, `← ${name}`);
      columns.hidden = !shown;
      if (!shown) return render(head, back, html('div', { class: 'empty' }, html('h1', {}, 'There is no such list or subject')));
      const { topic, found, questions, blocking } = shown;
      const [tone, says] = isUnheard(shown) ? ['soft', 'Not listed'] : summaryOf(found);
      render(head, back, html('h1', {}, theirs(found.subject)), blocking && hostsCard(blocking, lifter),
        html('p', { class: 'actions', id: 'standing' }, html('strong', { class: tone }, says), blocking && html('span', { class: 'soft' }, 'in the group’s list'), markingChip(topic)),
        found.left_out && html('p', { class: 'notice warn', id: 'left-out' }, `It is left out of every file: ${found.left_out.detail}.`),
        found.standing === 'unknown' && found.list?.witnesses > 0 && witnessesOf(found.list));
      render(accounts, questions.map((one) => accountCard(one, reports.get(one.question))),
        questions.length === 0 && silenceCard(shown));
      unblock.draw({ topic, found, isSpared: blocking?.spared?.by === 'objection',
        isBlocked: blocking?.lift === 'unblock' || tone === 'sign threat' || found.list?.below === 'listed' });
      return tell.draw({ ...topic, question: found.question, subject: found.subject, isOpen: true }, []);
    },
  };
}
