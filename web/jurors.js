// A partner's model can break while the verdicts go on. This shows what each member did in a jury, and names those that the
// member warns of.
import { bar, card, facts, hint, html, table, theirs } from './dom.js';
import { figure, percent, plural } from './format.js';
import { nameOf } from './group.js';
import * as is from './model.js';
import { readJson } from './net.js';

const readJuries = is.object({
  juries: is.listOf(is.object({
    topic: is.topicName, sealed: is.count, decided: is.count, pending: is.maybe(is.count), stalled: is.maybe(is.count), lapsed: is.maybe(is.count),
    spot_checks: is.maybe(is.object({ broken: is.maybe(is.count) })),
    members: is.perMember({ stalled: is.maybe(is.count),
      answered: is.count, missed: is.count, contradicted: is.count, warning: is.maybe(is.oneOf('silent', 'contradicts')), detail: is.maybe(is.text) }),
  }), is.PAGE_MAX),
});
/** @typedef {ReturnType<typeof readJuries>['juries'][0]} Jury */

const WARNINGS = {
  silent: ['Silent', 'It may only be late, or its import has stopped.'],
  contradicts: ['Contradicts', 'Either its model is off, or the majority has drifted. True answers tell which.'],
};

/** By topic. There are none before rules 9. */
export const loadJuries = async () => new Map(readJuries(await readJson('/v1/juries')).juries.map((jury) => [jury.topic, jury]));

/** @param {Jury} jury */
export const juryFigures = ({ sealed, decided, pending, stalled, lapsed }) =>
  facts({ Cases: figure(sealed), Decided: sealed > 0 && percent(decided, sealed), Undecided: figure(sealed - decided),
    Pending: pending > 0 && figure(pending), Stalled: stalled > 0 && figure(stalled), Lapsed: lapsed > 0 && figure(lapsed) });

/** It belongs wherever verdicts are shown, since a checked table may have others. @param {Jury} [jury] */
export const immediateHint = (jury) => jury?.spot_checks && hint('These are only the immediate verdicts, which need known answers. ',
  html('a', { href: `#/juries/${jury.topic}` }, 'The jury’s spot checks'), ' have the checked ones.');

/** It belongs wherever the bound is stated. @param {Jury} [jury] */
export const brokenNotice = (jury) => jury?.spot_checks?.broken && html('p', { class: 'notice bad' },
  html('strong', {}, `Spot check ${jury.spot_checks.broken} found the jury’s bound broken.`), ' Rely on the spot checks’ tables, and renew the members’ known answers.');

/** @param {Jury} jury */
export const jurorWarnings = ({ members }) => members.filter(({ warning, stalled }) => warning || stalled).map((one) =>
  html('p', { class: 'notice warn' }, html('strong', {}, theirs(nameOf(one))),
    one.stalled > 0 && ` is awaited in ${plural(one.stalled, 'stalled case')}${one.warning ? ', and' : '.'}`,
    one.warning && ` ${one.detail}. ${WARNINGS[one.warning][1]}`));

/** @param {Jury['members'][0]} juror */
function jurorRow(juror) {
  const { answered, missed, contradicted, warning } = juror;
  const meter = (count, tone) => html('span', { class: 'meter' }, bar(Math.min(1, count / Math.max(1, answered + missed)), tone), figure(count));
  return [[theirs(nameOf(juror)), warning && [' ', html('span', { class: 'chip warn' }, WARNINGS[warning][0])]],
    meter(answered, 'decided'), meter(missed, 'warn'), meter(contradicted, 'bad')];
}

/** @type {(jury: Jury, ...above: import('./dom.js').Children) => HTMLElement} */
export const jurorsCard = (jury, ...above) => card(`jurors-${jury.topic}`, `Members in ${jury.topic}`, above,
  table(['Member', 'Answered', 'Missed', 'Contradicted'], jury.members.map(jurorRow)),
  hint('Honest members contradict some verdicts too. These counts change nobody’s weight.'));
