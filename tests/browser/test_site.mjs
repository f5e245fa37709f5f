// The manual's site, opened from its folder as a user without a network would. scripts/build-site has checked its links.
import assert from 'node:assert/strict';
import { pathToFileURL } from 'node:url';
import { pageTest, see, world } from './page/harness.mjs';

const site = `${pathToFileURL(world.site)}/`;
const FIRST_RESULTS = {
  ensemble: 'docs/start/methods.html',
  'error rate': 'docs/start/error-rates.html',
  conformal: 'docs/start/error-rates.html',
  'LLM judge': 'docs/use/llm-judges.html',
  SpotCheck: 'python/spot-checks.html#credimus.SpotCheck',
  'credimus-tables': 'man/credimus-tables.5.html',
};
world.url = new URL(site).origin; // so that any request to a server fails the test

pageTest('the search finds the right page first', async (page) => {
  for (const [words, path] of Object.entries(FIRST_RESULTS)) {
    await page.goto(`${site}index.html`);
    await page.locator('.sidebar-search').fill(words);
    await page.keyboard.press('Enter');
    const first = await page.locator('ul.search li a').first().getAttribute('href');
    assert.ok(first.startsWith(path), `"${words}" finds ${first}`);
  }
});

pageTest('the menu has the start, the uses, operations, reference and internals in this order', async (page) => {
  await page.goto(`${site}docs/use/spot-check.html`);
  const captions = await page.locator('.sidebar-tree .caption').allTextContents();
  assert.match(captions.join(), /^Start,Sensors and questions,Models,Block lists,Running a group,Reference,How it works/);
});

pageTest('a guide links to the manual page that it cites, and the reference has the docstrings', async (page) => {
  await page.goto(`${site}docs/use/spot-check.html`);
  await page.locator('article a', { hasText: 'credimus-spot-check(1)' }).first().click();
  await see(page, '.manual dt', '--one-in');
  await page.goto(`${site}python/spot-checks.html`);
  await see(page, 'dd', 'Draw a random sample of the cases');
});
