// A track record over time: the right, wrong and undecided questions of each hypothesis, and each member's reputation. These are the
// plots of src/engine/verify/figures/track_html.c, with the answers so far as their time.
import { chart } from './chart.js';
import { bar, html, svg, table, theirs } from './dom.js';
import { figure, plural, timeOf } from './format.js';

/** @import { TrackRecord } from './record.js' */

/** From the bottom of a bar up. */
const PARTS = /** @type {const} */ (['wrong', 'right', 'undecided']);
const FIRST_REPUTATION = 0.25;

/** A correction takes a question out of the earlier counts too. @type {(record: TrackRecord, i: number, part: typeof PARTS[number], h: number) => number} */
const countAt = ({ history }, i, part, h) => (i < 0 ? 0 : Math.min(...history.slice(i).map((point) => point[part][h])));

/** What was added between each two points. @type {(record: TrackRecord, h: number) => Record<string, number>[]} */
const stretchesOf = (record, h) => record.history.map((point, i) => ({
  from: record.history[i - 1]?.answers ?? 0, to: point.answers,
  ...Object.fromEntries(PARTS.map((part) => [part, countAt(record, i, part, h) - countAt(record, i - 1, part, h)])),
}));

/** @type {(stretch: Record<string, number>, answers: number, most: number) => SVGElement} */
function stackOf(stretch, answers, most) {
  const { from, to, right, wrong, undecided } = stretch;
  const heights = PARTS.map((part) => (100 * stretch[part]) / most);
  return svg('g', {}, svg('title', {}, `Answers ${figure(from + 1)} to ${figure(to)}: ${figure(right)} right, ${figure(wrong)} wrong, ${figure(undecided)} undecided`),
    PARTS.map((part, i) => heights[i] > 0 && svg('rect', { class: `solid fate-${part}`, x: `${(100 * from) / answers}%`, width: `${(90 * Math.max(0, to - from)) / answers}%`,
      y: `${100 - heights.slice(0, i + 1).reduce((a, b) => a + b)}%`, height: `${heights[i]}%` })));
}

/** The hypothesis has had an answer. @type {(record: TrackRecord, h: number) => HTMLElement[]} */
export function fatesChart(record, h) {
  const [stretches, counts, answers] = [stretchesOf(record, h), record.hypotheses[h], Math.max(1, record.answers)];
  const most = 2 * Math.ceil(Math.max(1, ...stretches.map(({ right, wrong, undecided }) => right + wrong + undecided)) / 2);
  const keys = PARTS.map((part) => `${figure(counts[part])} ${part}`);
  return [chart({
    label: `The questions that were ${counts.name}, over time: ${keys.join(', ')}.`, ticks: [most, most / 2, 0].map(figure),
    times: [timeOf(Date.parse(record.since.time)), `${plural(record.answers, 'answer')} by now`],
  }, stretches.map((stretch) => stackOf(stretch, answers, most))),
  html('p', { class: 'actions hint' }, PARTS.map((part, i) => html('span', {}, html('i', { class: `swatch fate-${part}` }), keys[i])))];
}

/** @type {(record: TrackRecord, m: number) => SVGElement} */
const reputationLine = ({ history, answers }, m) => svg('svg', { class: 'spark', viewBox: '0 0 100 100', preserveAspectRatio: 'none', 'aria-hidden': 'true' },
  svg('path', { d: `M0,${100 - 100 * FIRST_REPUTATION}${history.map((point) =>
    `L${answers > 0 ? (100 * point.answers) / answers : 100},${100 - 100 * point.reputations[m]}`).join('')}` }));

/** @param {TrackRecord} record */
export const reputationsTable = (record) => table(['Member', 'Reputation', 'Over the answers'], record.members.map(({ name, reputation }, m) =>
  [theirs(name), html('span', { class: 'meter' }, bar(reputation, 'decided'), reputation.toFixed(2)), reputationLine(record, m)]));
