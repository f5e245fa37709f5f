// "This is our mail relay": what `credimus unblock` does, and its way back. An objection may be overruled or beyond the budget, so the card
// says what the list has made of it, and not what was sent.
import { button, card, hint, html, render, theirs } from './dom.js';
import { field, form, input } from './form.js';
import { sentence } from './format.js';
import { group, isAccepted, nameOf, want, write } from './group.js';
import * as is from './model.js';
import { readWritten } from './model.js';
import { readAbout } from './net.js';
import { mayWrite, signInPrompt } from './session.js';

const readUnblocked = is.object({ subject: is.text });

const readOwnReports = is.object({ subjects: is.listOf(is.object({ reports: is.listOf(is.object({ tag: is.text })) }), 1) });

/** @typedef {{topic: import('./model.js').Topic, found: import('./why.js').Found, isBlocked: boolean, isSpared: boolean}} Target */

const OBSERVATION = 'unblock';
const OBSERVATION_TAG = 'a65cd796f61935a4'; // The start of its SHA-256.
const STRONGEST = -50;

/** This member's hosts come first, and need no group. An IPv6 address may stand for its banned network.
 *  @type {(path: string, target: Target, query: string, more?: object) => Promise<import('./form.js').Pending>} */
async function send(path, { topic, found }, query, more) {
  const { subject } = readUnblocked(await readAbout(`/v1/topics/${topic.topic}/unblocks${query}`, found.subject));
  want('refresh');
  const written = readWritten(await write(path, { topic: topic.topic, subject, observation: OBSERVATION, ...more }));
  const problem = written.refusals?.[0]?.detail ?? written.warning;
  if (problem) throw new Error(problem);
  return { isDone: () => isAccepted(written), waiting: 'This is saved on this member, but the group has not accepted it yet.', done: null };
}

/** @param {Target} target */
const reachesBelow = ({ found }) => ['listed', 'disputed'].includes(found.list?.below);

/** Marks need rules 6, whose lists have findings. @type {(target: Target, reason: string) => Promise<import('./form.js').Pending>} */
const object = (target, reason) => send('/v1/evidence', target, reachesBelow(target) ? '?below=true' : '', {
  loglik: target.topic.hypotheses.map((_, i) => (i === 0 ? STRONGEST : 0)), content: reason || undefined,
  ...(target.found.list && { by_hand: true, reach: reachesBelow(target) ? 'and-below' : undefined }),
});

/** @param {Target} target */
const outcomeOf = ({ isBlocked, isSpared }) => (isBlocked
  ? html('p', { class: 'notice warn' }, html('strong', {}, isSpared ? 'Free on your hosts, but still listed. ' : 'Still blocked. '),
    'This member’s objection has not reached the group, is overruled, is beyond its budget or too wide for one member, or can’t cut it out of a listed entry. ',
    !isSpared && 'To keep it out of your own firewalls, put it on their allow list.')
  : html('p', { class: 'notice good' }, html('strong', {}, 'Unblocked. '), theirs(nameOf(group.status)), ' objects to it, and the list leaves it out.'));

/** @param {boolean} wantsFocus */
export function unblockCard(wantsFocus) {
  /** @type {Target} */
  let target;
  let [hasObjected, problem, awaitsFocus] = [false, '', wantsFocus];
  /** @type {import('./form.js').Pending} */
  let undoing;
  const state = html('div', { class: 'stack', role: 'status' });
  const fields = form('Unblock', ({ reason }) => object(target, reason), field('Reason', input('reason', { maxlength: 300 }), 'All members see it.'));
  const element = card('unblock', 'Unblock', state, fields);
  async function undo() {
    [undoing, problem] = await send('/v1/retract', target, '?undo=true').then((sent) => [sent, ''], (error) => [null, sentence(error.message)]);
    want('redraw');
  }
  return {
    element,
    /** @type {(topic: string, subject: string) => Promise<void>} */
    async load(topic, subject) {
      const answer = await readAbout(`/v1/topics/${topic}/reports`, subject).catch((error) => {
        if (error.code !== 400) throw error; // No list can have such a subject.
        return { subjects: [] };
      });
      hasObjected = readOwnReports(answer).subjects.some(({ reports }) => reports.some(({ tag }) => tag === OBSERVATION_TAG));
    },
    /** @param {Target} now */
    draw(now) {
      target = now;
      hasObjected ||= now.isSpared;
      element.hidden = !hasObjected && !now.isBlocked;
      fields.classList.toggle('closed', hasObjected || !mayWrite());
      render(state, hasObjected ? outcomeOf(now) : hint(group.members.length > 1 ? 'This objects in this member’s name, and holds the entry back for the whole group. ' : 'This takes it off the list. ', 'You can undo it.'),
        problem && html('p', { class: 'notice bad' }, problem), undoing && !undoing.isDone() && html('p', { class: 'notice warn' }, undoing.waiting),
        mayWrite() ? hasObjected && html('p', {}, button('Take the objection back', undo)) : signInPrompt(hasObjected ? 'undo this' : 'unblock'));
      if (awaitsFocus && !element.hidden) element.querySelector(mayWrite() && !hasObjected ? 'input' : 'button').focus();
      awaitsFocus = false;
    },
  };
}
