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
import { hideInRecord } from '../../src/secrets/hide.js';
import { currentRow } from './migrate.js';
import { isRunFolder, RunFolder } from './run-folder.js';
import { byStart, rowOf, runRowSchema, type RunRow } from './run-row.js';

/**
 * The index of a results folder has a row for each finished or crashed run, even if the run's folder is gone. A run
 * that is not in the index is read from its files.
 */
export const INDEX_FILE = 'index.ndjson';

/** The format number in each row. A row without it has format 1. */
const INDEX_FORMAT = 1;
const NEWLINE = 0x0a;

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
    const text = lines.map((line) => `${JSON.stringify(hideInRecord(line))}\n`).join('');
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
 * Returns all runs stored in a results folder. Runs that are missing from the index, such as unfinished ones, are read
 * from their files.
 */
export function storedRuns(root: string, known: ReadonlyMap<string, RunRow> = readIndex(root)): StoredRuns {
  const damaged: DamagedRun[] = [];
  const rows = runFolders(root).flatMap((dir) => known.get(dir) ?? rowFromFiles(root, dir, damaged) ?? []);
  return { rows: rows.sort(oldestFirst), damaged };
}

/** Undefined if the folder holds no run, or a damaged one, which is added to `damaged`. */
export function rowFromFiles(root: string, dir: string, damaged: DamagedRun[]): RunRow | undefined {
  try {
    return isRunFolder(join(root, dir)) ? rowOf(RunFolder.open(join(root, dir)), root) : undefined;
  } catch (error) {
    damaged.push({ dir, message: messageOf(error), hint: hintOf(error) });
    return undefined;
  }
}

export function oldestFirst(a: RunRow, b: RunRow): number {
  return byStart(a, b) || (a.dir < b.dir ? -1 : 1);
}

/** Returns the rows of the index by folder. Torn lines and other formats are skipped. */
export function readIndex(root: string): ReadonlyMap<string, RunRow> {
  return new Map(parseRows(indexBytes(root)).map((row) => [row.dir, row]));
}

export function indexRows(root: string): readonly RunRow[] {
  return [...readIndex(root).values()];
}

/** All whole lines of the index. With `field`, only those that have it, which saves parsing the others. */
export function indexLines(root: string, field?: string): readonly IndexLine[] {
  const lines = [...parseLines(indexBytes(root), field === undefined ? undefined : JSON.stringify(field))];
  return field === undefined ? lines : lines.filter((line) => field in line);
}

/**
 * Parses a part of the index, which must start at the beginning of a line. With `root`, a row that does not say how
 * long its load was is completed from its run's files, which takes time.
 */
export function parseRows(bytes: Buffer, root?: string): readonly RunRow[] {
  const reread = (dir: string) => (root === undefined ? undefined : rowFromFiles(root, dir, []));
  const rows: RunRow[] = [];
  for (const line of parseLines(bytes)) {
    const row = (line.format ?? 1) === INDEX_FORMAT ? runRowSchema.safeParse(line).data : undefined;
    if (row !== undefined) rows.push(currentRow(row, reread));
  }
  return rows;
}

function indexBytes(root: string): Buffer {
  const path = join(root, INDEX_FILE);
  return existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
}

/** Decodes one line at a time, because an index can be longer than the longest string. */
function* parseLines(bytes: Buffer, containing = '{'): Generator<IndexLine> {
  for (let at = bytes.indexOf(containing); at >= 0;) {
    const newline = bytes.indexOf(NEWLINE, at);
    const end = newline < 0 ? bytes.length : newline;
    const line = parseLine(bytes.toString('utf8', bytes.lastIndexOf(NEWLINE, at) + 1, end).trim());
    if (line !== undefined) yield line;
    at = bytes.indexOf(containing, end);
  }
}

function parseLine(text: string): IndexLine | undefined {
  try {
    return text.startsWith('{') ? (JSON.parse(text) as IndexLine) : undefined;
  } catch {
    return undefined;
  }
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
