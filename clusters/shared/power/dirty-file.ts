import * as fs from 'node:fs';
import type { FileStep } from '../../../src/internal.js';
import { latestNumbers, numbersIn, textBetween } from './numbers.js';

export const PAGE = 4096;
const SECTOR = 512;
/** How many of a file's lost pages are searched for numbers. */
const MAX_READ_PAGES = 16;
const ZEROS = Buffer.alloc(0);
const ZERO_PAGE = Buffer.alloc(PAGE);
const READ = Buffer.alloc(PAGE);

/** Numbers from 0 to 1 for a file's size and for each page. The higher, the more has reached the disk by chance. */
export interface Luck {
  readonly size: () => number;
  readonly page: (offset: number) => number;
}

/** What a cut leaves of appended data: what ext4 and XFS would, zeros in place of its end, or part of a page. */
export type Tail = 'usual' | 'zeros' | 'sector';

/** What a cut did to a file. `LostFile` describes the fields. */
export interface Restored {
  readonly bytes: number;
  readonly size: number;
  /** When the oldest change was made that was taken back. */
  readonly sinceMs: number;
  readonly numbers: readonly number[];
  readonly isTorn: boolean;
  readonly zeros: number;
}

/** An overwritten page that was taken back. */
interface LostPage {
  readonly durable: Buffer;
  readonly unsynced: Buffer;
}

/** The durable state of a file that has changed since its last sync. Only the pages that differ are kept. */
export class DirtyFile {
  /** The rename by which it has replaced another file, if any. */
  replacement: FileStep | undefined;
  /** The kernel hands over the pages of a mapping late, so nothing shows when the program changed them. */
  hasMappedWrites = false;
  /** Whether a write has begun within the durable size. */
  hasOverwrites = false;
  /** The memory that its pages take. */
  keptBytes = 0;
  /** The durable size. */
  size: number;
  /** The durable content of each changed page, by offset. Zeros follow it up to the end of the page. */
  readonly #pages = new Map<number, Buffer>();
  /** Nothing that was written from here on can be on the disk, because it depends on a resize that is not. */
  #limit = Infinity;
  /** It cannot be longer than this on the disk, because it grew only after a change that is not there. */
  #mostSize = Infinity;
  /** When each write or truncation was made, and where the bytes end that it changed. */
  readonly #changes: { readonly atMs: number; readonly end: number }[] = [];
  /** The sizes that the file has had since its last sync, ascending. A truncation drops those beyond it. */
  #sizes: number[] = [];

  constructor(
    descriptor: number,
    readonly sinceMs: number,
  ) {
    this.size = fs.fstatSync(descriptor).size;
  }

  /** The number of writes and truncations. */
  get writes(): number {
    return this.#changes.length;
  }

  get durablePages(): ReadonlyMap<number, Buffer> {
    return this.#pages;
  }

  /** Where the last change ended. */
  get lastEnd(): number | undefined {
    return this.#changes.at(-1)?.end;
  }

  get lastChangeMs(): number {
    return this.#changes.at(-1)?.atMs ?? this.sinceMs;
  }

  /** The size that the program sees. */
  get latestSize(): number {
    return this.#sizes.at(-1) ?? this.size;
  }

  get endsWithAppend(): boolean {
    return (this.lastEnd ?? 0) > this.size;
  }

  /** Must precede every change of the bytes from `from` to `to`. Those from `dataEnd` on are zeros, and remain so. */
  keep(descriptor: number, from: number, to: number, atMs: number, dataEnd: number): void {
    this.#changes.push({ atMs, end: to });
    const end = Math.min(to, dataEnd);
    for (let page = from - (from % PAGE); from < end && page < end; page += PAGE) {
      if (this.#pages.has(page)) continue;
      const length = page < this.size ? fs.readSync(descriptor, READ, 0, Math.min(PAGE, this.size - page), page) : 0;
      // Preallocated files are mostly zeros, which need no memory.
      const old = READ.compare(ZERO_PAGE, 0, length, 0, length) === 0 ? ZEROS : Buffer.from(READ.subarray(0, length));
      this.#pages.set(page, old);
      this.keptBytes += old.length;
    }
  }

  /** Notes a write that ends here. */
  noteWrite(end: number): void {
    if (end > this.latestSize) this.#sizes.push(end);
  }

  noteResize(to: number): void {
    this.#sizes = [...this.#sizes.filter((size) => size < to), to];
  }

  /** Makes a change of the size durable, but not the writes around it. */
  commitResize(from: number, to: number): void {
    this.size = to < from ? Math.min(this.size, to) : Math.max(this.size, to);
    for (const [page, old] of to < from ? this.#pages : [])
      if (page + old.length > to) this.#pages.set(page, old.subarray(0, Math.max(0, to - page)));
  }

  /** Notes that a change of the size did not reach the disk. */
  loseResize(from: number, to: number): void {
    this.#limit = Math.min(this.#limit, from, to);
  }

  /** Notes that no growth beyond this size has reached the disk. */
  loseGrowth(size: number): void {
    this.#mostSize = Math.min(this.#mostSize, size);
  }

  /** Improves `luck`, so that the last page of the last write has reached the disk. */
  favorLastWrite(luck: Luck): Luck {
    // The kernel hands over the pages of a mapping in an order of its own.
    if (this.hasMappedWrites) return luck;
    const end = this.lastEnd ?? 0;
    return {
      size: this.endsWithAppend ? () => 1 : luck.size,
      page: (offset) => (offset < end && end <= offset + PAGE ? 1 : luck.page(offset)),
    };
  }

  /**
   * Restores the durable state, except for what survives by luck: single pages, and the start of what was appended.
   * With the tail `zeros`, the file keeps its size, and the end of what was appended reads as zeros.
   */
  restore(descriptor: number, luck: Luck, ending: Tail): Restored {
    const leavesZeros = ending === 'zeros';
    const { size } = fs.fstatSync(descriptor);
    const most = Math.max(this.size, Math.min(size, this.#limit, this.#mostSize));
    const byLuck = ending === 'sector' ? this.#sectorEnd(most, luck) : this.#survivingEnd(most, luck);
    const end = leavesZeros && byLuck === most ? this.size : byLuck;
    const tail = textBetween(descriptor, end, size);
    fs.ftruncateSync(descriptor, end);
    const { lost, isTorn } = this.#restorePages(descriptor, end, luck);
    const newSize = leavesZeros ? most : end;
    fs.ftruncateSync(descriptor, newSize);

    const bytes = Math.max(0, size - end) + sum(lost.map(({ durable }) => durable.length));
    const isOnlyTail = lost.length === 0 && this.#limit === Infinity;
    const firstLost = isOnlyTail ? this.#changes.find((change) => change.end > end) : undefined;
    return {
      // A truncation that is taken back counts even if it removed only zeros.
      bytes: Math.max(bytes, end - size),
      size: newSize,
      sinceMs: firstLost?.atMs ?? this.sinceMs,
      numbers: latestNumbers([...lost.slice(-MAX_READ_PAGES).flatMap(numbersLostWith), ...numbersIn(tail)]),
      isTorn,
      zeros: leavesZeros ? newSize - end + sum(lost.map(zerosLeftIn)) : 0,
    };
  }

  /**
   * How far the data reaches that is on the disk, if the file can be at most `most` bytes long. A file system writes
   * back whole pages, and moves the size to their end, or to where the file ended at that time.
   */
  #survivingEnd(most: number, luck: Luck): number {
    const reach = this.size + (most - this.size) * Math.max(0, luck.size() * 2.5 - 1.25);
    if (reach >= most) return most;
    const earlierSize = this.#sizes.findLast((size) => size <= reach) ?? 0;
    return Math.max(this.size, earlierSize, Math.floor(reach / PAGE) * PAGE);
  }

  /** The end of any sector inside the appended data, or the durable size if there is none. */
  #sectorEnd(most: number, luck: Luck): number {
    const first = Math.floor(this.size / SECTOR) + 1;
    const last = Math.ceil(most / SECTOR) - 1;
    if (last < first) return this.size;
    return SECTOR * Math.min(last, first + Math.floor(luck.size() * (last - first + 1)));
  }

  #restorePages(descriptor: number, end: number, luck: Luck): { lost: readonly LostPage[]; isTorn: boolean } {
    const lost: LostPage[] = [];
    let isTorn = false;
    for (const [page, old] of this.#pages) {
      const length = Math.min(PAGE, this.size - page);
      if (length <= 0) continue;
      // A size grows on the disk only after the data that it covers.
      const precedesNewData = length < PAGE && end > this.size;
      const survives = precedesNewData || (page + length <= this.#limit && luck.page(page) > 0.5);
      const durable = Buffer.concat([old], length);
      const unsynced = Buffer.alloc(length);
      fs.readSync(descriptor, unsynced, 0, length, page);
      if (durable.equals(unsynced)) continue;
      isTorn ||= survives;
      if (survives) continue;
      if (fs.writeSync(descriptor, durable, 0, length, page) < length) throw new Error('a page cannot be restored');
      lost.push({ durable, unsynced });
    }
    return { lost, isTorn };
  }
}

function numbersLostWith({ durable, unsynced }: LostPage): readonly number[] {
  const kept = new Set(numbersIn(durable.toString('latin1')));
  return numbersIn(unsynced.toString('latin1')).filter((number) => !kept.has(number));
}

/** A preallocated log does not grow, but the records that it loses leave zeros too. */
function zerosLeftIn({ durable, unsynced }: LostPage): number {
  const lastData = (page: Buffer): number => page.findLastIndex((byte) => byte !== 0);
  return Math.max(0, lastData(unsynced) - lastData(durable));
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}
