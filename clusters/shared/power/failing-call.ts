/** Decides how the calls of a program fail when its disk has an error. */
import { constants } from 'node:os';
import type { FileError } from '../../../src/internal.js';
import { PAGE } from './dirty-file.js';
import type { Request } from './fuse-calls.js';

/** A write that has stored only a part of its bytes. The error comes when the program writes the rest. */
export class ShortWrite {
  readonly #entryId: number;
  readonly #restAt: number;

  constructor(request: Request, stored: number) {
    this.#entryId = request.entryId;
    this.#restAt = request.u64(8) + stored;
  }

  /** Whether the request is a write to the same file. */
  concerns({ name, entryId }: Request): boolean {
    return name === 'write' && entryId === this.#entryId;
  }

  isRest(request: Request): boolean {
    return request.u64(8) === this.#restAt;
  }
}

/**
 * How many bytes of a write are stored before the disk is full. Space runs out at the end of a page, so no page is half
 * overwritten. A short append ends in its middle, as it does whenever it happens to reach into a new page.
 */
export function storedBytes(at: number, length: number, fileSize: number): number {
  const firstEnd = (Math.floor(at / PAGE) + 1) * PAGE;
  const pageEnds = Math.ceil((at + length - firstEnd) / PAGE);
  if (pageEnds > 0) return firstEnd + Math.floor(pageEnds / 2) * PAGE - at;
  const continuesPage = at === fileSize && at % PAGE > 0;
  return continuesPage ? Math.floor(length / 2) : 0;
}

/** The negative errno that a FUSE reply carries for this error. */
export function errnoOf(error: FileError): number {
  return -constants.errno[error];
}
