// What this tab of the checker's page (checker.js) has answered. It outlives a reload, so that the way back never leads to a colleague's answer.

/** @typedef {{stage: string, place: number, answer: number, typed?: boolean}} Given */

const GIVEN_MAX = 1000;
/** Each run of the command has another path. */
const KEY = `credimus.trail${location.pathname}`;

/** @type {Given[]} */
let given = [];
try {
  given = JSON.parse(sessionStorage.getItem(KEY)) ?? [];
} catch { /* The browser's storage is switched off. */ }

/** Each case once, newest last. @param {string} stage */
export const own = (stage) => given.filter((it) => it.stage === stage);

/** @param {Given} answer */
export function remember({ stage, place, answer, typed }) {
  given = [...own(stage).filter((it) => it.place !== place), { stage, place, answer, typed }].slice(-GIVEN_MAX);
  try {
    sessionStorage.setItem(KEY, JSON.stringify(given));
  } catch { /* Then it lasts until a reload. */ }
}
