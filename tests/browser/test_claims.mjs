// web/verify.js against the certificates of tests/oracle/claims.py, which CLAIMS names.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { readGenesis, readRoster, shortfallOf, verifyCertificate } from '../../web/verify.js';

const claims = JSON.parse(readFileSync(process.env.CLAIMS));
const genesis = await readGenesis(claims.genesis);

async function judge({ file, roster, demand: { min_support: minSupport, min_accuracy: minAccuracy, not_before_us: notBeforeUs, ...pins } }) {
  const trusted = roster ? await readRoster(roster, genesis) : genesis.roster;
  const { ok, isChecked, result } = await verifyCertificate(new TextEncoder().encode(file), genesis, trusted);
  if (!ok) return [isChecked ? 'invalid' : 'not checked', []];
  if (shortfallOf(result, { minSupport, minAccuracy, notBeforeUs, ...pins })) return ['unexpected', []];
  return ['holds', (result.entries ?? []).map(Object.values)];
}

for (const one of claims.cases)
  test(`${one.about}: ${one.answer}`, async () => assert.deepEqual(await judge(one), [one.answer, one.entries]));
