// Block lists under rules 6, against the real groups of list_world.py: entries, sources, followers, and unblocking.
import assert from 'node:assert/strict';
import { DESKTOP, api, count, edit, eventually, faultsOfViews, go, load, pageTest, press, see, seeCount, seeTexts, signIn, world } from './page/harness.mjs';

const TOPIC = '#/topics/threats';
const subjects = (page) => page.locator('.entries tbody th').allTextContents();
const standingOf = async (subject, member) => (await api(`topics/threats/lookup?subject=${subject}`, undefined, member)).subjects[0].list.standing;

pageTest('the first view says whether it works, and for whom', async (page) => {
  await load(page, '#/');
  await see(page, '.tiles', /sources1 failing2 working.*followers1 (up to date|silent).*in advance1 of 333% of the attackers that m0/);
  await page.locator('.tile').first().click();
  await see(page, '#imports tbody', /^dead.*Failed (just now|\d+m ago): .*<b>missing\.txt.*failing0never.*onerror.*working1(just now|\d+m ago)/);
  await see(page, '#hosts tbody', /^mailworking.*2(just now|\d+m ago)/);
  await see(page, '#followers tbody', /^edge.*127\.0\.0\.1/);
  assert.equal(await count(page, 'main :is(img, b)'), 0);
});

pageTest('a feed of several lists shows what it rests on', async (page) => {
  const note = (fields) => fetch(`${world.url}/v1/topics/threats/sources`, {
    method: 'POST', headers: { Authorization: `Bearer ${world.token}`, 'Content-Type': 'application/json' }, body: JSON.stringify({ name: 'set', ...fields }),
  });
  const support = { entries: 80, paired: 40, first: 'one', second: world.markup, orphaned: 7 };
  assert.ok((await note({ kind: 'feed', lists: [{ name: 'one', notice: '(c) 2026 One' }], support })).ok);
  await load(page, '#/sources');
  await see(page, '[id^=lists-]', /40 of its 80 entries \(50%\) rest on one pair: one and <img.*7 of its 80 entries need a list.*\(c\) 2026 One/);
  assert.equal(await count(page, 'main img'), 0);
  assert.ok((await note({ removed: true })).ok);
});

pageTest('a count leads to its entries, which can be paged, searched and filtered', async (page) => {
  await load(page, TOPIC);
  await page.locator('#counts').getByRole('link', { name: '59', exact: true }).click();
  await see(page, '.entries tbody tr', /^203\.0\.113\.1Listed4 m0, m1, m2, m3/);
  const all = await subjects(page);
  for (const range of ['26–50 of 59', '51–59 of 59']) {
    await press(page, 'Next');
    await see(page, '.pager', range);
    all.push(...await subjects(page));
  }
  assert.equal(new Set(all).size, 59);
  await press(page, 'Previous');
  await eventually(() => subjects(page), all.slice(25, 50));
  await page.getByLabel('Search entries').fill('113.60');
  await seeTexts(page, '.entries tbody th', ['203.0.113.60']);
  await page.getByLabel('Search entries').fill('');
  await press(page, /^Nearly listed/);
  await see(page, '.entries tbody', /^198\.51\.100\.1Needs 1 more2 m2, m3$/);
  await press(page, /^Disputed/);
  await see(page, '.pager', '1 subject');
  await page.reload();
  await see(page, '.entries tbody', /^203\.0\.113\.2Disputed.*against: m0$/);
});

pageTest('the size of the list is worked out from its moves', async (page) => {
  await load(page, TOPIC);
  await see(page, '#growth [aria-label*="by hours: 59, 0"]');
  await edit(page, 'topics/threats/moves', (moves) => {
    moves.since_us = (Date.now() - 2.5 * 86400000) * 1000;
    moves.added.days.splice(0, 3, 10, 0, 40);
    moves.dropped.days.splice(0, 3, 0, 6, 0);
  });
  await page.reload();
  await see(page, '#growth [aria-label$="by days: 59, 49, 55, 15."]');
});

pageTest('an entry is unblocked only with a write token, and can be blocked again', async (page) => {
  await load(page, `${TOPIC}/entries?text=113.17`);
  await page.getByRole('link', { name: 'Unblock…' }).click();
  await signIn(page, world.reader);
  await see(page, '#unblock', 'Your token is read-only');
  assert.equal(await page.getByLabel('Reason').isVisible(), false);
  const forged = await page.evaluate(async () => (await fetch('/v1/evidence', {
    method: 'POST', body: JSON.stringify({ topic: 'threats', subject: '203.0.113.17', observation: 'unblock', llr: -9 }),
  })).status);
  assert.equal(forged, 401);
  await press(page, 'Sign out');
  await signIn(page);
  await page.getByLabel('Reason').fill(world.markup);
  await press(page, 'Unblock');
  await see(page, '#unblock', 'Unblocked. m0 objects to it');
  assert.equal(await standingOf('203.0.113.17'), 'disputed');
  await go(page, TOPIC);
  await see(page, '#objections', `203.0.113.17m0${world.markup}`);
  await page.locator('#objections').getByRole('link', { name: '203.0.113.17' }).click();
  await press(page, 'Take the objection back');
  await see(page, '#standing', /^Listed/);
  await see(page, '#unblock', 'You can undo it');
  assert.equal(await standingOf('203.0.113.17'), 'listed');
});

pageTest('the new views fit a dark phone, and axe finds nothing', async (page) => {
  await page.setViewportSize({ width: 360, height: 740 });
  await page.emulateMedia({ colorScheme: 'dark' });
  await load(page, '#/');
  await signIn(page);
  await see(page, '#account', 'Sign out');
  assert.deepEqual(await faultsOfViews(page, 'phone', {
    entries: [`${TOPIC}/entries`, '.entries table'], sources: ['#/sources', '#followers table'], unblock: [`${TOPIC}?subject=203.0.113.9`, '#field-reason'],
  }), []);
  await page.setViewportSize(DESKTOP);
});

pageTest('a group of one is not told about liars or shares, and can unblock', async (page) => {
  await page.goto(`${world.alone.url}/#/`);
  await see(page, 'main', /A group of one.*Listed3.*1 working.*Needs partners/);
  assert.doesNotMatch(await page.locator('main').innerText(), /liar|Share of the list|1 members/);
  await go(page, `${TOPIC}/entries`);
  await seeCount(page, '.entries tbody tr', 3);
  await seeCount(page, '.filters button', 3);
  await go(page, `${TOPIC}?subject=203.0.113.1`);
  await signIn(page, world.alone.token);
  await see(page, '#field-reason');
  await press(page, 'Unblock');
  await see(page, '#unblock', 'Unblocked.');
  assert.notEqual(await standingOf('203.0.113.1', world.alone), 'listed');
});

pageTest('the page leads with what the hosts block while the group is halted, and lifts a ban', async (page) => {
  const isBlocked = async (subject) => (await api(`topics/threats/bans?subject=${subject}`, undefined, world.halted)).subjects[0].blocked;
  await page.goto(`${world.halted.url}/#/`);
  await see(page, 'main .card', /^Your hosts block 30 entries in threatsAll from your own hosts and lists/);
  assert.match(await page.locator('main .card').first().innerText(), /^Your hosts block/);
  await see(page, '.benefit', 'In 14 days they dropped 0 attempts (packets), and made 30 new bans. Others knew 0 of those first');
  await see(page, '#topic-threats', 'On the group’s list0');
  await page.getByRole('link', { name: 'Search all 30 bans' }).click();
  await see(page, '.pager', '1–25 of 30 bans');
  await press(page, 'Next');
  await seeCount(page, '.bans tbody tr', 5);
  await page.getByLabel('Search bans').fill('2001:db8:7::99');
  await see(page, '.bans tbody', `2001:db8:7::/64shop7${world.markup}`);
  assert.equal(await count(page, 'main img'), 0);
  await press(page, 'Lift the ban of 2001:db8:7::/64');
  await see(page, '#sign-in[open]');
  await page.keyboard.press('Escape');
  assert.equal(await isBlocked('2001:db8:7::99'), true);
  await signIn(page, world.halted.token);
  await see(page, '#account', 'Sign out');
  await press(page, 'Lift the ban of 2001:db8:7::/64');
  await see(page, 'main', /block 29 entries.*is lifted.*No ban matches/);
  assert.equal(await isBlocked('2001:db8:7::99'), false);
  await go(page, `${TOPIC}?subject=198.51.100.7`);
  await see(page, '#on-hosts', /^Blocked on your hosts.*own list, until.*shop7sshd/);
  assert.doesNotMatch(await page.locator('main').innerText(), /(nobody|No member) reports on it/);
  await press(page, 'Lift the ban of 198.51.100.7');
  await see(page, '#on-hosts', /^Not blocked on your hosts/);
  const headers = { Authorization: `Bearer ${world.halted.token}`, 'Content-Type': 'text/plain' };
  assert.ok((await fetch(`${world.halted.url}/v1/topics/threats/unblocks`, { method: 'POST', body: '198.51.100.9', headers })).ok);
  await go(page, '#/');
  await page.locator('.objected').getByRole('link', { name: '198.51.100.9' }).click();
  await see(page, '#on-hosts', /^Not blocked on your hostsThis member objects to 198.51.100.9/);
  const views = { first: ['#/', '.bans table'], bans: [`${TOPIC}/bans`, '.pager button'], why: [`${TOPIC}?subject=198.51.100.8`, '#on-hosts table'] };
  assert.deepEqual(await faultsOfViews(page, 'hosts', views), []);
  await page.setViewportSize({ width: 360, height: 740 });
  assert.deepEqual(await faultsOfViews(page, 'hosts-phone', views), []);
  await page.setViewportSize(DESKTOP);
});
