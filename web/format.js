// Numbers, times and sentences as people read them.

const grouped = new Intl.NumberFormat('en');
const rough = new Intl.NumberFormat('en', { maximumSignificantDigits: 2 });
const clock = new Intl.DateTimeFormat(undefined, { timeStyle: 'medium' });
const calendar = new Intl.DateTimeFormat(undefined, { dateStyle: 'medium', timeStyle: 'medium' });
const DATE_MS_MAX = 8.64e15;
const ROUNDED_NATS = 1e-8; // Logarithms arrive with nine decimals.

/** @param {number} ratio */
function roundedDown(ratio) {
  const step = ratio < 10 ? 0.1 : ratio < 1000 ? 1 : 10 ** (Math.floor(Math.log10(ratio)) - 1);
  return Math.floor(ratio / step) * step;
}

/** @param {number} count */
export const figure = (count) => grouped.format(count);

/** @type {(count: number, one: string, many?: string) => string} */
export const plural = (count, one, many = `${one}s`) => `${figure(count)} ${count === 1 ? one : many}`;

/** Each key of a member numbers its batches from a multiple of 2^32. @param {number} seq */
export const batchNumber = (seq) => figure(seq % 2 ** 32);

/** Rounds down, but shows that there is something. @type {(part: number, whole: number) => string} */
export const percent = (part, whole) => (part > 0 && 100 * part < whole ? '<1%' : `${Math.floor(100 * part / Math.max(1, whole))}%`);

/** Never rounds up to a certainty. @param {number} share */
export function probability(share) {
  if (share < 0.001) return '<0.1%';
  return share > 0.999 ? '>99.9%' : `${(100 * share).toFixed(1)}%`;
}

/** @param {number} nats a log-likelihood ratio, at least 0 */
export function odds(nats) {
  const ratio = Math.exp(nats);
  if (ratio < 1.05) return 'a hair';
  return ratio > 1e6 ? 'over a million to 1' : `${rough.format(ratio)} to 1`;
}

/** Rounds down, so that a lead never reads as if it were enough. @param {number} nats at least 0 */
export function leadOdds(nats) {
  const ratio = Math.exp(nats + ROUNDED_NATS);
  if (ratio < 1.1) return 'a hair';
  return ratio > 1e6 ? odds(nats) : `${(ratio < 1000 ? grouped : rough).format(roundedDown(ratio))} to 1`;
}

/** Leaves out today's date. A member may claim any time, even one that no calendar has. @param {number} ms */
export function timeOf(ms) {
  if (Math.abs(ms) > DATE_MS_MAX) return 'an impossible time';
  return (new Date(ms).toDateString() === new Date().toDateString() ? clock : calendar).format(ms);
}

const relative = new Intl.RelativeTimeFormat('en', { style: 'narrow' });

const UNITS = Object.entries({ day: 86400, hour: 3600, minute: 60, second: 1 });

/** @param {number} us */
export function ageOf(us) {
  const seconds = Date.now() / 1000 - us / 1e6;
  const [name, size] = UNITS.find(([, unit]) => seconds >= unit) ?? [];
  return size > 1 ? relative.format(-Math.floor(seconds / size), /** @type {'day'} */ (name)) : 'just now';
}

/** In the largest unit that is exact. @param {number} seconds */
export function durationOf(seconds) {
  const [name, size] = UNITS.find(([, unit]) => seconds % unit === 0) ?? UNITS.at(-1);
  return plural(seconds / size, name);
}

/** Turns a message from the API into a sentence. @param {string} text */
export const sentence = (text) => `${text.replace(/^[a-z](?=[a-z']*[ :,;])/, (first) => first.toUpperCase()).replace(/\.$/, '')}.`;

/** @type {(topic: string, subject: string) => string} */
export const whyAddress = (topic, subject) => `#/topics/${topic}?subject=${encodeURIComponent(subject)}`;

/** @type {(topic: string, standing: string, text?: string) => string} */
export const entriesAddress = (topic, standing, text) => `#/topics/${topic}/entries?standing=${standing}${text ? `&text=${encodeURIComponent(text)}` : ''}`;
