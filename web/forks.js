// The keys of a past epoch can sign a second history, and each of its certificates is valid by itself. So the page keeps the
// history that it knows, and compares (docs/clients/formats.md, "Histories").
import { followHandover, readStatement, Refusal } from './verify.js';

/** @typedef {{firstEpoch: bigint, handovers: string[], note: string}} History handovers are in base64; nothing is verified */

/** That of a certificate, or of lines of handovers. @param {string} text @returns {History} */
export function historyOf(text) {
  const end = text.indexOf('\n\n');
  const head = `\n${end < 0 ? text : text.slice(0, end)}`;
  return {
    firstEpoch: BigInt(/\nfirst-epoch (\d{1,20})/.exec(head)?.[1] ?? 0),
    handovers: [...head.matchAll(/\nhandover ([^\n]+)/g)].map((match) => match[1]),
    note: end < 0 ? '' : text.slice(end + 2),
  };
}

/** @param {string[]} handovers */
export const linesOf = (handovers) => handovers.map((one) => `handover ${one}\n`).join('');

/** @param {Uint8Array} bytes */
export const toBase64 = (bytes) => btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''));

/** Those that end this epoch and later ones. @type {(history: History, epoch: bigint) => string[]} */
export const handoversFrom = ({ firstEpoch, handovers }, epoch) => handovers.slice(Number(epoch - firstEpoch));

/** The roster to which they lead; throws a Refusal. @type {(handovers: string[], roster: any, chain: string) => Promise<any>} */
export async function rosterBehind(handovers, roster, chain) {
  let newest = roster;
  for (const handover of handovers) newest = await followHandover(handover, newest, chain);
  return newest;
}

/** @type {(a: any, b: any) => boolean} */
const contradict = (a, b) => (a.height === b.height ? a.root !== b.root : (a.height < b.height ? a : b).isEnd);

/** The proof that the two fork, or null. `ours` begins with the roster `first`.
 *  @type {(ours: History, theirs: History, first: any, chain: string) => Promise<string | null>} */
export async function forkOf(ours, theirs, first, chain) {
  const both = [ours, theirs];
  let roster = first;
  for (let epoch = theirs.firstEpoch > first.epoch ? theirs.firstEpoch : first.epoch; ; epoch++) {
    const ends = both.map(({ firstEpoch, handovers }) => handovers[Number(epoch - firstEpoch)]);
    try {
      const [a, b] = both.map(({ note }, i) => readStatement(ends[i], note, chain));
      if (contradict(a, b)) {
        const shared = ours.handovers.slice(0, Number(epoch - first.epoch));
        roster = await rosterBehind(shared.slice(Number(roster.epoch - first.epoch)), roster, chain);
        const notes = [await a.verify(roster), await b.verify(roster)];
        const lines = ends.map((end, i) => (end ? `end ${end}\n` : `note ${toBase64(new TextEncoder().encode(notes[i]))}\n`));
        return `credimus/fork/1\nfirst-epoch ${first.epoch}\n${linesOf(shared)}${lines.join('')}`;
      }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
    }
    if (!ends.every(Boolean)) return null;
  }
}
