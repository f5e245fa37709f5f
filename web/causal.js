// The causal diagram: one row per member, and each batch to the right of everything its author had seen.
import { card, hint, html, render, svg, theirList, theirs } from './dom.js';
import { batchNumber, plural, timeOf } from './format.js';
import { group, nameOf, want } from './group.js';

/** @import { Batch } from './activity.js' */
/** @typedef {Batch & {row: number, column: number, before: Dot[]}} Dot */

const COLUMNS_MAX = 28;
const COLUMN_PX = 32;
const ROW_PX = 34;
const MOVES = { ArrowLeft: [0, -1], ArrowRight: [0, 1], ArrowUp: [-1, 0], ArrowDown: [1, 0] };

/** @param {{member: number, seq: number}} batch */
const batchKey = ({ member, seq }) => `${member}:${seq}`;

/** Lays out the newest columns. @param {Batch[]} batches @returns {Dot[]} */
function arrangeDots(batches) {
  const rows = new Map(group.status.lanes.map(({ member }, row) => [member, row]));
  const dots = batches.filter(({ member }) => rows.has(member)).map((batch) => ({ ...batch, row: rows.get(batch.member), column: -1, before: [] }));
  const byKey = new Map(dots.map((dot) => [batchKey(dot), dot]));
  /** @type {(dot: Dot) => number} */
  const place = (dot) => {
    if (dot.column >= 0) return dot.column;
    dot.column = 0; // Set first, so that a forged cycle ends.
    dot.before = [{ member: dot.member, seq: dot.seq - 1 }, ...dot.deps].map((one) => byKey.get(batchKey(one))).filter(Boolean);
    dot.column = 1 + Math.max(-1, ...dot.before.map(place));
    return dot.column;
  };
  const first = Math.max(0, ...dots.map((dot) => place(dot) - COLUMNS_MAX + 1));
  for (const dot of dots) dot.column -= first;
  for (const dot of dots) dot.before = dot.before.filter(({ column }) => column >= 0);
  return dots.filter(({ column }) => column >= 0);
}

/** @type {(dots: Dot[], picked: Dot, onPick: (dot: Dot) => void) => SVGElement} */
function causalDiagram(dots, picked, onPick) {
  const past = new Set([picked]);
  for (const dot of past) dot.before.forEach((earlier) => past.add(earlier));
  const at = ({ column, row }) => [COLUMN_PX * (column + 0.5), ROW_PX * (row + 0.5)];
  const lightOf = (dot) => (dot === picked ? 'lit picked' : past.has(dot) && 'lit');
  const edges = dots.map((dot) => dot.before.map((earlier) => {
    const [x1, y1, x2, y2] = [...at(earlier), ...at(dot)];
    return svg('path', { class: lightOf(dot), d: `M${x1} ${y1}C${x1 + COLUMN_PX / 2} ${y1} ${x2 - COLUMN_PX / 2} ${y2} ${x2} ${y2}` });
  }));
  const circles = dots.map((dot) => {
    const [cx, cy] = at(dot);
    return svg('g', { class: lightOf(dot), onclick: () => onPick(dot) },
      svg('circle', { class: isAccepted(dot) && 'done', cx, cy, r: dot === picked ? 7 : 5 }), svg('circle', { class: 'hit', cx, cy, r: 15 }));
  });
  const width = COLUMN_PX * (1 + Math.max(...dots.map(({ column }) => column)));
  return svg('svg', { width, height: ROW_PX * group.status.lanes.length, 'aria-hidden': 'true' }, edges, circles);
}

/** @param {Dot} dot */
const isAccepted = ({ row, seq }) => seq <= group.status.lanes[row].committed_seq;

/** @param {Dot} dot */
function describeDot(dot) {
  const name = (member) => nameOf(group.status.lanes.find((lane) => lane.member === member) ?? { member, name: 'a former member' });
  return [html('strong', {}, theirs(name(dot.member)), `, batch ${batchNumber(dot.seq)}`),
    `: ${plural(dot.items, 'item')}, signed at ${timeOf(dot.wall_us / 1000)}, ${isAccepted(dot) ? 'accepted' : 'pending'}. Newly seen: `,
    dot.deps.length === 0 ? 'nothing' : theirList(dot.deps.map(({ member, seq }) => `${name(member)} up to batch ${batchNumber(seq)}`)), '.'];
}

/** The next batch along the row, or the nearest in the next row that has any. @type {(dots: Dot[], from: Dot, move: number[]) => Dot} */
function neighbourDot(dots, from, [down, along]) {
  const isThere = ({ row, seq }) => (along === 0 ? Math.sign(row - from.row) === down : row === from.row && seq === from.seq + along);
  const distance = ({ row, column }) => COLUMNS_MAX * Math.abs(row - from.row) + Math.abs(column - from.column);
  return dots.filter(isThere).sort((a, b) => distance(a) - distance(b))[0] ?? from;
}

/** Follows the newest batch until the user picks one. */
export function causalCard() {
  const box = html('div', { class: 'causal', tabindex: 0, role: 'group', 'aria-label': 'Causal diagram' });
  const caption = html('p', { class: 'hint', id: 'picked', 'aria-live': 'polite' });
  const element = card('causal', 'Who had seen what',
    hint('Each dot is a signed batch. Select one, or use the arrow keys, to highlight everything its author had seen.'), box, caption);
  let pickedKey = '';
  const pick = (dot) => {
    pickedKey = batchKey(dot);
    want('redraw');
    box.querySelector('g.picked').scrollIntoView({ block: 'nearest', inline: 'center' });
  };
  /** @param {Batch[]} batches */
  function draw(batches) {
    const dots = arrangeDots(batches).sort((a, b) => b.wall_us - a.wall_us);
    element.hidden = dots.length === 0;
    if (element.hidden) return;
    const picked = dots.find((dot) => batchKey(dot) === pickedKey) ?? dots[0];
    const isAtEnd = box.scrollLeft + box.clientWidth >= box.scrollWidth - 1;
    const names = group.status.lanes.map((lane) => html('li', {}, theirs(nameOf(lane)),
      html('small', { class: 'bad' }, lane.sealed ? ' sealed' : lane.forked && ' forked')));
    render(box, html('div', {}, html('ol', {}, names), causalDiagram(dots, picked, pick)));
    render(caption, describeDot(picked));
    if (isAtEnd) box.scrollLeft = box.scrollWidth;
    box.onkeydown = (event) => {
      if (!MOVES[event.key]) return;
      event.preventDefault();
      pick(neighbourDot(dots, picked, MOVES[event.key]));
    };
  }
  return { element, draw };
}
