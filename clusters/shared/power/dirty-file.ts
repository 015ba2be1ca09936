import * as fs from 'node:fs';

export const PAGE = 4096;
const SECTOR = 512;
const ZEROS = Buffer.alloc(0);
const ZERO_PAGE = Buffer.alloc(PAGE);
const READ = Buffer.alloc(PAGE);

/** Numbers from 0 to 1 for a file's size and for each page. The higher, the more has reached the disk by chance. */
export type Luck = Readonly<Record<'size' | 'page', () => number>>;

/** The durable state of a file that has changed since its last sync. Only the pages that differ are kept. */
export class DirtyFile {
  /** The number of writes and truncations. */
  writes = 0;
  /** The memory that its pages take. */
  keptBytes = 0;
  /** The durable size. */
  size: number;
  /** The durable content of each changed page, by offset. Zeros follow it up to the end of the page. */
  readonly #pages = new Map<number, Buffer>();
  /** Nothing that was written from here on can be on the disk, because it depends on a resize that is not. */
  #limit = Infinity;

  constructor(
    descriptor: number,
    readonly sinceMs: number,
  ) {
    this.size = fs.fstatSync(descriptor).size;
  }

  /** Must precede every change of the bytes from `from` to `to`. */
  keep(descriptor: number, from: number, to: number): void {
    this.writes++;
    for (let page = from - (from % PAGE); from < to && page < to; page += PAGE) {
      if (this.#pages.has(page)) continue;
      const length = page < this.size ? fs.readSync(descriptor, READ, 0, Math.min(PAGE, this.size - page), page) : 0;
      // Preallocated files are mostly zeros, which need no memory.
      const old = READ.compare(ZERO_PAGE, 0, length, 0, length) === 0 ? ZEROS : Buffer.from(READ.subarray(0, length));
      this.#pages.set(page, old);
      this.keptBytes += old.length;
    }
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

  /**
   * Restores the durable state, except for what survives by luck: single pages, and the start of what was appended.
   * Returns how many bytes were taken back.
   */
  restore(descriptor: number, luck: Luck): number {
    const { size } = fs.fstatSync(descriptor);
    const most = Math.max(this.size, Math.min(size, this.#limit));
    const reach = this.size + (most - this.size) * Math.max(0, luck.size() * 2.5 - 1.25);
    const end = reach >= most ? most : Math.max(this.size, reach - (reach % SECTOR));
    fs.ftruncateSync(descriptor, end);
    let bytes = Math.max(0, size - end);
    for (const [page, old] of this.#pages) {
      const length = Math.min(PAGE, this.size - page);
      // A size grows on the disk only after the data that it covers.
      if (length <= 0 || (length < PAGE && end > this.size)) continue;
      if (page + length <= this.#limit && luck.page() > 0.5) continue;
      const durable = Buffer.concat([old], length);
      const current = Buffer.alloc(length);
      fs.readSync(descriptor, current, 0, length, page);
      if (durable.equals(current)) continue;
      if (fs.writeSync(descriptor, durable, 0, length, page) < length) throw new Error('a page cannot be restored');
      bytes += length;
    }
    // A truncation that is taken back counts even if it removed only zeros.
    return Math.max(bytes, end - size);
  }
}
