import type { DurableFile } from '../../../src/internal.js';
import { latestNumbers, numbersIn, textBetween } from './numbers.js';
import { shown, type Entry, type Tree } from './tree.js';

const MAX_FILES = 8;

interface Note {
  readonly file: Entry;
  readonly atMs: number;
  readonly wasSynced: boolean;
  /** Where the last write to the file ended. */
  readonly end: number;
}

/** Remembers the files that became durable last, to show after a cut where a write may have been safe. */
export class DurableLog {
  readonly #tree: Tree;
  /** By path, the oldest first. */
  readonly #notes = new Map<string, Note>();

  constructor(tree: Tree) {
    this.#tree = tree;
  }

  /** Without `end`, nothing was written since the last note. */
  note(file: Entry, atMs: number, wasSynced: boolean, end?: number): void {
    const place = this.#tree.placeOf(file);
    if (place === undefined) return;
    const path = shown(place);
    const note = { file, atMs, wasSynced, end: end ?? this.#notes.get(path)?.end ?? 0 };
    this.#notes.delete(path);
    this.#notes.set(path, note);
    const [oldest = path] = this.#notes.keys();
    if (this.#notes.size > MAX_FILES) this.#notes.delete(oldest);
  }

  clear(): void {
    this.#notes.clear();
  }

  /** Describes the files as they are now, the latest first. */
  list(nowMs: number): readonly DurableFile[] {
    return [...this.#notes].reverse().map(([formerPath, { file, atMs, wasSynced, end }]) => {
      const agoMs = nowMs - atMs;
      const place = this.#tree.placeOf(file);
      if (place === undefined) return { path: formerPath, agoMs, wasSynced, numbers: [] };
      const text = textBetween(this.#tree.open(file), 0, end);
      this.#tree.close(file);
      return { path: shown(place), agoMs, wasSynced, numbers: latestNumbers(numbersIn(text)) };
    });
  }
}
