// Juries on the page, against the real group of jury_world.py.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import {
  DESKTOP, api, count, downloadAndRun, edit, faultsOfViews, fetchPatiently, go, linkTo, load, pageTest, press, rewrite, see, seeTexts, shot, world,
} from './page/harness.mjs';

const BOUND = 'At most 1 case in 20 gets a wrong verdict, even if 1 of 4 members lies.';
const JURY = '#/juries/fraud';
const DAY_MS = 86400000;

const fileAt = async (path) => (await fetchPatiently(`${world.url}/v1/${path}`)).text();
const assertNoProbability = async (page) => assert.doesNotMatch(await page.locator('#view').textContent(), /%|likely|probabilit|NaN|undefined|Evenly/);

async function receive(page, text) {
  await go(page, '#/verify');
  await page.locator('#certificate-file').setInputFiles({ name: 'received.cert', mimeType: 'text/plain', buffer: Buffer.from(text) });
}

pageTest('the first view begins with the juries, and names their bad partners', async (page) => {
  await load(page, '#/');
  await seeTexts(page, '#view h2', ['fraud', 'quiet', 'review', 'threats']);
  await see(page, '#topic-fraud', `Cases200Decided75%Undecided50${BOUND}`);
  await seeTexts(page, '#topic-fraud .exact', [' a.png', 'a.png', 'A.png', '<img src=x>', '0107']);
  await see(page, '#topic-fraud .notice.warn', /^m0 contradicted the verdict.*majority has drifted/);
  await see(page, '#topic-quiet', /1 case in 100.*within each true class.*m3 cast no ballot/);
  await see(page, '#topic-review', 'has no bound');
  assert.equal(await count(page, 'main :is(b, img, input)'), 0);
  await go(page, '#/members');
  await seeTexts(page, '#jurors-fraud tbody tr:nth-child(-n+2) > *', ['m0 Contradicts', '200', '0', '150', 'm1', '200', '0', '0']);
  await seeTexts(page, '#jurors-quiet tbody tr:last-child > *', ['m3 Silent', '0', '1', '0']);
});

pageTest('a jury turns its pages, and finds a case by its exact subject', async (page) => {
  await load(page, '#/topics/fraud');
  await seeTexts(page, '#decided td', ['200', '75%']);
  await press(page, 'Older');
  await see(page, '#cases', /payment-184.*171–185 of 200/);
  await press(page, 'Newer');
  await see(page, '#cases', '186–200 of 200');
  await press(page, 'Only undecided');
  await see(page, '#cases', '1–200 of 200');
  assert.equal(await count(page, '#cases tbody tr'), 50);
  await page.getByLabel('exact subject').fill(' a.png');
  await press(page, 'Find');
  await seeTexts(page, 'h1', [' a.png']);
  await seeTexts(page, '#ballots tbody tr', ['m3<b>fraud</b>360', 'm2<b>fraud</b>270', 'm1<b>fraud</b>180', 'm0mule Contradicts90']);
});

pageTest('a jury counts the cases that no table has', async (page) => {
  await edit(page, 'juries', ({ juries }) => (Object.assign(juries[0], { pending: 9, stalled: 7, lapsed: 2 }).members[2].stalled = 7));
  await load(page, JURY);
  await see(page, '#view', /Pending9Stalled7Lapsed2.*m2 is awaited in 7 stalled cases\./);
});

pageTest('a case has odds and no probability, and a plain jury no bound', async (page) => {
  await load(page);
  for (const [name, text] of Object.entries({
    decided: /reached odds of 120\..*3 of 4 ballots must agree with odds of 30 or more/, undecided: 'No answerA majority reached odds of 4.',
    open: /Waiting for m0, m2, m3.*m1mule7/, missed: /No majority.*abstains.*1 of 4 members cast none/,
  })) {
    await go(page, linkTo(name));
    await see(page, '#view', text);
    await see(page, '.check.unpinned');
    await assertNoProbability(page);
  }
  await go(page, '#/questions?text=img');
  await seeTexts(page, '#questions .meter', ['odds of 4']);
  await assertNoProbability(page);
  await go(page, linkTo('plain'));
  await see(page, '#belief', 'has no bound');
});

pageTest('odds that were not signed fail the check', async (page) => {
  for (const [what, change] of [['odds', ({ jury }) => jury.odds++], ['odds', ({ jury }) => (jury.by_class = true)], ['terms', ({ terms }) => terms.one_in++]]) {
    await edit(page, `questions/${world.asked.decided}`, change);
    await load(page, `#/cases/${world.asked.decided}`);
    await see(page, '#certificate', `differs from what the group signed: ${what}.`);
  }
});

pageTest('a table is verified, unless it is changed or another jury’s', async (page) => {
  const [{ position }, other, end] = await Promise.all([api('topics/fraud/cases'), fileAt('topics/quiet/table'), fileAt('topics/fraud/table?after=194')]);
  await load(page, JURY);
  await press(page, 'Verify the table');
  await see(page, '#range', `200 cases, 150 of them decided: all after position 0, up to ${position}.`);
  await see(page, '#caseload', /has begun has a row|began and got no row/);
  assert.equal((await downloadAndRun(page, 'Download', 'verify')).claim, 'table');
  await rewrite(page, 'topics/fraud/table*', () => other);
  await press(page, 'Verify the table');
  await see(page, '#certificate', 'for a different topic');
  await receive(page, end.replace('case 0107', 'case 107'));
  await see(page, '#certificate', 'its rows are not the cases the members signed');
  assert.equal(await count(page, '#claim'), 0);
  await receive(page, end);
  await seeTexts(page, '#claim .exact', ['107', '0107', '<img src=x>', 'A.png', 'a.png', ' a.png']);
  await shot(page, 'jury-table');
  await receive(page, end.replace(/^later .*\n/m, ''));
  await see(page, '#caseload', 'Check that yours are all here');
  await receive(page, await fileAt(`certificates/${world.asked.decided}`));
  await see(page, '#claim', new RegExp(`A verdict.*odds of 120.*${BOUND}`));
});

pageTest('the share decided goes by days, and leaves out those that are pruned', async (page) => {
  const all = await api('topics/fraud/cases?after=0&limit=200');
  const dayOf = (number) => [100, 101, 103, 103, 110].filter((last) => number > last).length;
  const cases = all.cases.map((one) => ({ ...one, time: new Date(DAY_MS * (20000 + dayOf(one.number))).toISOString().replace('.000', '') }));
  await page.route('**/fraud/cases*', (route) => {
    const since = Date.parse(new URL(route.request().url()).searchParams.get('since'));
    const next = cases.findIndex(({ time }) => Date.parse(time) >= since);
    return route.fulfill({ status: next === 0 ? 404 : 200, json: { ...all, cases: [cases.at(next)] } });
  });
  await load(page, JURY);
  await seeTexts(page, '#decided td', ['90', '75%', '7', '71%', '2', '100%', '1', '0%']);
  await shot(page, 'jury-days');
  await press(page, '24 hours');
  await seeTexts(page, '#decided td', ['90', '75%']);
});

pageTest('every view of a jury fits a phone and a desktop, and axe finds nothing', async (page) => {
  for (const [device, viewport, colorScheme] of [['phone', { width: 360, height: 740 }, 'dark'], ['desktop', DESKTOP, 'light']]) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await load(page, '#/');
    assert.deepEqual(await faultsOfViews(page, device, {
      'jury-first': ['#/', '.exact'], 'jury-page': [JURY, '#decided'], 'jury-case': [linkTo('decided'), '.check.unpinned'],
    }), []);
  }
});

// Each of these has a page of its own, since any two of them are rival histories.
const TRACKS = 'import json, topics, tracks; print(json.dumps([topics.Group({}).genesis, {it["about"]: it["file"] for it in tracks.vectors()}]))';
const [tracksGenesis, tracks] = JSON.parse(execFileSync('python3', ['-Bc', TRACKS], { cwd: new URL('../oracle', import.meta.url) }));
for (const [about, words] of [
  ['a verdict with {}', /Answerfraud.*It has said “fraud”.*Of 3,778 checked questions that were fraud, it called 4 .*if east answers truly.*9 verdicts await their answers, and 1 is overdue/],
  ['no verdict for low_credit', /That there is no verdict.*ReasonToo few answers had confirmed such calls.*if east answers truly/],
  ['an open question', /The question is still open/],
  ['a table of questions', /5 cases, 2 of them decided.*if east answers truly.*=1Undecidedlow credit/],
]) {
  pageTest(`${about} is received with its record, and not as a jury’s`, async (page) => {
    await load(page, '#/');
    await receive(page, tracks[about]);
    await page.locator('#genesis-file').setInputFiles({ name: 'genesis.json', mimeType: 'text/plain', buffer: Buffer.from(tracksGenesis) });
    await see(page, '#claim', words);
    assert.doesNotMatch(await page.locator('#claim').textContent(), /odds|ballot|%|NaN|undefined/i);
  });
}
