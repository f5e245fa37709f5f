// Anyone can use it: keyboard, screen reader, phone, dark mode. Leaves a screenshot of every view.
import assert from 'node:assert/strict';
import { DESKTOP, faultsOfViews, linkTo, load, pageTest, see, signIn, world } from './harness.mjs';
import { fill } from './threats.mjs';

const VIEWS = {
  list: ['#/questions', '.badge.unpinned'], open: [linkTo('open'), '#reports table'], hostile: [linkTo('hostile'), '#reports table'],
  ask: ['#/ask', '#field-title'], members: ['#/members', '#members'], activity: ['#/activity', '#picked'],
  topics: ['#/', '.shares'], topic: ['#/topics/threats', '.shares'], why: ['#/topics/threats?subject=192.0.2.9', '.account pre'],
  verify: ['#/verify', '.drop'], table: ['#/topics/threats/entries', '.entries table'],
};

for (const [device, viewport, colorScheme] of [['phone', { width: 360, height: 740 }, 'dark'], ['desktop', DESKTOP, 'light']]) {
  pageTest(`every view on a ${colorScheme} ${device} then it fits and axe finds nothing`, async (page) => {
    await fill();
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await load(page);
    await signIn(page);
    await see(page, '#account', 'Sign out');
    const red = await page.evaluate(() => Number(getComputedStyle(document.body).backgroundColor.match(/\d+/)));
    assert.equal(red < 128, colorScheme === 'dark');
    assert.deepEqual(await faultsOfViews(page, device, VIEWS), []);
  });
}

pageTest('keyboard alone then from the search to the certificate, with visible focus', async (page) => {
  const tabTo = async (selector) => {
    for (let presses = 0; !await page.locator(selector).evaluate((one) => one === document.activeElement); presses++) {
      assert.ok(presses < 20, `${selector} is never reached`);
      await page.keyboard.press('Tab');
    }
    assert.notEqual(await page.evaluate(() => getComputedStyle(document.activeElement).outlineStyle), 'none');
  };
  await load(page);
  await see(page, '#questions');
  await tabTo('[type=search]');
  await page.keyboard.type('botnet');
  await see(page, '.pager', /^1 question/);
  await tabTo('#questions a');
  await page.keyboard.press('Enter');
  await tabTo('#certificate summary');
  await page.keyboard.press('Enter');
  await see(page, '#certificate li');
});

pageTest('the page as served then its policy has no holes', async () => {
  const response = await fetch(world.url);
  const policy = response.headers.get('Content-Security-Policy');
  assert.match(policy, /default-src 'none'.*form-action 'none'.*require-trusted-types-for 'script'/);
  assert.doesNotMatch(policy, /unsafe|\*|https?:|data:/);
  assert.doesNotMatch(await response.text(), /<script(?![^>]* src="\/web\/)|<style|\sstyle=|\son\w+=/);
  assert.equal(response.headers.get('X-Content-Type-Options'), 'nosniff');
});
