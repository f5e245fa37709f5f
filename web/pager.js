// Searching a table, and turning its pages by the member's cursors.
import { button, html } from './dom.js';
import { input } from './form.js';
import { figure, plural } from './format.js';

export const PAGE_ROWS = 25;

/** Leaves out the names that have no value. @param {Record<string, string | number>} values */
export const queryOf = (values) => Object.entries(values).filter(([, value]) => value).map(([key, value]) => `${key}=${encodeURIComponent(value)}`).join('&');

/** `cursors` lead to each page after the first.
 *  @type {(page: {matched: number, offset: number, next: string | null}, rows: number, noun: string, cursors: string[],
 *    change: (change: {cursors: string[]}) => void) => import('./dom.js').Child} */
export function pager({ matched, offset, next }, rows, noun, cursors, change) {
  const turn = (label, to) => button(label, () => {
    change({ cursors: to });
    scrollTo(0, 0);
  }, { disabled: !to });
  const isPaged = next !== null || cursors.length > 0;
  return [html('p', { class: 'hint', role: 'status' }, isPaged && rows > 0 && `${figure(offset + 1)}–${figure(offset + rows)} of `, plural(matched, noun)),
    isPaged && html('p', { class: 'actions' }, turn('First', cursors.length > 0 && []), turn('Previous', cursors.length > 0 && cursors.slice(0, -1)),
      turn('Next', next && [...cursors, next]))];
}

const TYPING_MS = 200;

/** Reports its text once the typing pauses.
 *  @type {(value: string, maxlength: number, placeholder: string, label: string, change: (change: {text: string}) => void) => HTMLElement} */
export function searchField(value, maxlength, placeholder, label, change) {
  let typing = 0;
  const search = input('text', { type: 'search', value, maxlength, placeholder, 'aria-label': label });
  search.oninput = () => {
    clearTimeout(typing);
    typing = setTimeout(() => search.isConnected && change({ text: search.value.trim() }), TYPING_MS);
  };
  return search;
}
