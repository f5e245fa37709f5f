// Questions with a promise, and what the older modes admit, against the real groups of promise_world.py.
import assert from 'node:assert/strict';
import {
  DESKTOP, api, count, edit, faultsOfViews, fetchPatiently, go, linkTo, load, pageTest, press, see, seeCount, seeTexts, shot, signIn, world,
} from './page/harness.mjs';

const PROMISE = 'If likelihoods are true, which nobody has tested, at most 1 question in 99 gets a wrong verdict, even if 2 of 7 members lie.';
const pathOf = (name) => `questions/${world.asked[name]}`;

async function receive(page, name) {
  const buffer = Buffer.from(await (await fetchPatiently(`${world.url}/v1/certificates/${world.asked[name]}`)).arrayBuffer());
  await go(page, '#/verify');
  await page.locator('#certificate-file').setInputFiles({ name: `${name}.cert`, mimeType: 'text/plain', buffer });
  await see(page, 'h2', `${name}.cert`);
  await see(page, '#claim');
}

/** The width of each bar, in per cent of the drawing. */
const widths = (page) => page.locator('#totals > ol rect').evaluateAll((all) => all.map((one) => parseFloat(one.getAttribute('width'))));

/** 256 members, of whom 85 lie a million times as loudly as the others report, and 20 are silent. */
const crowd = (page) => edit(page, pathOf('independent'), ({ promise }) => Object.assign(promise, {
  members: 256,
  totals: Array.from({ length: 236 }, (_, i) => ({ member: i, name: `a-long-name-of-member-${i}`, total_quanta: i < 85 ? -4e15 : (i - 84) * 5e7 })),
}));

pageTest('a verdict says what it promises, beside textbook Bayes, and draws the totals', async (page) => {
  await load(page, linkTo('median'));
  await see(page, '.check.unpinned');
  const { promise } = await api(pathOf('median'));
  await seeTexts(page, '#promise', [`${promise.text} ${promise.assumption}`]);
  await see(page, '#certificate', PROMISE);
  await see(page, '#textbook', 'Textbook Bayes, taking every member at its word, would give: <b>tails</b>, >99.9%.');
  await seeTexts(page, '.totals li', ['m5+11.0 left out', 'm4+10.0 left out', 'm3+9.0 left out', 'm2+8.0 kept', 'm1+7.0 left out', 'silent0.0 left out', 'm0-2,000.0 left out']);
  await see(page, '#totals', /4 of 7, is kept.*a lead of \+7\.1; a verdict takes \+4\.6\. Being left out is no accusation/);
  await see(page, '#reports table');
  assert.doesNotMatch(await page.locator('#view').textContent(), /margin|support|would have to lie|to flip|lied|members’ word|\bcap\b|too few|% likely|probability/i);
  assert.equal(await count(page, 'main b, .whisker, #doubts'), 0);
  await go(page, linkTo('independent'));
  await see(page, '#promise', `${PROMISE} This assumes that honest members report true likelihoods. One member's reports are added up as independent, and so are different members' totals.`);
  await seeTexts(page, '.kept bdi', ['m3', 'm2', 'm1']);
  await go(page, '#/questions?text=coin');
  await see(page, '#questions li', PROMISE);
  await seeTexts(page, '#questions .meter', ['1,100 to 1']);
  await seeTexts(page, '#questions .liars', ['']);
});

pageTest('an open question promises no verdict yet, and keeps silent members among its totals', async (page) => {
  await load(page, linkTo('open'));
  await see(page, '.headline', /^No answer yet$/);
  await see(page, '#promise', PROMISE);
  await see(page, '#doubts', 'There is no verdict, since the question is open.');
  await seeTexts(page, '.kept i', ['silent', 'silent']);
  await see(page, '#reports table');
  assert.equal(await count(page, '#reports .chip'), 0);
  await go(page, linkTo('bare'));
  await see(page, 'h1', 'Will it rain?');
  await see(page, '.check.unpinned');
  assert.equal(await count(page, '#totals, #textbook'), 0);
});

pageTest('a liar for a third answer is not drawn as a supporter, before or after the verdict', async (page) => {
  await load(page);
  for (const [name, status] of [['leaning', 'Open'], ['third', 'Decided']]) {
    await go(page, linkTo(name));
    await see(page, '.head .chip', status);
    await seeTexts(page, '.totals li:not(:has(svg))', ['m0favours fraud+2.0 left out']);
  }
  await see(page, '.headline', 'by 1,600 to 1'); // e^9, times 2/5 for the liars and 1/2 for the second rival
  await seeTexts(page, '#history tbody tr:first-child td:first-of-type', ['1,600 to 1']);
  await shot(page, 'promise-third');
  await receive(page, 'third');
  await see(page, '#claim', 'A total above 0 does not show that the member favours legit.');
});

pageTest('a group that only asks questions sees them first', async (page) => {
  await load(page, '#/');
  await seeTexts(page, '#view h2', ['Newest questions', 'threats']);
});

pageTest('a promise that was not signed fails the check, and a broken one is refused', async (page) => {
  for (const [what, change] of [
    ['promise', ({ promise }) => (promise.members = 10)], ['promise', ({ promise }) => promise.totals.shift()],
    ['promise', ({ promise }) => (promise.totals[0].member = 6)], ['promise', ({ textbook }) => textbook.sum.log_odds_quanta.reverse()],
    ['mode', (json) => (json.mode = 'independent')], ['terms', ({ terms }) => (terms.decide_at = 7)],
  ]) {
    await edit(page, pathOf('median'), change);
    await load(page, linkTo('median'));
    await see(page, '#certificate', `differs from what the group signed: ${what}.`);
    assert.doesNotMatch(await page.locator('#certificate').textContent(), /At most 1/);
  }
  await edit(page, pathOf('median'), ({ promise }) => (promise.members = 2 ** 40));
  await load(page, linkTo('median'));
  await see(page, 'body', 'invalid “promise”');
});

pageTest('a liar far out of scale leaves the others readable, also among 256', async (page) => {
  await load(page, linkTo('median'));
  await seeCount(page, '.totals path', 1);
  assert.deepEqual((await widths(page)).map(Math.round), [35, 32, 29, 25, 22, 0, 57]);
  await crowd(page);
  await go(page, linkTo('independent'));
  await seeCount(page, '#totals > ol > li', 256);
  await seeCount(page, '#totals > ol > .kept', 86);
  await seeCount(page, '#totals > ol > :not(.thin)', 4);
  assert.ok((await widths(page))[85] > 5);
  assert.ok((await page.locator('#totals > ol').boundingBox()).height < DESKTOP.height);
  await page.getByText('Show all 256 members').click();
  await see(page, '#totals details li', 'a-long-name-of-member-40-4,000,000.0 left out');
});

pageTest('a received certificate has the promise, or the warnings of the command', async (page) => {
  await load(page);
  await receive(page, 'median');
  await see(page, '#claim', PROMISE);
  await see(page, '#certificate', 'Signatures are valid');
  await see(page, '#textbook', '<b>tails</b>');
  await seeTexts(page, '.kept bdi', ['m2']);
  assert.doesNotMatch(await page.locator('#claim').textContent(), /Support|could have made/);
  await receive(page, 'open');
  await see(page, '#claim', /There is no verdict.*If likelihoods are true, which nobody has tested, at most 1 question/);
  await receive(page, 'capped');
  await see(page, '#claim', /2 of 7 members could have made this answer, since its support is [12]\..*cut off the evidence of 3 members/);
});

pageTest('a pool says that its cap has cut off evidence, which the member cannot hide', async (page) => {
  await load(page, linkTo('capped'));
  await see(page, '#capped', 'The cap has cut off the evidence of 3 members');
  await see(page, '#certificate #doubts', '2 of 7 members could have made this answer');
  await edit(page, pathOf('capped'), (json) => delete json.capped);
  await load(page, linkTo('capped'));
  await see(page, '#certificate', 'differs from what the group signed: cap.');
});

pageTest('every view of a promise fits a phone and a desktop, and axe finds nothing', async (page) => {
  for (const [device, viewport, colorScheme] of [['phone', { width: 360, height: 740 }, 'dark'], ['desktop', DESKTOP, 'light']]) {
    await page.setViewportSize(viewport);
    await page.emulateMedia({ colorScheme });
    await crowd(page);
    await load(page);
    if (device === 'phone') await signIn(page);
    await receive(page, 'independent');
    assert.deepEqual(await faultsOfViews(page, device, {
      'promise-received': ['#/verify', '.totals'], 'promise-median': [linkTo('median'), '.check.unpinned'], 'promise-ask': ['#/ask', '#field-title'],
      'promise-crowd': [linkTo('independent'), '#totals details'], 'promise-open': [linkTo('open'), '#doubts'],
    }), []);
  }
});

pageTest('the shortest ask has a promise, and a pool is among the options', async (page) => {
  const ask = async (title, choose) => {
    await go(page, '#/ask');
    await page.locator('#field-title').fill(title);
    await choose();
    await press(page, 'Ask the group');
    await see(page, 'h1', title);
    return api(`questions/${page.url().slice(-32)}`);
  };
  const independent = page.getByLabel('evidence is independent');
  await load(page);
  await signIn(page);
  assert.equal((await ask('Plainly?', async () => assert.ok(await page.getByLabel('adds up separate logs').isHidden()))).mode, 'median');
  assert.equal((await ask('Added up?', async () => {
    await page.getByRole('radio', { name: 'A number' }).check();
    await page.getByRole('radio', { name: 'One of several' }).check();
    await independent.check();
  })).mode, 'independent');
  const pool = await ask('The old way?', async () => {
    await independent.check();
    await page.getByText('More options').click();
    assert.ok(await page.getByLabel('Keep it open').isHidden());
    await page.getByLabel(/A pool.*Liars below a third can block/).check();
    assert.ok(await independent.isHidden());
    await page.getByLabel('Keep it open').check();
  });
  assert.deepEqual([pool.mode, pool.standing.closed], ['pool', false]);
  const undone = await ask('Changed my mind?', async () => {
    await page.getByText('More options').click();
    await page.getByLabel('adds up separate logs').check();
    await page.getByLabel('Required support').fill('3');
    await page.getByRole('radio', { name: /^With a bounded/ }).check();
  });
  assert.equal(undone.mode, 'median');
});

pageTest('the members page counts opposed verdicts, and shows the weights that follow apart from those of pools', async (page) => {
  await load(page, '#/members');
  await see(page, '#dissent tbody tr', /m0100%100%0\d of m1’s last \d/);
  await see(page, '#members', 'Default questions have their own.');
  await edit(page, 'members*', ({ members }) => {
    Object.assign(members[0].dissent, { opposed: [0, 12, 3, 2, 1, 1, 0], here: { strikes: 12, weight: 0, alarmed: true } });
  });
  await page.reload();
  await see(page, '#dissent tbody tr', /m0 Keeps opposing here0%100%012 of m1’s.*3 of m2’s.*And at 1 more asker/);
  await see(page, '#dissent', 'no proof of lying');
  await shot(page, 'dissent');
});

pageTest('a member that is alone reports, retracts and decides from the page', async (page) => {
  const { question } = await api('questions', { title: 'Is it warm?', hypotheses: ['warm', 'cold'] }, world.alone);
  const report = async (observation, answer, strength) => {
    await page.locator('#field-observation').fill(observation);
    await page.getByLabel(answer, { exact: true }).check();
    await page.locator('#field-strength').selectOption(strength);
    await press(page, 'Add evidence');
    await see(page, '#tell', 'Your report was added');
  };
  await page.goto(`${world.alone.url}/#/questions/${question}`);
  await signIn(page, world.alone.token);
  await see(page, '#tell', 'A short name for what you saw');
  await report('at dawn', 'cold', '4');
  await see(page, '.headline', 'Leaning coldby 4 to 1');
  page.once('dialog', (dialog) => dialog.accept());
  await press(page, 'Retract');
  await see(page, '.headline', 'No answer yet');
  await report('at noon', 'warm', '1000');
  await see(page, '#certificate', 'If likelihoods are true, which nobody has tested, at most 1 question in 99 gets a wrong verdict, if no member lies.');
  await seeTexts(page, '.totals li', ['m0+6.9 kept']);
});
