// One topic's page. What takes seconds for a long list, the certificate and the overlap, is read only on request.
import { checkCard } from './certificate.js';
import { button, card, download, facts, folded, hint, html, render, table, theirs } from './dom.js';
import { choice, field, form, input, select } from './form.js';
import { figure, plural, probability, sentence, timeOf } from './format.js';
import { want } from './group.js';
import { ROUND_COLUMNS, roundRow, seriesCard } from './history.js';
import { readLookup, readOverlap, readRounds } from './model.js';
import { readBytes, readJson } from './net.js';
import { tellCard } from './tell.js';
import { loadTopics, markingChip, proposalCard, topicTerms } from './topics.js';
import { checkList, trust } from './trust.js';

/** @import { Child } from './dom.js' */
/** @import { Topic } from './model.js' */
/** @import { Check } from './trust.js' */

const ENTRIES_SHOWN = 25;
const ROUNDS_SHOWN = 240;
const FORMATS = { list: 'Plain list', hosts: 'Hosts file', nft: 'nftables sets', rpz: 'Response policy zone', suricata: 'Suricata dataset' };
const TYPES = { '': 'The format’s default', ip: 'Addresses', domain: 'Domains', url: 'URLs', hash: 'Hashes', email: 'Email addresses', text: 'Other text' };
const STANDINGS = { listed: 'Listed', disputed: 'Disputed', cleared: 'Cleared', open: 'Not listed', unknown: 'No reports' };

/** @param {ReturnType<typeof readLookup>['subjects'][0]['networks'][0]} found */
const foundRow = ({ subject, question, standing, probability: share, support }) => [
  standing === 'unknown' ? theirs(subject) : html('a', { href: `#/questions/${question}` }, theirs(subject)),
  STANDINGS[standing], share === null ? '–' : probability(share), figure(support)];

/** The answer follows the group until the next look-up. @param {string} name */
function lookupCard(name) {
  const answer = html('div', { 'aria-live': 'polite' });
  let path = null;
  async function load() {
    const asked = path;
    const subjects = asked ? readLookup(await readJson(asked)).subjects : [];
    if (asked && asked === path) render(answer, table(['Subject', 'Standing', 'Probability', 'Support'], subjects.flatMap((one) => [one, ...one.networks]).map(foundRow)));
  }
  const fields = form('Look up', async ({ wanted }) => {
    path = `/v1/topics/${name}/lookup?subject=${encodeURIComponent(wanted)}`;
    render(answer);
    await load().catch((error) => {
      path = null;
      throw error;
    });
  }, field('Address, domain, URL or hash', input('wanted', { required: true, maxlength: 400 }), 'An address also finds the listed networks that contain it.'));
  return { element: card('lookup', 'Look up', fields, answer), load };
}

/** @param {string} name */
const downloadCard = (name) => card('download', 'Block list', form('Download the list', async (values) => {
  const query = new URLSearchParams(Object.entries(values).filter(([, value]) => value));
  download(`${name}.${values.format}`, await readBytes(`/v1/topics/${name}/list?${query}`));
  return ['A firewall can poll ', html('code', {}, `${location.origin}/v1/topics/${name}/list?${query}`)];
}, field('Format', select('format', FORMATS), 'The file rests on this member’s word. To trust no member, use the certificate.'),
folded('More options', field('Type', select('type', TYPES)), field('Required support', input('min_support', { type: 'number', min: 0, max: 256 })),
  choice({ type: 'checkbox', name: 'disputed', value: 'true' }, 'Include disputed entries'))));

/** @param {ReturnType<typeof readOverlap>} overlap */
const overlapTable = ({ sources }) => [
  table(['Member', 'Lists', 'Only here', 'Largest overlap'], sources.map(({ name, entries, alone, closest, in_closest: shared }) => {
    const percent = (part) => `${Math.floor(100 * part / Math.max(1, entries))}%`;
    return [theirs(name), plural(entries, 'subject'), percent(alone), closest === null ? '–' : [`${percent(shared)} in `, theirs(closest)]];
  })),
  sources.map(({ name, closest, copy }) => copy && closest && html('p', { class: 'notice warn' },
    theirs(name), ' adds almost nothing to ', theirs(closest), '. If one copies the other, the same evidence counts twice.')),
];

/** @param {string} name */
function overlapCard(name) {
  const answer = html('div', { class: 'stack' }, hint('Members who import the same feed count as independent witnesses, though they are one.'));
  return card('overlap', 'Overlap', answer,
    form('Compare the members', async () => render(answer, overlapTable(readOverlap(await readJson(`/v1/topics/${name}/overlap`))))));
}

/** Only what the certificate itself says stands beside the tick. @param {Check['list']} list */
function certifiedEntries({ entries, height, asOfUs }) {
  const listed = entries.filter(({ outcome, isDisputed }) => outcome === 0 && !isDisputed).sort((a, b) => b.support - a.support);
  return [
    html('p', {}, `It lists ${plural(listed.length, 'subject')} at height ${figure(height)}, as of ${timeOf(asOfUs / 1000)}.`),
    listed.length > 0 && folded('The best supported', table(['Subject', 'Support'], listed.slice(0, ENTRIES_SHOWN).map((one) => [theirs(one.subject), figure(one.support)]))),
  ];
}

/** A result is shown only under the trust settings that it was checked with. @param {string} name */
function listCertificate(name) {
  /** @type {{check: Check, generation: number}} */
  let last = null;
  async function run() {
    /** @type {typeof last} */
    const own = { check: { state: 'wait', says: 'Checking the certificate…' }, generation: trust.generation };
    last = own;
    want('redraw');
    own.check = trust.genesis ? await checkList(name).catch((error) => ({ state: 'wait', says: sentence(error.message) }))
      : { state: 'none', says: sentence(trust.problem ?? 'the genesis has not loaded') };
    want('redraw');
  }
  return () => {
    const check = last?.generation === trust.generation ? last.check : null;
    const element = check ? checkCard(check, `${name}.cert`) : card('certificate', 'Certificate', hint('It proves that nothing was added to the list or left out.'));
    element.append(html('div', { class: 'stack' }, check?.list && certifiedEntries(check.list), html('p', {}, button('Verify the list', run, { id: 'verify-list' }))));
    return element;
  };
}

/** The current value of each series, and the chart of one. @param {string} name */
function seriesCards(name) {
  const element = html('div', { class: 'stack' });
  let chosen = null;
  const choose = (subject) => html('button', { type: 'button', onclick: () => {
    chosen = subject;
    want('refresh');
  } }, theirs(subject));
  /** @param {number} period */
  async function load(period) {
    const { unit, rounds: current } = readRounds(await readJson(`/v1/topics/${name}/current`));
    const subject = chosen ?? current[0]?.subject;
    const { rounds } = subject ? readRounds(await readJson(`/v1/topics/${name}/rounds?order=newest&limit=${ROUNDS_SHOWN}&subject=${encodeURIComponent(subject)}`)) : { rounds: [] };
    render(element, rounds.length > 0 && seriesCard(unit ? `${subject}, in ${unit}` : subject, rounds, period),
      card('current', 'Current values', subject ? table(['Series', ...ROUND_COLUMNS], current.map((one) => [choose(one.subject), ...roundRow(one)])) : hint('No round is sealed yet.')));
  }
  return { element, load };
}

/** @type {(topic: Topic) => Child} */
const topicHead = (topic) => [
  html('div', { class: 'actions' }, html('h1', {}, topic.topic), markingChip(topic)),
  topic.kind === 'list' && html('div', { class: 'card figures', id: 'counts' }, facts({ Listed: figure(topic.listed), Disputed: figure(topic.disputed), Reported: figure(topic.subjects) })),
];

/** @param {string} name @returns {import('./app.js').View} */
export function topicView(name) {
  /** @type {Awaited<ReturnType<typeof loadTopics>>} */
  let shown;
  const [lookup, tell, certificateOf] = [lookupCard(name), tellCard(), listCertificate(name)];
  const [head, terms, certificate] = ['head', 'later', ''].map((kind) => html('div', { class: `stack ${kind}` }));
  const columns = html('div', { class: 'columns' }, html('div', { class: 'stack' }, lookup.element, terms, overlapCard(name)),
    html('div', { class: 'stack' }, downloadCard(name), certificate, tell.element));
  const [series, rounds] = [seriesCards(name), html('div', { class: 'stack' })];
  const isOwn = ({ topic }) => topic === name;
  return {
    element: html('div', { class: 'stack' }, head, columns, rounds),
    title: () => name,
    async load() {
      shown = await loadTopics();
      const topic = shown.topics.find(isOwn);
      if (topic) await (topic.period ? series.load(topic.period) : lookup.load());
    },
    draw() {
      const topic = shown.topics.find(isOwn);
      columns.hidden = topic?.kind !== 'list';
      rounds.hidden = !topic || !columns.hidden;
      render(head, topic ? topicHead(topic) : html('div', { class: 'empty' }, html('h1', {}, 'Topic not found'), html('a', { href: '#/topics' }, 'See all topics')));
      if (!topic) return;
      const cards = [card('terms', 'Terms', topicTerms(topic)), shown.proposals.filter(isOwn).map(proposalCard)];
      if (columns.hidden) {
        render(rounds, topic.period ? series.element : hint('Its subjects are among the ', html('a', { href: '#/' }, 'questions'), '.'), cards);
        return;
      }
      render(terms, cards);
      render(certificate, certificateOf());
      tell.draw({ ...topic, isOpen: true }, []);
    },
  };
}
