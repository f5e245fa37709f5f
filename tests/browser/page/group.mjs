// Members, proofs and activity.
import assert from 'node:assert/strict';
import { api, count, downloadAndRun, edit, go, load, pageTest, see, world } from './harness.mjs';

pageTest('one click then the members, and a proof that the binary accepts', async (page) => {
  await load(page);
  await page.getByRole('link', { name: /^Members/ }).click();
  await see(page, '#members tr', /m0(Signed two histories|Voted twice)/);
  await see(page, '#proofs', 'm0 signed two different versions');
  assert.equal(await count(page, '#members tbody tr'), world.members);
  assert.equal((await downloadAndRun(page, 'Download proof', 'proof', 'verify')).name, world.liar);
});

pageTest('false names and a vacant place then the signed names, each with its own row', async (page) => {
  // The diagram shows only the newest batches. The member shown goes last, so it has the others'.
  for (const [i, member] of [6, 7, 7, 1].entries())
    await api('evidence?ack=committed', { question: world.asked.hostile, observation: `batch ${i}`, llr: 0 }, world.peers[member]);
  const tamper = (list) => list.filter(({ member }) => member !== 3).map((one) => ({ ...one, name: 'mallory' }));
  await edit(page, 'members', (json) => (json.members = tamper(json.members)));
  await edit(page, 'status', (json) => (json.lanes = tamper(json.lanes)));
  await load(page, '#/members');
  const names = ['m0', 'm1', 'm2', 'm4', 'm5', 'm6', 'm7'];
  await see(page, '#members');
  assert.deepEqual(await page.locator('#members th bdi').allTextContents(), names);
  await go(page, '#/activity');
  await page.locator(`.hit[cy="${34 * 6.5}"]`).first().click();
  await see(page, '#picked', /^m7, batch/);
  assert.deepEqual(await page.locator('.causal li bdi').allTextContents(), names);
  assert.equal(await count(page, '.strip'), names.length);
  assert.ok(await count(page, '.causal path.lit') > 0);
  const [, seq] = (await page.locator('#picked').textContent()).match(/batch (\d+)/);
  await page.keyboard.press('ArrowLeft');
  await see(page, '#picked', `m7, batch ${seq - 1}:`);
  await page.keyboard.press('ArrowUp');
  await see(page, '#picked', /^m6, batch/);
});
