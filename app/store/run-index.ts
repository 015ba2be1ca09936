import { appendFileSync, existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FILES, RunFolder } from './run-folder.js';
import { rowOf, runRowSchema, type RunRow } from './run-row.js';

/**
 * Name of the index in a results folder: a row a line of each run that has come to its end. It only saves time: what is
 * missing in it is read from the run's own files.
 */
export const INDEX_FILE = 'index.ndjson';

/** The format number in each row. A row without it has format 1. */
const INDEX_FORMAT = 1;

/** Adds a run that has come to its end. An index that cannot be written is none: the run's folder holds everything. */
export function addToIndex(root: string, row: RunRow): void {
  try {
    appendFileSync(join(root, INDEX_FILE), `${JSON.stringify({ format: INDEX_FORMAT, ...row })}\n`);
  } catch {
    // A full disk or a read-only folder: readers take the long way.
  }
}

/** A folder that could not be read as a run. */
export interface DamagedRun {
  readonly dir: string;
  readonly message: string;
}

export interface StoredRuns {
  /** Oldest first. */
  readonly rows: readonly RunRow[];
  readonly damaged: readonly DamagedRun[];
}

/**
 * All stored runs below a results folder: by the index, and those that are not in it (unfinished, or written by an
 * older version) by their files.
 */
export function storedRuns(root: string, known: ReadonlyMap<string, RunRow> = readIndex(root)): StoredRuns {
  const damaged: DamagedRun[] = [];
  const rows = runFolders(root).flatMap((dir): readonly RunRow[] => {
    const row = known.get(dir);
    if (row !== undefined) return [row];
    try {
      return existsSync(join(root, dir, FILES.plan)) ? [rowOf(RunFolder.open(join(root, dir)), root)] : [];
    } catch (error) {
      damaged.push({ dir, message: error instanceof Error ? error.message : String(error) });
      return [];
    }
  });
  return {
    rows: rows.sort((a, b) => (a.started < b.started ? -1 : a.started > b.started ? 1 : a.dir < b.dir ? -1 : 1)),
    damaged,
  };
}

/** The rows of the index by folder; lines that are torn or of another version are passed over. */
export function readIndex(root: string): ReadonlyMap<string, RunRow> {
  const path = join(root, INDEX_FILE);
  return new Map(existsSync(path) ? parseRows(readFileSync(path, 'utf8')).map((row) => [row.dir, row]) : []);
}

/** The rows of an index's text, or of a part of it that begins with a line. */
export function parseRows(text: string): readonly RunRow[] {
  return text.split('\n').flatMap((line) => (line === '' ? undefined : parseRow(line)) ?? []);
}

function parseRow(line: string): RunRow | undefined {
  try {
    const row = JSON.parse(line) as { readonly format?: unknown };
    return (row.format ?? 1) === INDEX_FORMAT ? runRowSchema.safeParse(row).data : undefined;
  } catch {
    return undefined;
  }
}

/** `<suite>/<run>` of every folder two levels down; links (`latest`) are passed over. */
function runFolders(root: string): readonly string[] {
  const folders = (path: string): readonly string[] =>
    existsSync(path)
      ? readdirSync(path, { withFileTypes: true })
          .filter((entry) => entry.isDirectory())
          .map(({ name }) => name)
      : [];
  return folders(root).flatMap((suite) => folders(join(root, suite)).map((name) => `${suite}/${name}`));
}
