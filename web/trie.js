// The hashes of crit-bit tries (docs/clients/formats.md, "Tries").

// WebCrypto is much faster with many digests under way, but each one takes memory.
const AT_ONCE = 512;

/** @param {...ArrayLike<number>} parts */
export function concat(...parts) {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** @param {...ArrayLike<number>} parts */
export const sha256 = async (...parts) => new Uint8Array(await crypto.subtle.digest('SHA-256', concat(...parts)));

const bitOf = (key, bit) => (key[bit >> 3] >> (7 - (bit & 7))) & 1;
const trieNode = (bit, left, right) => sha256([3, bit], left, right);
export const trieLeaf = (key, valueHash) => sha256([2], key, valueHash);

/** The root that a search for `key` began at, if it took `path` and ended at `leaf`. */
export async function trieClimb(key, leaf, path) {
  let root = leaf;
  for (const { bit, sibling } of [...path].reverse())
    root = await (bitOf(key, bit) ? trieNode(bit, sibling, root) : trieNode(bit, root, sibling));
  return root;
}

/** The first bit in which two keys differ; -1 unless the first key is the lower. */
function branchOf(low, high) {
  const at = low.findIndex((byte, i) => byte !== high[i]);
  return at < 0 || low[at] > high[at] ? -1 : 8 * at + Math.clz32(low[at] ^ high[at]) - 24;
}

async function rootOver(leaves) {
  if (leaves.length === 1) return leaves[0].hash;
  const bit = branchOf(leaves[0].key, leaves.at(-1).key);
  const middle = leaves.findIndex(({ key }) => bitOf(key, bit));
  const left = rootOver(leaves.slice(0, middle));
  if (leaves.length > AT_ONCE) await left;
  const right = rootOver(leaves.slice(middle));
  return trieNode(bit, await left, await right);
}

/** The root over lines that are keyed by their first column; null unless the keys ascend strictly.
 *  @param {string[]} lines */
export async function listRoot(lines) {
  const encoder = new TextEncoder();
  const leafOf = async (line) => {
    const key = await sha256(encoder.encode(line.split('\t', 1)[0]));
    return { key, hash: await trieLeaf(key, await sha256(encoder.encode(line))) };
  };
  const leaves = [];
  for (let at = 0; at < lines.length; at += AT_ONCE) leaves.push(...await Promise.all(lines.slice(at, at + AT_ONCE).map(leafOf)));
  if (leaves.some(({ key }, i) => i > 0 && branchOf(leaves[i - 1].key, key) < 0)) return null;
  return leaves.length === 0 ? new Uint8Array(32) : rootOver(leaves);
}
