// The page says only what is true now: of a report, a weight and an outage. The group is that of outage_world.py, and its last test ends m0.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { DESKTOP, api, count, eventually, faultsOfViews, go, load, pageTest, press, see, seeCount, seeTexts, shot, signIn, world } from './page/harness.mjs';

const PHONE = { width: 390, height: 740 };
const ANSWERS = ['<b>yes</b>', 'no'];

const tell = (member, question, llr) => api('evidence?ack=committed', { question, observation: 'look', llr }, world.peers[member]);
const signal = (name) => [2, 3].forEach((member) => process.kill(world.peers[member].pid, name));

/** Asks at m0, and opens the question once all members know it. */
async function open(page, title) {
  const { question } = await api('questions?ack=final', { title, hypotheses: ANSWERS });
  const { height } = await api('status');
  for (const peer of world.peers) await eventually(async () => (await api('status', undefined, peer)).height >= height, true);
  await load(page, `#/questions/${question}`);
  await see(page, '#live', 'Locked');
  await signIn(page);
  await see(page, 'h1', title);
  return question;
}

async function report(page, observation, strength = '4') {
  await page.locator('#field-observation').fill(observation);
  await page.getByLabel(ANSWERS[0], { exact: true }).check();
  await page.locator('#field-strength').selectOption(strength);
  await press(page, 'Add evidence');
}

/** Leaves a picture on both screens. */
async function shots(page, name) {
  await page.setViewportSize(PHONE);
  await shot(page, `phone-${name}`);
  await page.setViewportSize(DESKTOP);
  await shot(page, `desktop-${name}`);
}

pageTest('each answer has a field for its number, and the proof names them', async (page) => {
  await open(page, 'Is the comma read?');
  await page.locator('#field-observation').fill('exact');
  await page.getByText('More options').click();
  await page.getByLabel('Enter exact numbers').check();
  await page.getByLabel('Log-likelihood if no').fill('0');
  await page.getByLabel(`Log-likelihood if ${ANSWERS[0]}`).fill('1,5');
  await press(page, 'Add evidence');
  await see(page, '#tell .notice.bad', '“1,5” is not one number');
  await page.getByLabel(`Log-likelihood if ${ANSWERS[0]}`).fill('1.50000000000001');
  await press(page, 'Add evidence');
  await see(page, '#reports', `${ANSWERS[0]} by 4.5 to 1`);
  await seeCount(page, '#reports > table tbody tr', 1);
  await report(page, 'exact');
  await see(page, '#tell .notice.bad', 'another name');
  assert.doesNotMatch(await page.textContent('#tell'), /lane|batch|--/);

  await press(page, 'Check its proof');
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, 'Download the proof')]);
  assert.match(download.suggestedFilename(), /^report-[0-9a-f]{8}-m0-\d+-\d+\.cert$/);
  await go(page, '#/verify');
  await page.locator('#certificate-file').setInputFiles({ name: 'r.cert', mimeType: 'text/plain', buffer: readFileSync(await download.path()) });
  await see(page, '#claim', `1.5 nats if ${ANSWERS[0]}, 0 nats if no`);
  assert.equal(await count(page, 'main b'), 0);
});

pageTest('a member without weight is shown so, and the missing report is asked for', async (page) => {
  const question = await open(page, 'Who counts?');
  for (const member of [0, 1, 3]) await tell(member, question, 7);
  await seeTexts(page, '#reports tr:has(.chip) :is(th, .chip)', ['m3', 'No weight now']);
  await see(page, '#lacks', /m3 has no weight on this question.*Ask for a report from m2\./);
  assert.doesNotMatch(await page.textContent('#lacks'), /independent/);
  await shots(page, 'weightless');
  await tell(2, question, 7);
  await seeTexts(page, '#reports tr:has(.chip) :is(th, .chip)', ['m3', 'No weight']);

  await go(page, '#/members');
  await see(page, '#members h2');
  const first = page.locator('#view tbody tr', { hasText: /^m3/ }).first().locator('td').first();
  assert.equal(await first.textContent(), '0%');
  await page.setViewportSize(PHONE);
  assert.match(await first.evaluate((cell) => getComputedStyle(cell, '::before').content), /On m0’s own questions/);
  await shots(page, 'weights');
});

pageTest('a lead reads the same everywhere, and the page says what would decide', async (page) => {
  const question = await open(page, 'Is 100 to 1 enough?');
  for (const member of [0, 1, 2, 3]) await tell(member, question, Math.log(100).toFixed(9));
  await see(page, '#lacks', /The lead is 66 to 1, and a verdict takes 99 to 1\..*3 members each must reach 149 to 1.*ask again with/);
  await see(page, '.headline', 'by 66 to 1');
  assert.doesNotMatch(await page.textContent('#belief'), /--/);
  await go(page, '#/questions');
  await see(page, '#questions li', /enough\?The lead is 66 to 1/);
  assert.doesNotMatch(await page.textContent('#view'), /Liars to flip|--/);
});

pageTest('a draft stays when the question closes', async (page) => {
  const question = await open(page, 'Is the draft kept?');
  await report(page, 'first');
  await see(page, '#tell', 'Your report was added');
  await page.locator('#field-observation').fill('second');
  await api('close?ack=committed', { question });
  await see(page, '#tell', 'the draft below can’t be sent');
  assert.ok(await page.locator('#field-observation').isVisible());
  assert.doesNotMatch(await page.locator('#tell').innerText(), /was added/);
});

pageTest('in an outage a report is pending, and the page follows when it ends', async (page) => {
  const question = await open(page, 'Is anybody there?');
  await tell(1, question, 1);
  await see(page, '#reports', 'No report from m0');
  signal('SIGSTOP');
  try {
    await see(page, '#away', '2 down');
    await report(page, 'alone');
    await see(page, '#tell .notice.warn', 'has not accepted it yet');
    await see(page, '#reports tr', /^m0.*Pending/);
    assert.doesNotMatch(await page.textContent('#view'), /report from m0/);
    await shot(page, 'desktop-outage');
    await page.setViewportSize(PHONE);
    await shot(page, 'phone-outage');
  } finally {
    signal('SIGCONT');
  }
  await see(page, '#tell .notice.good', 'Your report was added');
  await seeCount(page, '#reports .chip', 0);
  await go(page, '#/members');
  await see(page, '#view', 'All 4 members are connected');
  await see(page, '#threshold', 'still raised');
  assert.doesNotMatch(await page.textContent('#notices'), /is partitioned/);
  await page.reload();
  await see(page, '#threshold');
  assert.ok((await page.locator('#notices').boundingBox()).height < PHONE.height / 4);
  assert.deepEqual(await faultsOfViews(page, 'phone', { mended: ['#/members', '#dissent'] }), []);
  await page.locator('#threshold summary').click();
  await see(page, '#threshold p', 'stay provisional');
  await page.setViewportSize(DESKTOP);
});

pageTest('in an outage, a question that is asked twice is already saved', async (page) => {
  await load(page, '#/ask');
  await signIn(page);
  await see(page, '#field-title');
  signal('SIGSTOP');
  try {
    await see(page, '#away', '2 down');
    for (const words of ['Your question is saved on this member', 'already saved on this member']) {
      await page.locator('#field-title').fill('Is it asked twice?');
      await page.locator('#field-answers').fill('yes\nno');
      await page.locator('#view form .submit button').click();
      await see(page, '#view .notice', words);
    }
  } finally {
    signal('SIGCONT');
  }
});

pageTest('a margin with a comma is refused', async (page) => {
  await load(page, '#/ask');
  await signIn(page);
  await see(page, '#field-title');
  for (const summary of await page.locator('#view details:not([open]) > summary').all()) await summary.click();
  await page.locator('input[value=pool]').check();
  await page.locator('#field-margin').pressSequentially('1,5');
  assert.equal(await page.locator('#field-margin').evaluate((/** @type {HTMLInputElement} */ field) => field.checkValidity()), false);
});

pageTest('the lamp soon says that a frozen member gives no answer', async (page) => {
  await load(page, '#/members');
  await signIn(page);
  await see(page, '#live', 'Live');
  process.kill(world.pid, 'SIGSTOP');
  try {
    await see(page, '#live', 'No answer');
  } finally {
    process.kill(world.pid, 'SIGCONT');
  }
  await see(page, '#live', 'Live');
});

pageTest('a member that does not answer has no verdict on its health', async (page) => {
  await load(page, '#/members');
  await signIn(page);
  await see(page, '#health');
  process.kill(world.pid, 'SIGKILL');
  await see(page, '#notices', 'not responding');
  assert.equal(await count(page, '#health, #threshold'), 0);
  assert.doesNotMatch(await page.textContent('#view'), /are connected|4 of 4/);
  await shots(page, 'gone');
});
