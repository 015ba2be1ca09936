/** The tests of an application in the report: a line for each, and the smallest round of those that failed. */
import type { Operation } from '../../../src/history/op.js';
import { VERDICT_LOOKS } from '../../shared/answer.js';
import { plural } from '../../shared/text.js';
import type { StateTable, TestProof, TestResult } from '../../store/app-tests.js';
import { comparisonNote, stepsToShow, tallyOf } from '../app-comparison.js';
import { stepRows, withoutLongSetup, type RequestRow, type StepRow } from '../app-steps.js';
import { steppingNote, textOfTest } from '../app-trace.js';
import { traceFigure } from './app-trace.js';
import { faultRows, foldAxis, foldBands, MAYBE_UNRELATED } from './backdrop.js';
import { html, type Markup, type Part } from './escape.js';
import type { ReportFinding } from './finding.js';
import { foldTime, type FoldedTime } from './folded-time.js';
import { bar, lane } from './lanes.js';
import { faultsDuring, type Circumstances } from './circumstances.js';
import { outcomeOf } from './operations.js';
import { folded, jumpButton, link, scrolling } from './parts.js';

const WORST_FIRST: readonly TestResult['verdict'][] = ['invalid', 'unknown', 'valid'];
/** Enough for a whole round of the usual size. */
const MAX_REQUESTS = 20;
const MAX_FAULTS = 3;
/** A longer note about the comparison opens on a click. */
const MAX_VARYING = 8;
const LOOKS_OF_EFFECTS = { none: 'fail', partial: 'unknown' } as const;
const MARKED_REMARKS = new Map([
  ['wrong', html`<b class="wrong-mark">✗ wrong answer</b>`],
  ['repeated', html`<b class="remark">↻ repeated</b>`],
]);

/** `findings` are those of the failed tests. Without them and `circumstances`, the rounds are not drawn. */
export function testsBlock(
  tests: readonly TestResult[],
  findings: readonly ReportFinding[] = [],
  circumstances?: Circumstances,
): Markup {
  const sorted = WORST_FIRST.flatMap((verdict) => tests.filter((test) => test.verdict === verdict));
  const items = sorted.map((test, position) => {
    const finding = findings.find(({ anomaly }) => anomaly.kind === test.name);
    const proofPart = (proof: TestProof): Markup =>
      html`${proof.cause !== undefined && html`<p>${proof.cause}</p>`}${proof.states && statesTable(proof.states)}
        ${finding && circumstances && smallestRound(proof, test, finding, circumstances)}
        ${proof.trace && traceFigure(proof.trace)}`;
    return testItem(test, position, proofPart);
  });
  const links = sorted.map(({ name, verdict }, i) => link(`#test-${i}`, `${VERDICT_LOOKS[verdict].mark} ${name}`));
  return html`${findings.length > 1 && html`<nav aria-label="Go to a test">${links}</nav>`}
    <ul id="tests" aria-label="Tests">${items}</ul>`;
}

function testItem(test: TestResult, position: number, proofPart: (proof: TestProof) => Markup): Markup {
  const { name, verdict, advice, warning, others = [] } = test;
  const { mark, word } = VERDICT_LOOKS[verdict];
  const note = (title: string, words?: string): Part => words !== undefined && html`<p><b>${title}:</b> ${words}</p>`;
  const label = html`<b><span role="img" aria-label="${word}">${mark}</span> ${name}</b>`;
  const textOf = (proof: TestProof): string => (proof === test ? textOfTest(test) : proof.text);
  const outcome = (proof: TestProof): Markup =>
    html`<p class="outcome">${label} <span>${textOf(proof)}</span></p>${proofPart(proof)}`;
  const stepping = steppingNote(test);
  return html`<li class="test ${verdict}" id="test-${position}">
    ${[test, ...others].map(outcome)}${note('Next', advice)}${note('Warning', warning)}
    ${stepping !== undefined && html`<p class="meta">${stepping}</p>`}${comparisonPart(test)}</li>`;
}

function comparisonPart(test: TestResult): Part {
  const note = comparisonNote(test, MAX_VARYING);
  const { varying = [] } = test.compared ?? {};
  const all = varying.length > MAX_VARYING && folded('All fields that vary', html`<p>${varying.join(', ')}</p>`);
  return note !== undefined && html`<p class="meta">${note}</p>${all}`;
}

function statesTable({ rows, columns }: StateTable): Markup {
  const header = columns.map(({ name }) => html`<th scope="col">${name}</th>`);
  const body = rows.map((row, i) => {
    const cells = columns.map((column) => html`<td><code>${column.cells[i]}</code></td>`);
    return html`<tr><th scope="row">${row}</th>${cells}</tr>`;
  });
  const states = html`<table class="states"><thead><tr><th scope="col">order</th>${header}</tr></thead>
    <tbody>${body}</tbody></table>`;
  return scrolling(`The values of ${columns.map(({ name }) => name).join(', ')}`, states);
}

function smallestRound(proof: TestProof, test: TestResult, finding: ReportFinding, circumstances: Circumstances) {
  const steps = stepsToShow(proof);
  const { names } = circumstances.spans;
  const { setup, rest } = withoutLongSetup(steps);
  const rowsOf = (limit: number) => [...stepRows(setup, names, Infinity), ...stepRows(rest, names, limit)];
  const draw = (rows: readonly StepRow[]): Markup => roundFigure(rows, finding.operations, circumstances);
  const rows = rowsOf(MAX_REQUESTS);
  const isAbridged = rows.some((row) => 'omitted' in row);
  const { text, count } = tallyOf(proof, test);
  return html`${draw(rows)}
    ${isAbridged && folded(`All ${steps.length} requests of this round`, draw(rowsOf(Infinity)))}
    <p class="meta">${proof === test && jumpButton(finding)} ${text}.${count > 1 && ' This is the smallest.'}</p>`;
}

/** A lane for each call, with all its requests, and below them the faults that were in force during a call. */
function roundFigure(rows: readonly StepRow[], round: readonly Operation[], circumstances: Circumstances): Markup {
  const requestsOf = (event: number): readonly RequestRow[] =>
    rows.filter((row): row is RequestRow => 'step' in row && row.step.event === event);
  const calls = round.filter(({ invoke }) => requestsOf(invoke.index).length > 0);
  const time = foldTime(calls);
  const lanes = rows.map((row) => {
    if ('omitted' in row) return lane('cause', `… ${plural(row.omitted, 'more request')}`);
    const requests = requestsOf(row.step.event);
    const call = calls.find(({ invoke }) => invoke.index === row.step.event);
    return row === requests[0] && call && callLane(row, requests, call, time);
  });
  const inForce = faultsDuring(calls, undefined, circumstances).filter(({ from, to }) =>
    calls.some(({ invoke, completion }) => invoke.time <= to && from <= (completion?.time ?? Infinity)),
  );
  const faults = faultRows(inForce, time, MAX_FAULTS, circumstances.spans.names);
  return html`<figure class="lanes round"><ol aria-label="The calls of the round">${lanes}${faults.rows}</ol>
    ${foldAxis(time)}<figcaption>Time runs to the right, not to scale. ${inForce.length > 0 && MAYBE_UNRELATED}
      ${faults.more > 0 && `The timeline has ${plural(faults.more, 'more fault')}.`}</figcaption></figure>`;
}

function callLane(first: RequestRow, requests: readonly RequestRow[], call: Operation, time: FoldedTime): Markup {
  const { step, overlaps } = first;
  const outcome = step.effect === undefined ? outcomeOf(call) : LOOKS_OF_EFFECTS[step.effect];
  const look = step.isWrong === true ? 'wrong' : outcome;
  const together = overlaps && html`<b class="remark">concurrent</b>`;
  const lines = requests.map(requestLine);
  const isLongSetup = withoutLongSetup(requests.map((row) => row.step)).setup.length > 0;
  const content = isLongSetup ? folded(plural(lines.length, 'request'), lines) : lines;
  const label = html`<div><b>${step.call}</b> ${together}</div><div>${content}</div>`;
  return lane(overlaps ? `${look} overlaps` : look, label, foldBands(time), bar('call', time.stretchOf(call)));
}

/** A click on a line with a clipped value shows it at full length. */
function requestLine({ step, remarks }: RequestRow): Markup {
  const marks = remarks.map((remark) => html` ${MARKED_REMARKS.get(remark) ?? html`<small>${remark}</small>`}`);
  const line = html`<code>${step.request} → <b>${step.answer}</b></code>${marks}`;
  if (step.full === undefined) return html`<div>${line}</div>`;
  const { request, answer } = step.full;
  return html`<details><summary>${line}</summary><code class="full">${request} → <b>${answer}</b></code></details>`;
}
