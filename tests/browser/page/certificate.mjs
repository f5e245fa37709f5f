// Pinning, and members that forge a certificate or show something other than what was signed.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { api, count, downloadAndRun, edit, fetchPatiently, go, linkTo, load, pageTest, press, rewrite, see, seeCount, shot, world } from './harness.mjs';

const genesis = readFileSync(world.genesis, 'utf8');

/** @type {(page: import('playwright-core').Page, text: string) => Promise<void>} */
const pin = (page, text) => page.locator('#genesis-file').setInputFiles({ name: 'genesis.json', mimeType: 'text/plain', buffer: Buffer.from(text) });

pageTest('genesis pinned then verified, remembered, and removed on request', async (page) => {
  await load(page, linkTo('decided'));
  await press(page, 'Pin this group');
  assert.equal((await page.locator('#trust-hash').textContent()).replaceAll(' ', ''), (await api('status')).chain);
  await shot(page, 'trust');
  await press(page, 'Pin this chain ID');
  await see(page, '.check.good');
  await page.reload();
  await see(page, '#certificate', /Verified in your browser\d of 8 members signed this verdict; the 3\/4 threshold requires 6/);
  await seeCount(page, '#certificate li', 12);
  assert.equal((await downloadAndRun(page, 'Download', 'verify', '--valid-only')).question, world.asked.decided);
  await press(page, 'Trust settings');
  await press(page, 'Remove the pin');
  await see(page, '.check.unpinned');
});

pageTest('wrong, foreign or damaged genesis then the page says so', async (page) => {
  await load(page, linkTo('decided'));
  await press(page, 'Pin this group');
  await pin(page, genesis);
  await see(page, '.check.good');
  await pin(page, '{"credimus": 1}');
  await see(page, '#trust-error', 'Nothing was pinned');
  await pin(page, 'credimus/roster/1\nchain AAAA\n');
  await see(page, '#trust-error', 'the roster belongs to another group');
  await see(page, '.check.good');
  await pin(page, JSON.stringify({ ...JSON.parse(genesis), name: 'others' }));
  await see(page, '.check.bad');
  await see(page, '#notices', 'different group');
  await page.evaluate(() => localStorage.setItem('credimus.genesis', '{"credimus": 1'));
  await page.reload();
  await see(page, '#certificate', 'The pinned genesis is unusable');
  await press(page, 'Trust settings');
  await press(page, 'Remove the pin');
  await see(page, '.check.unpinned');
});

pageTest('browser without WebCrypto then the answer is shown, and why it has no tick', async (page) => {
  await page.addInitScript(() => sessionStorage.getItem('plain HTTP') && delete Crypto.prototype.subtle);
  await load(page);
  await page.evaluate(() => sessionStorage.setItem('plain HTTP', 'yes'));
  await load(page, linkTo('decided'));
  await see(page, '#certificate', /Cannot be verified here.*HTTPS/);
  await see(page, '.headline', 'yes');
});

pageTest('forged certificate then red, with the reason', async (page) => {
  const other = await (await fetchPatiently(`${world.url}/v1/certificates/${world.asked.second}`)).text();
  const flip = (_, before, letter) => before + (letter === 'A' ? 'B' : 'A');
  const forgeries = [
    [(text) => text.replace(/\n[A-Za-z0-9+/]{43}=\nheight/, `\n${'B'.repeat(42)}A=\nheight`), /does not verify/],
    [(text) => text.replace(/(\u2014 m\d .{20})(.)/, flip), /m\d does not verify/],
    [(text) => text.replace(text.match(/^\u2014 .*\n/gm).slice(2).join(''), ''), /2 of 8 members signed, but 6 are required/],
    [(text) => text.replace(/^(belief .{80})(.)/m, flip), /is invalid/],
    [() => '<b>trust me</b>\n', /not a certificate/],
    [() => other, /for a different question/],
  ];
  for (const [forge, reason] of forgeries) {
    await rewrite(page, `certificates/${world.asked.decided}`, forge);
    await load(page, linkTo('decided'));
    await see(page, '.check.bad + .hint', reason);
  }
  await see(page, '.head', 'Do not rely on this answer');
  await go(page, '#/questions');
  await see(page, '.row:has(.badge.bad)', 'botnet');
});

pageTest('a certificate in a newer format is not called invalid', async (page) => {
  await rewrite(page, `certificates/${world.asked.decided}`, (text) => text.replace('certificate/2', 'certificate/10'));
  await load(page, linkTo('decided'));
  await see(page, '.check.none + .hint', /not checked: its format is newer/);
});

const LIES = [
  ['decided', 'posterior', (json) => json.posterior.reverse()],
  ['decided', 'flip margin', (json) => (json.flip_margin = 4)],
  ['decided', 'title', (json) => (json.title = 'Does 203.0.113.8 belong to the botnet?')],
  ['decided', 'outcome', (json) => (json.outcome = 'no')],
  ['decided', 'intervals', (json) => (json.intervals.live.low += 1000000)],
  ['decided', 'terms', (json) => (json.terms.prior = [0.01, 0.99])],
  ['decided', 'support', (json) => json.support++],
  ['decided', 'topic', (json) => (json.topic = 'threats')],
  ['decided', 'dispute', (json) => (json.disputed = true)],
  ['measured', 'terms', (json) => json.terms.cap++],
  ['measured', 'number', (json) => (json.number.value = '0.45')],
  ['measured', 'number', (json) => (json.number.ranges.live.high = '0.44')],
  ['measured', 'outcome', (json) => (json.outcome = '0.45')],
  ['measured', 'subject', (json) => (json.subject = 'the ford')],
  ['measured', 'verdict time', (json) => (json.standing = { closed: true, lifetime: null, since_us: 1 })],
];

pageTest('member that earns a tick and later shows something else then red', async (page) => {
  await load(page, linkTo('decided'));
  await see(page, '.check.unpinned');
  for (const [name, what, lie] of LIES) {
    await edit(page, `questions/${world.asked[name]}`, lie);
    await go(page, linkTo(name));
    await see(page, '.check.bad + .hint', `differs from what the group signed: ${what}.`);
  }
});

/** @type {(page: import('playwright-core').Page, name: string, text: string) => Promise<void>} */
const drop = (page, name, text) => page.evaluate(([fileName, content]) => {
  const dataTransfer = new DataTransfer();
  dataTransfer.items.add(new File([content], fileName));
  document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true, cancelable: true }));
}, [name, text]);

pageTest('a report has a proof, which a row that differs from it fails', async (page) => {
  await load(page, linkTo('decided'));
  await press(page, 'Check its proof');
  await see(page, '#reports', /✓ Signed by m\d\. \d of 8 members signed its batch into the log/);
  await shot(page, 'report-proof');
  assert.equal((await downloadAndRun(page, 'Download the proof', 'verify', '--report')).question, world.asked.decided);
  const { evidence: [{ proof }] } = await api(`questions/${world.asked.decided}/evidence`);
  let release;
  const held = new Promise((resolve) => { release = resolve; });
  await page.route(`**/v1/questions/${world.asked.decided}`, (route) => held.then(() => route.continue()));
  await drop(page, 'report.cert', await (await fetchPatiently(world.url + proof)).text());
  await see(page, '#claim', /ProvesOne member’s report, which is no verdict.*answer 1.*sent and logged/);
  release();
  await see(page, '#claim', 'The names are this member’s word');
  await shot(page, 'received-report');
  let lie;
  await edit(page, `questions/${world.asked.decided}/evidence*`, ({ evidence }) => evidence.forEach((one) => Object.assign(one, lie)));
  for (lie of [{ llr: 9, loglik: null }, { reach: 'and-below' }, { until_us: 1e15 }]) {
    await load(page, linkTo('decided'));
    await page.reload();
    await press(page, 'Check its proof');
    await see(page, '#reports .notice.bad', 'differs from what was signed');
  }
});

pageTest('the proof of a report covers the content that its row shows', async (page) => {
  const { question } = await api('questions?ack=final', { title: 'Is the content signed?', mode: 'pool', hypotheses: ['yes', 'no'] });
  await api('evidence?ack=final', { question, observation: 'reading', llr: '1', content: 'as signed' });
  for (const [content, outcome] of [['as signed', /✓ Signed by/], ['forged', /differs from what was signed/]]) {
    await page.route('**/v1/contents/*', (route) => route.fulfill({ body: content }));
    await load(page, linkTo('decided').replace(world.asked.decided, question));
    await page.reload();
    await see(page, '#reports pre', content);
    await press(page, 'Check its proof');
    await see(page, '#reports', outcome);
  }
});

pageTest('a certificate that is dropped on the page is checked, and says what it proves', async (page) => {
  const read = async (path) => (await fetchPatiently(`${world.url}/v1/${path}`)).text();
  const verdict = await read(`certificates/${world.asked.decided}`);
  await load(page, '#/members');
  await see(page, '#members');
  await drop(page, 'mail.cert', verdict);
  await see(page, '#view', /mail\.cert.*Valid, but do not act on it.*--allow-unpromised.*ProvesA verdictQuestionDoes 203\.0\.113\.7 belong to the botnet\?Answeryes/);
  await shot(page, 'received');
  await drop(page, 'forged.cert', verdict.replace(/^(belief .{80})(.)/m, (_, before, letter) => before + (letter === 'A' ? 'B' : 'A')));
  await see(page, '#view', /forged\.cert.*Verification failed/);
  assert.equal(await count(page, '#claim'), 0);
  await drop(page, 'open.cert', await read(`certificates/${world.asked.open}`));
  await see(page, '#claim', 'That there is no verdict');
  await drop(page, 'absent.cert', await read('topics/threats/certificate?subject=nobody.example'));
  await see(page, '#claim', 'That a subject has no verdictSubjectnobody.exampleTopicthreats');
  await page.locator('#certificate-file').setInputFiles({ name: 'list.cert', mimeType: 'text/plain', buffer: Buffer.from(await read('topics/threats/certificate')) });
  await see(page, '#claim', /A complete list.*TLP:GREEN.*It lists \d+ subjects/);
  await pin(page, JSON.stringify({ ...JSON.parse(genesis), name: 'others' }));
  await see(page, '.check.bad');
  assert.equal(await count(page, '#claim'), 0);
});
