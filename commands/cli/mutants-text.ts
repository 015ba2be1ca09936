import { median, type MutantScore } from '../search/mutants.js';
import { hang, plural } from '../../runner/shared/text.js';

/** Runs of a correct system. */
export interface Control {
  readonly system: string;
  readonly runs: number;
  readonly failures: readonly { readonly seed: number; readonly headline: string }[];
}

const WIDTHS = [34, 9, 9, 15, 22, 7, 9, 8] as const;
const TITLES = ['BUG', 'FOUND', 'SEEDS', 'CHECKER', 'ANOMALY', 'RUNS', 'SECONDS', 'SHRUNK TO'];

/** The width of the whole table. A narrower terminal shows the first columns, and the rest below each row. */
const TABLE_WIDTH = 130;
const FIRST_COLUMNS = 3;

export function headerText(width: number): string {
  return line(width < TABLE_WIDTH ? TITLES.slice(0, FIRST_COLUMNS) : TITLES);
}

/** A row of the table on a terminal. */
export function rowText(row: MutantScore, width: number): string {
  const cells = [
    row.name,
    verdictText(row),
    `${row.foundWith} of ${row.seeds}`,
    row.checker ?? '-',
    row.anomaly ?? '-',
    String(row.runs),
    row.seconds.toFixed(2),
    shrunkText(row),
  ];
  if (width >= TABLE_WIDTH) return line(cells);
  const rest = [
    [row.checker, row.anomaly].filter(Boolean).join(': '),
    `${plural(row.runs, 'run')} in ${row.seconds.toFixed(2)} s`,
    row.shrunk === null ? '' : `shrunk to ${shrunkText(row)}`,
  ];
  return [line(cells.slice(0, FIRST_COLUMNS)), ...hang('  ', rest.filter(Boolean).join('; '), width)].join('\n');
}

function line(cells: readonly string[]): string {
  return cells
    .map((cell, i) => cell.padEnd(WIDTHS[i] ?? 0))
    .join(' ')
    .trimEnd();
}

function verdictText({ found, foundBlind, expected }: MutantScore): string {
  if (expected === 'survives') return found ? 'YES, BUT' : 'survives';
  if (!found) return 'NO';
  return foundBlind > 0 ? 'yes' : 'told';
}

function shrunkText({ shrunk }: MutantScore): string {
  return shrunk === null ? '-' : `${shrunk.operations} op, ${shrunk.faults} f, ${shrunk.nodes} n`;
}

/** Formats the summary below the table. */
export function scoreText(rows: readonly MutantScore[], controls: readonly Control[], seconds: number): string {
  const bugs = rows.filter(({ expected }) => expected === 'found');
  const missed = bugs.filter(({ found }) => !found);
  const hinted = bugs.filter(({ found, foundBlind }) => found && foundBlind === 0);
  const survivors = rows.filter(({ expected }) => expected === 'survives');
  const accused = survivors.filter(({ found }) => found);
  const shrunk = rows.flatMap((row) => row.shrunk ?? []);
  const names = (some: readonly MutantScore[]): string => some.map(({ name }) => name).join(', ');
  const except = (label: string, some: readonly MutantScore[]) =>
    some.length === 0 ? '' : `; ${label}: ${names(some)}`;
  const survived = `${survivors.length - accused.length} of ${plural(survivors.length, 'harmless variant')} survived`;
  const operations = plural(median(shrunk.map((size) => size.operations)), 'client operation');
  const faults = plural(median(shrunk.map((size) => size.faults)), 'fault');
  return [
    '',
    `${bugs.length - missed.length} of ${plural(bugs.length, 'bug')} found${except('not found', missed)}.`,
    ...(hinted.length === 0 ? [] : [`${hinted.length} of them only in runs aimed at them: ${names(hinted)}.`]),
    `${survived}${except('flagged anyway', accused)}.`,
    ...(shrunk.length === 0
      ? []
      : [`Shrunk to a median of ${operations} and ${faults} (${shrunk.length} failing runs).`]),
    ...controls.map(controlText),
    `Total time: ${seconds.toFixed(0)} s.`,
  ].join('\n');
}

export function controlText({ system, runs, failures }: Control): string {
  const first = failures.slice(0, 5).map(({ seed, headline }) => `seed ${seed} (${headline})`);
  const outcome = failures.length === 0 ? 'none failed' : `${failures.length} FAILED: ${first.join('; ')}`;
  return `The correct ${system}: ${plural(runs, 'run')}, ${outcome}.`;
}

/** One table for each system. The tables in bench/planted-bugs.md come from it. */
export function mutantsMarkdown(rows: readonly MutantScore[], controls: readonly Control[]): string {
  const systems = [...new Set(rows.map(({ system }) => system))];
  return [
    ...systems.flatMap((system) => [
      `### ${system}`,
      '',
      '| bug | found | seeds | checker | anomaly | kind | runs | seconds | shrunk to |',
      '|---|---|---|---|---|---|---|---|---|',
      ...rows.filter((row) => row.system === system).map(markdownRow),
      '',
    ]),
    ...controls.map(
      ({ system, runs, failures }) => `The correct ${system}: ${runs} runs, ${failures.length} failures.`,
    ),
    '',
    ...rows.flatMap(({ name, why }) => (why === undefined ? [] : [`- \`${name}\` is expected to survive: ${why}`])),
    '',
  ].join('\n');
}

function markdownRow(row: MutantScore): string {
  const { name, foundWith, seeds, checker, anomaly, runs, seconds, shrunk } = row;
  const kind = row.kind === 'liveness' ? 'safe but stuck' : row.kind;
  const size = shrunk && `${shrunk.operations} operations, ${shrunk.faults} faults, ${shrunk.nodes} nodes`;
  const cells = [verdictText(row), `${foundWith} of ${seeds}`, checker, anomaly, kind, runs, seconds.toFixed(2), size];
  return `| \`${name}\` | ${cells.map((cell) => cell ?? '–').join(' | ')} |`;
}
