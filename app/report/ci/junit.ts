import { flakyWords } from '../../store/flaky.js';
import { complaint, flakinessOf, type ReportedBatch, type ReportedRun } from '../batch.js';

/**
 * The verdicts as JUnit XML: a test suite for the batch, a test case for each run. Invalid is a failure, a crash an
 * error. Unknown is skipped: such a run accuses nobody and clears nobody; the exit code still says that the night is
 * not a good one. So are the runs that were left out.
 */
export function junitXml(batch: ReportedBatch): string {
  const { name, runs, leftOut, leftOutWhy, started, durationMs, revision } = batch;
  const count = (...outcomes: readonly ReportedRun['outcome'][]): number =>
    runs.filter(({ outcome }) => outcomes.includes(outcome)).length;
  const totals = {
    tests: runs.length + leftOut.length,
    failures: count('failed'),
    errors: count('crashed'),
    skipped: count('unknown', 'interrupted') + leftOut.length,
    time: seconds(durationMs),
  };
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name: 'faultline', ...totals })}>`,
    `  <testsuite${attributes({ name, ...totals, timestamp: started.toISOString().slice(0, 19) })}>`,
    ...properties(
      { seed: batch.seed, command: batch.command, ...(revision === undefined ? {} : { revision }) },
      '    ',
    ),
    ...runs.flatMap((run) => testCase(run, batch)),
    ...leftOut.map(
      (left) =>
        `    <testcase${attributes({ classname: name, name: left, time: 0 })}><skipped` +
        `${attributes({ message: `left out, as ${leftOutWhy}` })}/></testcase>`,
    ),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

function testCase(run: ReportedRun, batch: ReportedBatch): readonly string[] {
  const history = flakinessOf(run, batch);
  const report = run.dir === undefined ? {} : { report: `${run.dir}/report.html` };
  return [
    `    <testcase${attributes({ classname: batch.name, name: run.name, time: seconds(run.durationMs) })}>`,
    ...properties(
      {
        verdict: run.verdict,
        seed: run.seed,
        command: run.command,
        ...report,
        ...(history === undefined ? {} : { flaky: flakyWords(history) }),
      },
      '      ',
    ),
    ...complaintOf(run, report),
    '    </testcase>',
  ];
}

function complaintOf(run: ReportedRun, { report }: { readonly report?: string }): readonly string[] {
  const element = {
    passed: undefined,
    failed: 'failure',
    crashed: 'error',
    unknown: 'skipped',
    interrupted: 'skipped',
  }[run.outcome];
  if (element === undefined) return [];
  const text = [
    complaint(run),
    `seed ${run.seed}`,
    `run again: ${run.command}`,
    ...(report === undefined ? [] : [`report: ${report}`]),
  ].join('\n');
  const cause = attributes({ message: complaint(run), ...(element === 'skipped' ? {} : { type: run.verdict }) });
  return [`      <${element}${cause}>${xmlText(text)}</${element}>`];
}

function properties(values: Readonly<Record<string, string | number>>, indent: string): readonly string[] {
  return [
    `${indent}<properties>`,
    ...Object.entries(values).map(([name, value]) => `${indent}  <property${attributes({ name, value })}/>`),
    `${indent}</properties>`,
  ];
}

function attributes(values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(
      ([name, value]) =>
        ` ${name}="${xmlText(String(value)).replace(/[\t\n\r]/g, (char) => `&#${char.charCodeAt(0)};`)}"`,
    )
    .join('');
}

/**
 * What no XML 1.0 document may hold, not even escaped, becomes visible codes: control characters, halves of surrogate
 * pairs.
 */
function xmlText(text: string): string {
  return text
    .replace(
      /[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/gu,
      (char) => `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`,
    )
    .replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}
