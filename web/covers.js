// What a list says about a subject when its entries cover others (docs/clients/formats.md, "The search for a subject").

/** @typedef {'free' | 'listed' | 'disputed'} Place */
/** @typedef {{subject: string, place: Place, isFree: boolean, below: {place: Place} | null}} Entry */
/** @typedef {{place: Place, entry: Entry | null}} Nearest */
/** @typedef {(subject: string) => Promise<Entry | null>} Lookup */

const SUBJECT_BYTES_MAX = 400;
/** @type {Nearest} */
const NOTHING = { place: 'free', entry: null };

const isName = (text) => text.length <= 253 && /^([a-z0-9_-]+\.)+[a-z0-9_-]+$/.test(text) && !/\.[0-9]+$/.test(text);
const afterScheme = (text) => /^https?:\/\/(.+)$/s.exec(text)?.[1];

const IPV4 = { parts: 4, partBits: 8, leastBits: 10, spell: (parts) => parts.join('.') };
const IPV6 = { parts: 8, partBits: 16, leastBits: 20, spell: (parts) =>
  new URL(`http://[${parts.map((part) => part.toString(16)).join(':')}]`).hostname.slice(1, -1) };

function spellNetwork({ family, parts, bits }) {
  const hidden = (i) => Math.min(Math.max((i + 1) * family.partBits - bits, 0), family.partBits);
  const address = family.spell(parts.map((part, i) => (part >> hidden(i)) << hidden(i)));
  return bits === family.parts * family.partBits ? address : `${address}/${bits}`;
}

/** Reads loosely; the text is canonical if spelling it again gives the same. */
function networkOf(text) {
  const [, address, length] = /^([0-9a-f:.]+)(?:\/([0-9]+))?$/.exec(text) ?? [];
  if (!address) return null;
  const family = address.includes(':') ? IPV6 : IPV4;
  const [head, tail = []] = address.split('::').map((half) => (half.match(/[^:.]+/g) ?? []).map((part) => parseInt(part, family === IPV6 ? 16 : 10)));
  const parts = [...head, ...Array(Math.max(family.parts - head.length - tail.length, 0)).fill(0), ...tail];
  const width = family.parts * family.partBits;
  const network = { family, parts, bits: Number(length ?? width) };
  const fits = parts.length === family.parts && parts.every((part) => part < 2 ** family.partBits) && network.bits >= family.leastBits && network.bits <= width;
  return fits && spellNetwork(network) === text ? network : null;
}

/** Whether it is an address, a network, a name or a URL as lists spell them, so that covers apply. @param {string} subject */
export const canBeCovered = (subject) => Boolean(afterScheme(subject) ?? (isName(subject) || networkOf(subject)));

/** All subjects that contain it, nearest first. @param {string} subject @returns {string[]} */
function subjectsAbove(subject) {
  const network = networkOf(subject);
  if (network)
    return Array.from({ length: network.bits - network.family.leastBits }, (_, i) => spellNetwork({ ...network, bits: network.bits - 1 - i }));
  return isName(subject) ? subject.split('.').slice(1, -1).map((_, i) => subject.split('.').slice(i + 1).join('.')) : [];
}

/** @type {(entry: Entry | null) => Nearest} */
const byItself = (entry) => (entry ? { place: entry.place, entry } : NOTHING);

/** A network speaks for all within it, but a name only if it says so. @type {(subject: string, lookup: Lookup) => Promise<Nearest>} */
async function nearestAbove(subject, lookup) {
  for (const above of subjectsAbove(subject)) {
    const entry = await lookup(above);
    if (entry && !isName(subject)) return byItself(entry);
    if (entry?.below) return { place: entry.below.place, entry };
  }
  return NOTHING;
}

/** A URL stands like a name below its host, but no better than the host itself. @type {(url: string, lookup: Lookup) => Promise<Nearest>} */
async function nearestByHost(url, lookup) {
  const [authority] = afterScheme(url).split(/[/?#]/, 1);
  const [name] = authority.split(':', 1);
  if (authority.includes('@') || !isName(name)) return NOTHING;
  const host = await lookup(name);
  if (host?.place === 'free') return byItself(host);
  const cover = host?.below ? { place: host.below.place, entry: host } : await nearestAbove(name, lookup);
  return host?.place === 'disputed' && cover.place === 'listed' ? byItself(host) : cover;
}

/** No URL is cut out of a listed domain. @type {(url: string, own: Entry | null, lookup: Lookup) => Promise<Nearest>} */
async function nearestOfUrl(url, own, lookup) {
  const twin = `${url.startsWith('https') ? 'http' : 'https'}://${afterScheme(url)}`;
  const entry = own ?? (new TextEncoder().encode(twin).length <= SUBJECT_BYTES_MAX ? await lookup(twin) : null);
  if (entry?.place === 'listed') return byItself(entry);
  const cover = await nearestByHost(url, lookup);
  return cover.place === 'listed' || !entry ? cover : byItself(entry);
}

/** The entry that decides, and how; hasOwn: the subject itself has a verdict or a dispute. Lookups come in a fixed order.
 *  @type {(subject: string, hasCovers: boolean, lookup: Lookup) => Promise<Nearest & {hasOwn: boolean}>} */
export async function nearestEntry(subject, hasCovers, lookup) {
  const own = await lookup(subject);
  const hasOwn = own !== null && !own.isFree;
  if (hasCovers && afterScheme(subject)) return { ...await nearestOfUrl(subject, own, lookup), hasOwn };
  return { ...(own || !hasCovers ? byItself(own) : await nearestAbove(subject, lookup)), hasOwn };
}
