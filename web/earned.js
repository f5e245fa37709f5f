// What a certified question says in place of a probability: why it has no verdict, and its track record in the words of
// src/common/wire/questions/track_words.c.
import { html, theirs } from './dom.js';
import { figure, plural, timeOf } from './format.js';
import { errorsOf, totalOf } from './tracked.js';

/** @type {Record<string, string>} */
export const REASON_TEXTS = {
  no_quorum: 'too few members reported before the deadline',
  weak_evidence: 'the evidence did not single out one hypothesis',
  over_bound: 'the record had more wrong or overdue verdicts than its bound allows',
  unseen_rival: 'another hypothesis had too seldom been the answer',
  too_many_waiting: 'too many verdicts were waiting for their answers',
  low_credit: 'too few answers had confirmed such calls',
};

/** @type {(counts: any[], of: any, name: string) => HTMLElement} */
function truthLine(counts, of, name) {
  const [{ wrong, questions }, answered] = [errorsOf(counts, of), Number(of.answered)];
  return html('li', {}, answered === 0 ? ['No answer has been ', theirs(name), ', so the record says nothing of such questions.']
    : [`Of ${plural(answered, 'answered question that was', 'answered questions that were')} `, theirs(name), `, ${figure(Number(of.wrong))} got a wrong verdict.`],
  wrong > of.wrong && ` With the overdue and forfeited verdicts, ${figure(Number(wrong))} of ${figure(Number(questions))} count${wrong === 1n ? 's' : ''} as wrong.`);
}

/** @param {any} record */
function scopeLine({ terms, sinceUs, waiting, counts }) {
  const overdue = Number(totalOf(counts, 'overdue'));
  return html('p', {}, `The record began at ${timeOf(Number(sinceUs) / 1000)}. `,
    terms.checkOneIn > 1n && `One question in ${figure(Number(terms.checkOneIn))} is drawn to be answered. `,
    waiting === 0n ? 'No verdict awaits its answer.'
      : `${plural(Number(waiting), 'verdict awaits its answer', 'verdicts await their answers')}, and ${plural(overdue, 'is', 'are')} overdue.`);
}

/** @param {any} belief a sealed question, from the verifier @param {string | null} id null where a view has several */
export const certifiedRecord = ({ record, terms, hypotheses }, id = 'record') => html('div', { id, class: 'stack' },
  html('p', { class: 'notice bound' }, html('strong', {}, 'If ', theirs(record.terms.checker), ' answers truly'),
    `, then at each verdict, at most 1 in ${figure(Number(terms.oneIn))} of the answered questions with each other truth had got a wrong verdict, and over four`,
    ' fifths of the calls for its outcome had been confirmed since their credit was last 0. That is a record, and no probability of any one verdict.'),
  html('ul', {}, record.counts.map((of, h) => truthLine(record.counts, of, hypotheses[h]))), scopeLine(record));
