// The page's trust, before the files that tests/python/test_histories.py has left in a directory. Prints the proof.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

const read = (name) => readFileSync(process.argv[2] + name);
const storage = new Map();
const handovers = JSON.parse(`${read('trust.json')}`).handovers.split('\n').filter(Boolean).map((line) => Buffer.from(line.slice(9), 'base64'));
globalThis.crypto ??= (await import('node:crypto')).webcrypto;
Object.defineProperty(globalThis, 'localStorage', { value: {
  getItem: (name) => storage.get(name) ?? null, setItem: (name, text) => storage.set(name, text), removeItem: (name) => storage.delete(name) } });
globalThis.fetch = async (path) => {
  const handover = handovers[`${path}`.split('/').at(-1)];
  return new Response(handover ?? '{}', { status: handover ? 200 : 404 });
};
const { listCheck } = await import('../../web/certified.js');
const { loadTrust, pin, readAndCheck, trust, trustFile } = await import('../../web/trust.js');
const says = async (name) => (await readAndCheck(async () => new Uint8Array(read(name)), listCheck)).says;

async function refusesOthers() {
  assert.match(await says('old.cert'), /predates/);
  assert.equal(trust.fork, null);
  assert.match(await says('forged.cert'), /two histories/);
  assert.match(await says('true.cert'), /^3 of 3 signed/);
}

await pin(`${read('genesis.json')}`);
assert.deepEqual(JSON.parse(await trustFile()), JSON.parse(`${read('trust.json')}`));
assert.match(await says('old.cert'), /founder’s key alone/);
await says('true.cert');
await loadTrust();
await refusesOthers();
await pin(`${read('foreign.json')}`);
assert.match(await says('true.cert'), /another group/);
await pin(`${read('trust.json')}`);
await assert.rejects(pin(`${read('broken.json')}`), /does not follow from the genesis/);
await refusesOthers();
assert.doesNotMatch(await says('true.cert'), /alone/);
process.stdout.write(trust.fork);
