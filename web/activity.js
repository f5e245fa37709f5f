// Recent activity: how much each member has sent, who had seen what, and changes since the page was opened.
import { causalCard } from './causal.js';
import { card, hint, html, render, svg, theirs } from './dom.js';
import { durationOf, figure, plural, timeOf } from './format.js';
import { group, nameOf } from './group.js';
import * as is from './model.js';
import { readAll } from './net.js';


const BATCHES_MAX = 640;
const batch = is.object({
  member: is.count, seq: is.count, wall_us: is.number, items: is.count,
  deps: is.listOf(is.object({ member: is.count, seq: is.count }), is.MEMBERS_MAX),
});
/** @typedef {ReturnType<typeof batch>} Batch */

/** The newest batches, the same number from each lane. @param {unknown} value */
function readBatches(value) {
  const { lanes } = is.object({ lanes: is.listOf(is.object({ batches: is.listOf(batch) }), is.MEMBERS_MAX) })(value);
  const most = Math.max(2, Math.floor(BATCHES_MAX / lanes.length));
  return lanes.flatMap(({ batches }) => batches.sort((a, b) => b.seq - a.seq).slice(0, most));
}

const BINS = 90;
const DAY_S = 86400;
const SPANS_S = [60, 300, 900, 3600, 6 * 3600];

/** @type {(name: string, bins: number[], most: number) => Element[]} */
function activityStrip(name, bins, most) {
  const bars = bins.map((count, i) => {
    const height = (24 * Math.log1p(count)) / Math.log1p(most);
    return count > 0 && svg('rect', { x: `${(100 * i) / BINS}%`, width: `${80 / BINS}%`, y: 25 - height, height });
  });
  return [html('span', {}, theirs(name)),
    svg('svg', { class: 'strip', 'aria-hidden': 'true' }, svg('line', { class: 'grid', x2: '100%', y1: 25.5, y2: 25.5 }), bars),
    html('span', { class: 'share soft' }, plural(bins.reduce((sum, count) => sum + count), 'item'))];
}

/** @param {Batch[]} batches */
function stripsCard(batches) {
  const nowS = Date.now() / 1000;
  const ageOf = (batch) => Math.max(0, nowS - batch.wall_us / 1e6);
  const oldest = Math.max(...batches.map(ageOf));
  const span = SPANS_S.find((seconds) => oldest < seconds) ?? DAY_S * (1 + Math.floor(oldest / DAY_S));
  const bins = group.status.lanes.map((lane) => {
    const counts = new Array(BINS).fill(0);
    for (const batch of batches) if (batch.member === lane.member) counts[BINS - 1 - Math.floor((BINS * ageOf(batch)) / span)] += batch.items;
    return counts;
  });
  const most = Math.max(1, ...bins.flat());
  return card('strips', 'Evidence over time', hint(`Items in each member’s latest batches, by its own clock, on a logarithmic scale up to ${figure(most)}.`),
    html('div', { class: 'bars' }, group.status.lanes.map((lane, row) => activityStrip(nameOf(lane), bins[row], most)),
      html('span'), html('div', { class: 'spread hint' }, html('span', {}, `${durationOf(span)} ago`), html('span', {}, 'now'))));
}

const changesCard = () => card('changes', 'Since you opened this page', group.changes.length === 0 && hint('Nothing to report yet.'),
  group.changes.map(({ ms, about, says }) => html('div', { class: 'spread' },
    html('p', {}, html('strong', {}, theirs(about)), ' ', theirs(says)), html('span', { class: 'when' }, timeOf(ms)))));

/** @returns {import('./app.js').View} */
export function activityView() {
  const [strips, changes] = [html('div'), html('div')];
  const causal = causalCard();
  /** @type {Batch[]} */
  let batches = [];
  return {
    element: html('div', { class: 'stack' }, html('h1', {}, 'Activity'), strips, causal.element, changes),
    title: () => 'Activity',
    async load() {
      batches = readBatches(await readAll('/v1/lanes', 'lanes'));
    },
    draw() {
      render(strips, batches.length > 0 ? stripsCard(batches) : hint('No member has sent anything yet.'));
      causal.draw(batches);
      render(changes, changesCard());
    },
  };
}
