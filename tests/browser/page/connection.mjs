// Live updates, a member that fails or talks nonsense, and a real partition.
import assert from 'node:assert/strict';
import { api, go, linkTo, load, pageTest, press, rewrite, see, shot, signIn, world } from './harness.mjs';

/** @param {string} observation */
const tell = (observation) => api('evidence?ack=committed', { question: world.asked.bare, observation, llr: '0.9' });

pageTest('new evidence then the stream alone updates the page, and typing is undisturbed', async (page) => {
  await page.addInitScript(() => {
    const real = setTimeout;
    if (sessionStorage.getItem('no polling')) window.setTimeout = (act, ms) => (ms >= 2000 ? 0 : real(act, ms));
  });
  await load(page);
  await page.evaluate(() => sessionStorage.setItem('no polling', 'yes'));
  await load(page, linkTo('bare'));
  await signIn(page);
  await page.locator('#field-observation').fill('half a thou');
  for (const observation of ['first sighting', 'second sighting']) {
    await tell(observation);
    await see(page, '#reports', observation);
  }
  assert.equal(await page.evaluate(() => document.activeElement.value), 'half a thou');
});

pageTest('no stream, later no answer, then the page polls, says so and recovers', async (page) => {
  await page.route('**/v1/events', (route) => route.fulfill({ status: 404 }));
  await load(page, linkTo('bare'));
  await see(page, '#live', 'Polling');
  await see(page, '#reports');
  await page.route('**/v1/**', (route) => route.abort());
  await see(page, '#notices', /not responding\. Last updated/);
  assert.ok(await page.locator('#belief').isVisible());
  await tell('while away');
  await page.unroute('**/v1/**');
  await see(page, '#reports', 'while away');
  await page.locator('#notices .bad').waitFor({ state: 'detached' });
});

const NONSENSE = ['null', JSON.stringify({
  questions: [null], members: [{ member: -1 }], lanes: [{ batches: [{ seq: 'x' }] }], proofs: [{ kind: {} }], points: 7, evidence: 'all',
})];
const READERS = {
  status: '#/questions', members: '#/questions', 'questions?*': '#/questions', topics: '#/', 'topics/*/moves': '#/topics/threats',
  'topics/*/overlap?*': '#/topics/threats', proofs: '#/members', lanes: '#/activity',
  'questions/*': linkTo('open'), 'questions/*/history': linkTo('open'), 'questions/*/evidence?*': linkTo('open'),
};

pageTest('nonsense in any response then an error message and no crash', async (page) => {
  for (const nonsense of NONSENSE) {
    await rewrite(page, 'genesis', () => nonsense);
    await load(page, linkTo('decided'));
    await see(page, '#certificate', 'did not provide a usable genesis');
    for (const [path, hash] of Object.entries(READERS)) {
      await rewrite(page, path, () => nonsense);
      await go(page, hash);
      await see(page, 'main', 'a response with an invalid');
      await page.unrouteAll({ behavior: 'ignoreErrors' });
      await go(page, '#/ask');
      await see(page, 'h1', 'Ask a question');
    }
  }
});

pageTest('a view whose code does not arrive says so, and a reload brings it', async (page) => {
  await load(page);
  await page.route('**/web/members.js', (route) => route.abort());
  await go(page, '#/members');
  await see(page, 'h1', 'could not be loaded');
  await page.unroute('**/web/members.js');
  await press(page, 'Reload the page');
  await see(page, '#members');
});

pageTest('a quarter of the group cut off then a warning, a provisional verdict and who is missing', async (page) => {
  await load(page);
  await see(page, '#questions');
  process.kill(world.peers[7].pid, 'SIGSTOP');
  try {
    await see(page, '#notices', /partitioned.*9\/10/);
    await see(page, '#health', /^(WARNING|CRITICAL): .*m0/);
    const { question } = await api('questions', { title: 'Is the uplink down?', hypotheses: ['down', 'up'], mode: 'pool' });
    await go(page, `#/questions/${question}`);
    await see(page, '.head .chip', 'Open');
    await api('close?ack=committed', { question });
    await see(page, '.head .chip', 'Provisional');
    await see(page, '#certificate', 'provisional until 9/10');
    await page.getByRole('link', { name: 'See members' }).first().click();
    await see(page, '#view', /m1 cannot reach m0, m7.*9\/10, up from 3\/4/);
    await shot(page, 'partition');
    await go(page, '#/activity');
    await see(page, '#changes', /closed undecided.*m7 became unreachable/);
  } finally {
    process.kill(world.peers[7].pid, 'SIGCONT');
  }
});
