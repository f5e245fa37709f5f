// web/defaults.js against the rows of tests/oracle/defaults.py, which DEFAULTS names.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { flawOf } from '../../web/defaults.js';
import { readGenesis, verifyCertificate } from '../../web/verify.js';

const vectors = JSON.parse(readFileSync(process.env.DEFAULTS));
const genesis = await readGenesis(vectors.genesis);

for (const { about, file, now, terms, code, waiver } of vectors.rows)
  test(about, async () => {
    const { reason, result } = await verifyCertificate(new TextEncoder().encode(file), genesis);
    assert.equal(reason, null);
    const named = Object.entries(terms).map(([name, value]) => [name.replace(/_(.)/g, (_, letter) => letter.toUpperCase()), value]);
    const flaw = flawOf(result, { ...Object.fromEntries(named), nowUs: now * 1e6, maxAgeUs: terms.max_age && terms.max_age * 1e6 });
    assert.deepEqual([flaw?.code ?? null, flaw?.waiver ?? null], [code, waiver]);
  });
