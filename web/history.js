// A belief or a series over time: a chart, and the same figures as a table.
import { amount } from './belief.js';
import { card, folded, hint, html, svg, table, theirs } from './dom.js';
import { probability, timeOf } from './format.js';

/** @import { Point, Question, Rounds } from './model.js' */
/** @typedef {object} Plot
 *  @property {string[]} ticks labels of the vertical axis, top first
 *  @property {{name: import('./dom.js').Child, levels: (number | null)[], labels: string[]}[]} lines levels run from 0 to 1 */

const LINES_MAX = 4;

/** @type {(question: Question, points: Point[]) => Plot} */
function probabilityPlot({ hypotheses, posterior }, points) {
  const leaders = [...hypotheses.keys()].sort((a, b) => posterior[b] - posterior[a]).slice(0, hypotheses.length === 2 ? 1 : LINES_MAX);
  const lines = leaders.map((i) => {
    const levels = points.map((point) => point.posterior[i] ?? 0);
    return { name: theirs(hypotheses[i]), levels, labels: levels.map(probability) };
  });
  return { ticks: ['100%', '50%', '0%'], lines };
}

/** @type {(question: Question, points: Point[]) => Plot} */
function numberPlot(question, points) {
  const { tolerance, unit } = question.number;
  const values = points.filter(({ value }) => value !== null).map(({ value }) => Number(value));
  const low = Math.min(...values) - Number(tolerance);
  const high = Math.max(...values) + Number(tolerance);
  const levels = points.map(({ value }) => (value === null ? null : (Number(value) - low) / (high - low)));
  return {
    ticks: [high, (high + low) / 2, low].map((tick) => tick.toFixed(tolerance.split('.')[1]?.length)),
    lines: [{ name: amount(question, unit ? 'Value in' : 'Value'), levels, labels: points.map(({ value }) => value ?? '–') }],
  };
}

/** Each level holds until the next point; the line breaks where there is none. @type {(xs: number[], ys: (number | null)[]) => string} */
const stepPath = (xs, ys) => ys.map((y, i) =>
  (y === null ? '' : `${i > 0 && ys[i - 1] !== null ? 'L' : 'M'}${xs[i]} ${y}H${xs[i + 1] ?? 100}`)).join('');

/** @param {Point} point */
const pointTime = ({ time_us: us }) => (us === null ? 'Latest' : timeOf(us / 1000));

/** @type {(ticks: string[], drawn: import('./dom.js').Child, times: string[]) => HTMLElement} */
const chartFrame = (ticks, drawn, times) => html('div', { class: 'chart', role: 'img', 'aria-label': 'Chart of the figures in the table below' },
  html('div', { class: 'ticks' }, ticks.map((tick) => html('span', {}, tick))),
  svg('svg', {}, ['0%', '50%', '100%'].map((y) => svg('line', { class: 'grid', x2: '100%', y1: y, y2: y })), drawn),
  html('div', { class: 'spread' }, times.map((time) => html('span', {}, time))));

/** @type {(plot: Plot, points: Point[]) => HTMLElement} */
function historyChart({ ticks, lines }, points) {
  const times = points.map((point) => point.time_us ?? 1000 * Date.now());
  const xs = times.map((us) => (96 * (us - times[0])) / (times.at(-1) - times[0] || 1));
  const drawn = lines.map(({ levels, labels }, line) => {
    const ys = levels.map((level) => (level === null ? null : 100 - 100 * level));
    return svg('g', { class: `line-${line}` },
      svg('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none' }, svg('path', { d: stepPath(xs, ys) })),
      ys.map((y, i) => y !== null && svg('circle', { cx: `${xs[i]}%`, cy: `${y}%`, r: points.length > 60 ? 1 : 3 },
        svg('title', {}, `${pointTime(points[i])}: ${labels[i]}`))));
  });
  return chartFrame(ticks, drawn.reverse(), [points[0], points.at(-1)].map(pointTime));
}

/** Shows nothing until some evidence has counted. @type {(question: Question, points: Point[]) => HTMLElement | null} */
export function historyCard(question, points) {
  if (!points.some(({ value, contributors }) => (question.number ? value !== null : contributors > 0))) return null;
  const plot = (question.number ? numberPlot : probabilityPlot)(question, points);
  const rows = points.map((point, i) => [pointTime(point), plot.lines[0].labels[i], `${point.contributors}`, `${point.flip_margin}`, point.status]);
  return card('history', 'Belief over time',
    hint(plot.lines.map(({ name }, line) => html('span', { class: `key line-${line}` }, name))), historyChart(plot, points),
    folded('Show as a table', table(['When', question.number ? 'Value' : 'Current leader', 'Contributors', 'Liars to flip', 'Status'], rows.reverse())));
}

export const ROUND_COLUMNS = ['Round', 'Value', 'Range', 'Status'];

/** @param {Rounds[0]} round */
export const roundRow = ({ question, time, value, low, high, status }) =>
  [html('a', { href: `#/questions/${question}` }, timeOf(Date.parse(time))), value, low === null ? '–' : `${low} to ${high}`, status];

/** Each round is a bar from low to high, with a dot if it is decided. Wild ranges are cut at the edge. @type {(rounds: Rounds, period: number) => HTMLElement} */
function seriesChart(rounds, period) {
  const decided = rounds.filter(({ status }) => status === 'decided');
  const ends = (decided.length > 0 ? decided : rounds).flatMap(({ value, tolerance }) => [Number(value) - Number(tolerance), Number(value) + Number(tolerance)]);
  const [least, most] = [Math.min(...ends), Math.max(...ends)];
  const times = rounds.map(({ time }) => Date.parse(time));
  const width = (100000 * period) / (times.at(-1) - times[0] + 1000 * period);
  const y = (value) => Math.min(100, Math.max(0, (100 * (most - value)) / (most - least)));
  return chartFrame([most, (most + least) / 2, least].map((tick) => tick.toFixed(rounds[0].value.split('.')[1]?.length)), rounds.map(({ value, low, high, status }, i) => {
    const x = (width * (times[i] - times[0])) / (1000 * period);
    const top = y(high ?? most);
    return svg('g', { class: `line-0 ${status}` }, svg('rect', { x: `${x}%`, width: `${width}%`, y: `${top}%`, height: `${Math.max(1, y(low ?? least) - top)}%` }),
      status === 'decided' && svg('circle', { cx: `${x + width / 2}%`, cy: `${y(value)}%`, r: 2 }));
  }), [times[0], times.at(-1)].map(timeOf));
}

/** @type {(title: string, newestFirst: Rounds, period: number) => HTMLElement} */
export const seriesCard = (title, newestFirst, period) => card('series', 'Latest rounds',
  hint(theirs(title), '. A bar holds the value of the honest members alone; one without a dot is undecided.'),
  seriesChart([...newestFirst].reverse(), period), folded('Show as a table', table(ROUND_COLUMNS, newestFirst.map(roundRow))));
