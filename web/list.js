// The list of questions. The member searches, filters and sorts, so the page holds one screenful however many there are.
import { amount, answerOf, calibratedLabel, hasLeader, lackSentence, leaderTone, leadOf, statusChip, witnessCount } from './belief.js';
import { exact, reached } from './case.js';
import { badge } from './certificate.js';
import { bar, button, hint, html, render, theirs } from './dom.js';
import { REASON_TEXTS } from './earned.js';
import { choice, select } from './form.js';
import { figure, leadOdds, plural, probability } from './format.js';
import { group, logVerdict, memory, want } from './group.js';
import { readQuestions, readTopics } from './model.js';
import { readJson } from './net.js';
import { searchField } from './pager.js';
import { promiseSentence } from './promise.js';

/** @import { Listing, Question } from './model.js' */
/** @typedef {typeof DEFAULT_QUERY} Query */
/** @typedef {(change: Partial<Query>) => void} ChangeQuery */

const PAGE_ROWS = 25;
const ANSWERS_MAX = 100;
const DEFAULT_QUERY = { text: '', status: '', outcome: '', own: false, order: 'newest', page: 1 };
const STATUSES = { '': 'All', decided: 'Decided', open: 'Open', undecided: 'Undecided' };
const ORDERS = {
  newest: 'Newest first', oldest: 'Oldest first', changed: 'Recently changed', surest: 'Most certain',
  unsurest: 'Least certain', margin: 'Largest margin', title: 'Title, A to Z',
};
const COLUMNS = {
  Question: null, Answer: null, 'How sure': 'The odds or probability of the answer, the tolerance of a number, or the members behind an entry',
  'Liars to flip': 'How many members would have to lie to change the answer', Status: null,
};

/** @param {string} search @returns {Query} */
function parseQuery(search) {
  const { text = '', outcome = '', status, own, order, page } = Object.fromEntries(new URLSearchParams(search));
  return {
    text, outcome, own: own === 'true', status: Object.hasOwn(STATUSES, status) ? status : '',
    order: Object.hasOwn(ORDERS, order) ? order : DEFAULT_QUERY.order, page: /^[1-9]\d{0,6}$/.test(page) ? Number(page) : 1,
  };
}

/** @param {Query} query */
function listAddress(query) {
  const changed = Object.entries(query).filter(([name, value]) => value !== DEFAULT_QUERY[name]);
  return `#/questions?${new URLSearchParams(changed.map(([name, value]) => [name, `${value}`]))}`.replace(/\?$/, '');
}

/** @param {Query} query */
async function loadListing({ page, ...filters }) {
  const given = Object.entries({ ...filters, limit: PAGE_ROWS, offset: PAGE_ROWS * (page - 1) }).filter(([, value]) => value);
  return readQuestions(await readJson(`/v1/questions?${given.map(([name, value]) => `${name}=${encodeURIComponent(value)}`).join('&')}`));
}

/** @param {Listing} listing */
const lastPageOf = ({ matched }) => Math.max(1, Math.ceil(matched / PAGE_ROWS));

/** @param {Question} question */
function certaintyOf(question) {
  const { number, posterior, top, list, jury, promise } = question;
  if (jury) return !question.isOpen && reached(jury.odds);
  if (promise) return hasLeader(question) && leadOf(question) > 0 && leadOdds(leadOf(question));
  if (list) return [bar(Math.min(1, list.witnesses / list.witnesses_wanted), leaderTone(question)), plural(list.witnesses, 'member')];
  if (number?.value) return html('span', { class: 'soft' }, '± ', amount(question, number.tolerance));
  return hasLeader(question) && [bar(posterior[top], leaderTone(question)), probability(posterior[top])];
}

/** Only the older modes have one. @param {Question} question */
const hasMargin = ({ flip_margin: margin, list, promise }) => margin > 0 && !list && !promise;

/** @param {Question} question */
function listRow(question) {
  const { question: id, title, subject, lacks, list, status, promise, flip_margin: margin, in_vain: inVain } = question;
  const notes = [question.topic && `In ${question.topic}`, subject && !title.includes(subject) && theirs(subject), lacks[0] && (list ? `Reported by members: ${witnessCount(list)}.` : lackSentence(question, lacks[0])),
    promise && status === 'decided' && promiseSentence(question), question.reason && `No verdict: ${REASON_TEXTS[question.reason]}.`,
    calibratedLabel(question), inVain > 0 && `${plural(inVain, 'report')} did not count.`].filter(Boolean);
  return html('li', { class: 'row' },
    html('div', { class: 'title' }, html('a', { id: `link-${id}`, href: `#/${question.isCase ? 'cases' : 'questions'}/${id}` }, (question.isCase ? exact : theirs)(title)),
      hint(notes.map((note, i) => [i > 0 && ' · ', note]))),
    html('span', { class: 'answer' }, answerOf(question)),
    html('span', { class: 'meter' }, certaintyOf(question)),
    html('span', { class: 'liars' }, hasMargin(question) && [`${margin} of ${group.members.length}`, html('span', { class: 'narrow-only' }, ' would have to lie')]),
    html('span', { class: 'state' }, statusChip(question), status !== 'open' && badge(question)));
}

/** @param {Listing} listing */
function listRows({ questions, total }) {
  if (total === 0) {
    return html('div', { class: 'empty' }, html('h2', {}, 'No questions yet'),
      hint('Ask the first one here, or with ', html('code', {}, 'credimus ask'), '.'));
  }
  if (questions.length === 0)
    return html('div', { class: 'empty' }, html('h2', {}, 'No questions match'), html('a', { href: '#/questions' }, 'Clear search and filters'));
  return [html('div', { class: 'row heads', 'aria-hidden': 'true' }, Object.entries(COLUMNS).map(([head, title]) =>
    html('span', { title }, (head !== 'Liars to flip' || questions.some(hasMargin)) && head))),
    html('ul', { id: 'questions', 'aria-label': 'Questions' }, questions.map(listRow))];
}

/** @type {(listing: Listing, query: Query, change: ChangeQuery) => HTMLElement[]} */
const statusFilters = ({ counts }, query, change) => Object.entries(STATUSES).map(([status, label]) =>
  html('button', { 'aria-pressed': `${status === query.status}`, onclick: () => change({ status }) },
    label, ' ', html('span', { class: 'soft' }, figure(counts[status] ?? counts.open + counts.decided + counts.undecided))));

/** @type {(listing: Listing, query: Query, change: ChangeQuery) => import('./dom.js').Child} */
function listPager(listing, { page }, change) {
  const last = lastPageOf(listing);
  const skipped = PAGE_ROWS * (page - 1);
  const turn = ([label, to]) => button(label, () => {
    change({ page: to });
    scrollTo(0, 0);
  }, { disabled: to === page || to < 1 || to > last });
  const range = last > 1 && `${figure(skipped + 1)}–${figure(skipped + listing.questions.length)} of `;
  return [html('p', { class: 'hint', role: 'status' }, range, plural(listing.matched, 'question')),
    last > 1 && html('p', { class: 'actions' }, Object.entries({ First: 1, Previous: page - 1, Next: page + 1, Last: last }).map(turn))];
}

/** The answers of the topics come first, then those that were on screen. @type {(answers: Set<string>, query: Query) => HTMLElement[]} */
const answerOptions = (answers, { outcome }) => [html('option', { value: '' }, 'Any answer'),
  ...[...new Set([...answers, outcome])].filter(Boolean).map((value) => html('option', { value }, value))];

/** @type {(query: Query, change: ChangeQuery, filters: HTMLElement, answer: HTMLElement) => HTMLElement} */
function listToolbar(query, change, filters, answer) {
  const search = searchField(query.text, 160, 'Search title, subject or ID', 'Search questions', change);
  const order = select('order', ORDERS, query.order);
  order.setAttribute('aria-label', 'Sort by');
  order.onchange = () => change({ order: order.value });
  const own = choice({ type: 'checkbox', checked: query.own, onchange: ({ target }) => change({ own: target.checked }) }, 'Asked by us');
  return html('div', { class: 'toolbar', role: 'search' }, search, filters, answer, own, order);
}

const listIntro = () => [
  html('div', {}, html('h1', {}, 'Questions'),
    html('p', { class: 'soft' }, 'What members have asked, and the subjects of every topic. Each ', html('a', { href: '#/' }, 'block list'), ' has a table of its own.')),
  html('a', { class: 'button primary', href: '#/ask' }, 'Ask a question'),
];

/** @param {string} search @returns {import('./app.js').View} */
export function listView(search) {
  let query = parseQuery(search);
  /** @type {{listing: Listing, query: Query}} */
  let shown;
  /** @type {ChangeQuery} */
  const change = (changes) => {
    query = { ...query, page: 1, ...changes };
    history.replaceState(null, '', listAddress(query));
    want('refresh');
  };
  const [intro, filters, rows, pager] = ['spread intro', 'filters', 'list', 'spread pager'].map((name) => html('div', { class: name }));
  const answers = new Set();
  const answer = html('select', { 'aria-label': 'Filter by answer', onchange: () => change({ outcome: answer.value }) });
  const toolbar = listToolbar(query, change, filters, answer);
  return {
    element: html('div', { class: 'stack' }, intro, toolbar, rows, pager),
    title: () => 'Questions',
    async load() {
      const asked = query;
      const [listing, { topics }] = await Promise.all([loadListing(asked), readJson('/v1/topics').then(readTopics)]);
      shown = { query: asked, listing };
      for (const name of [...topics.flatMap(({ hypotheses }) => hypotheses), ...listing.questions.map((one) => !one.number && one.outcome)])
        if (name && answers.size < ANSWERS_MAX) answers.add(name);
      shown.listing.questions.forEach(logVerdict);
      if (rows.isConnected && query.page > lastPageOf(shown.listing)) change({ page: lastPageOf(shown.listing) });
    },
    draw() {
      memory.list = listAddress(query);
      toolbar.hidden = pager.hidden = shown.listing.total === 0;
      render(intro, listIntro());
      render(filters, statusFilters(shown.listing, query, change));
      render(answer, answerOptions(answers, query));
      answer.value = query.outcome;
      rows.classList.toggle('without-margins', !shown.listing.questions.some(hasMargin));
      render(rows, listRows(shown.listing));
      render(pager, listPager(shown.listing, shown.query, change));
    },
  };
}
