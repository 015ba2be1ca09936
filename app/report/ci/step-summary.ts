import { flakyWords } from '../../store/flaky.js';
import { complaint, flakinessOf, type ReportedBatch, type ReportedRun } from '../batch.js';
import { countsOf } from '../console/batch-summary.js';
import { printable, showMs } from '../../shared/text.js';

const MARKS: Readonly<Record<ReportedRun['outcome'], string>> = {
  passed: '✅',
  failed: '❌',
  unknown: '❔',
  crashed: '💥',
  interrupted: '⏹',
};

/**
 * What GitHub shows on the page of a workflow run (GITHUB_STEP_SUMMARY), as Markdown: the verdicts, what was found and
 * how to repeat it, what is flaky.
 */
export function stepSummary(batch: ReportedBatch): string {
  const { name, runs, flaky, leftOut, leftOutWhy, revision } = batch;
  const wrong = runs.filter(({ outcome }) => outcome !== 'passed');
  return [
    `## ${inline(name)}: ${countsOf(batch)}`,
    '',
    `${revision === undefined ? '' : `Revision ${code(revision)}, `}seed ${batch.seed}, ` +
      `${showMs(batch.durationMs)}. Everything again: ${code(batch.command)}`,
    '',
    ...(runs.length === 0
      ? []
      : ['| | entry | verdict | seed | took |', '|---|---|---|---:|---:|', ...runs.map((run) => row(run, batch)), '']),
    ...(wrong.length === 0 ? [] : ['### Findings', '', ...wrong.flatMap(finding)]),
    ...(flaky.length === 0
      ? []
      : [
          '### Flaky',
          '',
          'Other verdicts at the same revision, over all nights:',
          '',
          ...flaky.map((entry) => `- **${inline(entry.entry)}**: ${inline(flakyWords(entry))}`),
          '',
        ]),
    ...(leftOut.length === 0 ? [] : [`Left out, as ${leftOutWhy}: ${leftOut.map(inline).join(', ')}.`, '']),
    '',
  ].join('\n');
}

function row(run: ReportedRun, batch: ReportedBatch): string {
  const { outcome, name, verdict, expected, seed, durationMs } = run;
  const details =
    `${expected === 'valid' ? verdict : `${verdict} (expected: ${expected})`}` +
    `${flakinessOf(run, batch) === undefined ? '' : ', flaky'}`;
  return `| ${MARKS[outcome]} | ${inline(name)} | ${details} | ${seed} | ${showMs(durationMs)} |`;
}

function finding(run: ReportedRun): readonly string[] {
  return [
    `**${inline(run.name)}**: ${inline(complaint(run))}`,
    '',
    ...fenced(printable(run.command)),
    ...(run.dir === undefined ? [] : [`Its report is ${code(`${run.dir}/report.html`)} among the kept files.`, '']),
  ];
}

/** Text from outside, in a line of Markdown or a cell of a table: nothing in it is markup. */
function inline(text: string): string {
  return printable(text).replace(/[\\`*_[\]<>|~&#]/g, (char) => `\\${char}`);
}

/** A code span, which ends at no backtick within. */
function code(text: string): string {
  const fence = '`'.repeat(longestTicks(text) + 1);
  return `${fence}${fence.length > 1 ? ' ' : ''}${printable(text)}${fence.length > 1 ? ' ' : ''}${fence}`;
}

function fenced(text: string): readonly string[] {
  const fence = '`'.repeat(Math.max(3, longestTicks(text) + 1));
  return [`${fence}sh`, text, fence, ''];
}

function longestTicks(text: string): number {
  return Math.max(0, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length));
}
