// A question's page, for each kind of question.
import assert from 'node:assert/strict';
import { api, count, edit, eventually, go, linkTo, load, pageTest, press, see, seeCount, seeTexts, shot, world } from './harness.mjs';

pageTest('link to a verdict then bars, margin, who said what and its history', async (page) => {
  await load(page, linkTo('decided'));
  await see(page, '.margin', '3 of 8 members would have to lie to change this.');
  await seeTexts(page, '.bars .share', ['>99.9%', '<0.1%']);
  await seeCount(page, '.dots .liar', 3);
  await seeCount(page, '.whisker', 2);
  await see(page, '#reports tbody tr:last-child', /m0no by 8,100 to 1flow of a liar.*\d:\d\d/);
  const { points } = await api(`questions/${world.asked.decided}/history`);
  const heights = (selector, name) => page.locator(selector).evaluateAll((all, of) => all.map((one) => one.getAttribute(of)), name);
  await eventually(() => heights('.chart circle', 'cy'), points.map(({ posterior }) => `${100 - 100 * posterior[0]}%`));
  assert.deepEqual((await heights('.chart .level', 'y1')).map((y) => Math.round(parseFloat(y))), [1, 99]);
  await see(page, '#history', 'The lead that decides: 99 to 1');
  assert.ok(points.length > 2);
  await shot(page, 'decided');
  await go(page, `#/questions/${'0'.repeat(32)}`);
  await see(page, 'h1', 'Question not found');
});

pageTest('open question then what is missing, who is silent and what does not count', async (page) => {
  const note = { kind: 'refused', observation: 'scan 7', text: 'too late' };
  await edit(page, `questions/${world.asked.second}`, (json) => Object.assign(json, { notes: [note], in_vain: 5 }));
  await load(page, `#q-${world.asked.open}`);
  await see(page, '#lacks', /5 of 8 members.*99 to 1/);
  await see(page, '#reports', 'No report from m0, m6, m7.');
  await go(page, linkTo('waiting'));
  await see(page, '#uncounted', /3 reports received.*m1’s report on <b>3 o'clock<\/b>: .*3 of 8/);
  await see(page, '#reports', 'Waiting for others');
  await shot(page, 'waiting');
  await go(page, linkTo('second'));
  await see(page, '#uncounted', 'm1’s report on scan 7: too late.4 more reports from m1 did not count.');
  await go(page, linkTo('lapsed'));
  await see(page, '#belief', /The last verdict lapsed at .*\d\. Evidence counts for 2 seconds\./);
  await see(page, '#reports', 'Expired');
  await see(page, '.check.unpinned');
});

pageTest('number then its value, readings, range and margin', async (page) => {
  await load(page, linkTo('number'));
  await see(page, '.headline', /21\.[1-7] <i>°C<\/i>$/);
  await see(page, '.head', 'About <b>Hall 3</b>');
  await see(page, '#belief', /If any 2 members lied, it would stay between 2\d\.\d and 2\d\.\d.*to move this by more than 0\.5.*30 days/);
  await seeTexts(page, 'li.outlier', ['m0 999.0']);
  await see(page, '.check.unpinned');
  await see(page, '#reports', "Too few reportedone o'clock");
  await shot(page, 'number');
  await go(page, linkTo('measured'));
  await see(page, '.readings', /m0 0\.40m1 0\.41.*m7 0\.47/);
});

pageTest('markup and impossible times from strangers then text and nothing else', async (page) => {
  await edit(page, 'questions/*/evidence?*', ({ evidence }) => evidence.forEach((report) => (report.wall_us = 2 ** 64)));
  await load(page, linkTo('hostile'));
  await see(page, '#reports', '<script>alert(1)</script>Check its proofan impossible time');
  assert.equal(await page.locator('h1').textContent(), world.hostile.replace('\u202e', '\ufffd'));
  assert.equal(await count(page, 'main :is(img, script, b)'), 0);
});

pageTest('many reports and a calibrated label then the newest first, more on request', async (page) => {
  const question = world.asked.hostile;
  const calibrated = { label: 'no', probability: 0.97, decided: true, version: 2 };
  await api('evidence?ack=committed', Array.from({ length: 300 }, (_, i) => ({ question, observation: `probe ${i}`, llr: 0 })));
  await api('retract?ack=committed', { question, observation: 'probe 299' });
  await edit(page, `questions/${question}`, (json) => Object.assign(json, { calibrated }));
  await load(page, linkTo('hostile'));
  await see(page, '#belief', 'Calibrated label: no, 97.0%, decided');
  await see(page, '#reports', /Withdrew its reportprobe 299.*Can’t say Withdrawnprobe 299/);
  await seeCount(page, '#reports > table tbody tr', 20);
  await press(page, 'Show more');
  await see(page, '#reports', 'probe 230');
});
