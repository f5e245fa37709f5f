// The frame that all charts share: both axes, a grid, and labelled levels such as the one that decides.
import { html, svg } from './dom.js';

/** @typedef {object} Axes
 *  @property {string} label what the chart shows, for those who can't see it
 *  @property {string[]} ticks of the vertical axis, top first and evenly spaced
 *  @property {string[]} times of the horizontal one, likewise
 *  @property {number[]} [levels] dashed lines, from 0 at the bottom to 1 */

export const SPANS = { hours: { ms: 3600000, count: 24 }, days: { ms: 86400000, count: 14 } };

/** A card whose chart goes by hours or by days.
 *  @type {(id: string, title: string, unit: string, choose: (unit: string) => void, ...children: import('./dom.js').Children) => HTMLElement} */
export const spanCard = (id, title, unit, choose, ...children) => html('section', { id, class: 'card' },
  html('div', { class: 'spread' }, html('h2', {}, title), html('div', { class: 'filters' }, Object.entries(SPANS).map(([one, { count }]) =>
    html('button', { 'aria-pressed': `${one === unit}`, onclick: () => choose(one) }, `${count} ${one}`)))), children);

/** @type {(y: string, kind: string) => SVGElement} */
const across = (y, kind) => svg('line', { class: kind, x2: '100%', y1: y, y2: y });

/** @type {(axes: Axes, drawn: import('./dom.js').Child) => HTMLElement} */
export const chart = ({ label, ticks, times, levels = [] }, drawn) => html('div', { class: 'chart', role: 'img', 'aria-label': label },
  html('div', { class: 'ticks' }, ticks.map((tick) => html('span', {}, tick))),
  svg('svg', {}, ticks.map((_, i) => across(`${(100 * i) / (ticks.length - 1)}%`, 'grid')),
    across('100%', 'axis'), svg('line', { class: 'axis', y2: '100%' }),
    levels.map((level) => across(`${100 - 100 * level}%`, 'level')), drawn),
  html('div', { class: 'times' }, times.map((time) => html('span', {}, time))));
