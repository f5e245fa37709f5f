// A list's size over time. The member keeps only what was added and dropped, so the size is worked out backwards from today's.
import { chart, spanCard, SPANS } from './chart.js';
import { hint, svg } from './dom.js';
import { figure } from './format.js';
import { want } from './group.js';

/** @import { Moves } from './lately.js' */

/** The smallest round and even number that is no less. @param {number} count */
const roundUp = (count) => [1, 2, 4, 6, 8, 10].map((step) => step * 10 ** Math.floor(Math.log10(count))).find((one) => one >= count);

/** Now, and at the start of each span as far back as the moves are known. @type {(moves: Moves, unit: string, listed: number) => number[]} */
function sizesOf({ added, dropped, since_us: sinceUs }, unit, listed) {
  const known = Math.max(1, Math.ceil((Date.now() - sinceUs / 1000) / SPANS[unit].ms));
  const sizes = [listed];
  added[unit].slice(0, known).forEach((count, i) => sizes.push(Math.max(0, sizes[i] - count + (dropped[unit][i] ?? 0))));
  return sizes;
}

/** @type {(moves: Moves, unit: string, listed: number) => HTMLElement} */
function sizeChart(moves, unit, listed) {
  const sizes = sizesOf(moves, unit, listed);
  const [spans, most] = [Math.max(1, moves.added[unit].length), roundUp(Math.max(2, ...sizes))];
  const places = sizes.map((size, i) => [100 - (100 * i) / spans, 100 - (100 * size) / most]);
  const change = (i) => (i + 1 < sizes.length ? `, after +${figure(moves.added[unit][i])} and −${figure(moves.dropped[unit][i] ?? 0)}` : '');
  return chart({
    label: `The list’s size now, and going back by ${unit}: ${sizes.join(', ')}.`,
    ticks: [most, most / 2, 0].map(figure), times: [`${spans} ${unit} ago`, `${spans / 2} ${unit} ago`, 'now'],
  }, svg('g', { class: 'line-0' },
    svg('svg', { viewBox: '0 0 100 100', preserveAspectRatio: 'none' },
      svg('polygon', { points: [[100, 100], ...places, [places.at(-1)[0], 100]].join(' ') }), svg('path', { d: `M${places.join('L')}` })),
    places.map(([x, y], i) => svg('circle', { cx: `${x}%`, cy: `${y}%`, r: i === 0 ? 4 : 2 }, svg('title', {}, `${figure(sizes[i])} listed${change(i)}`)))));
}

/** It opens on hours while the list is younger than a day. @returns {(moves: Moves, listed: number) => HTMLElement} */
export function growthCard() {
  let chosen = '';
  return (moves, listed) => {
    const unit = chosen || (sizesOf(moves, 'days', listed).slice(1).some(Boolean) ? 'days' : 'hours');
    const choose = (one) => {
      chosen = one;
      want('redraw');
    };
    return spanCard('growth', 'Size of the list', unit, choose, sizeChart(moves, unit, listed), listed === 0 && hint('Nothing is listed now.'));
  };
}
