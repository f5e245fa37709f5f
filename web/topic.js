// One topic's page. The certificate takes seconds for a long list, and is read only on request.
import { loadTopics, markingChip, proposalCard, topicTerms } from './adopted.js';
import { certifiedEntries, checkList, requestedCard } from './certified.js';
import { card, download, folded, hint, html, render } from './dom.js';
import { choice, field, form, select, wholeInput } from './form.js';
import { group } from './group.js';
import { growthCard } from './growth.js';
import { Hosts } from './hosts.js';
import { Lately, listFigures, whyForm } from './lately.js';
import { readBytes } from './net.js';
import { Objections } from './objections.js';
import { Pulse } from './pulse.js';
import { seriesCards } from './series.js';
import { tellCard } from './tell.js';
import { topicLink } from './terms.js';

/** @import { Child } from './dom.js' */
/** @import { Topic } from './model.js' */

const FORMATS = {
  list: 'Plain list', hosts: 'Hosts file', nft: 'nftables sets', ipset: 'ipset sets', rpz: 'Response policy zone', dnsmasq: 'dnsmasq rules',
  unbound: 'Unbound zones', adblock: 'Adblock rules', rbldnsd: 'rbldnsd dataset', suricata: 'Suricata dataset',
};
const TYPES = { '': 'The format’s default', ip: 'Addresses', domain: 'Domains', url: 'URLs', hash: 'Hashes', email: 'Email addresses', text: 'Other text' };

/** @param {string} name */
const downloadCard = (name) => card('download', 'Block list', form('Download the list', async (values) => {
  const query = new URLSearchParams(Object.entries(values).filter(([, value]) => value));
  download(`${name}.${values.format}`, await readBytes(`/v1/topics/${name}/list?${query}`));
  return ['A firewall can poll ', html('code', {}, `${location.origin}/v1/topics/${name}/list?${query}`)];
}, field('Format', select('format', FORMATS), 'The file rests on this member’s word. To trust no member, use the certificate.'),
folded('More options', field('Type', select('type', TYPES)), field('Required support', wholeInput('min_support')),
  choice({ type: 'checkbox', name: 'disputed', value: 'true' }, 'Include disputed entries'))));

/** @param {string} name */
const listCertificate = (name) =>
  requestedCard(name, 'list', 'It proves that nothing was added to the list or left out.', () => checkList(name), ({ list }) => list && certifiedEntries(list));

/** @type {(topic: Topic, hosts: Hosts) => Child} */
const topicHead = (topic, hosts) => html('div', { class: 'spread' },
  html('div', { class: 'actions' }, html('h1', {}, topic.topic), markingChip(topic)),
  topic.kind === 'list' && html('div', { class: 'figures', id: 'counts' }, listFigures(topic, hosts.isShown)));

/** @param {string} name @returns {import('./app.js').View} */
export function topicView(name) {
  /** @type {Awaited<ReturnType<typeof loadTopics>>} */
  let shown;
  const [lately, objections, tell, certificateOf] = [new Lately(name), new Objections(name), tellCard(), listCertificate(name)];
  const [pulse, hosts, growthOf] = [new Pulse(), new Hosts(name), growthCard()];
  const [head, life, terms, certificate] = ['head', '', 'later', ''].map((kind) => html('div', { class: `stack ${kind}` }));
  const columns = html('div', { class: 'columns' }, html('div', { class: 'stack' }, html('div', { class: 'card first' }, whyForm(name)), life, terms),
    html('div', { class: 'stack' }, downloadCard(name), certificate, tell.element));
  const [series, rounds] = [seriesCards(name), html('div', { class: 'stack' })];
  const isOwn = ({ topic }) => topic === name;
  return {
    element: html('div', { class: 'stack' }, head, columns, rounds),
    title: () => name,
    async load() {
      const fresh = await loadTopics();
      const topic = fresh.topics.find(isOwn);
      if (['jury', 'question'].includes(topic?.kind) && head.isConnected) location.replace(topicLink(topic).hash);
      if (topic?.kind === 'series') await series.load(topic.period);
      if (topic?.kind === 'list') objections.load(topic);
      if (topic?.kind === 'list') pulse.load();
      if (topic?.kind === 'list') await Promise.all([lately.load(), hosts.load()]);
      shown = fresh;
    },
    draw() {
      const topic = shown.topics.find(isOwn);
      columns.hidden = topic?.kind !== 'list';
      rounds.hidden = !topic || !columns.hidden;
      render(head, topic ? [topicHead(topic, hosts), !columns.hidden && [hosts.card(), pulse.tiles(lately)]]
        : html('div', { class: 'empty' }, html('h1', {}, 'Topic not found'), html('a', { href: '#/' }, 'See all topics')));
      if (!topic) return;
      const cards = [card('terms', 'Terms', topicTerms(topic)), shown.proposals.filter(isOwn).map(proposalCard)];
      if (columns.hidden) {
        render(rounds, series.element, cards);
        return;
      }
      render(life, growthOf(lately.recent, topic.listed), card('moves', 'Lately', lately.moves()),
        (group.members.length > 1 || topic.disputed > 0) && objections.card(),
        group.members.length > 1 && card('overlap', 'Who contributes', hint('Reports of common sources, such as the public lists, count only in the share of the list.'), lately.shares()));
      render(terms, cards);
      render(certificate, certificateOf());
      tell.draw({ ...topic, isOpen: true }, []);
    },
  };
}
