import { relative, resolve } from 'node:path';
import type { Command } from 'commander';
import { groupBy } from '../../src/history/group-by.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { flag, type OptionSpec } from '../../src/options/option-spec.js';
import { EXIT } from '../../src/errors.js';
import { storedRuns, type DamagedRun } from '../../runner/store/run-index.js';
import { verdictWord, type RunRow } from '../../runner/store/run-row.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { commandWith } from './options.js';
import { columns } from '../../runner/shared/columns.js';
import { clip, plural, printable, shellWord } from '../../runner/shared/text.js';

const OPTIONS = {
  results: TEST_OPTIONS.results,
  verbose: { flag: '--verbose', help: 'show all columns in full, including the faults', parse: flag },
  json: {
    flag: '--json',
    help: 'print one JSON object per run to standard output',
    parse: flag,
  } satisfies OptionSpec<boolean>,
} as const;

/** `faultline list`: the stored runs, oldest first. */
export function listCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('list', OPTIONS).action((flags: Record<string, unknown>) => {
    const options = parseFlags(OPTIONS, flags);
    const root = options.results ?? 'results';
    const { rows, damaged } = storedRuns(root);
    const path = ({ dir }: { readonly dir: string }): string => resolve(root, dir);
    const listed = [...damaged.map(unreadableLine), ...rows.map((row) => ({ ...row, verdict: verdictWord(row) }))];
    if (options.json === true)
      for (const line of listed) context.out(`${JSON.stringify({ ...line, dir: path(line) })}\n`);
    else if (listed.length === 0) context.out('No stored runs.\n');
    else context.out(`${tableOf(listed, root, options.verbose === true ? undefined : context.columns).join('\n')}\n`);
    for (const [hint = '', runs] of groupBy(damaged, (run) => run.hint)) {
      for (const { message } of runs) notice(context, `faultline: ${printable(message)}`);
      if (hint !== '') notice(context, printable(hint));
    }
    if (options.json !== true) for (const line of crashLines(rows)) notice(context, line);
    if (options.json !== true && rows.some((row) => verdictWord(row) === 'unfinished'))
      notice(context, 'To check an unfinished run and write its report, run: faultline check FOLDER');
    done(EXIT.valid);
  });
}

/** A row of the table. For an unreadable run, only the folder is known. */
interface Line extends Partial<Pick<RunRow, 'headline' | 'seed' | 'workload' | 'bugs' | 'nemeses'>> {
  readonly dir: string;
  readonly verdict: string;
}

function unreadableLine({ dir, message }: DamagedRun): Line {
  return { dir, verdict: 'unreadable', headline: message };
}

const MAX_CAUSES = 5;

/** The most recent causes of crashes, one line for each. */
function crashLines(rows: readonly RunRow[]): readonly string[] {
  const crashes = rows.filter(({ crashed }) => crashed).reverse();
  return [...groupBy(crashes, ({ headline }) => headline)]
    .slice(0, MAX_CAUSES)
    .map(([cause, { length }]) => `${plural(length, 'run')} crashed: ${printable(cause)}`);
}

const GAP = 2;
const MIN_BUGS_WIDTH = 8;

/**
 * One line for each run. The folder is never cut, because other commands take it. To fit `width`, the seed and the
 * workload go first (the folder usually names both), then the bugs are shortened.
 */
function tableOf(rows: readonly Line[], root: string, width: number | undefined): readonly string[] {
  const column = (title: string, cell: (row: Line) => string | undefined): readonly string[] => [
    title,
    ...rows.map((row) => printable(cell(row) ?? '?')),
  ];
  const verdicts = column('VERDICT', ({ verdict }) => verdict);
  const seeds = column('SEED', ({ seed }) => seed?.toString());
  const workloads = column('WORKLOAD', ({ workload }) => workload);
  const bugs = column('BUGS', (row) => row.bugs && (row.bugs.join(',') || '-'));
  const folders = column('FOLDER', ({ dir }) => shellWord(shortestPath(resolve(root, dir))));
  const table = (...middle: readonly (readonly string[])[]): readonly string[] =>
    columns(verdicts.map((_, i) => [verdicts, ...middle, folders].map((cells) => cells[i] ?? '')));
  if (width === undefined) {
    const faults = column('FAULTS', ({ nemeses }) => nemeses && (nemeses.join(',') || 'none'));
    return table(seeds, workloads, faults, bugs);
  }
  const room = width - widthOf([verdicts, folders]) - GAP;
  const shortBugs = bugs.map((cell) => clip(cell, Math.max(MIN_BUGS_WIDTH, room)));
  const choices = [[seeds, workloads, bugs], [workloads, bugs], [shortBugs]];
  return table(...(choices.find((choice) => widthOf(choice) <= room) ?? []));
}

function widthOf(table: readonly (readonly string[])[]): number {
  return table.reduce((sum, cells) => sum + GAP + cells.reduce((max, cell) => Math.max(max, cell.length), 0), -GAP);
}

function shortestPath(absolute: string): string {
  const path = relative('.', absolute);
  return path.length < absolute.length && !path.startsWith('-') ? path : absolute;
}
