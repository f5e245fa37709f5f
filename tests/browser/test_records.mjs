// Topics of questions on the page, against the real group of record_world.py.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { DESKTOP, api, count, edit, eventually, faultsOfViews, go, linkTo, load, pageTest, press, see, seeCount, seeTexts, shot, signIn, world } from './page/harness.mjs';

const RECORD = '#/records/pumps';

const choice = (truth, asset) => `[id^=answer-${truth}-${asset}]`;

async function trustChecker(page, names = 'm0') {
  await page.locator('#open-trust').click();
  await page.locator('#trusted-checkers').fill(names);
  await press(page, 'Close');
}

async function assertNoOdds(page) {
  const text = await page.locator('#view').textContent();
  assert.doesNotMatch(text, /likely|probabilit|odds|ballot|jury|NaN|undefined|Evenly|Leaning/i);
}

pageTest('the first view gives a topic’s record and why it has no verdicts', async (page) => {
  await load(page, '#/');
  await see(page, '#topic-pumps', /Questions262Decided19%Answered260.*It has said “sound” 25 times: 15 were right, 10 wrong/);
  await see(page, '#topic-pumps .trouble.warn');
  await see(page, '#topic-fresh', 'No checked question was <b>worn</b>');
  assert.equal(await count(page, 'main :is(b, img)'), 0);
  await assertNoOdds(page);
});

pageTest('a topic shows its terms, troubles, record, plots and reputations', async (page) => {
  const { troubles, members } = await api('topics/pumps/record');
  await load(page, '#/topics/pumps');
  await see(page, '#track-record', /It has said “worn” 26 times.*Of 120 checked questions that were sound, it called 0 worn.*1 in 20.*if m0 answers truly.*1 verdict awaits/);
  assert.ok(troubles.length > 0);
  for (const { cause, remedy } of troubles) await Promise.all([cause, remedy].map((text) => see(page, '.trouble', text.slice(1).replace(/ [A-Z]+_DIR|`/g, ''))));
  await see(page, '#terms', /Hypothesesworn, sound.*1 in 20.*Checkersm0.*Overdue after7 days/);
  await see(page, '#hypothesis-0', /10 wrong25 right105 undecided.*The next one would be a verdict/);
  await see(page, '#hypothesis-1', /0 wrong15 right105 undecided.*no verdict: the record had more wrong/);
  const plotted = await page.locator('#hypothesis-0 .chart title').allTextContents();
  assert.deepEqual(['right', 'wrong', 'undecided'].map((part) => plotted.reduce((sum, one) => sum + Number(one.match(`(\\d+) ${part}`)[1]), 0)), [25, 10, 105]);
  assert.ok(await count(page, '#hypothesis-0 rect.fate-wrong') > 0 && await count(page, '#hypothesis-1 rect.fate-wrong') === 0);
  await seeTexts(page, '#reputations .meter', members.map(({ reputation }) => reputation.toFixed(2)));
  await see(page, '#cases', '<img src=x>1Undecidedover bound');
  await press(page, 'Verify the table');
  await see(page, '#range', '262 cases');
  await assertNoOdds(page);
});

pageTest('a question gives its reason or its record, and no form takes evidence', async (page) => {
  await load(page, RECORD);
  await signIn(page);
  await trustChecker(page);
  await page.getByLabel('exact subject').fill('a0 ');
  await press(page, 'Find');
  await see(page, '#belief', 'There is no verdict, since too few answers had confirmed such calls.');
  for (const [name, words] of [['undecided', 'No answer'], ['decided', 'worn'], ['open', 'Waiting for']]) {
    await go(page, linkTo(name));
    await see(page, '#belief', words);
    if (name === 'decided') await see(page, '#certificate', /Signatures are valid.*It has said “worn” 26 times.*counts as of/);
    if (name !== 'open') await see(page, '#reports', 'm3worn8 nats');
    await assertNoOdds(page);
    assert.equal(await count(page, 'main form, #view .bad'), 0);
  }
  await go(page, '#/questions');
  await see(page, '.row', /<img src=x>1.*No verdict: the record had more wrong/);
  await see(page, '.row .badge.unpinned');
  assert.doesNotMatch(await page.locator('.row').first().locator('..').textContent(), /%|Evenly|Leaning|would have to lie/);
});

pageTest('a verdict is unfit until its checker is named, and for good if the present refutes it', async (page) => {
  await load(page, linkTo('decided'));
  await see(page, '#certificate', /do not act on it.*the checker m0.*trust settings/);
  await trustChecker(page, 'm1, m0');
  await see(page, '.check.unpinned');
  await page.reload();
  await see(page, '.check.unpinned');
  await go(page, linkTo('over'));
  await see(page, '#certificate', /do not act on it.*now over its bound of 1 in 20: 10 of 140/);
  await go(page, linkTo('refuted'));
  await see(page, '.head [role=alert]', 'Do not act on this verdict');
  await see(page, '#truth', /worn.*Contradicts.*m0/);
  await see(page, '#certificate', /do not act on it.*The signed answer is worn, by m0/);
});

pageTest('a checker answers and corrects, and the plots follow', async (page) => {
  await page.setViewportSize({ width: 360, height: 740 });
  await load(page, '#/records/halls');
  await signIn(page);
  await page.getByRole('link', { name: 'Answer the due questions' }).click();
  assert.deepEqual(await faultsOfViews(page, 'phone', { 'record-answering': ['#/records/halls/answers', '#due button'] }), []);
  for (const [subject, truth] of [['s0', 0], ['s1', 0], ['s2', 3]]) {
    await page.locator(`#due ${choice(truth, subject)}`).click();
    await see(page, `#given ${choice(truth, subject)}[aria-pressed=true]`);
  }
  await see(page, '#due', 'No question awaits');
  await page.locator(`#given ${choice(1, 's1')}`).click();
  const votes = async () => (await api('topics/halls/answers')).answers.map(({ subject, answer, earlier }) => `${subject.slice(0, 2)} ${answer} ${earlier}`);
  await eventually(votes, ['s0 worn null', 's1 worn null', 's2 outage null', 's1 sound worn']);
  await go(page, `#/cases/${(await api('topics/halls/question?subject=s0')).question}`);
  await page.locator(`#truth ${choice(1, 's0')}`).click();
  await eventually(async () => (await votes()).at(-1), 's0 sound worn');
  await go(page, '#/records/halls');
  await see(page, '#hypothesis-0', 'No answer has named it yet');
  await see(page, '#hypothesis-1', '0 wrong0 right2 undecided');
  const plotted = await page.locator('#hypothesis-1 .chart title').allTextContents();
  assert.equal(plotted.reduce((sum, one) => sum + Number(one.match(/(\d+) undecided/)[1]), 0), 2);
  await go(page, '#/records/pumps/answers');
  await see(page, '#view', 'none of the topic’s checkers');
});

pageTest('a token for one topic shows it, and asks nothing that it may not', async (page) => {
  const token = execFileSync(world.binary, ['token', 'add', world.directory, 'partner', '--role', 'read', '--topics', 'pumps'], { stdio: 'pipe' }).toString().trim();
  await load(page, RECORD);
  await signIn(page, token);
  await see(page, '#track-record', 'It has said');
  await go(page, linkTo('undecided'));
  await see(page, '.check.unpinned');
  await go(page, '#/');
  await see(page, '#topic-pumps');
  await seeCount(page, '#topic-fresh', 0);
  assert.equal(await count(page, '.notice.bad:not(:empty)'), 0);
});

pageTest('a topic with a period shows its assets, and is no series', async (page) => {
  await load(page, '#/topics/halls');
  await see(page, '#assets', 's2<b>');
  await see(page, '#track-record', 'No checked hour was worn');
  await see(page, '#terms', /Hypothesesworn, sound.*A period lasts/);
  await go(page, '#/questions');
  await see(page, '.row', /s1.*In halls/);
});

pageTest('on a phone the warnings are folded, Find comes first, and silent stations promise no verdict', async (page) => {
  await page.setViewportSize({ width: 360, height: 740 });
  await edit(page, 'topics/pumps/record', ({ troubles }) => (troubles[0].name = 'station_silent'));
  await load(page, RECORD);
  await see(page, '#hypothesis-0', 'have a credit of');
  assert.doesNotMatch(await page.locator('#view').textContent(), /would be a verdict|_DIR|`/);
  await see(page, 'details:not([open]) > summary', 'WARNING');
  const [find, record] = await Promise.all(['#field-subject', '#track-record'].map((part) => page.locator(part).boundingBox()));
  assert.ok(find.y < record.y);
});

pageTest('the report has a dark mode, and fits a phone', async (page) => {
  const file = join(process.env.BROWSER, 'record.html');
  execFileSync(world.binary, ['record', world.directory, '--topic', 'pumps', '--report', file]);
  await page.setViewportSize({ width: 360, height: 740 });
  await page.emulateMedia({ colorScheme: 'dark' });
  await page.route('**/record.html', (route) => route.fulfill({ path: file }));
  await page.goto(`${world.url}/record.html`);
  const [color, width] = await page.evaluate(() => [getComputedStyle(document.querySelector('h1')).color, document.documentElement.scrollWidth]);
  await shot(page, 'phone-record-report');
  await page.goto(world.url);
  assert.ok(Number(`${color}`.match(/\d+/)[0]) > 128 && Number(width) <= 360, `${color} ${width}`);
});

pageTest('a member cannot swap a question’s reason', async (page) => {
  await edit(page, `questions/${world.asked.undecided}`, (question) => (question.reason = 'no_quorum'));
  await load(page, linkTo('undecided'));
  await see(page, '.check.bad');
});

pageTest('every view of a topic of questions fits a phone and a desktop, and axe finds nothing', async (page) => {
  for (const [device, viewport, colorScheme] of [['phone', { width: 360, height: 740 }, 'dark'], ['desktop', DESKTOP, 'light']]) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await load(page, '#/');
    await trustChecker(page);
    assert.deepEqual(await faultsOfViews(page, device, {
      'record-first': ['#/', '#topic-pumps .trouble'], 'record-page': [RECORD, '#reputations'], 'record-fresh': ['#/records/fresh', '#hypothesis-0 .hint'],
      'record-question': [linkTo('decided'), '.check.unpinned'], 'record-refuted': [linkTo('refuted'), '.check.unfit'], 'record-assets': ['#/records/halls', '#assets'],
    }), []);
  }
});
