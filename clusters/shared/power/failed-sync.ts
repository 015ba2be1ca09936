import * as fs from 'node:fs';
import { PAGE } from './dirty-file.js';
import type { Entry } from './tree.js';

/**
 * The pages that a failed sync did not write. Linux marks them as clean, so a later sync succeeds without them. They
 * read as new only for as long as they stay in the page cache.
 */
export class FailedSync {
  #isPassedOver = false;
  /** What the disk has in their place, by offset. Zeros follow it up to the end of the page. */
  readonly #pages: Map<number, Buffer>;

  constructor(
    readonly file: Entry,
    durablePages: ReadonlyMap<number, Buffer>,
  ) {
    this.#pages = new Map(durablePages);
  }

  /** Notes a change of these bytes, whose pages are then written as usual. */
  noteChange(from: number, to: number): void {
    for (const page of this.#pages.keys()) if (from < page + PAGE && page < to) this.#pages.delete(page);
  }

  /** Notes that a later sync of the file has succeeded, so that the program may take the pages for durable. */
  passOver(): void {
    this.#isPassedOver = true;
  }

  /**
   * Puts back what the disk has, and returns whether that differs from what the program has seen. A program that has
   * given up on the file keeps its pages, as it does if the disk has stored them despite the error.
   */
  evict(descriptor: number): boolean {
    if (!this.#isPassedOver) return false;
    const { size } = fs.fstatSync(descriptor);
    let hasLost = false;
    for (const [page, old] of this.#pages) {
      if (page >= size) continue;
      const durable = Buffer.concat([old, Buffer.alloc(PAGE)], Math.min(PAGE, size - page));
      const cached = Buffer.alloc(durable.length);
      fs.readSync(descriptor, cached, 0, cached.length, page);
      hasLost ||= !cached.equals(durable);
      fs.writeSync(descriptor, durable, 0, durable.length, page);
    }
    return hasLost;
  }
}
