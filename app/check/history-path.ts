import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { usageError } from '../../src/options/option-spec.js';
import { FaultlineError } from '../../src/errors.js';
import type { HistoryFormat } from '../formats/formats.js';

/** The files that hold the history in the folder of a run, the most complete first. */
const HISTORIES: readonly (readonly [string, HistoryFormat])[] = [
  ['history.ndjson', 'ndjson'],
  ['history.edn', 'edn'],
  ['history.edn.gz', 'edn'],
  ['history.json', 'json'],
  ['history.txt', 'jepsen-txt'],
  ['jepsen.log', 'jepsen-log'],
];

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
  if (sizeOf(join(path, 'test.jepsen')) + sizeOf(join(path, 'test.fressian')) > 0)
    throw usageError(
      `${path}: this run of Jepsen has its history only in a binary format`,
      'Load the run with jepsen.store/test, and write its history with jepsen.store/write-history!.',
    );
  const around = historyAround(path);
  // Runs are named by the time at which they began.
  const newest = below.toSorted((a, b) => basename(a).localeCompare(basename(b))).at(-1);
  const [what, hint] =
    newest !== undefined
      ? ['is not the folder of one run', `Pass a run inside it, such as "${newest}".`]
      : around !== undefined
        ? ['is only a part of a run', `Pass "${around}".`]
        : ['is not the folder of a stored run: it has no history', 'Pass the folder of a run, such as results/latest.'];
  throw new FaultlineError('no-run', `${source} ${what}`, { kind: 'usage', hint });
}

/** Git and archives turn the link store/latest into a file that holds its target where links are not supported. */
function linkedBy(path: string): string | undefined {
  if (!['latest', 'current'].includes(basename(path)) || sizeOf(path) === 0 || sizeOf(path) > 1024) return undefined;
  const target = join(dirname(path), readFileSync(path, 'utf8').trim());
  return isFolder(target) ? target : undefined;
}

function assertNoOtherFile(path: string): void {
  const name = basename(path);
  if (!/^(results|test)\.edn$|\.(jepsen|fressian|html|svg|png|log)$/.test(name)) return;
  const history = historyAround(path);
  const refusal = (what: string): Error =>
    usageError(`${path}: this is ${what}, not a history`, `Pass "${history ?? 'history.edn'}" instead.`);
  const size = sizeOf(path);
  if (/^(results|test)\.edn$/.test(name) && size > 0 && size < 2 ** 27) {
    const [, first = ''] = /^\s*(\{:.*)/.exec(readFileSync(path).toString('utf8', 0, 4096)) ?? [];
    const isEvent = /^\{[^{]*:(type|process|f) /.test(first) && !first.includes(':valid?');
    if (first !== '' && !isEvent) throw refusal(name === 'test.edn' ? "Jepsen's test options" : "Jepsen's verdict");
  }
  if (history === undefined || history.endsWith('.ndjson') || HISTORIES.some(([file]) => file === name)) return;
  if (/\.(jepsen|fressian)$/.test(name)) throw refusal("Jepsen's binary format");
  const isBelow = dirname(history) !== dirname(path) && sizeOf(join(dirname(history), 'jepsen.log')) > 0;
  if (/\.(html|svg|png)$/.test(name) || (isBelow && name.endsWith('.log')))
    throw refusal("another file of Jepsen's run");
}

function historyIn(folder: string, format?: string): string | undefined {
  const present = HISTORIES.filter(([name]) => sizeOf(join(folder, name)) > 0);
  // A run of faultline that was killed early has an empty history.
  if (present.length === 0 && existsSync(join(folder, 'history.ndjson'))) return join(folder, 'history.ndjson');
  const [name] = present.find(([, its]) => its === format) ?? present[0] ?? [];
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
    .filter((entry) => entry.isDirectory() && !/^(\.|node_modules$)/.test(entry.name))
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
