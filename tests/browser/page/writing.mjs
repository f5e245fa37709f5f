// Signing in, asking and adding evidence.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { api, edit, go, linkTo, load, pageTest, press, see, shot, signIn, world } from './harness.mjs';

/** @param {'read' | 'write'} role */
const tokenFor = (role) => readFileSync(join(world.directory, 'm1', `token-${role}`), 'utf8').trim();

pageTest('member behind a proxy then locked until a good token, which only the session keeps', async (page) => {
  await page.route('**/v1/**', (route) => route.continue({ headers: { ...route.request().headers(), 'X-Forwarded-For': '127.0.0.2' } }));
  await load(page, linkTo('open'));
  await press(page, 'Enter a token');
  await press(page, 'Close');
  await signIn(page, 'pässword');
  await see(page, '#sign-in', '64 hexadecimal digits');
  await signIn(page, world.peers[2].token);
  await see(page, '#sign-in', 'does not recognise that token');
  await shot(page, 'sign-in');
  await page.route('**/v1/token', (route) => route.fulfill({ json: { role: 'list' } }));
  await signIn(page, tokenFor('read'));
  await see(page, '#sign-in', 'only fetches lists');
  await page.unroute('**/v1/token');
  await signIn(page, tokenFor('read'));
  await see(page, '.check.unpinned');
  await page.reload();
  await see(page, '#tell', 'Your token is read-only');
  assert.deepEqual(await page.evaluate(() => [location.href, localStorage.length, document.cookie]), [`${world.url}/${linkTo('open')}`, 0, '']);
  await press(page, 'Sign out');
  await see(page, '#live', 'Locked');
  assert.ok(await page.locator('#belief').isHidden());
  assert.equal(await page.evaluate(() => sessionStorage.length), 0);
});

pageTest('question asked and evidence added then the group has both', async (page) => {
  await load(page, '#/ask');
  await signIn(page, tokenFor('write'));
  await page.locator('#field-title').fill('Is the pump leaking?');
  await see(page, 'form .notice', /move to rules 8.*credimus member propose MEMBER_DIR rules 8/);
  await page.getByLabel('adds up separate logs').check();
  await page.getByLabel('Possible answers').fill('leaking\n');
  await press(page, 'Ask the group');
  await see(page, '.notice.bad', 'at least two');
  await page.getByLabel('Possible answers').fill('leaking\n\n dry ');
  await press(page, 'Ask the group');
  await page.locator('#field-observation').fill('inspection');
  await page.getByLabel('dry', { exact: true }).check();
  await press(page, 'Add evidence');
  await see(page, '#tell', 'Your report was added');
  await see(page, '.headline', 'Leaning dryby 4 to 1');
  await page.locator('#field-observation').fill('inspection');
  await page.getByText('More options').click();
  await page.getByLabel('Enter exact numbers').check();
  await page.locator('#field-loglik-0').fill('0');
  await page.locator('#field-loglik-1').fill('-1.386294361');
  await press(page, 'Add evidence');
  await see(page, '#tell .notice.bad', 'observation');
  await page.locator('#field-observation').fill('second look');
  await press(page, 'Add evidence');
  await see(page, '.headline', 'Evenly split');
});

pageTest('standing number asked and a reading added then as typed, or refused with the reason', async (page) => {
  await load(page, '#/ask');
  await signIn(page);
  await page.locator('#field-title').fill('How high is the river?');
  await page.getByRole('radio', { name: 'A number' }).check();
  await page.getByLabel('Tolerance').fill('0.10');
  await page.getByLabel('Unit').fill('m');
  await page.getByText('More options').click();
  await page.getByLabel('Subject').fill('gauge-4');
  await page.getByLabel('Keep it open').check();
  await page.getByLabel('Evidence expires after').selectOption('7 days');
  await page.locator('#field-deadline').selectOption('365 days');
  await page.getByLabel('Required margin').fill('2');
  await press(page, 'Ask the group');
  await see(page, '#view', /About gauge-4.*Evidence counts for 7 days/);
  await page.locator('#field-observation').fill('noon');
  await page.getByLabel('Value in m').fill('2.345');
  await press(page, 'Add evidence');
  await see(page, '#tell .notice.bad', /^The value has more decimals [^-]*“Round it”\.$/);
  await page.getByLabel('Value in m').fill('2,35');
  await press(page, 'Add evidence');
  await see(page, '#tell .notice.bad', '“2,35” is not one number');
  await page.getByLabel('Value in m').fill('2.3512');
  await page.getByLabel('Round it').check();
  await press(page, 'Add evidence');
  await see(page, '#reports', /m12\.35 m Waiting for others/);
});

pageTest('question that closed while the form was open then the report is called too late', async (page) => {
  const { question } = await api('questions', { title: 'Is it too late?', hypotheses: ['yes', 'no'], mode: 'pool' });
  await edit(page, `questions/${question}`, (json) => (json.status = 'open'));
  await load(page);
  await signIn(page);
  await go(page, `#/questions/${question}`);
  await page.locator('#field-observation').fill('last look');
  await page.getByLabel('Can’t say').check();
  await api('close?ack=committed', { question });
  await press(page, 'Add evidence');
  await see(page, '#tell .notice.bad', 'closed');
});
