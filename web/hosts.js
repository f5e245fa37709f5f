// What this member's hosts block, which in a group is more than the group lists; their bans; and lifting one.
import { button, hint, html, table, theirs } from './dom.js';
import { ageOf, figure, plural, sentence, timeOf, whyAddress } from './format.js';
import { want } from './group.js';
import * as is from './model.js';
import { readAbout, readJson } from './net.js';
import { mayWrite, openSignIn } from './session.js';

/** @import { Child } from './dom.js' */

export const readBans = is.object({
  has_hosts: is.isTrue, blocked: is.count, by_own: is.count, by_group: is.count, banned: is.count, matched: is.count, offset: is.count, next: is.maybe(is.text),
  bans: is.listOf(is.object({ ...is.ban, ...is.blocking }), is.PAGE_MAX), objected: is.count, objections: is.listOf(is.object({ subject: is.text, until_us: is.number }), is.PAGE_MAX),
  benefit: is.maybe(is.object({ days: is.count, dropped_packets: is.count, new_bans: is.count, known_first: is.count, by_lists: is.count, by_partners: is.count })),
});

const readUnbans = is.object({
  unbans: is.listOf(is.object({ subject: is.text, still: is.maybe(is.object({ subject: is.text })) }), 1), refusals: is.listOf(is.object({ detail: is.text }), 1),
});
/** @typedef {ReturnType<typeof readBans>} Page */

const NEWEST_SHOWN = 5;

/** @param {ReturnType<typeof readUnbans>} answer */
function outcomeOf({ unbans: [unban], refusals }) {
  if (!unban) throw new Error(refusals[0]?.detail ?? 'nothing was lifted');
  return html('p', { class: `notice ${unban.still ? 'warn' : 'good'}` }, 'The ban of ', theirs(unban.subject), ' is lifted. ',
    unban.still ? ['It is still blocked, through another report of ', theirs(unban.still.subject), '.'] : 'A new one would count again.');
}

/** Lifts bans, and remembers how the last attempt went. */
export class Lifter {
  /** @type {HTMLElement | null} */
  said = null;

  /** @param {string} topic */
  constructor(topic) {
    this.topic = topic;
  }

  /** @param {string} subject */
  async #lift(subject) {
    if (!mayWrite()) return openSignIn();
    this.said = await readAbout(`/v1/topics/${this.topic}/unbans`, subject).then(readUnbans).then(outcomeOf).catch(
      (error) => html('p', { class: 'notice bad' }, sentence(error.message)));
    return want('refresh');
  }

  /** Ending a ban is not enough where a list has other reasons. @param {{subject: string, lift: string | null}} ban */
  action({ subject, lift }) {
    if (lift === 'unblock') return html('a', { class: 'button', href: `${whyAddress(this.topic, subject)}&unblock` }, 'Unblock…');
    return button('Lift', () => this.#lift(subject), { 'aria-label': `Lift the ban of ${subject}` });
  }

  /** @param {Page['bans']} bans @param {boolean} hasHosts that block anything @returns {Child} */
  table(bans, hasHosts = true) {
    return [html('div', { role: 'status' }, this.said?.cloneNode(true)), bans.length > 0 && html('div', { class: 'bans' },
      table(['Subject', 'Host', 'Jail', 'Banned', 'Until', 'Action'], bans.map((ban) => [
        [html('a', { href: whyAddress(this.topic, ban.subject) }, theirs(ban.subject)), hasHosts && !ban.blocked && html('small', { class: 'soft' }, ' not blocked')],
        theirs(ban.host), ban.jail ? theirs(ban.jail) : '–', ban.since_us ? ageOf(ban.since_us) : '–', timeOf(ban.until_us / 1000), this.action(ban)])))];
  }
}

/** @param {Page} page */
export const reasonsOf = ({ blocked, by_own: own }) =>
  (blocked > own ? `${figure(own)} from your own hosts and lists, and ${figure(blocked - own)} more from partners.` : 'All from your own hosts and lists.');

/** @param {Page} page @returns {Child} */
const benefitOf = ({ benefit, has_hosts: hasHosts }) => benefit && html('p', { class: 'benefit' },
  `In ${benefit.days} days they `, hasHosts && ['dropped ', html('strong', {}, plural(benefit.dropped_packets, 'attempt')), ' (packets), and '],
  `made ${plural(benefit.new_bans, 'new ban')}.`, benefit.new_bans > 0 && [' Others knew ', html('strong', {}, figure(benefit.known_first)),
    ` of those first: the lists ${figure(benefit.by_lists)}, partners ${figure(benefit.by_partners)}.`]);

/** An objection lets its subject through for months, so it stays in sight. @type {(topic: string, page: Page) => Child} */
const objectionsOf = (topic, { objected, objections }) => objected > 0 && html('p', { class: 'notice warn objected' },
  `This member objects to ${plural(objected, 'subject')}, which your hosts let through whoever reports ${objected > 1 ? 'them' : 'it'}: `,
  objections.map(({ subject }, i) => [i > 0 && ', ', html('a', { href: whyAddress(topic, subject) }, theirs(subject))]),
  objected > objections.length ? [' and more. ', html('code', {}, 'credimus objections'), ' shows all.'] : '.');

export class Hosts {
  /** @type {Page | null} */
  #shown = null;
  #problem = '';

  /** @param {string} topic */
  constructor(topic) {
    this.lifter = new Lifter(topic);
  }

  /** It never fails, since a list is worth showing without it. */
  async load() {
    try {
      [this.#shown, this.#problem] = [readBans(await readJson(`/v1/topics/${this.lifter.topic}/bans?limit=${NEWEST_SHOWN}`)), ''];
    } catch (error) {
      [this.#shown, this.#problem] = [null, `What your hosts block is not known. ${sentence(error.message)}`];
    }
  }

  get isShown() {
    return Boolean(this.#shown?.has_hosts);
  }

  /** @returns {Child} */
  card() {
    const [page, { topic }] = [this.#shown, this.lifter];
    if (!this.isShown && !page?.banned) return this.#problem && html('p', { class: 'notice warn' }, this.#problem);
    return html('section', { class: 'card', id: `blocked-${topic}` },
      html('h2', { class: 'headline' }, page.has_hosts ? `Your hosts block ${plural(page.blocked, 'entry', 'entries')}` : `Your hosts report ${plural(page.banned, 'ban')}`,
        html('small', {}, ` in ${topic}`)),
      hint(page.has_hosts ? reasonsOf(page) : 'No host follows this member’s own list.'), benefitOf(page), this.lifter.table(page.bans, page.has_hosts),
      page.banned > 0 ? html('p', {}, html('a', { href: `#/topics/${topic}/bans` }, `Search all ${plural(page.banned, 'ban')}`)) : hint('No host bans anybody now.'),
      objectionsOf(topic, page));
  }
}
