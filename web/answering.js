// Where a checker answers a topic's due questions, and corrects a slip. It shows no verdict, which could sway the answer.
import { exact } from './case.js';
import { button, card, hint, html, render, table, theirs } from './dom.js';
import { sentence, timeOf } from './format.js';
import { isAccepted, want, write } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';
import { isChecker, loadRecord } from './record.js';
import { mayWrite, signInPrompt } from './session.js';

const DUE_SHOWN = 20;
const GIVEN_SHOWN = 10;
/** Besides the hypotheses: how the API spells each, and its button. */
const NO_TRUTHS = [['?', 'Don’t know'], ['outage', 'Outage']];

const readDue = is.object({ due: is.listOf(is.object({ subject: is.maybe(is.text), overdue: is.isTrue, sealed: is.maybe(is.time) }), is.PAGE_MAX), next: is.maybe(is.text) });
const readAnswered = is.object({ ack: is.text, accepted: is.count, repeated: is.count, refused: is.listOf(is.object({ detail: is.text }), 1) });

/** This member's votes on one topic's questions, one request at a time. */
export class Answering {
  /** By subject, the newest last. @type {Map<string, {truth: string, isAccepted: boolean}>} */
  given = new Map();
  #problem = '';
  #isBusy = false;

  /** @param {string} topic */
  constructor(topic) {
    this.topic = topic;
  }

  /** @type {(subject: string, truth: string, correct: boolean) => Promise<void>} */
  async #send(subject, truth, correct) {
    if (this.#isBusy) return;
    this.#isBusy = true;
    try {
      const { ack, accepted, repeated, refused } = readAnswered(
        await write(`/v1/topics/${this.topic}/answers`, { correct, answers: [{ subject, truth: truth === '?' ? null : truth }] }));
      if (accepted + repeated === 0) throw new Error(refused[0]?.detail ?? 'the group awaits no answer to this question');
      this.given.delete(subject);
      this.given.set(subject, { truth, isAccepted: isAccepted({ ack, seq: Infinity }) });
      this.#problem = '';
    } catch (error) {
      this.#problem = `${subject}: ${sentence(error.message)}`;
    }
    this.#isBusy = false;
    want('redraw');
  }

  /** A button for each answer. Their ids keep a click from landing on the row that has moved up.
   *  @type {(subject: string, hypotheses: string[], vote: string | undefined) => HTMLElement} */
  buttons(subject, hypotheses, vote) {
    return html('div', { class: 'actions choices', role: 'group', 'aria-label': `The answer to ${subject}` },
      [...hypotheses.map((name) => [name, name]), ...NO_TRUTHS].map(([truth, label], i) => button(label, () => this.#send(subject, truth, vote !== undefined),
        { id: `answer-${i}-${encodeURIComponent(subject)}`, dir: 'auto', 'aria-pressed': `${truth === vote}` })));
  }

  notice() {
    return html('div', { role: 'status' }, this.#problem && html('p', { class: 'notice bad' }, theirs(this.#problem)),
      [...this.given.values()].some((one) => !one.isAccepted) && html('p', { class: 'notice warn' }, 'Some answers were only saved on this member, since the group had stopped.'));
  }
}

/** @param {string} name @returns {import('./app.js').View} */
export function answeringView(name) {
  /** @type {[import('./record.js').TrackRecord, ReturnType<typeof readDue>]} */
  let shown;
  const answering = new Answering(name);
  const element = html('div', { class: 'stack' });
  function cards() {
    const [record, { due, next }] = shown;
    const [hypotheses, left] = [record.hypotheses.map((one) => one.name), due.filter(({ subject }) => subject !== null && !answering.given.has(subject))];
    if (!isChecker(record)) return hint('This member is none of the topic’s checkers.');
    if (!mayWrite()) return signInPrompt('answer');
    return [answering.notice(),
      card('due', 'Due', left.length === 0 ? hint('No question awaits this member’s answer.') : table(['Question', 'What was true'], left.map(({ subject, overdue, sealed: at }) => [
        [exact(subject), overdue && [' ', html('span', { class: 'chip warn' }, 'Overdue')], at && hint(timeOf(Date.parse(at)))], answering.buttons(subject, hypotheses, undefined)])),
      hint(next !== null && 'More follow as you answer these. ', 'Choose Outage only if the truth is missing for a reason that has nothing to do with it.')),
      answering.given.size > 0 && card('given', 'Just answered', table(['Question', 'Your answer'], [...answering.given].slice(-GIVEN_SHOWN).reverse()
        .map(([subject, { truth }]) => [exact(subject), answering.buttons(subject, hypotheses, truth)])),
      hint('Choose another answer to correct one, at most three times. An earlier one is corrected on its question’s page.'))];
  }
  return {
    element,
    title: () => `Answer ${name}`,
    async load() {
      shown = await Promise.all([loadRecord(name), readJson(`/v1/topics/${name}/due?limit=${DUE_SHOWN}`).then(readDue)]);
    },
    draw: () => render(element, html('h1', {}, 'Answer the questions of ', html('a', { href: `#/records/${name}` }, name)), cards()),
  };
}
