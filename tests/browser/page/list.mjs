// The list: first glance, search, filters, sorting and paging.
import assert from 'node:assert/strict';
import { api, edit, go, linkTo, load, pageTest, press, see, seeCount, seeTexts, world } from './harness.mjs';

/** @param {string} name */
const row = (name) => `.row:has(#link-${world.asked[name]})`;
const FIRST = '#questions li:first-child';

pageTest('first glance then the answer, how sure, the margin and a tick', async (page) => {
  await load(page);
  await see(page, row('decided'), /botnet\?yes>99\.9%3 of 8 would have to lieDecided✓/);
  await see(page, row('open'), /5 of 8 members have reported.*Leaning rc1/);
  await see(page, row('measured'), /0\.4[34]± 0\.25/);
  await see(page, row('bare'), 'No answer yet');
  await seeCount(page, '#questions li', 25);
  assert.ok(await page.locator('#trust').isHidden());
});

pageTest('search, filter and sort then the list follows, and its link brings it back', async (page) => {
  await load(page);
  await page.getByLabel('Search questions').fill('МОСТ через');
  await see(page, FIRST, 'Безопасен');
  await page.getByLabel('Search questions').fill('a&b=%+#');
  await page.getByRole('link', { name: 'Clear search and filters' }).click();
  await page.getByLabel('Asked by us').check();
  await see(page, '.pager', /^9 questions/);
  await press(page, /^Decided/);
  await page.getByLabel('Sort by').selectOption('title');
  await page.getByLabel('Search questions').fill('does');
  await see(page, '.pager', /^2 questions/);
  await page.reload();
  await see(page, FIRST, '198.51.100.23');
  await page.locator(row('decided')).click();
  await see(page, 'h1', 'botnet');
  assert.ok(page.url().endsWith(linkTo('decided')));
  await page.goBack();
  await see(page, '.pager', /^2 questions/);
  await see(page, '[aria-pressed=true]', 'Decided 2');
  await page.getByLabel('Filter by answer').selectOption('no');
  await see(page, '.pager', /^1 question/);
  await load(page, '#/questions?outcome=yes');
  await seeTexts(page, '#questions .title a', ['Does 203.0.113.7 belong to the botnet?']);
  assert.equal(await page.getByLabel('Filter by answer').inputValue(), 'yes');
});

pageTest('several pages then each is reached, and a bad address does no harm', async (page) => {
  const { total } = await api('questions?limit=1');
  await load(page, '#/?order=oldest');
  await press(page, 'Next');
  await see(page, FIRST, 'host-25');
  await go(page, '#/?page=999&order=constructor&status=%');
  await see(page, '.pager', `51–${total} of ${total} questions`);
  await go(page, '#/nowhere');
  await see(page, 'h1', 'no such page');
});

pageTest('nothing asked yet then the page says what to do', async (page) => {
  await edit(page, 'questions?*', (json) => Object.assign(json, { questions: [], total: 0, matched: 0 }));
  await load(page);
  await see(page, '.empty', 'No questions yet');
});
