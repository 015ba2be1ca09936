import { flakyWords } from '../../store/flaky.js';
import { complaint, flakinessOf, type ReportedBatch, type ReportedRun } from '../batch.js';
import { clip, hangCommand, plural, printable, showMs, wrap } from '../../shared/text.js';
import { painter, type Paint, type Style } from '../../shared/style.js';
import { table } from './table.js';

const STYLES: Readonly<Record<ReportedRun['outcome'], Style>> = {
  passed: 'green',
  failed: 'red',
  unknown: 'yellow',
  crashed: 'red',
  interrupted: 'yellow',
};
const WORST_FIRST = ['failed', 'crashed', 'unknown', 'interrupted', 'passed'] as const;
const MARKS: Readonly<Record<ReportedRun['outcome'], string>> = {
  passed: '✓',
  failed: '✗',
  unknown: '?',
  crashed: '!',
  interrupted: '-',
};

/** One line on a run of a batch when it is over. Ends in a newline. */
export function runLine({ outcome, name, verdict, expected, seed, durationMs }: ReportedRun, color: boolean): string {
  const mark = painter(color)(STYLES[outcome], `${MARKS[outcome]} ${verdictText({ verdict, expected })}`);
  return `${mark}  ${printable(name)}, seed ${seed}, ${showMs(durationMs)}\n`;
}

/**
 * The end of a batch for people: a table of all runs, what is wrong with those that are, each with the command that
 * repeats it, and last how to go on. Paths and commands are never cut.
 */
export function batchSummaryText(
  batch: ReportedBatch,
  { columns, color }: { readonly columns: number; readonly color: boolean },
): string {
  const paint = painter(color);
  const width = Math.max(40, columns) - 1;
  const sections = [
    runTable(batch, paint),
    wrongs(batch, width, paint),
    flaky(batch, width, paint),
    leftOut(batch, width),
    closing(batch, width, paint),
  ];
  return `\n${sections
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')}\n`;
}

/** The folders come last and whole, however wide the terminal: they are there to be copied. */
function runTable(batch: ReportedBatch, paint: Paint): readonly string[] {
  const { runs } = batch;
  if (runs.length === 0) return [];
  const rows = runs.map((run) => [
    printable(run.name),
    `${MARKS[run.outcome]} ${verdictText(run)}${flakinessOf(run, batch) === undefined ? '' : ', flaky'}`,
    String(run.seed),
    showMs(run.durationMs),
    run.dir ?? '-',
  ]);
  const [head = '', ...lines] = table([['entry', 'verdict', 'seed', 'took', 'folder'], ...rows], {
    right: [2, 3],
    width: Number.MAX_SAFE_INTEGER,
  });
  return [
    paint('dim', head),
    ...lines.map((line, i) =>
      runs[i]?.outcome === 'passed' ? line : paint(STYLES[runs[i]?.outcome ?? 'failed'], line),
    ),
  ];
}

function verdictText({ verdict, expected }: Pick<ReportedRun, 'verdict' | 'expected'>): string {
  if (expected === 'valid') return verdict;
  return verdict === expected ? `${verdict}, as expected` : `${verdict}, not ${expected}`;
}

function wrongs({ runs }: ReportedBatch, width: number, paint: Paint): readonly string[] {
  return runs
    .filter(({ outcome }) => outcome !== 'passed')
    .flatMap((run) => [
      `${paint('bold', printable(run.name))}`,
      ...wrap(printable(clip(complaint(run), 600)), width - 2).map((line) => `  ${line}`),
      ...hangCommand('  ', printable(run.command), width),
    ]);
}

function flaky({ flaky: entries }: ReportedBatch, width: number, paint: Paint): readonly string[] {
  if (entries.length === 0) return [];
  return [
    paint('yellow', 'Flaky: other verdicts at the same revision'),
    ...entries.flatMap((entry) =>
      wrap(printable(`${entry.entry}: ${flakyWords(entry)}`), width - 2).map((line) => `  ${line}`),
    ),
  ];
}

function leftOut({ leftOut: names, leftOutWhy }: ReportedBatch, width: number): readonly string[] {
  return names.length === 0 ? [] : wrap(printable(`Left out, as ${leftOutWhy}: ${names.join(', ')}`), width);
}

function closing(batch: ReportedBatch, width: number, paint: Paint): readonly string[] {
  const worst = WORST_FIRST.find((outcome) => batch.runs.some((run) => run.outcome === outcome)) ?? 'unknown';
  const row = (label: string, text: string): string => `${paint('dim', label.padEnd(12))}${printable(text)}`;
  return [
    row('verdict', '') + paint('bold', paint(STYLES[worst], countsOf(batch))),
    row('took', showMs(batch.durationMs)),
    row('folder', batch.dir),
    row('seed', String(batch.seed)),
    row('run again', '') + hangCommand(' '.repeat(12), printable(batch.command), width).join('\n').trimStart(),
  ];
}

/** `12 runs: 10 passed, 1 failed, 1 unknown` */
export function countsOf({ runs, leftOut: names }: Pick<ReportedBatch, 'runs' | 'leftOut'>): string {
  const counts = WORST_FIRST.flatMap((outcome) => {
    const count = runs.filter((run) => run.outcome === outcome).length;
    return count === 0 ? [] : [`${count} ${outcome}`];
  });
  return (
    `${plural(runs.length, 'run')}${counts.length === 0 ? '' : `: ${counts.join(', ')}`}` +
    `${names.length === 0 ? '' : `; ${names.length} left out`}`
  );
}
