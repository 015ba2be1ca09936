/** The tests of an application on the console: a line for each, and the smallest round of those that failed. */
import { textWidth, VERDICT_LOOKS, type Layout } from '../../shared/answer.js';
import { painter } from '../../shared/style.js';
import { clip, hang, plural, printable } from '../../shared/text.js';
import type { StateTable, TestProof, TestResult, TestStep } from '../../store/app-tests.js';
import { NodeNames } from '../../store/node-names.js';
import type { StoredResults } from '../../store/schema.js';
import { comparisonNote, proofsOf, stepsToShow, tallyOf } from '../app-comparison.js';
import { stepRows, withoutLongSetup, type StepRow } from '../app-steps.js';
import { steppingNote, textOfTest } from '../app-trace.js';
import { traceLines } from './app-trace.js';
import { table } from './table.js';

const INDENT = '    ';
const MAX_NAME = 24;
const MAX_CALL = 20;
const MAX_STEPS = 12;
/** The report names all fields that vary. */
const MAX_VARYING = 6;

/** The tests that failed come last, next to the verdict. */
export function testLines(results: StoredResults, layout: Layout): readonly string[] {
  const { tests = [] } = results;
  const names = new NodeNames(results);
  const failed = tests.filter(({ verdict }) => verdict === 'invalid');
  const others = tests.filter((test) => !failed.includes(test));
  const nameWidth = Math.min(MAX_NAME, Math.max(...others.map(({ name }) => name.length)));
  const lines = [
    ...others.flatMap((test) => [...headLines(test, nameWidth, layout), ...noteLines(test, layout)]),
    ...failed.flatMap((test) => [
      '',
      ...headLines(test, 0, layout),
      ...proofLines(test, names, layout),
      ...noteLines(test, layout),
    ]),
  ];
  return lines[0] === '' ? lines.slice(1) : lines;
}

function headLines(test: TestResult, nameWidth: number, { columns, color }: Layout): string[] {
  const { mark, style } = VERDICT_LOOKS[test.verdict];
  const head = `${mark} ${printable(test.name)}`;
  const text = textOfTest(test);
  const [first = '', ...rest] = hang(`  ${head.padEnd(nameWidth + 2)}  `, printable(text), textWidth(columns));
  return [first.replace(head, () => painter(color)(style, head)), ...rest];
}

/** The smallest round of a test that has failed. If several fields are wrong, each has its own round and cause. */
export function proofLines(test: TestResult, names: NodeNames, layout: Layout): readonly string[] {
  if (test.others === undefined) return roundLines(test, test, names, layout);
  return proofsOf(test).flatMap((proof) => [
    ...(proof === test ? [] : headLines({ ...test, text: proof.text }, 0, layout)),
    ...roundLines(proof, test, names, layout),
    ...paragraph(proof.cause, layout),
  ]);
}

function roundLines(proof: TestProof, test: TestResult, names: NodeNames, layout: Layout): string[] {
  const paint = painter(layout.color);
  const steps = stepsToShow(proof);
  const isLong = steps.length > MAX_STEPS || proof.states !== undefined;
  const { setup, rest } = isLong ? withoutLongSetup(steps) : { setup: [], rest: steps };
  const rows = stepRows(rest, names, MAX_STEPS);
  const callWidth = Math.min(MAX_CALL, Math.max(...steps.map(({ call }) => call.length)));
  const lines = rows.flatMap((row, i) => {
    if ('omitted' in row) return paint('dim', `${INDENT}  … ${plural(row.omitted, 'more request')}`);
    const { step, remarks } = row;
    const bracket = bracketOf(rows, i);
    // The further requests of a call have no name, so that one sees where the next call begins.
    const name = stepAt(rows, i - 1)?.event === step.event ? '' : printable(clip(step.call, callWidth));
    const head = `${INDENT}${bracket} ${name.padEnd(callWidth)}  `;
    const text = `${step.request} → ${step.answer}${remarks.length === 0 ? '' : `  [${remarks.join(', ')}]`}`;
    const [first = '', ...more] = hang(head, printable(text), textWidth(layout.columns));
    const bar = '┌│'.includes(bracket) ? '│' : ' ';
    const hung = [first, ...more.map((line) => INDENT + bar + line.slice(INDENT.length + 1))];
    if (step.isWrong === true) return hung.map((line) => paint('red', line));
    return step.effect === 'none' ? hung.map((line) => paint('dim', line)) : hung;
  });
  if (setup.length > 0) lines.unshift(`${INDENT}  ${'setup'.padEnd(callWidth)}  ${plural(setup.length, 'request')}`);
  const { text, count } = tallyOf(proof, test);
  const states = proof.states === undefined ? [] : stateLines(proof.states, layout);
  const trace = proof.trace === undefined ? [] : traceLines(proof.trace, layout);
  return [paint('dim', `${INDENT}${text}${count === 1 ? ':' : '. The smallest:'}`), ...lines, ...states, ...trace];
}

/** Fields whose values do not fit beside each other get a table each. */
function stateLines({ rows, columns }: StateTable, layout: Layout): readonly string[] {
  const indent = `${INDENT}  `;
  const linesOf = (some: StateTable['columns'], width: number): readonly string[] => {
    const header = ['', ...some.map(({ name }) => name)];
    const body = rows.map((row, i) => [row, ...some.map(({ cells }) => cells[i] ?? '')]);
    const lines = table(
      [header, ...body].map((cells) => cells.map(printable)),
      { width },
    );
    return lines.map((line, i) => indent + (i === 1 ? painter(layout.color)('red', line) : line));
  };
  const room = textWidth(layout.columns) - indent.length;
  const widthOf = (texts: readonly string[]): number => Math.max(...texts.map(({ length }) => length));
  const needed = columns.reduce((sum, { name, cells }) => sum + 2 + widthOf([name, ...cells]), widthOf(rows));
  return needed <= room ? linesOf(columns, room) : columns.flatMap((column) => linesOf([column], room));
}

function stepAt(rows: readonly StepRow[], position: number): TestStep | undefined {
  const row = rows[position];
  return row !== undefined && 'step' in row ? row.step : undefined;
}

/** Joins the calls that ran at the same time. */
function bracketOf(rows: readonly StepRow[], i: number): string {
  const row = rows[i];
  const group = row !== undefined && 'step' in row && row.overlaps ? row.step.group : undefined;
  if (group === undefined) return ' ';
  // Calls of its group may be omitted.
  const shown = rows.flatMap((one) => ('step' in one && one.step.group === group ? [one] : []));
  if (new Set(shown.map(({ step }) => step.event)).size === 1) return ' ';
  if (row === shown[0]) return '┌';
  return row === shown.at(-1) ? '└' : '│';
}

function noteLines(test: TestResult, layout: Layout): readonly string[] {
  const { cause, advice, warning, others } = test;
  const notes = [
    [others === undefined && cause, advice].filter(Boolean).join(' '),
    steppingNote(test),
    comparisonNote(test, MAX_VARYING),
    warning && `Warning: ${warning}`,
  ];
  return notes.flatMap((note) => paragraph(note, layout));
}

function paragraph(text: string | undefined, { columns }: Layout): readonly string[] {
  return text === undefined || text === '' ? [] : hang(INDENT, printable(text), textWidth(columns));
}
