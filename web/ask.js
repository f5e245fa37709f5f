// Asking the group a question.
import { folded, hint, html, render, theirs } from './dom.js';
import { choice, choices, field, form, input, onlyIf, select } from './form.js';
import { durationOf } from './format.js';
import { group, nameOf } from './group.js';
import { backToList } from './belief.js';
import { readAsked } from './model.js';
import { post } from './net.js';
import { mayWrite, signInPrompt } from './session.js';

/** @import { Values } from './form.js' */

const DAY_S = 86400;
const PERIODS = Object.fromEntries([600, 3600, DAY_S, 7 * DAY_S, 30 * DAY_S, 365 * DAY_S].map((seconds) => [seconds, durationOf(seconds)]));

/** @param {Values} values */
function askAnswers({ kind, answers, mode, tolerance, unit }) {
  if (kind === 'number') return { mode: 'number', tolerance, decimals: tolerance.split('.')[1]?.length ?? 0, unit: unit || undefined };
  const hypotheses = answers.split('\n').map((line) => line.trim()).filter(Boolean);
  if (hypotheses.length < 2) throw new Error('A question needs at least two possible answers, one per line');
  if (new Set(hypotheses).size < hypotheses.length) throw new Error('Each answer can be listed only once');
  return { mode, hypotheses };
}

/** @param {Values} values */
async function submitAsk(values) {
  const { title, subject, standing, lifetime, deadline, margin, support, wait } = values;
  if (!title) throw new Error('The question cannot be blank');
  const options = {
    subject, standing: Boolean(standing), lifetime: Number(lifetime), deadline: Number(deadline), min_margin: Number(margin), min_support: Number(support),
    wait_for_all: Boolean(wait),
  };
  const chosen = Object.fromEntries(Object.entries(options).filter(([, value]) => value));
  const { question, exists, ack } = readAsked(await post('/v1/questions', { title, ...askAnswers(values), ...chosen }));
  const link = html('a', { href: `#/questions/${question}` }, 'Open it');
  if (exists) return ['This question has already been asked. ', link];
  if (ack !== 'committed' && ack !== 'final') return ['Your question is saved on this member. The group has not accepted it yet. ', link];
  if (location.hash === '#/ask') location.hash = link.hash;
  return null;
}

const askOptions = () => folded('More options',
  field('Subject', input('subject', { maxlength: 400 }), 'A domain, address or other thing. Members who ask the same about it share one question.'),
  choice({ type: 'checkbox', name: 'standing' }, 'Keep it open after a verdict', 'The verdict then follows new evidence.'),
  onlyIf('standing', 'on', field('Evidence expires after', select('lifetime', { 0: 'Never', ...PERIODS }))),
  choice({ type: 'checkbox', name: 'wait' }, 'Wait for all members', 'When time is up, by default in an hour, a quorum is enough.'),
  field('Deadline', select('deadline', { 0: 'None', ...PERIODS })),
  field('Required margin', input('margin', { type: 'number', min: 1, max: 256, placeholder: 'The group’s default' }),
    'No verdict until it would take at least this many liars to change it.'),
  field('Required support', input('support', { type: 'number', min: 1, max: 256, placeholder: 'None' }),
    'With 3, a verdict must hold even if any two members’ reports are thrown out.'));

const askForm = () => form('Ask the group', submitAsk,
  field('Question', input('title', { required: true, maxlength: 512, placeholder: 'Is login-harbor.example malicious?' })),
  choices('The answer is', choice({ name: 'kind', value: 'choice', checked: true }, 'One of several choices'), choice({ name: 'kind', value: 'number' }, 'A number')),
  onlyIf('kind', 'choice',
    field('Possible answers', html('textarea', { name: 'answers', rows: 3, required: true, dir: 'auto' }, 'yes\nno'), 'One per line. Exactly one of them must be true.'),
    choices('Where does the evidence come from?',
      choice({ name: 'mode', value: 'pool', required: true }, 'Each member has its own', 'Separate logs, scans or sightings. They add up.'),
      choice({ name: 'mode', value: 'panel' }, 'Members assess the same thing', 'One document, sample or event. Their opinions merge into one.'))),
  onlyIf('kind', 'number',
    field('Tolerance', input('tolerance', { required: true, pattern: '\\d+(\\.\\d+)?', title: 'A number such as 0.5', placeholder: '0.5' }),
      'How far off the answer may be. Readings can have as many decimal places as you type here.'),
    field('Unit (optional)', input('unit', { maxlength: 32, placeholder: '°C' }))),
  askOptions());

/** @returns {import('./app.js').View} */
export function askView() {
  const intro = html('div', { class: 'stack' });
  const fields = askForm();
  return {
    element: html('div', { class: 'stack slim' }, backToList(), html('h1', {}, 'Ask a question'), html('div', { class: 'card' }, intro, fields)),
    title: () => 'Ask a question',
    draw() {
      fields.hidden = !mayWrite();
      render(intro, mayWrite() ? hint('You are asking as ', theirs(nameOf(group.status)), '. A question cannot be edited later.') : signInPrompt('ask'));
    },
  };
}
