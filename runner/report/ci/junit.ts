import { defined } from '../../shared/defined.js';
import { flakyWords } from '../../store/flaky.js';
import { flakinessOf, type BatchProblem, type ReportedBatch, type ReportedRun } from '../batch.js';
import { casesOf } from './app-tests.js';
import { commandText, findingOf, findingText } from './finding.js';

const FORBIDDEN_IN_XML = /[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/gu;

/**
 * The verdicts as JUnit XML: a test suite for the batch, a test case for each run or each test of an application.
 * Invalid is a failure, a crash an error, and so is an incomplete batch. Unknown runs and those that were left out are
 * skipped. GitLab shows neither properties nor the `message` attribute, so the text of an element says everything.
 */
export function junitXml(batch: ReportedBatch): string {
  const { name, leftOut, leftOutWhy, started, durationMs, revision, problems = [] } = batch;
  const runs = batch.runs.flatMap(casesOf);
  const count = (element: string): number => runs.filter((run) => elementOf(run) === element).length;
  const totals = {
    tests: runs.length + leftOut.length + problems.length,
    failures: count('failure'),
    errors: count('error') + problems.length,
    skipped: count('skipped') + leftOut.length,
    time: seconds(durationMs),
  };
  const repeat = batch.shards === undefined ? { seed: batch.seed, command: commandText(batch) } : {};
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name: 'faultline', ...totals })}>`,
    `  <testsuite${attributes({ name, ...totals, timestamp: started.toISOString().slice(0, 19) })}>`,
    ...properties({ ...repeat, ...defined({ revision }) }, '    '),
    ...problems.map((problem) => caseWithoutRun(name, 'error', problem)),
    ...runs.flatMap((run) => testCase(run, batch)),
    ...leftOut.map((left) =>
      caseWithoutRun(name, 'skipped', { name: left, message: `left out because ${leftOutWhy}` }),
    ),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n');
}

/** The JUnit XML of a command that failed before its first run. */
export function failureXml(problem: BatchProblem, started: Date): string {
  const nothing = { runs: [], leftOut: [], leftOutWhy: '', flaky: [], shards: [], dir: '', seed: 0, command: '' };
  return junitXml({ ...nothing, name: 'faultline', started, durationMs: 0, problems: [problem] });
}

function caseWithoutRun(classname: string, element: string, { name, message }: BatchProblem): string {
  const result = `<${element}${attributes({ message: message.replace(/\n.*/s, '') })}>${xmlText(message)}</${element}>`;
  return `    <testcase${attributes({ classname, name, time: 0 })}>${result}</testcase>`;
}

const ELEMENTS = { passed: undefined, failed: 'failure', crashed: 'error', unknown: 'skipped', interrupted: 'skipped' };

/** An application that was tested too little fails: beside its tests that passed, a skipped one would go unnoticed. */
function elementOf({ outcome, tests }: ReportedRun): string | undefined {
  return outcome === 'unknown' && tests !== undefined ? 'failure' : ELEMENTS[outcome];
}

function testCase(run: ReportedRun, batch: ReportedBatch): readonly string[] {
  const { name, verdict, seed, tested, since, dir } = run;
  const finding = findingOf(run, batch);
  const history = flakinessOf(run, batch);
  const report = dir === undefined || run.logsOnly === true ? undefined : `${dir}/report.html`;
  const optional = defined({ tested, report, since, flaky: history && flakyWords(history) });
  const element = elementOf(run);
  const cause = attributes({ message: finding.sentence, ...(element === 'skipped' ? {} : { type: verdict }) });
  return [
    `    <testcase${attributes({ classname: batch.name, name, time: seconds(run.durationMs) })}>`,
    ...properties({ verdict, seed, command: finding.command, ...optional }, '      '),
    ...(element === undefined ? [] : [`      <${element}${cause}>${xmlText(findingText(finding))}</${element}>`]),
    '    </testcase>',
  ];
}

function properties(values: Readonly<Record<string, string | number>>, indent: string): readonly string[] {
  if (Object.keys(values).length === 0) return [];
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

/** Escapes text. Characters that XML 1.0 forbids (control characters, lone surrogates) become visible codes. */
function xmlText(text: string): string {
  return text
    .replace(FORBIDDEN_IN_XML, (char) => `\\u${(char.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`)
    .replace(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(3);
}
