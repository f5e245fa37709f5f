// The page of `credimus spot-check --web`, by keyboard alone. tests/cluster/test_spot_page.py tries its server's guards.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after } from 'node:test';
import { answerCases, hit, serve, settled, shownSubject } from './page/checker.mjs';
import { DESKTOP, count, eventually, faultsOfViews, pageTest, see, shot, world } from './page/harness.mjs';

const CLASSES = ['<i>cat</i>', '=dog', 'fox'];
const IDS = Array.from({ length: 80 }, (_, i) => `<u>${i}`);
const FILES = ['m0.csv', 'm1.csv', 'm2.csv'];
const GIF = Buffer.from('R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAUwAOw==', 'base64');

const folder = mkdtempSync(join(tmpdir(), 'credimus-checker-'));
const servers = [];
after(async () => {
  await Promise.all(servers.map(({ stop }) => stop('SIGKILL')));
  rmSync(folder, { recursive: true });
});

const read = (name) => readFileSync(join(folder, name), 'utf8');
const write = (name, head, cell, ids = IDS) => writeFileSync(join(folder, name), [`id,${head}`, ...ids.map((id, i) => `${id},${cell(id, i)}`), ''].join('\n'));
const command = (...words) => execFileSync(resolve(process.env.CREDIMUS), ['spot-check', ...FILES, ...words], { cwd: folder, stdio: 'pipe' });
const truthOf = (id) => CLASSES[IDS.indexOf(id) % 3];
const textOf = (id) => `<img src=x onerror=alert(1)> is the text of ${id}`;
const looksRight = async (page, name, mark = 'h1') => assert.deepEqual(await faultsOfViews(page, 'checker', { [name]: ['#', mark] }), []);

// All abstain on every fourth case, so that some stay undecided.
FILES.forEach((name, m) => write(name, 'label', (id, i) => (i % 4 === 0 ? '' : CLASSES[(i + (i % 7 === m)) % 3])));
write('truth.csv', 'truth', truthOf);
write('texts.csv', 'text,label', (id) => `${textOf(id)},${truthOf(id)}`);

async function close(page) {
  await see(page, '.pause .primary:enabled');
  await hit(page, 'Control+Enter');
}

async function newTab(page, server, options) {
  const tab = await page.context().browser().newPage(options);
  await tab.goto(server.url);
  await settled(tab);
  return tab;
}

const answersIn = (name) => Object.fromEntries(read(name).split('\n').slice(1).map((line) => line.replaceAll("'", '').split(',').slice(0, 2)).filter(([, answer]) => answer));
const MANY = ['--hypotheses', [...CLASSES, 'why?', ...IDS.slice(0, 40).map((_, i) => `breed${i}`)].join()];

async function open(page, ...words) {
  const server = await serve([...FILES, '--draw', '40', ...words], folder);
  servers.push(server);
  // Until the new page has loaded, the old one may still ask its own server.
  world.earlier = [world.url];
  world.url = new URL(server.url).origin;
  await page.goto(server.url);
  await settled(page);
  world.earlier = [];
  return server;
}

pageTest('a table is labelled by keyboard across a kill, and equals that of the commands', async (page) => {
  const words = ['--show', 'texts.csv', '-o', 'labels.csv', '--report', 'report.html'];
  let server = await open(page, ...words);
  const [blank, first] = [read('labels.sample.csv'), await shownSubject(page)];
  assert.deepEqual(await page.locator('dd').allTextContents(), [textOf(first)]);
  await answerCases(page, (id) => CLASSES.find((name) => name !== truthOf(id)), 1);
  await see(page, '[data-key=Backspace] .chip', CLASSES.find((name) => name !== truthOf(first)));
  assert.equal(await page.isVisible('#more'), false);
  await hit(page, 'Backspace');
  assert.equal((await answerCases(page, truthOf, 15))[0], first);
  assert.equal(await count(page, 'main :is(i, u, img)'), 0);
  await looksRight(page, 'case');

  const next = await shownSubject(page);
  await server.stop('SIGKILL');
  await hit(page, '1');
  await see(page, '#alert', /not confirmed.*does not answer/);
  server = await open(page, ...words);
  assert.equal(await shownSubject(page), next);
  assert.equal((await answerCases(page, truthOf)).length, 25);
  await looksRight(page, 'closing');

  const stale = await page.context().browser().newPage();
  await stale.goto(server.url);
  await settled(stale);
  await hit(stale, 'ArrowLeft');
  await stale.route('**/view', (route) => route.abort());
  await stale.evaluate(() => dispatchEvent(new Event('pagehide')));
  const closed = read('labels.sample.csv');
  await close(page);
  await page.frameLocator('#report').getByText('What is promised').waitFor();
  await hit(stale, 'Delete');
  await see(stale, '#alert', 'the sample is closed');
  await stale.close();

  await hit(page, 'Enter');
  const reviewed = await answerCases(page, truthOf, 1);
  await server.stop('SIGKILL');
  server = await open(page, ...words);
  await hit(page, 'Enter');
  reviewed.push(...await answerCases(page, truthOf));
  assert.equal(new Set(reviewed).size, reviewed.length);
  await page.frameLocator('#report').getByText('All 80 cases have a label').waitFor();
  await hit(page, 'Enter');
  await see(page, 'h1', 'Everything is saved');
  assert.deepEqual(await server.ended, [0, null]);
  assert.equal(read('labels.sample.csv'), closed);

  writeFileSync(join(folder, 'blank.csv'), blank);
  write('rest.csv', 'truth', truthOf, reviewed);
  command('--sample', 'blank.csv', '--answers', 'truth.csv', '--reviewed', 'rest.csv', '-o', 'typed.csv');
  command('--sample', 'labels.sample.csv', '--reviewed', 'labels.review.csv', '-o', 'again.csv');
  assert.deepEqual([read('typed.csv'), read('again.csv')], [read('labels.csv'), read('labels.csv')]);

  const reader = await page.context().browser().newPage({ offline: true, viewport: { width: 390, height: 800 } });
  await reader.goto(`file://${folder}/report.html`);
  await see(reader, 'th', CLASSES[0]);
  await looksRight(reader, 'report');
  await reader.close();
});

pageTest('images show on a small screen, and one of many classes is found by its name', async (page) => {
  mkdirSync(join(folder, 'images'));
  IDS.forEach((id) => writeFileSync(join(folder, 'images', `${id}.gif`), GIF));
  await page.setViewportSize({ width: 390, height: 800 });
  await page.emulateMedia({ colorScheme: 'dark' });
  await open(page, '--show', 'images', '-o', 'pets.csv', '--hypotheses', [...CLASSES, 'card_arrival', 'declined_card_payment', ...IDS.slice(0, 59).map((_, i) => `breed${60 - i}`)].join());
  assert.equal(await page.locator('dd img').evaluate((image) => image.naturalWidth), 1);
  await looksRight(page, 'image');
  for (const typed of ['/breed4', 'card_arrival', 'declined card', 'payment declined']) {
    await page.keyboard.type(typed);
    await hit(page, 'Enter');
  }
  assert.deepEqual(read('pets.sample.csv').match(/breed\d+|\w*card\w+/g), ['breed4', 'card_arrival', 'declined_card_payment', 'declined_card_payment']);
  await page.setViewportSize(DESKTOP);
});

pageTest('a key that bounces answers one case, and so does a name among few classes', async (page) => {
  await open(page, '-o', 'bounce.csv');
  await page.evaluate(async () => {
    const press = () => document.body.dispatchEvent(new KeyboardEvent('keydown', { key: '1', bubbles: true }));
    await new Promise((done) => { setTimeout(() => done(press()), 60); press(); });
  });
  await settled(page);
  await see(page, '#count', '39 left');
  await page.keyboard.type('fox');
  await hit(page, 'Enter');
  await see(page, '#count', '38 left');
  await see(page, '[data-key=Backspace] .chip', 'fox');
});

pageTest('two tabs finish one table across a kill, and a verdict is corrected', async (page) => {
  const words = ['--show', 'texts.csv', '-o', 'shared.csv', '--name', '<u>May'];
  const other = await page.context().browser().newPage();
  const confirmed = [];
  const enter = async (server, tab = other) => { await tab.goto(server.url); await settled(tab); };
  const work = async (most) => confirmed.push(...(await Promise.all([page, other].map((tab) => answerCases(tab, truthOf, most)))).flat());
  let server = await open(page, ...words);
  const third = await page.context().browser().newPage();
  await enter(server, third);
  const givenBack = await shownSubject(third);
  await third.close({ runBeforeUnload: true });
  await see(page, '#count', /40$/);
  await enter(server);
  assert.equal(await shownSubject(other), givenBack);
  await work(8);
  await server.stop('SIGKILL');
  await enter(server = await open(page, ...words));
  await work();
  await see(page, 'h1', 'All 40 cases are answered');
  await close(page);
  await enter(server);
  await Promise.all([hit(page, 'Enter'), hit(other, 'Enter')]);
  await work(2);
  await server.stop('SIGKILL');
  await enter(server = await open(page, ...words));
  await Promise.all([hit(page, 'Enter'), hit(other, 'Enter')]);
  await work();
  await other.close();
  await page.frameLocator('#report').getByText('All 80 cases have a label').waitFor();

  const rows = () => read('shared.csv').trim().split('\n').slice(1).map((line) => line.replace("'", '').split(','));
  const [verdict] = rows().find(([, status]) => status === 'decided');
  await settled(page);
  await hit(page, '/');
  await page.keyboard.type(`${verdict} text`);
  await hit(page, 'Enter');
  assert.equal(await count(page, 'body :is(i, u), main img'), 0);
  await looksRight(page, 'search', '#found');
  await page.locator('#found button', { has: page.getByText(verdict, { exact: true }) }).click();
  await settled(page);
  await hit(page, '?');
  await see(page, 'h1', 'reviewed no class');
  assert.equal(rows().find(([id]) => id === verdict)[1], 'reviewed');
  await server.stop('SIGTERM');
  const byPerson = rows().filter(([, status]) => status !== 'decided').map(([id, , label]) => [id, label]);
  assert.deepEqual(byPerson.sort(), [...confirmed.map((id) => [id, truthOf(id)]), [verdict, '']].sort());
});

pageTest('no slip in the field for a class changes an answer unseen', async (page) => {
  await open(page, '-o', 'slips.csv', ...MANY);
  const [first] = await answerCases(page, () => 'fox', 1);
  const [second, { y }] = [await shownSubject(page), await page.locator('#search').boundingBox()];
  await page.keyboard.type('why');
  assert.equal((await page.locator('#search').boundingBox()).y, y);
  for (let i = 0; i < 6; i++) await page.keyboard.press('Backspace');
  await page.keyboard.type('breed1');
  for (const key of ['ArrowDown', 'ArrowDown', 'Enter']) await hit(page, key);
  const third = await shownSubject(page);
  await page.keyboard.type('br');
  for (const key of ['Backspace', 'Backspace', '?', 'Enter']) await hit(page, key);
  assert.deepEqual(answersIn('slips.sample.csv'), { [first]: 'fox', [second]: 'breed11', [third]: '(no class)' });
  await hit(page, 'Backspace');
  await see(page, '#standing', 'You have answered no class');
  await shot(page, 'checker-back');
  await answerCases(page, () => 'fox', 1);
  await see(page, '#replaced', `You have changed ${third} from no class to fox.`);
  assert.equal(await count(page, 'body :is(i, u)'), 0);
});

pageTest('a typed name answers only its own case, and a slip is mended where it was made', async (page) => {
  await open(page, '-o', 'numbers.csv', '--hypotheses', [...CLASSES, ...Array(40).keys()].join());
  const answers = () => answersIn('numbers.sample.csv');
  await page.keyboard.type('42', { delay: 200 });
  await hit(page, 'Enter');
  await see(page, '.classes', 'No class has these words');
  assert.deepEqual(answers(), {});
  await hit(page, 'Escape');
  const [first, second, slip] = await answerCases(page, () => '17', 3);
  for (let i = 0; i < 3; i++) await hit(page, 'Backspace');
  await answerCases(page, () => '18', 1);
  assert.deepEqual(answers(), { [first]: '17', [second]: '17', [slip]: '18' });
  await page.locator('#replaced button').click();
  await see(page, '#replaced', 'from 18 to 17');
  assert.equal(answers()[slip], '17');
  await settled(page);
  await page.keyboard.type('x');
  await eventually(async () => {
    await hit(page, 'Backspace');
    return shownSubject(page);
  }, slip);
});

pageTest('the way back leads to the own answer after a reload, and a colleague’s is called so', async (page) => {
  const other = await newTab(page, await open(page, '-o', 'turns.csv'));
  const [own] = await answerCases(page, truthOf, 1);
  const [foreign] = await answerCases(other, truthOf, 1);
  await page.reload();
  await settled(page);
  await hit(page, 'Backspace');
  assert.equal(await shownSubject(page), own);
  await hit(page, 'ArrowRight');
  assert.equal(await shownSubject(page), foreign);
  await see(page, '#standing', 'Another tab');
  await other.close();
});

pageTest('closing takes a key of its own, and no tab ends another’s work', async (page) => {
  const server = await open(page, '--show', 'texts.csv', '-o', 'close.csv');
  const [odd] = await answerCases(page, () => 'fox', 1);
  await hit(page, 'Backspace');
  await hit(page, '?');
  await answerCases(page, truthOf);
  await hit(page, 'Enter');
  await see(page, 'h1', 'All 40 cases are answered');
  const other = await newTab(page, server);
  await page.route('**/view', (route) => route.abort());
  await hit(other, 'ArrowLeft');
  await hit(page, 'Control+Enter');
  await see(page, '#alert', /Another tab has a case open/);
  await see(page, '#alert', 'If the connection is cut');
  await shot(page, 'checker-cut');
  await page.unroute('**/view');
  await see(page, '#standing', 'Another tab has a case open');
  await see(page, '#alert', /was not closed\.$/);
  await hit(other, 'Escape');
  await close(page);
  await see(other, '#report');
  await settled(other);

  await hit(other, 'Enter');
  const waiting = Number(await page.textContent('#count b'));
  await answerCases(other, truthOf, 1);
  await see(page, '.onward', new RegExp(`^${waiting - 1} undecided.*lacks the latest answers`));
  await hit(other, 'Escape');
  await hit(other, '/');
  await other.getByText('Cases that fit no class').click();
  await eventually(() => other.locator('#found .place').allTextContents(), [odd]);
  await other.locator('#lookup').fill('TÉXT');
  await settled(other);
  await hit(other, 'Enter');
  const hits = await other.locator('#found button').evaluateAll((all) => all.map((it) => [it.firstChild.textContent, it.lastChild.textContent]));
  const at = hits.findIndex(([, label]) => label.startsWith('verdict'));
  for (let i = 0; i <= at; i++) await hit(other, 'ArrowDown');
  await hit(other, 'Enter');
  assert.equal(await shownSubject(other), hits[at][0]);
  await hit(page, 'q');
  await see(page, '.pause', 'goes on for the other tabs');
  await hit(other, '?');
  await see(other, 'h1', 'reviewed no class');
  await other.close();
});

pageTest('on a phone the classes are large enough to tap, and the keyboard stays', async (page) => {
  const server = await open(page, '--show', 'texts.csv', '-o', 'phone.csv', ...MANY);
  const phone = await newTab(page, server, { viewport: { width: 390, height: 740 }, hasTouch: true, isMobile: true });
  assert.ok((await phone.locator('.classes button').first().boundingBox()).height >= 44);
  await phone.tap('#search');
  await phone.evaluate(() => document.getElementById('search').addEventListener('blur', () => { document.body.dataset.blurred = 'yes'; }));
  await answerCases(phone, () => 'breed7', 1);
  await phone.keyboard.type('breed3');
  await shot(phone, 'checker-phone');
  await phone.tap('.classes .marked');
  await see(phone, '#count', '38 left');
  assert.deepEqual(await phone.evaluate(() => [document.activeElement.id, document.body.dataset.blurred]), ['search', undefined]);
  await server.stop('SIGKILL');
  await see(phone, '#alert', 'does not answer');
  await shot(phone, 'checker-phone-cut');
  await phone.close();
});

pageTest('a long text says that there is more, until the keyboard has scrolled to its end', async (page) => {
  write('long.csv', 'text', () => 'The end is far away. '.repeat(400));
  await open(page, '--show', 'long.csv', '-o', 'essays.csv');
  await see(page, '#more');
  await page.keyboard.press('End');
  await page.locator('#more').waitFor({ state: 'hidden' });
  await hit(page, '1');
  await see(page, '#more');
});

pageTest('another site can neither read nor answer, even if it knows the address', async (page) => {
  const { url } = await open(page, '-o', 'private.csv');
  const before = read('private.sample.csv');
  const body = JSON.stringify({ stage: 'sample', place: 0, subject: await shownSubject(page), was: -1, answer: 0 });
  const send = ([address, text]) => fetch(`${address}answer`, { method: 'POST', body: text }).then(() => 'read', () => 'refused');
  const site = createServer((_, response) => response.end('another site')).listen(0, '127.0.0.1').unref();
  const other = await page.context().browser().newPage();
  await other.goto(`http://127.0.0.1:${site.address().port}/`);
  assert.deepEqual([await other.evaluate(send, [url, body]), read('private.sample.csv')], ['refused', before]);
  await other.close();
  site.close();
  assert.equal(await page.evaluate(send, [url, body]), 'read');
  assert.notEqual(read('private.sample.csv'), before);
});
