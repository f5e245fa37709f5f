// One jury's page: whether it decides, what it decided, and who takes part. Only a calibrated one has a docket to show.
import { loadTopics, markingChip, proposalCard, topicTerms } from './adopted.js';
import { boundNote } from './case.js';
import { DecidedShare } from './decided.js';
import { casesTable, loadCases, subjectForm, tableCard } from './docket.js';
import { button, card, hint, html, render } from './dom.js';
import { figure } from './format.js';
import { group, want } from './group.js';
import { brokenNotice, jurorsCard, jurorWarnings, juryFigures, loadJuries } from './jurors.js';
import { checkCards, checkedTableCard, checkNotices, loadChecks } from './measured.js';

/** @typedef {Awaited<ReturnType<typeof loadCases>>} Page */

const CASES_SHOWN = 15;
const CASES_SIFTED = 500;

/** The member has no index of these, so they are picked from a stretch. @type {(page: Page) => HTMLElement} */
function undecidedCases({ cases }) {
  const undecided = cases.filter(({ outcome }) => outcome === null);
  return undecided.length > 0 ? casesTable(undecided) : hint('None of these is undecided.');
}

/**
 * `turn` takes the number before a page, or null for the newest, and the cases that a page spans.
 * @type {(page: Page, span: number, turn: (after: number | null, span?: number) => void) => HTMLElement}
 */
function casesCard(page, span, turn) {
  const { cases, sealed, more, kept_after: kept } = page;
  const [after, last, isSifted] = [cases[0]?.number - 1, cases.at(-1)?.number, span === CASES_SIFTED];
  return card('cases', 'Recent cases', isSifted ? undecidedCases(page) : casesTable(cases), cases.length > 0 && html('div', { class: 'spread' },
    hint(`${figure(after + 1)}–${figure(last)} of ${figure(sealed)}`),
    html('p', { class: 'actions' }, button(isSifted ? 'All cases' : 'Only undecided', () => turn(null, isSifted ? CASES_SHOWN : CASES_SIFTED)),
      button('Newer', () => turn(last + span < sealed ? last : null), { disabled: !more }),
      button('Older', () => turn(Math.max(kept, after - span)), { disabled: after <= kept }))));
}

/** @param {string} name @returns {import('./app.js').View} */
export function juryView(name) {
  /** @type {{topic?: import('./model.js').Topic, proposals: import('./model.js').Proposal[], jury?: import('./jurors.js').Jury, page: Page | null,
   *    checks?: import('./measured.js').Checks}} */
  let shown;
  let [after, span] = [null, CASES_SHOWN];
  const turn = (to, cases = span) => {
    [after, span] = [to, cases];
    want('refresh');
  };
  const [share, certificateOf, search] = [new DecidedShare(name), tableCard(name, 'cases', () => shown.topic.early), subjectForm(name, 'case')];
  const checkedTableOf = checkedTableCard(name);
  const [head, life, side] = ['head', '', ''].map((kind) => html('div', { class: `stack ${kind}` }));
  const columns = html('div', { class: 'columns' }, html('div', { class: 'stack' }, life), html('div', { class: 'stack' }, search, side));
  return {
    element: html('div', { class: 'stack' }, head, columns),
    title: () => name,
    async load() {
      const [{ topics, proposals }, juries] = await Promise.all([loadTopics(), loadJuries()]);
      const topic = topics.find((one) => one.topic === name && one.kind === 'jury');
      const page = topic?.terms.one_in ? await loadCases(name, `limit=${span}`) : null;
      if (page?.cases.length > 0) await share.load(page.cases.at(-1));
      const isTurned = after !== null && after >= page?.kept_after && after < page.sealed;
      const checks = topic?.checkers && await loadChecks(name);
      shown = { topic, proposals, checks, jury: juries.get(name), page: isTurned ? await loadCases(name, `after=${after}&limit=${span}`) : page };
    },
    draw() {
      const { topic, proposals, jury, page, checks } = shown;
      columns.hidden = !topic;
      if (!topic) return render(head, html('div', { class: 'empty' }, html('h1', {}, 'Jury not found'), html('a', { href: '#/' }, 'See all topics')));
      const hasCases = page?.cases.length > 0;
      render(head, html('div', { class: 'spread figures' }, html('div', { class: 'actions' }, html('h1', {}, name), markingChip(topic)), jury && juryFigures(jury)),
        boundNote(topic.terms, group.members.length), brokenNotice(jury), checks && checkNotices(checks), jury && jurorWarnings(jury));
      render(life, checks && checkCards(name, checks),
        hasCases && share.card(), page ? casesCard(page, span, turn) : hint('Its cases are among the ', html('a', { href: '#/questions' }, 'questions'), '.'),
        jury && jurorsCard(jury));
      return render(side, checks?.last_final && checkedTableOf(),
        hasCases && certificateOf(), card('terms', 'Terms', topicTerms(topic)), proposals.filter((one) => one.topic === name).map(proposalCard));
    },
  };
}
