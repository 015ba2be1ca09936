import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { usageError } from '../../src/options/option-spec.js';
import { FaultlineError } from '../../src/errors.js';
import type { HistoryFormat } from '../../runner/formats/formats.js';

export const OWN_HISTORY = 'history.ndjson';
/** The files that hold the history in the folder of a run, the most complete first. */
const HISTORIES: readonly (readonly [string, HistoryFormat])[] = [
  [OWN_HISTORY, 'ndjson'],
  ['history.edn', 'edn'],
  ['history.edn.gz', 'edn'],
  ['history.json', 'json'],
  ['history.txt', 'jepsen-txt'],
  ['jepsen.log', 'jepsen-log'],
];

// The other files of Jepsen's runs.
const VERDICT_OR_OPTIONS = /^(results|test)\.edn$/;
const BINARY_FILE = /\.(jepsen|fressian)$/;
const PAGE_OR_CHART = /\.(html|svg|png)$/;
/** Its group is the first line of a text that begins with an EDN map. */
const FIRST_MAP_LINE = /^\s*(\{:.*)/;
/** A map that has a field of an event before any inner map. */
const EVENT_MAP = /^\{[^{]*:(type|process|f) /;
/** A larger results.edn or test.edn is not looked into. */
const MAX_INSPECTED_BYTES = 2 ** 27;

/** A history file that a path on the command line stands for. */
export interface HistoryFile {
  readonly path: string;
  /** Whether Jepsen split this history by key, so that its values are [key value] tuples. */
  readonly isKeyed?: boolean;
}

/**
 * Finds the histories that a path stands for: the one in the folder of a run of faultline, Jepsen or Maelstrom, or all
 * in Jepsen's folder `independent`. For any other part of a store, it throws a usage error that says what to pass.
 */
export function historiesAt(source: string, format?: string): readonly [HistoryFile, ...HistoryFile[]] {
  const path = linkedBy(source) ?? source;
  if (path === '-' || !isFolder(path)) {
    assertNoOtherFile(path);
    return [{ path }];
  }
  const history = historyIn(path, format);
  if (history !== undefined) return [{ path: history, isKeyed: isFolder(join(path, 'independent')) }];
  const below = runsBelow(path, 3);
  const [first, ...others] = below.flatMap((run) => historyIn(run) ?? []).map((file) => ({ path: file }));
  if (first !== undefined && basename(resolve(path)) === 'independent') return [first, ...others];
  throw noHistoryError(source, path, below);
}

/** Says what to pass instead of a folder that has no history. `runs` are those below it. */
function noHistoryError(source: string, folder: string, runs: readonly string[]): FaultlineError {
  const hasBinaryHistory = sizeOf(join(folder, 'test.jepsen')) > 0 || sizeOf(join(folder, 'test.fressian')) > 0;
  if (hasBinaryHistory) {
    return usageError(
      `${folder}: this run of Jepsen has its history only in a binary format`,
      'Load the run with jepsen.store/test, and write its history with jepsen.store/write-history!.',
    );
  }
  const noRun = (problem: string, hint: string) =>
    new FaultlineError('no-run', `${source} ${problem}`, { kind: 'usage', hint });
  // Runs are named by the time at which they began.
  const newest = runs.toSorted((a, b) => basename(a).localeCompare(basename(b))).at(-1);
  if (newest !== undefined) return noRun('is not the folder of one run', `Pass a run inside it, such as "${newest}".`);
  const around = historyAround(folder);
  if (around !== undefined) return noRun('is only a part of a run', `Pass "${around}".`);
  return noRun(
    'is not the folder of a stored run: it has no history',
    'Pass the folder of a run, such as results/latest.',
  );
}

/** Git and archives turn the link store/latest into a file that holds its target where links are not supported. */
function linkedBy(path: string): string | undefined {
  if (!['latest', 'current'].includes(basename(path)) || sizeOf(path) === 0 || sizeOf(path) > 1024) return undefined;
  const target = join(dirname(path), readFileSync(path, 'utf8').trim());
  return isFolder(target) ? target : undefined;
}

/** Rejects a file that a run of Jepsen stores beside its history. */
function assertNoOtherFile(path: string): void {
  const description = verdictOrOptions(path) ?? otherPartOfRun(path);
  if (description === undefined) return;
  const history = historyAround(path) ?? 'history.edn';
  throw usageError(`${path}: this is ${description}, not a history`, `Pass "${history}" instead.`);
}

/** Describes results.edn or test.edn, unless it begins with an event: people give histories such names too. */
function verdictOrOptions(path: string): string | undefined {
  const name = basename(path);
  if (!VERDICT_OR_OPTIONS.test(name)) return undefined;
  const size = sizeOf(path);
  if (size === 0 || size >= MAX_INSPECTED_BYTES) return undefined;
  const [, firstLine] = FIRST_MAP_LINE.exec(readFileSync(path).toString('utf8', 0, 4096)) ?? [];
  if (firstLine === undefined) return undefined;
  const isEvent = EVENT_MAP.test(firstLine) && !firstLine.includes(':valid?');
  if (isEvent) return undefined;
  return name === 'test.edn' ? "Jepsen's test options" : "Jepsen's verdict";
}

/** Describes a binary file, a page, a chart or the log of a node, if it lies within a run of Jepsen. */
function otherPartOfRun(path: string): string | undefined {
  const name = basename(path);
  const isLog = name.endsWith('.log') && name !== 'jepsen.log';
  if (!isLog && !BINARY_FILE.test(name) && !PAGE_OR_CHART.test(name)) return undefined;
  const history = historyAround(path);
  if (history === undefined || history.endsWith('.ndjson')) return undefined;
  if (BINARY_FILE.test(name)) return "Jepsen's binary format";
  const run = dirname(history);
  const isInFolderOfNode = run !== dirname(path) && sizeOf(join(run, 'jepsen.log')) > 0;
  return isLog && !isInFolderOfNode ? undefined : "another file of Jepsen's run";
}

function historyIn(folder: string, format?: string): string | undefined {
  const present = HISTORIES.filter(([name]) => sizeOf(join(folder, name)) > 0);
  // A run of faultline that was killed early has an empty history.
  if (present.length === 0 && existsSync(join(folder, 'history.ndjson'))) return join(folder, 'history.ndjson');
  const [name] = present.find(([, fileFormat]) => fileFormat === format) ?? present[0] ?? [];
  return name === undefined ? undefined : join(folder, name);
}

/** The history of the run that a path lies in, directly or in a folder such as that of a node. */
function historyAround(path: string): string | undefined {
  return historyIn(join(path, '..')) ?? historyIn(join(path, '..', '..'));
}

function runsBelow(folder: string, depth: number): readonly string[] {
  if (depth === 0) return [];
  const names = attempt(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return names
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== 'node_modules')
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }))
    .map(({ name }) => join(folder, name))
    .flatMap((inner) => (historyIn(inner) === undefined ? runsBelow(inner, depth - 1) : inner));
}

function isFolder(path: string): boolean {
  return attempt(() => statSync(path))?.isDirectory() === true;
}

/** Returns 0 for anything but a regular file. */
function sizeOf(path: string): number {
  const stats = attempt(() => statSync(path));
  return stats?.isFile() === true ? stats.size : 0;
}

function attempt<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch {
    return undefined;
  }
}
