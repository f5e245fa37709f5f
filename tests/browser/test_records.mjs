// Topics of questions on the page, against the real group of record_world.py.
import assert from 'node:assert/strict';
import { DESKTOP, api, count, edit, faultsOfViews, go, linkTo, load, pageTest, press, see, seeTexts, signIn, world } from './page/harness.mjs';

const RECORD = '#/records/pumps';

async function assertNoOdds(page) {
  const text = (await page.locator('#view').textContent()).replaceAll('no probability of any one verdict', '');
  assert.doesNotMatch(text, /likely|probabilit|odds|ballot|jury|NaN|undefined|Evenly|Leaning/i);
}

pageTest('the first view gives a topic’s record and why it has no verdicts', async (page) => {
  await load(page, '#/');
  await see(page, '#topic-pumps', /Questions262Decided53%Answered260.*Of 140 answered questions that were worn, 10 got a wrong verdict/);
  await see(page, '#topic-pumps .trouble.warn');
  await see(page, '#topic-fresh', 'No answer has been <b>worn</b>');
  assert.equal(await count(page, 'main :is(b, img)'), 0);
  await assertNoOdds(page);
});

pageTest('a topic shows its terms, troubles, record, plots and reputations', async (page) => {
  const { troubles, members } = await api('topics/pumps/record');
  await load(page, '#/topics/pumps');
  await see(page, '#track-record', /If m0 answers truly.*at most 1 in 20.*Of 120 answered questions that were sound, 0 got a wrong verdict.*1 verdict awaits/);
  assert.ok(troubles.length > 0);
  for (const { cause, remedy } of troubles) await Promise.all([cause, remedy].map((text) => see(page, '.trouble', text.slice(1))));
  await see(page, '#terms', /Hypothesesworn, sound.*1 in 20.*Checkerm0.*Overdue after7 days/);
  await see(page, '#hypothesis-0', /10 wrong70 right60 undecided.*The next one would be a verdict/);
  await see(page, '#hypothesis-1', /0 wrong60 right60 undecided.*no verdict: the record had more wrong/);
  const plotted = await page.locator('#hypothesis-0 .chart title').allTextContents();
  assert.deepEqual(['right', 'wrong', 'undecided'].map((part) => plotted.reduce((sum, one) => sum + Number(one.match(`(\\d+) ${part}`)[1]), 0)), [70, 10, 60]);
  assert.ok(await count(page, '#hypothesis-0 rect.fate-wrong') > 0 && await count(page, '#hypothesis-1 rect.fate-wrong') === 0);
  await seeTexts(page, '#reputations .meter', members.map(({ reputation }) => reputation.toFixed(2)));
  await see(page, '#cases', '<img src=x>1Undecidedweak evidence');
  await press(page, 'Verify the table');
  await see(page, '#range', '262 cases');
  await assertNoOdds(page);
});

pageTest('a question gives its reason or its record, and no form takes evidence', async (page) => {
  await load(page, RECORD);
  await signIn(page);
  await page.getByLabel('exact subject').fill('a0');
  await press(page, 'Find');
  await see(page, '#belief', 'There is no verdict, since too few answers had confirmed such calls.');
  for (const [name, words] of [['undecided', 'No answer'], ['decided', 'worn'], ['open', 'Waiting for']]) {
    await go(page, linkTo(name));
    await see(page, '#belief', words);
    if (name === 'decided') await see(page, '#certificate', /Signatures are valid.*Of 140 answered questions that were worn, 10 got/);
    if (name !== 'open') await see(page, '#reports', 'm3worn8 nats');
    await assertNoOdds(page);
    assert.equal(await count(page, 'main form, #view .bad'), 0);
  }
  await go(page, '#/questions');
  await see(page, '.row', /<img src=x>1.*No verdict: the evidence did not single out/);
  await see(page, '.row .badge.unpinned');
  assert.doesNotMatch(await page.locator('.row').first().locator('..').textContent(), /%|Evenly|Leaning|would have to lie/);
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
    assert.deepEqual(await faultsOfViews(page, device, {
      'record-first': ['#/', '#topic-pumps .trouble'], 'record-page': [RECORD, '#reputations'], 'record-fresh': ['#/records/fresh', '#hypothesis-0 .hint'],
      'record-question': [linkTo('decided'), '.check.unpinned'],
    }), []);
  }
});
