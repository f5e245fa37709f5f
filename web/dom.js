// Building and updating elements. Invariant: outside text becomes text nodes and attribute values, never markup.

/** @typedef {Node | string | null | false | Children} Child */
/** @typedef {Child[]} Children */

const SVG = 'http://www.w3.org/2000/svg';

/** @type {(children: any[]) => (Node | string)[]} */
const flatten = (children) => children.flat(Infinity).filter(Boolean);

/** @type {<E extends Element>(element: E, attributes: object, children: Children) => E} */
function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined || value === null || value === false) continue;
    if (name.startsWith('on')) element[name] = value;
    else element.setAttribute(name, value === true ? '' : String(value));
  }
  element.append(...flatten(children));
  return element;
}

/** @type {<T extends keyof HTMLElementTagNameMap>(tag: T, attributes?: object, ...children: Children) => HTMLElementTagNameMap[T]} */
export const html = (tag, attributes = {}, ...children) => fill(document.createElement(tag), attributes, children);

/** @type {(tag: string, attributes?: object, ...children: Children) => SVGElement} */
export const svg = (tag, attributes = {}, ...children) => fill(document.createElementNS(SVG, tag), attributes, children);

/** Someone else's text, isolated so that it cannot reorder ours. Direction overrides, which could disguise a name, are made visible.
 *  @param {string} text */
export const theirs = (text) => html('bdi', {}, text.replace(/[\u202d\u202e]/g, '\ufffd'));

/** @param {string[]} texts */
export const theirList = (texts) => texts.map((text, i) => [i > 0 && ', ', theirs(text)]);

/** A member's advice, with its commands as code. On its own machine, they find its directory by themselves. @param {string} text */
export const remedyOf = (text) => text.replace(/ [A-Z]+_DIR\b/g, '').split('`').map((part, i) => (i % 2 ? html('code', {}, part) : theirs(part)));

/** @param {Children} children */
export const hint = (...children) => html('p', { class: 'hint' }, children);

/** @type {(label: string, onclick: () => void, attributes?: object) => HTMLButtonElement} */
export const button = (label, onclick, attributes) => html('button', { type: 'button', onclick, ...attributes }, label);

/** @type {(id: string, title: string, ...children: Children) => HTMLElement} */
export const card = (id, title, ...children) => html('section', { id, class: 'card' }, html('h2', {}, title), children);

/** @type {(label: string, ...children: Children) => HTMLElement} */
export const folded = (label, ...children) => html('details', {}, html('summary', {}, label), children);

/** Leaves out the names that have no value. @param {Record<string, Child>} values */
export const facts = (values) => html('dl', { class: 'facts' }, Object.entries(values).map(([name, value]) =>
  value && html('div', {}, html('dt', {}, name), html('dd', {}, value))));

/** The first cell names its row. @type {(heads: string[], rows: Children[]) => HTMLElement} */
export const table = (heads, rows) => html('table', {},
  html('thead', {}, html('tr', {}, heads.map((head) => html('th', { scope: 'col' }, head)))),
  html('tbody', {}, rows.map(([first, ...rest]) => html('tr', {}, html('th', { scope: 'row' }, first),
    rest.map((cell, i) => html('td', { 'data-head': heads[i + 1] }, cell))))));

/** @type {(id: string) => any} */
export const byId = (id) => document.getElementById(id);

/** @type {(old: any, fresh: any) => void} */
function patchNode(old, fresh) {
  if (old.nodeName !== fresh.nodeName || old.id !== fresh.id) {
    old.replaceWith(fresh);
  } else if (old instanceof Text) {
    if (old.data !== fresh.data) old.data = fresh.data;
  } else {
    for (const name of old.getAttributeNames()) if (name !== 'open' && !fresh.hasAttribute(name)) old.removeAttribute(name);
    for (const { name, value } of fresh.attributes) if (old.getAttribute(name) !== value) old.setAttribute(name, value);
    old.onclick = fresh.onclick;
    patchChildren(old, [...fresh.childNodes]);
  }
}

/** @type {(parent: Element, nodes: Node[]) => void} */
function patchChildren(parent, nodes) {
  const old = [...parent.childNodes];
  nodes.forEach((node, i) => (old[i] ? patchNode(old[i], node) : parent.append(node)));
  old.slice(nodes.length).forEach((node) => node.remove());
}

/** Gives `parent` these children by changing only what differs, so a live update keeps focus, selection and scrolling.
 *  @type {(parent: Element, ...children: Children) => void} */
export function render(parent, ...children) {
  const focused = document.activeElement;
  patchChildren(parent, flatten(children).map((child) => (typeof child === 'string' ? new Text(child) : child)));
  if (!focused.isConnected) byId(focused.id)?.focus({ preventScroll: true });
}

/** @type {(name: string, content: BlobPart) => void} */
export function download(name, content) {
  const url = URL.createObjectURL(new Blob([content], { type: 'application/octet-stream' }));
  html('a', { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 60000);
}

/** @type {(share: number, tone?: string, ...marks: SVGElement[]) => SVGElement} */
export const bar = (share, tone = '', ...marks) => svg('svg', { class: `bar ${tone}`, 'aria-hidden': 'true' },
  svg('rect', { class: 'track', width: '100%', height: '100%', rx: 3 }), svg('rect', { width: `${100 * share}%`, height: '100%', rx: 3 }), marks);
