// A topic of series: the current values, and the latest rounds of one as a chart.
import { chart } from './chart.js';
import { card, folded, hint, html, render, svg, table, theirs } from './dom.js';
import { timeOf } from './format.js';
import { want } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';

const readRounds = is.object({
  unit: is.maybe(is.text), straying: is.straying,
  rounds: is.listOf(is.object({
    question: is.questionId, subject: is.text, time: is.time, status: is.status, value: is.decimal, low: is.maybe(is.decimal), high: is.maybe(is.decimal), tolerance: is.decimal,
  }), is.PAGE_MAX),
});
/** @typedef {ReturnType<typeof readRounds>['rounds']} Rounds */

const ROUNDS_SHOWN = 240;
const ROUND_COLUMNS = ['Round', 'Value', 'Range', 'Status'];

/** @param {Rounds[0]} round */
const roundRow = ({ question, time, value, low, high, status }) =>
  [html('a', { href: `#/questions/${question}` }, timeOf(Date.parse(time))), value, low === null ? '–' : `${low} to ${high}`, status];

/** Each round is a bar from low to high, with a dot if it is decided. Wild ranges are cut at the edge. @type {(rounds: Rounds, period: number) => HTMLElement} */
function seriesChart(rounds, period) {
  const decided = rounds.filter(({ status }) => status === 'decided');
  const ends = (decided.length > 0 ? decided : rounds).flatMap(({ value, tolerance }) => [Number(value) - Number(tolerance), Number(value) + Number(tolerance)]);
  const [least, most] = [Math.min(...ends), Math.max(...ends)];
  const times = rounds.map(({ time }) => Date.parse(time));
  const width = (100000 * period) / (times.at(-1) - times[0] + 1000 * period);
  const y = (value) => Math.min(100, Math.max(0, (100 * (most - value)) / (most - least)));
  const ticks = [most, (most + least) / 2, least].map((tick) => tick.toFixed(rounds[0].value.split('.')[1]?.length));
  const axes = { label: 'Chart of the figures in the table below', ticks, times: [times[0], (times[0] + times.at(-1)) / 2, times.at(-1)].map(timeOf) };
  return chart(axes, rounds.map(({ value, low, high, status }, i) => {
    const x = (width * (times[i] - times[0])) / (1000 * period);
    const top = y(high ?? most);
    return svg('g', { class: `line-0 ${status}` }, svg('rect', { x: `${x}%`, width: `${width}%`, y: `${top}%`, height: `${Math.max(1, y(low ?? least) - top)}%` }),
      status === 'decided' && svg('circle', { cx: `${x + width / 2}%`, cy: `${y(value)}%`, r: 2 }));
  }));
}

/** @type {(title: string, newestFirst: Rounds, period: number) => HTMLElement} */
const seriesCard = (title, newestFirst, period) => card('series', 'Latest rounds',
  hint(theirs(title), '. A bar holds the value of the honest members alone; one without a dot is undecided.'),
  seriesChart([...newestFirst].reverse(), period), folded('Show as a table', table(ROUND_COLUMNS, newestFirst.map(roundRow))));

/** The current value of each series, and the chart of one. @param {string} name */
export function seriesCards(name) {
  const element = html('div', { class: 'stack' });
  let chosen = null;
  const choose = (subject) => html('button', { type: 'button', onclick: () => {
    chosen = subject;
    want('refresh');
  } }, theirs(subject));
  /** @param {number} period */
  async function load(period) {
    const { unit, straying, rounds: current } = readRounds(await readJson(`/v1/topics/${name}/current`));
    const subject = chosen ?? current[0]?.subject;
    const { rounds } = subject ? readRounds(await readJson(`/v1/topics/${name}/rounds?order=newest&limit=${ROUNDS_SHOWN}&subject=${encodeURIComponent(subject)}`)) : { rounds: [] };
    render(element, straying.map((one) => html('p', { class: 'notice warn' }, html('strong', {}, theirs(one.name ?? '?')),
      ` was off by more than the tolerance in ${one.missed} of its last ${one.rounds} rounds of `, theirs(one.subject), '.')),
    rounds.length > 0 && seriesCard(unit ? `${subject}, in ${unit}` : subject, rounds, period),
    card('current', 'Current values', subject ? table(['Series', ...ROUND_COLUMNS], current.map((one) => [choose(one.subject), ...roundRow(one)])) : hint('No round is sealed yet.')));
  }
  return { element, load };
}
