// Asking the group a question.
import { folded, hint, html, render, theirs } from './dom.js';
import { choice, choices, field, form, input, onlyIf, select, wholeInput } from './form.js';
import { durationOf } from './format.js';
import { group, isAccepted, nameOf, write } from './group.js';
import { backToList } from './belief.js';
import * as is from './model.js';
import { mayWrite, signInPrompt } from './session.js';

/** @import { Values } from './form.js' */

const readAsked = is.object({ question: is.questionId, ack: is.text, seq: is.maybe(is.count), exists: is.isTrue });

const RULES_TRIMMED = 8;
const DAY_S = 86400;
const PERIODS = Object.fromEntries([600, 3600, DAY_S, 7 * DAY_S, 30 * DAY_S, 365 * DAY_S].map((seconds) => [seconds, durationOf(seconds)]));

/** @param {Values} values */
function askAnswers({ kind, answers, mode, independent, tolerance, unit }) {
  if (kind === 'number') return { mode: 'number', tolerance, decimals: tolerance.split('.')[1]?.length ?? 0, unit: unit || undefined };
  const hypotheses = answers.split('\n').map((line) => line.trim()).filter(Boolean);
  if (hypotheses.length < 2) throw new Error('A question needs at least two possible answers, one per line');
  if (new Set(hypotheses).size < hypotheses.length) throw new Error('Each answer can be listed only once');
  return { mode: independent ? 'independent' : mode, hypotheses };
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
  const { question, exists, ack, seq } = readAsked(await write('/v1/questions', { title, ...askAnswers(values), ...chosen }));
  const link = html('a', { href: `#/questions/${question}` }, 'Open it');
  if (exists && !isAccepted({ ack, seq: Infinity })) return 'This question is already saved on this member. The group has not accepted it yet.';
  if (exists) return ['This question has already been asked. ', link];
  const isDone = () => isAccepted({ ack, seq: seq ?? Infinity });
  if (!isDone()) return { isDone, waiting: 'Your question is saved on this member. The group has not accepted it yet.', done: ['The group has accepted your question. ', link] };
  if (location.hash === '#/ask') location.hash = link.hash;
  return null;
}

const poolChoice = () => choice({ name: 'mode', value: 'pool', required: true }, 'A pool',
  'It adds up separate logs, scans or sightings. Liars below a third can block a verdict, or make a wrong one while honest evidence is weak.');

const boundedRule = () => onlyIf('mode', 'median',
  choice({ type: 'checkbox', name: 'independent' }, 'The members’ evidence is independent', 'Then it adds up, and decides sooner. Leave this off if they may have seen the same things.'),
  hint('If honest members report true likelihoods, which nobody has tested, at most 1 question in 99 gets a wrong verdict, whatever liars below a third say.'));

const olderRules = () => [choices('Kind of question', poolChoice()),
  html('p', { class: 'notice' }, `For verdicts with a bounded error, the group has to move to rules ${RULES_TRIMMED}. Its operators each run `,
    html('code', {}, `credimus member propose MEMBER_DIR rules ${RULES_TRIMMED}`), '.')];

/** A number has no mode in this form. @param {boolean} isBounded whether the group's rules have the bounded modes */
const askOptions = (isBounded) => folded('More options',
  field('Subject', input('subject', { maxlength: 400 }), 'A domain, address or other thing. Members who ask the same about it share one question.'),
  choice({ type: 'checkbox', name: 'wait' }, 'Wait for all members', 'When time is up, by default in an hour, a quorum is enough.'),
  field('Deadline', select('deadline', { 0: 'None', ...PERIODS })),
  isBounded && onlyIf('kind', 'choice', choices('Kind of question',
    choice({ name: 'mode', value: 'median', checked: true }, 'With a bounded error', 'Only a pool can stay open after a verdict, but its error has no bound.'), poolChoice())),
  onlyIf('mode', 'pool|',
    choice({ type: 'checkbox', name: 'standing' }, 'Keep it open after a verdict', 'The verdict then follows new evidence.'),
    onlyIf('standing', 'on', field('Evidence expires after', select('lifetime', { 0: 'Never', ...PERIODS }))),
    field('Required margin', wholeInput('margin', { placeholder: 'The group’s default' }),
      'No verdict until it would take at least this many liars to change it.'),
    field('Required support', wholeInput('support', { placeholder: 'None' }),
      'With 3, a verdict must hold even if any two members’ reports are thrown out.')));

/** @param {boolean} isBounded */
const askForm = (isBounded) => form('Ask the group', submitAsk,
  field('Question', input('title', { required: true, maxlength: 512, placeholder: 'Is login-harbor.example malicious?' })),
  choices('The answer is', choice({ name: 'kind', value: 'choice', checked: true }, 'One of several choices'), choice({ name: 'kind', value: 'number' }, 'A number')),
  onlyIf('kind', 'choice',
    field('Possible answers', html('textarea', { name: 'answers', rows: 3, required: true, dir: 'auto' }, 'yes\nno'), 'One per line. Exactly one of them must be true.'),
    isBounded ? boundedRule() : olderRules()),
  onlyIf('kind', 'number',
    field('Tolerance', input('tolerance', { required: true, pattern: '\\d+(\\.\\d+)?', title: 'A number such as 0.5', placeholder: '0.5' }),
      'How far off the answer may be. Readings can have as many decimal places as you type here.'),
    field('Unit (optional)', input('unit', { maxlength: 32, placeholder: '°C' }))),
  askOptions(isBounded));

/** @returns {import('./app.js').View} */
export function askView() {
  const intro = html('div', { class: 'stack' });
  const frame = html('div', { class: 'card' }, intro);
  /** Built once, so live updates leave what is being typed alone. @type {HTMLFormElement} */
  let fields;
  return {
    element: html('div', { class: 'stack slim' }, backToList(), html('h1', {}, 'Ask a question'), frame),
    title: () => 'Ask a question',
    draw() {
      fields ??= frame.appendChild(askForm(group.status.rules >= RULES_TRIMMED));
      fields.hidden = !mayWrite();
      render(intro, mayWrite() ? hint('You are asking as ', theirs(nameOf(group.status)), '. A question cannot be edited later.') : signInPrompt('ask'));
    },
  };
}
