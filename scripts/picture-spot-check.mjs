#!/usr/bin/env node
// Makes the README's picture: the checker's page and the report, side by side, from a real run in Chromium.
//
// usage: scripts/picture-spot-check.mjs PICTURE.png TRUTH.csv FILE... --show FILE [OPTION...]
//
// TRUTH.csv has an id and a class in each row, and stands in for the checker. What follows it goes to `credimus spot-check`.
// CREDIMUS is the binary, and BROWSER the folder that `make browser` has filled.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { answerCases, hit, launch, serve, settled } from '../tests/browser/page/checker.mjs';

const HEIGHT = 640;
const [picture, answers, ...words] = process.argv.slice(2);
const truth = new Map(readFileSync(answers, 'utf8').split(/\r?\n/).map((line) => line.split(',')));
const folder = mkdtempSync(join(tmpdir(), 'credimus-picture-'));
const browser = await launch();
const server = await serve([...words, '--draw', 'auto', '--seed', '1', '-o', join(folder, 'labels.csv'), '--report', join(folder, 'report.html')]);
try {
  const page = await browser.newPage({ viewport: { width: 1000, height: HEIGHT } });
  await page.goto(server.url);
  await settled(page);
  await answerCases(page, (id) => truth.get(id), 72);
  const shots = [await page.screenshot()];
  await answerCases(page, (id) => truth.get(id));
  await hit(page, 'Control+Enter');
  await hit(page, 'Enter');
  await answerCases(page, (id) => truth.get(id));
  await page.setViewportSize({ width: 900, height: 1110 });
  await page.goto(`file://${folder}/report.html`);
  shots.push(await page.screenshot());
  await page.setViewportSize({ width: 1700, height: 2 * HEIGHT });
  await page.setContent(`<div style="display:inline-flex;gap:20px">${shots.map((shot) =>
    `<img height="${HEIGHT}" style="border:1px solid #b9b4a9;border-radius:10px" src="data:image/png;base64,${shot.toString('base64')}">`).join('')}</div>`);
  await page.locator('div').screenshot({ path: picture, omitBackground: true });
} finally {
  await Promise.all([browser.close(), server.stop()]);
  rmSync(folder, { recursive: true });
}
