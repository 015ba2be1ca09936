import { groupBy } from '../../../src/history/group-by.js';
import { textWidth, type Layout } from '../../shared/answer.js';
import { failureShareWords } from '../../store/flaky.js';
import type { ReportedBatch, ReportedRun } from '../batch.js';
import { hang, hangCommand, inert, plural, printable, showMs, wrap, wrapLines } from '../../shared/text.js';
import { defined } from '../../shared/defined.js';
import { painter, type Paint, type Style } from '../../shared/style.js';
import { casesOf, testTallies } from '../ci/app-tests.js';
import { findingsOf, leftOutText, verdictText, verdictWithShare } from '../ci/finding.js';
import { distinctFindings, storedRunsOf, unmatchedNotes } from '../distinct-findings.js';
import { sharedGapLines } from '../portion.js';
import { cutShortText, fixedText } from '../search-notes.js';
import { unplayedText } from '../unplayed-faults.js';
import { distinctFindingLines, isToldByFindings } from './distinct-findings.js';
import { failureLines } from './failure-lines.js';
import { table } from './table.js';

const LOOKS: Readonly<Record<ReportedRun['outcome'], { readonly mark: string; readonly style: Style }>> = {
  passed: { mark: '✓', style: 'green' },
  failed: { mark: '✗', style: 'red' },
  unknown: { mark: '?', style: 'yellow' },
  crashed: { mark: '!', style: 'red' },
  interrupted: { mark: '-', style: 'yellow' },
};
const WORST_FIRST = ['failed', 'crashed', 'unknown', 'interrupted', 'passed'] as const;

/** The line printed when a run of a batch ends, including the newline. */
export function runLine(run: ReportedRun, color: boolean): string {
  const { outcome, name, seed, durationMs, evidence } = run;
  const tested = evidence === undefined ? '' : ` · ${printable(evidence)}`;
  const mark = painter(color)(LOOKS[outcome].style, `${LOOKS[outcome].mark} ${verdictText(run)}`);
  return `${mark}  ${inert(printable(name))}, seed ${seed}, ${showMs(durationMs)}${tested}\n`;
}

/**
 * The console summary of a batch: a table of all runs, each failure or distinct finding with the command that repeats
 * it, the totals, and the faults that no run played. Paths and commands are never truncated.
 */
export function batchSummaryText(batch: ReportedBatch, { columns, color }: Layout): string {
  const paint = painter(color);
  const width = Math.max(40, columns) - 1;
  const sections = [
    runTable(batch, paint),
    ...findingsOf(ownCases(batch), defined({ revision: batch.revision })).map(([run, finding]) => [
      paint('bold', printable(run.name)),
      ...failureLines(finding, 2, width),
    ]),
    testTallies(batch.runs).flatMap(({ outcome, text }) => hang(`${LOOKS[outcome].mark} `, printable(text), width)),
    historyLines(batch).flatMap((line) => wrap(printable(line), width)),
    flaky(batch, width, paint),
    wrap(leftOutText(batch) ?? '', width),
    (batch.problems ?? []).flatMap(({ name, message }) => wrapLines(`${name}: ${message}`, width)),
    distinctFindingLines(distinctFindings(storedRunsOf(batch)), width, paint, batch.runs),
    unmatchedNotes(batch).flatMap((note) => wrap(note, width)),
    closing(batch, width, paint),
  ];
  return sectionsText(sections);
}

/** What follows the verdict of a single run or search. Only a search that went on past a failure lists its findings. */
export function loneSummaryText(batch: ReportedBatch, { columns, color }: Layout, wentOn: boolean): string {
  const width = textWidth(columns);
  const findings = wentOn ? distinctFindings(storedRunsOf(batch)) : [];
  return sectionsText([
    distinctFindingLines(findings, width, painter(color)),
    unmatchedNotes(batch).flatMap((note) => wrap(note, width)),
    batch.page === undefined || findings.length === 0 ? [] : [`All findings and stored runs: ${printable(batch.page)}`],
  ]);
}

function sectionsText(sections: readonly (readonly string[])[]): string {
  return sections.map((lines) => (lines.length === 0 ? '' : `\n${inert(lines.join('\n'))}\n`)).join('');
}

/** The folders come last and are never truncated, so that they can be copied. */
function runTable(batch: ReportedBatch, paint: Paint): readonly string[] {
  const { runs } = batch;
  if (runs.length === 0) return [];
  const rows = runs.map((run) => [
    printable(run.name),
    `${LOOKS[run.outcome].mark} ${verdictWithShare(run, batch)}`,
    String(run.seed),
    showMs(run.durationMs),
    printable(run.dir ?? '-'),
  ]);
  const [head = '', ...lines] = table([['entry', 'verdict', 'seed', 'took', 'folder'], ...rows], {
    right: [2, 3],
    width: Number.MAX_SAFE_INTEGER,
  });
  return [
    paint('dim', head),
    ...lines.map((line, i) =>
      runs[i]?.outcome === 'passed' ? line : paint(LOOKS[runs[i]?.outcome ?? 'failed'].style, line),
    ),
  ];
}

/** The runs that did not pass, the worst first. */
export function notPassed(runs: readonly ReportedRun[]): readonly ReportedRun[] {
  return WORST_FIRST.slice(0, -1).flatMap((outcome) => runs.filter((run) => run.outcome === outcome));
}

/**
 * "registers: invalid until A, valid since B", once for each entry whose history no finding shows. Then what valid
 * runs did not cover, and the notes on searches that passed.
 */
export function historyLines(batch: ReportedBatch): readonly string[] {
  const { name, runs, revision } = batch;
  const failed = new Set(notPassed(runs).map(({ entry }) => entry));
  const passed = runs.filter(({ entry }) => !failed.has(entry));
  const turns = passed.flatMap(({ entry = name, since }) => (since === undefined ? [] : `${entry}: ${since}`));
  const searches = runs.flatMap(({ name: run, outcome, search }) => {
    const notes = search && outcome === 'passed' ? [fixedText(search, revision), cutShortText(search)] : [];
    return notes.flatMap((note) => (note === undefined ? [] : `${run}: ${note}`));
  });
  const caveats = runs.flatMap(({ entry = name, caveat }) => (caveat === undefined ? [] : `${entry}: ${caveat}`));
  return [...new Set([...turns, ...caveats]), ...sharedGapLines(batch), ...searches];
}

/** The failures that the list of findings does not describe. A test of an application is described once. */
function ownCases({ runs }: ReportedBatch): readonly ReportedRun[] {
  const cases = notPassed(runs.filter((run) => !isToldByFindings(run)).flatMap(casesOf));
  const failedTestOf = ({ tests = [], outcome, expected }: ReportedRun): string | undefined =>
    outcome === 'failed' && expected === 'valid' && tests.length === 1 ? tests[0]?.name : undefined;
  return [...groupBy(cases, (run) => failedTestOf(run) ?? run).values()].map(([first]) => first);
}

function flaky({ flaky: entries }: ReportedBatch, width: number, paint: Paint): readonly string[] {
  if (entries.length === 0) return [];
  return [
    paint('yellow', 'Different verdicts at the same revision'),
    ...entries.flatMap((entry) =>
      wrap(printable(`${entry.entry}: ${failureShareWords(entry)}`), width - 2).map((line) => `  ${line}`),
    ),
  ];
}

function closing(batch: ReportedBatch, width: number, paint: Paint): readonly string[] {
  const { problems = [], artifact, root = batch.dir } = batch;
  const worst = WORST_FIRST.find((outcome) => batch.runs.some((run) => run.outcome === outcome)) ?? 'unknown';
  const unplayed = unplayedText(batch.runs);
  const row = (label: string, text: string): string => `${paint('dim', label.padEnd(12))}${printable(text)}`;
  return [
    row('verdict', '') + paint('bold', paint(problems.length > 0 ? 'red' : LOOKS[worst].style, countsOf(batch))),
    ...testedIn(batch).flatMap((text) => hang('tested'.padEnd(12), printable(text), width)),
    row('took', showMs(batch.durationMs)),
    row('folder', batch.dir),
    ...(batch.page === undefined ? [] : [row('report', batch.page)]),
    ...(artifact === undefined ? [] : [row('artifact', `${artifact} (the contents of ${root})`)]),
    ...(batch.shards === undefined ? [row('seed', String(batch.seed))] : []),
    ...(batch.shards ?? [batch]).map(
      ({ command }) =>
        row('run again', '') + hangCommand(' '.repeat(12), printable(command), width).join('\n').trimStart(),
    ),
    ...(unplayed === undefined ? [] : hang('not tested'.padEnd(12), unplayed, width)),
  ];
}

/** What the runs tested, each subject once. */
export function testedIn({ runs }: ReportedBatch): readonly string[] {
  return [...new Set(runs.flatMap(({ tested }) => tested ?? []))];
}

/** `12 runs: 10 passed, 1 failed, 1 unknown` */
export function countsOf({ runs, leftOut: names, problems = [] }: ReportedBatch): string {
  const counts = WORST_FIRST.flatMap((outcome) => {
    const same = runs.filter((run) => run.outcome === outcome);
    const known = same.filter(({ besidesKnown }) => besidesKnown !== undefined).length;
    const note = known === 0 ? '' : ` (${known} with known findings)`;
    return same.length === 0 ? [] : [`${same.length} ${outcome}${note}`];
  });
  return (
    (problems.length === 0 ? '' : 'incomplete; ') +
    `${plural(runs.length, 'run')}${counts.length === 0 ? '' : `: ${counts.join(', ')}`}` +
    `${names.length === 0 ? '' : `; ${names.length} left out`}`
  );
}
