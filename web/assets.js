// Each asset of a topic with a period: its newest verdict and its own counts, which the topic's record can hide.
import { exact } from './case.js';
import { verdictOf } from './docket.js';
import { button, card, hint, html, table, theirs } from './dom.js';
import { figure, timeOf } from './format.js';
import { want } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';

const ASSETS_SHOWN = 20;

const readAssets = is.object({
  count: is.count, whole: is.isTrue, next: is.maybe(is.text),
  assets: is.listOf(is.object({ asset: is.text, period: is.time, outcome: is.maybe(is.text),
    hypotheses: is.listOf(is.object({ name: is.text, said: is.count, mistaken: is.count, answered: is.count, wrong: is.count, far_over_bound: is.isTrue }), 16) }), is.PAGE_MAX),
});

/** @type {(hypotheses: {name: string}[], words: (of: any) => string) => import('./dom.js').Child} */
const linesOf = (hypotheses, words) => hypotheses.map((of) => html('div', {}, theirs(of.name), `: ${words(of)}`));

/** @param {ReturnType<typeof readAssets>['assets'][0]} one */
const assetRow = ({ asset, period, outcome, hypotheses }) => [
  [exact(asset), hypotheses.some((of) => of.far_over_bound) && [' ', html('span', { class: 'chip warn' }, 'Far over the bound')]],
  [verdictOf(outcome), hint(timeOf(Date.parse(period)))],
  linesOf(hypotheses, ({ mistaken, said }) => `${figure(mistaken)} of ${figure(said)}`), linesOf(hypotheses, ({ wrong, answered }) => `${figure(wrong)} of ${figure(answered)}`)];

export class Assets {
  /** @type {ReturnType<typeof readAssets> | null} */
  #shown = null;
  /** The names after which the pages so far begin. @type {string[]} */
  #afters = [];

  /** @param {import('./model.js').Topic} topic */
  async load({ topic, period }) {
    const after = this.#afters.length > 0 ? `&after=${encodeURIComponent(this.#afters.at(-1))}` : '';
    this.#shown = period ? readAssets(await readJson(`/v1/topics/${topic}/assets?limit=${ASSETS_SHOWN}${after}`)) : null;
  }

  /** @param {string[]} afters */
  #turn(afters) {
    this.#afters = afters;
    want('refresh');
  }

  /** A topic's only asset has the topic's own record. */
  card() {
    if (!this.#shown?.assets.some(({ asset }) => asset !== '')) return null;
    const { assets, count, whole, next } = this.#shown;
    const earlier = this.#afters;
    return card('assets', `Assets (${figure(count)})`, table(['Asset', 'Newest verdict', 'Wrong, of its verdicts', 'Missed, of its truths'], assets.map(assetRow)),
      html('p', { class: 'actions' }, earlier.length > 0 && button('Previous', () => this.#turn(earlier.slice(0, -1))), next !== null && button('Next', () => this.#turn([...earlier, next]))),
      hint('The bound is for the whole topic, and not for each asset.', !whole && ' These counts are too low, since this member lacked part of the log.'));
  }
}
