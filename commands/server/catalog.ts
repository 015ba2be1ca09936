import { closeSync, existsSync, openSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { FILES } from '../../runner/store/run-folder.js';
import {
  INDEX_FILE,
  oldestFirst,
  parseRows,
  rowFromFiles,
  runFolders,
  type DamagedRun,
} from '../../runner/store/run-index.js';
import type { RunRow } from '../../runner/store/run-row.js';
import { controllerOf, goesOn, type Controller } from './controller.js';
import { stateOf, type ListedRun } from './state.js';

export interface Listing {
  /** Oldest first. */
  readonly runs: readonly ListedRun[];
  /** `runs` plus the suite runs that exist only in the index. */
  readonly history: readonly ListedRun[];
  readonly damaged: readonly DamagedRun[];
}

interface Snapshot {
  readonly listing: Listing;
  readonly dirs: readonly string[];
  /** The folders that may yet change: those of unfinished runs, and those that could not be read as a run. */
  readonly unsettled: readonly (readonly [string, ListedRun | undefined])[];
}

/**
 * The runs of a results folder. Each listing reads the names of the folders, new index lines, and the files of runs
 * that are new or had no results. A finished run never changes, so all listings share its object.
 */
export class RunCatalog {
  readonly root: string;
  /** By folder, in the order of the last listing, which makes the next one cheap to sort. */
  #runs = new Map<string, ListedRun>();
  readonly #controllers = new Map<string, Controller | undefined>();
  /** The folders of the index's rows of suite entries. These runs outlive their folders. */
  readonly #remembered = new Set<string>();
  #indexed = 0;
  #indexInode = 0;
  #last: Snapshot | undefined;

  constructor(root: string) {
    this.root = root;
  }

  list(): Listing {
    if (this.#readIndex()) this.#last = undefined;
    const dirs = runFolders(this.root);
    if (this.#last === undefined || !this.#isCurrent(this.#last, dirs)) this.#last = this.#listAnew(dirs);
    return this.#last.listing;
  }

  /** Comparing the names in order is much faster than looking each one up. */
  #isCurrent({ dirs: before, unsettled }: Snapshot, dirs: readonly string[]): boolean {
    if (dirs.length !== before.length || dirs.some((dir, i) => dir !== before[i])) return false;
    return unsettled.every(([dir, run]) => run !== undefined && this.#runIn(dir, []) === run);
  }

  #listAnew(dirs: readonly string[]): Snapshot {
    const damaged: DamagedRun[] = [];
    const listed = dirs.map((dir) => this.#runIn(dir, damaged));
    const unsettled: [string, ListedRun | undefined][] = [];
    listed.forEach((run, i) => {
      if (run === undefined || run.verdict === 'unfinished') unsettled.push([dirs[i] ?? '', run]);
    });
    const present = new Set(listed);
    for (const run of this.#runs.values()) {
      if (present.has(run)) continue;
      if (!this.#remembered.has(run.dir)) this.#runs.delete(run.dir);
      else if (run.isGone !== true) this.#keep(run, { state: stateOf(run), isGone: true });
    }
    const unsorted = [...this.#runs.values()];
    const history = unsorted.toSorted(oldestFirst);
    if (history.some((run, i) => run !== unsorted[i])) this.#runs = new Map(history.map((run) => [run.dir, run]));
    return { dirs, unsettled, listing: { runs: history.filter(({ isGone }) => isGone !== true), history, damaged } };
  }

  /** The run in a folder that exists, as it is now. */
  #runIn(dir: string, damaged: DamagedRun[]): ListedRun | undefined {
    let run = this.#runs.get(dir);
    const isJudged = run?.verdict === 'unfinished' && existsSync(join(this.root, dir, FILES.results));
    if (run === undefined || run.isGone === true || isJudged) {
      const row = rowFromFiles(this.root, dir, damaged);
      run = row && this.#add(row);
    }
    if (run?.verdict !== 'unfinished' || run.crashed === true) return run;
    const state = stateOf(run, this.#goesOn(dir));
    return state === run.state ? run : this.#keep(run, { state });
  }

  #add(row: RunRow): ListedRun {
    return this.#keep(row, { state: stateOf(row) });
  }

  #keep(row: RunRow, changes: Pick<ListedRun, 'state' | 'isGone'>): ListedRun {
    // Copies that are made with a spread are slow to read, and every page passes over all runs.
    const run = Object.assign({}, row, changes, { headline: row.namedHeadline ?? row.headline });
    this.#runs.set(run.dir, run);
    return run;
  }

  #goesOn(dir: string): boolean {
    if (!this.#controllers.has(dir)) this.#controllers.set(dir, controllerOf(join(this.root, dir)));
    return goesOn(this.#controllers.get(dir), join(this.root, dir, FILES.history));
  }

  /** Reads the lines appended since the last call. A replaced index is read from the start. True if it changed. */
  #readIndex(): boolean {
    const path = join(this.root, INDEX_FILE);
    const { size = 0, ino = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
    const isReplaced = size < this.#indexed || ino !== this.#indexInode;
    if (isReplaced) {
      [this.#indexed, this.#indexInode] = [0, ino];
      this.#remembered.clear();
    }
    if (size === this.#indexed) return isReplaced;
    try {
      const text = readFrom(path, this.#indexed, size);
      // Text after the last newline is still incomplete.
      const end = text.lastIndexOf(0x0a) + 1;
      for (const row of parseRows(text.subarray(0, end), this.root)) {
        this.#add(row);
        if ((row.entry ?? row.foundBy) !== undefined) this.#remembered.add(row.dir);
      }
      this.#indexed += end;
    } catch {
      // Fall back on the runs' own files, which are only slower to read.
    }
    return true;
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
