// A jury that decides less than it did has a weaker model, other cases or a liar. This charts its share over time. Each case
// carries the count so far, so one case for each hour or day is enough.
import { chart, spanCard, SPANS } from './chart.js';
import { loadCases } from './docket.js';
import { folded, hint, svg, table } from './dom.js';
import { figure, percent, plural, timeOf } from './format.js';
import { want } from './group.js';

/** @import { Case } from './docket.js' */
/** @typedef {{sealed: number, decided: number, untilMs: number}} Tally the counts that held until that time */

/** Null if the member's log no longer reaches back so far. @type {(topic: string, ms: number) => Promise<Tally | null>} */
async function tallyAt(topic, ms) {
  try {
    const [next] = (await loadCases(topic, `since=${new Date(ms).toISOString()}&limit=1`)).cases;
    return next ? { sealed: next.number - 1, decided: next.decided_so_far - Number(next.outcome !== null), untilMs: Date.parse(next.time) } : null;
  } catch (error) {
    if (error.code === 404) return null;
    throw error;
  }
}

export class DecidedShare {
  /** @type {Map<number, Tally | null>} */
  #known = new Map();
  #sealed = 0;
  #chosen = '';
  #shown = { unit: 'hours', spans: [] };

  /** @param {string} topic */
  constructor(topic) {
    this.topic = topic;
  }

  /** The last span has the newest case, so the chart does not depend on the browser's clock. @param {string} unit @param {Case} newest */
  async #sample(unit, newest) {
    const { ms, count } = SPANS[unit];
    const starts = Array.from({ length: count }, (_, i) => Math.max(0, ms * (Math.floor(Date.parse(newest.time) / ms) + 1 - count + i)));
    const tallies = [];
    for (const start of starts) {
      if (!this.#known.has(start)) this.#known.set(start, tallies.at(-1)?.untilMs >= start ? tallies.at(-1) : await tallyAt(this.topic, start));
      tallies.push(this.#known.get(start));
    }
    tallies.push({ sealed: newest.number, decided: newest.decided_so_far });
    const growth = (i, field) => (tallies[i] && tallies[i + 1] ? tallies[i + 1][field] - tallies[i][field] : 0);
    return { unit, spans: starts.map((start, i) => ({ start, sealed: growth(i, 'sealed'), decided: growth(i, 'decided') })) };
  }

  /** It opens on hours while all cases are of one day. @param {Case} newest */
  async load(newest) {
    if (newest.number < this.#sealed) this.#known.clear(); // Another jury has taken the name.
    this.#sealed = newest.number;
    const first = await this.#sample(this.#chosen || 'days', newest);
    this.#shown = this.#chosen || first.spans.slice(0, -1).some(({ sealed }) => sealed > 0) ? first : await this.#sample('hours', newest);
  }

  card() {
    const { unit, spans } = this.#shown;
    const width = 100 / spans.length;
    const bars = spans.map(({ start, sealed, decided }, i) => {
      const place = { x: `${width * (i + 0.1)}%`, width: `${0.8 * width}%` };
      return sealed > 0 && svg('g', { class: 'line-0' }, svg('title', {}, `From ${timeOf(start)}: ${figure(decided)} of ${plural(sealed, 'case')}`),
        svg('rect', { ...place, height: '100%' }), svg('rect', { ...place, class: 'solid', y: `${100 - (100 * decided) / sealed}%`, height: `${(100 * decided) / sealed}%` }));
    });
    const choose = (one) => {
      this.#chosen = one;
      want('refresh');
    };
    const times = [spans[0].start, spans.at(-1).start + SPANS[unit].ms].map(timeOf);
    return spanCard('decided', 'Share decided', unit, choose,
      chart({ label: 'Chart of the figures in the table below', ticks: ['100%', '50%', '0%'], times }, bars),
      hint('There is no bar where no case was sealed, or where this member no longer stores them all.'),
      folded('Show as a table', table(['From', 'Cases', 'Decided'],
        spans.filter(({ sealed }) => sealed > 0).reverse().map(({ start, sealed, decided }) => [timeOf(start), figure(sealed), percent(decided, sealed)]))));
  }
}
