// Members, proofs and activity.
import assert from 'node:assert/strict';
import { api, downloadAndRun, edit, go, load, pageTest, see, seeCount, seeTexts, world } from './harness.mjs';

pageTest('one click then the members, and a proof that the binary accepts', async (page) => {
  await load(page);
  await page.getByRole('link', { name: /^Members/ }).click();
  await see(page, '#members tr', /m0(Signed two histories|Voted twice)/);
  await see(page, '#proofs', 'm0 signed two different versions');
  await seeCount(page, '#members tbody tr', world.members);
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
  await seeTexts(page, '#members th bdi', names);
  await go(page, '#/activity');
  await page.locator(`.hit[cy="${34 * 6.5}"]`).first().click();
  await see(page, '#picked', /^m7, batch/);
  await seeTexts(page, '.causal li bdi', names);
  await seeCount(page, '.strip', names.length);
  await page.locator('.causal path.lit').first().waitFor({ state: 'attached' });
  const [, seq] = (await page.locator('#picked').textContent()).match(/batch (\d+)/);
  await page.keyboard.press('ArrowLeft');
  await see(page, '#picked', `m7, batch ${seq - 1}:`);
  await page.keyboard.press('ArrowUp');
  await see(page, '#picked', /^m6, batch/);
});

pageTest('a member that joined later has its batches counted from 1', async (page) => {
  await edit(page, 'status', ({ lanes }) => (lanes[2].seq = 2 ** 32 + 5));
  await load(page, '#/members');
  await seeTexts(page, '#members tbody tr:nth-child(3) td:last-child', ['5']);
});
