// What the page's tests share. Every test also fails on a script error, a policy violation or a request to another origin.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

/** @import { Page } from 'playwright-core' */

const HANG_MS = Number(process.env.HANG_MS ?? 90000);
const PAUSE_MS = 50;

export const world = JSON.parse(process.env.WORLD);
export const require = createRequire(join(process.env.BROWSER, 'package.json'));
export const DESKTOP = { width: 1200, height: 800 };

const browser = await require('playwright-core').chromium.launch({
  executablePath: world.chromium,
  args: ['--disable-gpu', '--disable-quic', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});
after(() => browser.close());

// Starting a renderer costs more than most tests do, so they share one tab and clean up after themselves.
const tab = await browser.newPage({ viewport: DESKTOP, locale: 'en-GB', ignoreHTTPSErrors: 'authority' in world });
const faults = [];
tab.setDefaultTimeout(HANG_MS);
tab.on('pageerror', (error) => faults.push(error.stack));
tab.on('console', (message) => /Content Security Policy|Trusted/i.test(message.text()) && faults.push(message.text()));
tab.on('request', (request) => {
  if (![world.url, world.alone?.url, world.halted?.url, ...world.earlier ?? []].includes(new URL(request.url()).origin) || /[0-9a-f]{64}/.test(request.url())) faults.push(`requested ${request.url()}`);
});

let loads = 0;

/** Loads the page afresh. @type {(page: Page, hash?: string) => Promise<unknown>} */
export async function load(page, hash = '#/questions') {
  if (loads++ === 0) return page.goto(`${world.url}/${hash}`);
  await page.evaluate((to) => history.pushState(null, '', to), hash);
  return page.reload();
}

/** Follows a link inside the loaded page. @type {(page: Page, hash: string) => Promise<unknown>} */
export const go = (page, hash) => page.evaluate((to) => {
  history.pushState(null, '', to);
  dispatchEvent(new Event('hashchange'));
}, hash);

/** ONLY=TEXT runs the tests with that text in their name. @type {(name: string, run: (page: Page) => Promise<void>) => void} */
export const pageTest = (name, run) => test(name, { skip: !new RegExp(process.env.ONLY ?? '').test(name) }, async () => {
  try {
    await run(tab);
    assert.deepEqual(faults.splice(0), []);
  } catch (error) {
    console.log(`The page showed:\n${await tab.locator('body').innerText()}`, faults.splice(0));
    throw error;
  } finally {
    await tab.unrouteAll({ behavior: 'ignoreErrors' });
    await tab.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.clear()));
  }
});

/** @param {string} name a question of world.py */
export const linkTo = (name) => `#/questions/${world.asked[name]}`;

/** Waits for something visible with this text. @type {(page: Page, selector: string, text?: string | RegExp) => Promise<void>} */
export const see = (page, selector, text) => page.locator(selector, { hasText: text }).first().waitFor();

/** Waits until a reading has this value: the page draws its parts as their answers arrive. @type {(read: () => Promise<unknown>, wanted: unknown) => Promise<void>} */
export async function eventually(read, wanted) {
  for (const end = Date.now() + HANG_MS; Date.now() < end; await pause(PAUSE_MS)) if (isDeepStrictEqual(await read(), wanted)) return;
  assert.deepEqual(await read(), wanted);
}

/** @type {(page: Page, selector: string, wanted: number) => Promise<void>} */
export const seeCount = (page, selector, wanted) => eventually(() => page.locator(selector).count(), wanted);

/** @type {(page: Page, selector: string, wanted: string[]) => Promise<void>} */
export const seeTexts = (page, selector, wanted) => eventually(() => page.locator(selector).allTextContents(), wanted);

/** @type {(page: Page, selector: string) => Promise<number>} */
export const count = (page, selector) => page.locator(selector).count();

/** @type {(page: Page, name: string | RegExp) => Promise<void>} */
export const press = (page, name) => page.getByRole('button', { name, exact: true }).last().click();

/** @type {(page: Page, name: string) => Promise<unknown>} */
export const shot = (page, name) => page.screenshot({ path: join(process.env.BROWSER, 'screenshots', `${name}.png`), fullPage: true });

/** Visits each view, and leaves a screenshot. Returns what is too wide, and what axe finds.
 *  @type {(page: Page, device: string, views: Record<string, string[]>) => Promise<string[]>} */
export async function faultsOfViews(page, device, views) {
  const found = [];
  await page.evaluate(readFileSync(require.resolve('axe-core/axe.min.js'), 'utf8'));
  for (const [name, [hash, ready]] of Object.entries(views)) {
    await go(page, hash);
    await see(page, ready);
    await shot(page, `${device}-${name}`);
    if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) found.push(`${name} is too wide`);
    const violations = await page.evaluate(async () => (await globalThis.axe.run({ resultTypes: ['violations'] })).violations);
    found.push(...violations.map(({ id, nodes }) => `${name}: ${id}: ${nodes[0].html}`));
  }
  return found;
}

/** Sends a request again while the member says so, or has closed an idle connection, or has not reached the `ack` yet.
 *  @type {(url: string, options?: RequestInit) => Promise<Response>} */
export async function fetchPatiently(url, options) {
  for (const end = Date.now() + HANG_MS; Date.now() < end; await pause(PAUSE_MS)) {
    const response = await fetch(url, options).catch(() => null);
    if (response && ![202, 429, 503].includes(response.status)) return response;
  }
  return fetch(url, options);
}

/** Replaces the member's response to a path under /v1. @type {(page: Page, path: string, change: (text: string) => string) => Promise<unknown>} */
export const rewrite = (page, path, change) => page.route(`**/v1/${path}`, async (route) => {
  const response = await fetchPatiently(route.request().url());
  const text = await response.text();
  await route.fulfill({ status: response.status, body: response.ok ? change(text) : text });
});

/** The same for JSON, which `change` edits in place. @type {(page: Page, path: string, change: (json: any) => void) => Promise<unknown>} */
export const edit = (page, path, change) => rewrite(page, path, (text) => {
  const json = JSON.parse(text);
  change(json);
  return JSON.stringify(json);
});

/** Reads from a member, or writes if there is a body. @type {(path: string, body?: object, member?: {url: string, token: string}) => Promise<any>} */
export async function api(path, body, { url, token } = world) {
  const response = await fetchPatiently(`${url}/v1/${path}`, {
    method: body ? 'POST' : 'GET', body: JSON.stringify(body), headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
  });
  if (!response.ok) assert.fail(`${path}: ${response.status} ${await response.text()}`);
  return response.json();
}

/** @type {(page: Page, token?: string) => Promise<void>} */
export async function signIn(page, token = world.token) {
  await see(page, '#account button');
  if (!await page.locator('#sign-in').isVisible()) await page.getByRole('button', { name: /^Sign in/ }).first().click();
  await page.getByLabel('Access token').fill(token);
  await page.keyboard.press('Enter');
}

/** Downloads a file and hands it to the binary. @type {(page: Page, label: string, ...command: string[]) => Promise<any>} */
export async function downloadAndRun(page, label, ...command) {
  const [download] = await Promise.all([page.waitForEvent('download'), press(page, label)]);
  return JSON.parse(execFileSync(world.binary, [...command, await download.path(), '--genesis', world.genesis, '--json']));
}
