import {
  appendFileSync,
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
} from 'node:fs';
import { join } from 'node:path';
import { hintOf, messageOf } from '../../src/errors.js';
import { isRunFolder, RunFolder } from './run-folder.js';
import { rowOf, runRowSchema, type RunRow } from './run-row.js';

/**
 * The index of a results folder has a row for each finished or crashed run, even if the run's folder is gone. A run
 * that is not in the index is read from its files.
 */
export const INDEX_FILE = 'index.ndjson';

/** The format number in each row. A row without it has format 1. */
const INDEX_FORMAT = 1;

/** A line of any format. Only the row of a run has a `dir`. */
export interface IndexLine {
  readonly format?: unknown;
  readonly dir?: unknown;
}

/** Adds a finished or crashed run. */
export function addToIndex(root: string, row: RunRow): void {
  addLine(root, { format: INDEX_FORMAT, ...row });
}

/** Adds a line if the index can be written. */
export function addLine(root: string, line: object): void {
  try {
    appendLines(root, [line]);
  } catch {
    // A full disk or a read-only folder: readers fall back on the folders of the runs.
  }
}

/** Starts on a new line even if a killed process left half of one. */
export function appendLines(root: string, lines: readonly object[]): void {
  if (lines.length === 0) return;
  mkdirSync(root, { recursive: true });
  const file = openSync(join(root, INDEX_FILE), 'a+');
  try {
    const last = Buffer.from('\n');
    readSync(file, last, 0, 1, Math.max(0, fstatSync(file).size - 1));
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    appendFileSync(file, last.toString() === '\n' ? text : `\n${text}`);
  } finally {
    closeSync(file);
  }
}

/** A folder that could not be read as a run. */
export interface DamagedRun {
  readonly dir: string;
  readonly message: string;
  readonly hint: string | undefined;
}

export interface StoredRuns {
  /** Oldest first. */
  readonly rows: readonly RunRow[];
  readonly damaged: readonly DamagedRun[];
}

/**
 * Returns all runs stored in a results folder. Runs that are missing from the index, because they are unfinished or
 * from an older version, are read from their files.
 */
export function storedRuns(root: string, known: ReadonlyMap<string, RunRow> = readIndex(root)): StoredRuns {
  const damaged: DamagedRun[] = [];
  const rows = runFolders(root).flatMap((dir): readonly RunRow[] => {
    const row = known.get(dir);
    if (row !== undefined) return [row];
    try {
      return isRunFolder(join(root, dir)) ? [rowOf(RunFolder.open(join(root, dir)), root)] : [];
    } catch (error) {
      damaged.push({ dir, message: messageOf(error), hint: hintOf(error) });
      return [];
    }
  });
  return {
    rows: rows.sort((a, b) => (a.started < b.started ? -1 : a.started > b.started ? 1 : a.dir < b.dir ? -1 : 1)),
    damaged,
  };
}

/** Returns the rows of the index by folder. Torn lines and other formats are skipped. */
export function readIndex(root: string): ReadonlyMap<string, RunRow> {
  return new Map(rowsOf(indexLines(root)).map((row) => [row.dir, row]));
}

export function indexRows(root: string): readonly RunRow[] {
  return [...readIndex(root).values()];
}

/** All whole lines of the index. */
export function indexLines(root: string): readonly IndexLine[] {
  const path = join(root, INDEX_FILE);
  return existsSync(path) ? parseLines(readFileSync(path, 'utf8')) : [];
}

/** Parses index text, which must start at the beginning of a line. */
export function parseRows(text: string): readonly RunRow[] {
  return rowsOf(parseLines(text));
}

function rowsOf(lines: readonly IndexLine[]): readonly RunRow[] {
  return lines.flatMap((line) =>
    (line.format ?? 1) === INDEX_FORMAT ? (runRowSchema.safeParse(line).data ?? []) : [],
  );
}

function parseLines(text: string): readonly IndexLine[] {
  return text.split('\n').flatMap((line) => {
    try {
      return line.trimStart().startsWith('{') ? [JSON.parse(line.trim()) as IndexLine] : [];
    } catch {
      return [];
    }
  });
}

/** Returns `<suite>/<run>` for every folder two levels down, skipping links such as `latest`. */
export function runFolders(root: string): readonly string[] {
  const folders = (path: string): readonly string[] =>
    existsSync(path)
      ? readdirSync(path, { withFileTypes: true })
          .filter((entry) => entry.isDirectory())
          .map(({ name }) => name)
      : [];
  return folders(root).flatMap((suite) => folders(join(root, suite)).map((name) => `${suite}/${name}`));
}
