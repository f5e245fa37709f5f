// A minority can hold entries of a list back, but only in plain sight: who does, why, and how much of its budget that takes.
import { bar, card, hint, html, table, theirs } from './dom.js';
import { figure, sentence, whyAddress } from './format.js';
import { want } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';

const readObjections = is.object({
  budget: is.maybe(is.count), members: is.perMember({ held: is.count }), next: is.maybe(is.text),
  entries: is.listOf(is.object({ subject: is.text, objections: is.perMember({ unblock: is.isTrue, reason: is.maybe(is.text) }) }), is.PAGE_MAX),
});

const ENTRIES_SHOWN = 50;
const FRESH_MS = 60000; // The member goes through all its subjects for this, so it is asked again only after a change or a while.

export class Objections {
  /** @type {ReturnType<typeof readObjections> | null} */
  #shown = null;
  #problem = '';
  #askedFor = '';
  #isLoading = false;

  /** @param {string} topic */
  constructor(topic) {
    this.topic = topic;
  }

  /** Nothing waits for it. @param {import('./model.js').Topic} topic */
  async load({ disputed }) {
    const key = `${disputed} ${Math.floor(Date.now() / FRESH_MS)}`;
    if (this.#isLoading || key === this.#askedFor) return;
    [this.#isLoading, this.#askedFor] = [true, key];
    try {
      this.#shown = readObjections(await readJson(`/v1/topics/${this.topic}/objections?limit=${ENTRIES_SHOWN}`));
      this.#problem = '';
    } catch (error) {
      this.#problem = sentence(error.message);
    }
    this.#isLoading = false;
    want('redraw');
  }

  #tables() {
    const { budget, members, entries, next } = this.#shown;
    const holders = members.filter(({ held }) => held > 0);
    if (entries.length === 0) return hint('No entry is held back. To object to one, look it up and choose Unblock.');
    return [
      holders.length > 0 && table(['Member', 'Budget used'], holders.map(({ name, held }) =>
        [theirs(name), html('span', { class: 'meter' }, bar(Math.min(1, held / budget), 'open'), `${figure(held)} of ${figure(budget)}`)])),
      table(['Entry', 'Member', 'Reason'], entries.flatMap(({ subject, objections }) => objections.map(({ name, unblock, reason }) =>
        [html('a', { href: whyAddress(this.topic, subject) }, theirs(subject)), theirs(name),
          reason ? theirs(reason) : html('span', { class: 'soft' }, unblock ? 'None given' : 'See its report')]))),
      next && hint(html('code', {}, 'credimus objections'), ' shows all of them.')];
  }

  card() {
    return card('objections', 'Held back', hint(this.#problem || (!this.#shown && 'Loading…')), this.#shown && this.#tables());
  }
}
