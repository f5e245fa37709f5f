// The verifier's steps for the proof of one report (docs/clients/formats.md, "Version 7"). They show that it was sent and logged, but not
// that it counted.
import { concat } from './trie.js';
import { HANDOVER, MEMBERS_MAX, NotChecked, Refusal, UINT_MAX, amount, blob, bytesOf, cborDecode, cborEncode, equal, hash, insist, insistIncluded, int,
  leafHash, listOf, merkleClimb, number, only, orNull, rosterAfter, shown, toHex, topicName, tuple, uint, upTo, verifySignature } from './verify.js';

const SIGNATURE_BYTES = 64;
const ITEM_LIMIT = 50n * 10n ** 9n;
const [SEQ_STRIDE, EPOCH_SHIFT] = [512n, 32n];
const LANE = upTo(BigInt(MEMBERS_MAX - 1));
const PAYLOAD = tuple({
  version: only(1n), member: LANE, seq: number(1n, UINT_MAX), wallUs: uint, prev: hash,
  deps: listOf(tuple({ member: LANE, seq: number(1n, UINT_MAX), hash }), 0, MEMBERS_MAX), root: hash, count: upTo(65536n), bytes: number(1n, 1n << 22n) });
const TELL = {
  kind: only(2n), question: bytesOf(16), observation: shown(128),
  said: (value, name) => (Array.isArray(value) ? listOf(int, 1, 64) : amount)(value, name), content: orNull(hash), observedUs: uint };
const ABOUT = { ...TELL, about: tuple({ topic: topicName, subject: shown(400) }) };
const BALLOT = { ...ABOUT, odds: number(1n, 2n ** 32n - 1n) };
const MARKED = { ...ABOUT, marks: tuple({ reach: upTo(2n), untilUs: upTo(2n ** 60n - 1n), byHand: upTo(1n) }) };

/** A COSE_Sign1 in its one form: the tag, a protected header with the algorithm and the place, no other header, payload and signature. */
function readHeader(bytes) {
  const protectedHeader = bytes.subarray(3, 10);
  const [algorithm, place] = [bytes[5], bytes.subarray(8, 10)];
  insist([0x27, 0x32].includes(algorithm) && equal(bytes.subarray(0, 11), Uint8Array.of(0xd2, 0x84, 0x47, 0xa2, 1, algorithm, 4, 0x42, ...place, 0xa0)),
    'the batch has no header of a member');
  const { payload, signature } = tuple({ payload: blob, signature: bytesOf(SIGNATURE_BYTES) })(cborDecode(concat(Uint8Array.of(0x82), bytes.subarray(11))), 'the header');
  const header = PAYLOAD(cborDecode(payload), 'the header');
  const { member, seq, prev, deps } = header;
  insist(member === BigInt(256 * place[0] + place[1]), 'the header names two authors');
  insist(prev.every((byte) => byte === 0) ? seq % SEQ_STRIDE === 1n : seq > 1n, 'the header does not follow another');
  insist(deps.every((dep, i) => dep.member !== member && (i === 0 || dep.member > deps[i - 1].member)), 'the clock is not in order');
  return { ...header, protectedHeader, payload, signature };
}

function readTell(bytes) {
  const value = cborDecode(bytes);
  insist(Array.isArray(value) && value[0] === 2n, 'the item is no report');
  const forms = { 7: ABOUT, 8: Array.isArray(value[7]) ? MARKED : BALLOT, 9: { ...BALLOT, gap: number(1n, 2n ** 53n - 1n) } };
  const tell = tuple(forms[value.length] ?? TELL)(value, 'the report');
  const logs = Array.isArray(tell.said) ? [...tell.said, ...tell.said.length === 1 ? [0n] : []] : [];
  insist(logs.every((one) => logs.every((other) => one - other <= ITEM_LIMIT)), 'the report exceeds the limit of 50 nats');
  return tell;
}

/** Before rules 4, the leaf has the signature too. */
export async function stepBatch(found) {
  const { file, checkpoint } = found;
  found.header = readHeader(file.header);
  const unsigned = concat(file.header.subarray(0, -SIGNATURE_BYTES), new Uint8Array(SIGNATURE_BYTES));
  const insistLogged = (leaf) => insistIncluded(leaf, file.index, checkpoint.size, file.proof, checkpoint.root, 'the batch');
  await insistLogged(unsigned).catch((error) => (error instanceof Refusal ? insistLogged(file.header) : Promise.reject(error)));
  return `the batch is leaf ${file.index} of the signed log`;
}

export async function stepItem(found) {
  const { file, header } = found;
  const root = await merkleClimb(await leafHash(file.item), file.itemIndex, header.count, file.itemProof);
  insist(root !== null && equal(root, header.root), 'the report is not in the batch that was logged');
  found.tell = readTell(file.item);
  return `the report is item ${file.itemIndex} of that batch`;
}

/** The roster of the epoch in which the author's key began. With any other key, a later holder of the place could sign an old header. */
async function rosterOfAuthor({ file, genesis, header, checkpoint }) {
  const epoch = header.seq >> EPOCH_SHIFT;
  insist(epoch <= BigInt(file.handovers.length), 'the batch is from a later epoch than the signers');
  let [roster, handover] = [genesis.roster, null];
  for (const bytes of file.handovers.slice(0, Number(epoch))) {
    handover = HANDOVER(cborDecode(bytes), 'a handover');
    roster = await rosterAfter(handover, roster, genesis.chain);
  }
  if (file.rosterProof.length === 0) return roster;
  insist(handover, 'the founders need no proof');
  await insistIncluded(handover.roster, handover.checkpoint.size - 2n, checkpoint.size, file.rosterProof, checkpoint.root, 'the roster of the author');
  return roster;
}

export async function stepAuthor(found) {
  const { file, genesis, trusted, header: { member, seq, wallUs, deps, protectedHeader, payload, signature } } = found;
  const roster = await rosterOfAuthor(found);
  const [author, pinned] = [roster.places[member], trusted.places[member]];
  insist(author, 'the place of its author was vacant');
  const chain = Uint8Array.from(genesis.chain.match(/../g), (pair) => parseInt(pair, 16));
  insist(await verifySignature(author.key, cborEncode(['Signature1', protectedHeader, chain, payload]), signature), 'its author did not sign it');
  // Retired keys can forge the handovers up to the trusted roster, and so give a place any name.
  const isPinned = pinned?.name === author.name && equal(pinned.key, author.key);
  if (roster.epoch > 0n && roster.epoch <= trusted.epoch && file.rosterProof.length === 0 && !isPinned)
    throw new NotChecked('the key of its author was retired before the pinned roster, and it lacks the proof of that key');
  found.report = { ...found.tell, question: toHex(found.tell.question), author: Number(member), name: author.name,
    seq, wallUs, deps, logIndex: file.index, itemIndex: file.itemIndex };
  return `${author.name} has signed that batch`;
}
