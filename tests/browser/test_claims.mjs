// web/verify.js against the certificates of tests/oracle/claims.py, which CLAIMS names.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { nearestEntry } from '../../web/covers.js';
import { promiseSentence, promisingOf, rankedTotals } from '../../web/promise.js';
import { posteriorOf, readGenesis, readRoster, shortfallOf, verifyCertificate, textbookSum } from '../../web/verify.js';

const claims = JSON.parse(readFileSync(process.env.CLAIMS));
const genesis = await readGenesis(claims.genesis);

async function judge({ file, roster, demand: { min_support: minSupport, min_accuracy: minAccuracy, min_probability: least, not_before_us: notBeforeUs, ...pins } }) {
  const trusted = roster ? await readRoster(roster, genesis) : genesis.roster;
  const { ok, isChecked, result } = await verifyCertificate(new TextEncoder().encode(file), genesis, trusted);
  if (!ok) return [isChecked ? 'invalid' : 'not checked', []];
  if (shortfallOf(result, { minSupport, minAccuracy, notBeforeUs, ...pins })) return ['unexpected', []];
  if (least && Math.max(...posteriorOf(result.belief.logOdds)) < least) return ['unexpected', []];
  return ['holds', (result.entries ?? []).filter(({ isFree }) => !isFree).map((one) => Object.values(one).slice(0, 4))];
}

for (const one of claims.cases)
  test(`${one.about}: ${one.answer}`, async () => assert.deepEqual(await judge(one), [one.answer, one.entries]));

for (const { about, answer, file, table, caseload = null, called = 0, late } of claims.dockets)
  test(`${about}: ${answer}`, async () => {
    const { ok, isChecked, result } = await verifyCertificate(new TextEncoder().encode(file), genesis);
    assert.deepEqual([ok, isChecked], [answer === 'holds', answer !== 'not checked']);
    if (ok) assert.equal(shortfallOf(result, {}), table && 'for something else');
    if (!table) return;
    assert.deepEqual([result.table.caseload && Object.values(result.table.caseload), result.table.called], [caseload, called]);
    const { after, until, oneIn, members, rows } = result.table;
    if (late) assert.deepEqual([rows.slice(0, 2).map((row) => 3 + row.late), result.table.late.unsettled], [late[0].slice(0, 2), late[1]]);
    assert.deepEqual({ after, until, one_in: oneIn, members, rows: rows.map((row) => Object.values(row).slice(0, 4)) }, table);
  });

for (const { about, answer, file, counts, reason, rows } of claims.tracks)
  test(`${about}: ${answer}`, async () => {
    const { ok, isChecked, result } = await verifyCertificate(new TextEncoder().encode(file), genesis);
    assert.deepEqual([ok, isChecked], [answer === 'holds', answer !== 'not checked']);
    if (!counts) return;
    assert.deepEqual([result.belief.jury, result.belief.record.counts.map((of) => Object.values(of).map(Number))], [null, counts]);
    if (rows) assert.deepEqual(result.table.rows.map((row) => [row.subject, row.outcome, row.reason]), rows);
    else assert.equal(result.belief.reason, reason);
    const meets = (minAccuracy) => shortfallOf(result, { claim: result.claim, minAccuracy }) === null;
    assert.deepEqual([meets(0.875), meets(0.876)], [!rows && !reason, false]);
  });

for (const { about, answer, file, present } of claims.stakes)
  test(`${about}: ${answer}`, async () => {
    const { ok, isChecked, result } = await verifyCertificate(new TextEncoder().encode(file), genesis);
    const isRead = file.includes('\nbelief ');
    assert.deepEqual([ok, isChecked], [isRead && answer === 'holds', isRead]);
    if (present) assert.deepEqual([result.present.hasEnded, result.present.answer?.answer ?? null], present);
  });

// The page does not compute a table again, so it believes the group about one that is miscomputed.
for (const one of claims.checks)
  test(`${one.about}: ${one.answer}`, async () => {
    const { ok, isChecked, result } = await verifyCertificate(new TextEncoder().encode(one.file), genesis);
    assert.deepEqual([ok, isChecked], [one.answer !== 'invalid', true]);
    if (!one.rows) return;
    const { rows, after, position, members, immediate, wrong_at_most } = result.check;
    const weights = members.map(({ weight }) => Math.round(weight * 1e6));
    assert.deepEqual({ ...one, rows: rows.map(Object.values), after, until: position, weights, finding: immediate.finding, wrong_at_most }, one);
    assert.deepEqual(['belief', 'table', 'spot_check'].map((claim) => shortfallOf(result, { claim, topic: 'fraud' }) === null), [false, false, true]);
  });

for (const one of claims.reports)
  test(`${one.about}: ${one.answer}`, async () => {
    assert.equal((await judge({ ...one, demand: { claim: 'report', ...one.demand } }))[0], one.answer);
    if (one.answer !== 'holds') return;
    assert.equal((await judge({ ...one, demand: { claim: 'report', author: one.name } }))[0], 'holds');
    assert.equal((await judge({ ...one, demand: { claim: 'report', author: 'north' } }))[0], 'unexpected');
    assert.equal((await judge({ ...one, demand: {} }))[0], 'unexpected');
  });

test('textbook Bayes is the prior and the sum, where the record has the mean', () => {
  assert.deepEqual([4, 1].map((averaged) => textbookSum([-4n, 0n], [-7n, 0n], averaged)), [[0, -5], [-4, 0]]);
});

const resultOf = async (file) => (await verifyCertificate(new TextEncoder().encode(file), genesis)).result;

for (const { about, file, listing, probes } of claims.cases.filter((one) => one.listing))
  test(`${about}: its witnesses, and what it blocks`, async () => {
    const { assurance: { witnesses, withstands }, entries, topic } = await resultOf(file);
    assert.deepEqual({ witnesses, withstands, free: entries.filter(({ isFree }) => isFree).length, covers: topic.hasCovers }, listing);
    for (const [probe, ...expected] of probes) {
      const { place, entry } = await nearestEntry(probe, topic.hasCovers, async (subject) => entries.find((one) => one.subject === subject) ?? null);
      assert.deepEqual([place, entry?.subject ?? ''], expected, probe);
    }
  });

for (const { about, file, witnesses } of claims.cases.filter((one) => one.witnesses))
  test(`${about}: its witnesses`, async () => assert.equal((await resultOf(file)).assurance.witnesses, witnesses));

for (const { about, file, capped } of claims.cases.filter((one) => 'capped' in one))
  test(`${about}: the members that are capped`, async () => assert.equal((await resultOf(file)).belief.capped, capped));

for (const { about, file, promise } of claims.cases.filter((one) => one.promise))
  test(`${about}: its sentence, and the totals that are kept`, async () => {
    const question = promisingOf((await resultOf(file)).belief);
    const kept = rankedTotals(question).filter((one) => one.isKept && 'member' in one).map(({ member }) => member);
    assert.deepEqual({ text: promiseSentence(question).replace(/,(?=\d)/g, ''), kept }, promise);
  });
