// The frame that all charts share: both axes, a grid, and labelled levels such as the one that decides.
import { html, svg } from './dom.js';

/** @typedef {object} Axes
 *  @property {string} label what the chart shows, for those who can't see it
 *  @property {string[]} ticks of the vertical axis, top first and evenly spaced
 *  @property {string[]} times of the horizontal one, likewise
 *  @property {number[]} [levels] dashed lines, from 0 at the bottom to 1 */

/** @type {(y: string, kind: string) => SVGElement} */
const across = (y, kind) => svg('line', { class: kind, x2: '100%', y1: y, y2: y });

/** @type {(axes: Axes, drawn: import('./dom.js').Child) => HTMLElement} */
export const chart = ({ label, ticks, times, levels = [] }, drawn) => html('div', { class: 'chart', role: 'img', 'aria-label': label },
  html('div', { class: 'ticks' }, ticks.map((tick) => html('span', {}, tick))),
  svg('svg', {}, ticks.map((_, i) => across(`${(100 * i) / (ticks.length - 1)}%`, 'grid')),
    across('100%', 'axis'), svg('line', { class: 'axis', y2: '100%' }),
    levels.map((level) => across(`${100 - 100 * level}%`, 'level')), drawn),
  html('div', { class: 'times' }, times.map((time) => html('span', {}, time))));
