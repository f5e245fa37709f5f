// The group's spot checks and late ballots on the page, against the real group of check_world.py.
import assert from 'node:assert/strict';
import { DESKTOP, count, edit, faultsOfViews, fetchPatiently, go, load, pageTest, press, rewrite, see, seeCount, seeTexts, shot, world } from './page/harness.mjs';

const JURY = '#/juries/pay';
const PROMISE = 'at most 1 unchecked case in 10 gets a verdict that m0 would call wrong';

const fileAt = async (path) => (await fetchPatiently(`${world.url}/v1/topics/${path}`)).text();
const receive = (page, text) => page.locator('#certificate-file').setInputFiles({ name: 'day.cert', mimeType: 'text/plain', buffer: Buffer.from(text) });

pageTest('a jury shows its measured error rate, its weights, and the checks that are open or have lapsed', async (page) => {
  const { members } = JSON.parse(await fileAt('pay/spot-checks/last'));
  await load(page, JURY);
  await see(page, '.head', /Spot check 3 found the jury’s bound broken.*Spot check 4 has lapsed.*Spot check 5 is open. It waits for answers from m1/);
  await seeTexts(page, '#measured .chip', ['Open', 'Lapsed', 'Broken', 'Kept', 'Kept']);
  await seeCount(page, '#measured .estimate', 3);
  const [interval, bound] = await Promise.all(['.estimate.bad line', 'line.level'].map((it) => page.locator(`#measured ${it}`).last().getAttribute('y1')));
  assert.ok(parseFloat(interval) < parseFloat(bound), 'a broken check lies above the bound');
  await seeTexts(page, '#weights tbody tr', members.map(({ name, right, weight }) => `${name}${Math.floor(right / 2)}% of 200${weight.toFixed(2)}`));
  await see(page, '#terms', 'Checkersm1A check lapses after7 days');
  await go(page, '#/');
  await see(page, '#topic-pay .notice.bad', 'Spot check 3 found the jury’s bound broken');
  await see(page, '#topic-pay', 'only the immediate verdicts');
  await page.locator('#topic-pay tbody a').first().click();
  await see(page, '#belief', 'only the immediate verdicts');
});

pageTest('a jury without immediate verdicts claims no error rate', async (page) => {
  await edit(page, 'topics/pay/spot-checks', (json) => json.spot_checks.forEach(({ immediate }) => immediate && (immediate.decided = 0)));
  await load(page, JURY);
  await seeTexts(page, '#measured .chip', ['Open', 'Lapsed', 'Final', 'Final', 'Final']);
  assert.equal(await count(page, '#measured .chart'), 0);
});

pageTest('a spot check and a table of immediate verdicts never pass for each other', async (page) => {
  const [check, table] = await Promise.all(['pay/spot-checks/1/certificate?ballots=true', 'pay/table'].map(fileAt));
  await rewrite(page, 'topics/pay/table*', () => check);
  await rewrite(page, 'topics/pay/spot-checks/last/certificate*', () => table);
  await load(page, JURY);
  for (const [what, card] of [['table', '#certificate'], ['spot check', '#checked-table']]) {
    await press(page, `Verify the ${what}`);
    await see(page, card, 'for something else');
  }
  await go(page, '#/verify');
  await receive(page, check);
  await see(page, '#claim', new RegExp(`The table of a spot check.*${PROMISE}.*1 of 4 spot checks lapsed, with 50 cases.*not the latest`));
  await shot(page, 'spot-check-received');
  await receive(page, check.replace('\tdecided\t0', '\tdecided\t1'));
  await see(page, '#certificate', 'its rows are not the table the members signed');
  assert.equal(await count(page, '#claim'), 0);
});

pageTest('an early jury’s table has its late ballots, and says what it may lack', async (page) => {
  await load(page, '#/juries/quick');
  await press(page, 'Verify the table');
  await see(page, '#late', /4 ballots that came after.*may lack late ballots on 5 cases/);
});

pageTest('a verified spot check fits a phone and a desktop, and axe finds nothing', async (page) => {
  for (const [device, viewport, colorScheme] of [['phone', { width: 360, height: 740 }, 'dark'], ['desktop', DESKTOP, 'light']]) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await load(page, '#/');
    assert.deepEqual(await faultsOfViews(page, device, { 'spot-checks': [JURY, '#weights'] }), []);
    await press(page, 'Verify the spot check');
    await see(page, '#checked-table', PROMISE);
    await shot(page, `${device}-spot-checks`);
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  }
});
