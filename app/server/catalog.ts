import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { FILES } from '../store/run-folder.js';
import { INDEX_FILE, parseRows, storedRuns, type DamagedRun } from '../store/run-index.js';
import type { RunRow } from '../store/run-row.js';
import { controllerOf, goesOn, type Controller } from './controller.js';
import { readRunFiles } from './run-files.js';
import { stateOf, type ListedRun } from './state.js';

export interface Listing {
  /** Oldest first. */
  readonly runs: readonly ListedRun[];
  /** `runs` plus the suite runs that exist only in the index. */
  readonly history: readonly ListedRun[];
  readonly damaged: readonly DamagedRun[];
}

/**
 * Caches the runs of a results folder. Each listing reads only new index lines and the files of runs that are new or
 * had no results. A finished run never changes.
 */
export class RunCatalog {
  readonly root: string;
  readonly #rows = new Map<string, RunRow>();
  readonly #controllers = new Map<string, Controller | undefined>();
  readonly #lengths = new WeakMap<RunRow, number | undefined>();
  /** The index's rows of suite entries. They outlive their folders. */
  readonly #remembered = new Map<string, RunRow>();
  #indexed = 0;
  #indexInode = 0;

  constructor(root: string) {
    this.root = root;
  }

  list(): Listing {
    this.#readIndex();
    const unfinished = [...this.#rows.values()].filter(({ verdict }) => verdict === 'unfinished');
    for (const { dir } of unfinished) if (existsSync(join(this.root, dir, FILES.results))) this.#rows.delete(dir);
    const { rows, damaged } = storedRuns(this.root, this.#rows);
    this.#rows.clear();
    for (const row of rows) this.#rows.set(row.dir, row);
    const runs = rows.map((row) => ({
      ...row,
      state: stateOf(row, row.verdict === 'unfinished' && this.#goesOn(row.dir)),
    }));
    const earlier = [...this.#remembered.values()]
      .filter(({ dir }) => !this.#rows.has(dir))
      .map((row) => ({ ...row, state: stateOf(row), isGone: true }));
    const history = [...earlier, ...runs].sort((a, b) => Number(a.started > b.started) - Number(a.started < b.started));
    return { runs, history, damaged };
  }

  /** The length of a run's load phase in milliseconds; undefined if it did not run for its planned time. */
  lengthOf({ dir, loadMs }: RunRow): number | undefined {
    if (loadMs !== undefined) return loadMs;
    // Older versions did not put the length into the index.
    const row = this.#rows.get(dir);
    if (row === undefined || row.verdict === 'unfinished' || row.interrupted === true) return undefined;
    if (!this.#lengths.has(row)) {
      const { plan, results } = readRunFiles(join(this.root, dir));
      this.#lengths.set(row, results?.endedEarly === undefined ? plan?.timeMs : undefined);
    }
    return this.#lengths.get(row);
  }

  #goesOn(dir: string): boolean {
    if (!this.#controllers.has(dir)) this.#controllers.set(dir, controllerOf(join(this.root, dir)));
    return goesOn(this.#controllers.get(dir), join(this.root, dir, FILES.history));
  }

  /** Reads the lines appended since the last call. A replaced index is read from the start. */
  #readIndex(): void {
    const path = join(this.root, INDEX_FILE);
    const { size = 0, ino = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
    if (size < this.#indexed || ino !== this.#indexInode) {
      [this.#indexed, this.#indexInode] = [0, ino];
      this.#remembered.clear();
    }
    if (size === this.#indexed) return;
    try {
      const text = readFrom(path, this.#indexed, size);
      // Text after the last newline is still incomplete.
      const end = text.lastIndexOf(0x0a) + 1;
      for (const row of parseRows(text.toString('utf8', 0, end))) {
        this.#rows.set(row.dir, row);
        if (row.entry !== undefined) this.#remembered.set(row.dir, row);
      }
      this.#indexed += end;
    } catch {
      // Fall back on the runs' own files, which are only slower to read.
    }
  }
}

function readFrom(path: string, from: number, to: number): Buffer {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.alloc(to - from);
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, from));
  } finally {
    closeSync(file);
  }
}
