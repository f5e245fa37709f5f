// A belief over time: a chart, and the same figures as a table.
import { amount, toneOf } from './belief.js';
import { chart } from './chart.js';
import { card, folded, hint, html, svg, table, theirs } from './dom.js';
import { leadOdds, odds, probability, timeOf } from './format.js';

/** @import { Point, Question } from './model.js' */
/** @typedef {object} Plot
 *  @property {string[]} ticks labels of the vertical axis, top first
 *  @property {number[]} marks the levels of the dashed lines
 *  @property {string} [meaning] of those
 *  @property {{name: import('./dom.js').Child, tone?: string, levels: (number | null)[], labels: string[]}[]} lines levels run from 0 to 1 */

const LINES_MAX = 4;

/** @type {(question: Question, points: Point[]) => Plot} */
function probabilityPlot(question, points) {
  const { hypotheses, posterior, terms } = question;
  const isPair = hypotheses.length === 2;
  const ranked = [...hypotheses.keys()].sort((a, b) => posterior[b] - posterior[a]);
  const leaders = isPair && toneOf(question, 0) ? [0] : ranked.slice(0, isPair ? 1 : LINES_MAX);
  const lines = leaders.map((i) => {
    const levels = points.map((point) => point.posterior[i] ?? 0);
    return { name: ['Probability of ', theirs(hypotheses[i])], tone: i === 0 && toneOf(question, i), levels, labels: levels.map(probability) };
  });
  const deciding = terms && 1 / (1 + Math.exp(-terms.decide_at));
  const marks = terms ? [deciding, ...(isPair ? [1 - deciding] : [])] : [];
  return { ticks: ['100%', '75%', '50%', '25%', '0%'], lines, marks, meaning: terms && `The lead that decides: ${odds(terms.decide_at)}` };
}

/** A promise counts questions, and gives no single answer a probability. @type {(question: Question, points: Point[]) => Plot} */
function leadPlot({ hypotheses, top, terms: { decide_at: wanted } }, points) {
  const leads = points.map(({ posterior }) => Math.max(0, Math.log(posterior[top] / (1 - posterior[top])) || 0));
  return {
    ticks: [odds(2 * wanted), odds(wanted), 'none'], marks: [0.5], meaning: `The lead that decides: ${odds(wanted)}`,
    lines: [{ name: ['Lead of ', theirs(hypotheses[top])], levels: leads.map((lead) => Math.min(1, lead / (2 * wanted))), labels: leads.map((lead) => (lead ? leadOdds(lead) : 'none')) }],
  };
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
    marks: [-1, 1].map((side) => (values.at(-1) + side * Number(tolerance) - low) / (high - low)),
    meaning: 'The tolerance around the latest value',
    lines: [{ name: amount(question, unit ? 'Value in' : 'Value'), levels, labels: points.map(({ value }) => value ?? '–') }],
  };
}

/** Each level holds until the next point; the line breaks where there is none. @type {(xs: number[], ys: (number | null)[]) => string} */
const stepPath = (xs, ys) => ys.map((y, i) =>
  (y === null ? '' : `${i > 0 && ys[i - 1] !== null ? 'L' : 'M'}${xs[i]} ${y}H${xs[i + 1] ?? 100}`)).join('');

/** @type {(line: number, tone?: string) => string} */
const lineClass = (line, tone) => `line-${line}${tone ? ' alarming' : ''}`;

/** @param {Point} point */
const pointTime = ({ time_us: us }) => (us === null ? 'Latest' : timeOf(us / 1000));

/** @type {(plot: Plot, points: Point[]) => HTMLElement} */
function historyChart({ ticks, lines, marks }, points) {
  const times = points.map((point) => point.time_us ?? 1000 * Date.now());
  const xs = times.map((us) => (96 * (us - times[0])) / (times.at(-1) - times[0] || 1));
  const drawn = lines.map(({ levels, labels, tone }, line) => {
    const ys = levels.map((level) => (level === null ? null : 100 - 100 * level));
    return svg('g', { class: lineClass(line, tone) },
      svg('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none' }, svg('path', { d: stepPath(xs, ys) })),
      ys.map((y, i) => y !== null && svg('circle', { cx: `${xs[i]}%`, cy: `${y}%`, r: points.length > 60 ? 1 : 3 },
        svg('title', {}, `${pointTime(points[i])}: ${labels[i]}`))));
  });
  const axes = { label: 'Chart of the figures in the table below', ticks, levels: marks, times: [points[0], points.at(-1)].map(pointTime) };
  return chart(axes, drawn.reverse());
}

/** Shows nothing until some evidence has counted. @type {(question: Question, points: Point[]) => HTMLElement | null} */
export function historyCard(question, points) {
  if (!points.some(({ value, contributors }) => (question.number ? value !== null : contributors > 0))) return null;
  const plot = (question.number ? numberPlot : question.promise ? leadPlot : probabilityPlot)(question, points);
  const rows = points.map((point, i) => [pointTime(point), plot.lines[0].labels[i], `${point.contributors}`, `${point.flip_margin}`, point.status]);
  const heads = ['When', question.number ? 'Value' : 'Current leader', 'Contributors', 'Liars to flip', 'Status'];
  if (question.promise) for (const row of [heads, ...rows]) row.splice(3, 1);
  return card('history', 'Belief over time',
    hint(plot.lines.map(({ name, tone }, line) => html('span', { class: `key ${lineClass(line, tone)}` }, name)),
      plot.meaning && html('span', { class: 'key level' }, plot.meaning)),
    historyChart(plot, points),
    folded('Show as a table', table(heads, rows.reverse())));
}
