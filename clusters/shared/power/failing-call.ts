/** Decides how the calls of a program fail when its disk has an error. */
import { constants } from 'node:os';
import type { FileError } from '../../../src/internal.js';
import { PAGE } from './dirty-file.js';

/** The bytes that a write covers. */
export interface Extent {
  readonly at: number;
  readonly length: number;
}

/** What a file has before a write. `fallocate` may have reserved space beyond its size. */
export interface Room {
  readonly size: number;
  readonly reserved: number;
}

export interface WriteFailure {
  readonly error: FileError;
  /** How many of the first bytes are stored all the same. */
  readonly stored: number;
}

/** A write through one of the program's open files. */
export interface Write {
  readonly handle: number;
  readonly at: number;
  readonly bytes: Buffer;
}

/**
 * The part of a write that was not stored. The kernel and libraries such as libuv drop the error of a call that has
 * stored something, and try the rest again. So the program sees the error only if each of these attempts fails too.
 */
export class RefusedRest {
  readonly error: FileError;
  readonly #rest: Write;

  constructor({ handle, at, bytes }: Write, { error, stored }: WriteFailure) {
    this.error = error;
    this.#rest = { handle, at: at + stored, bytes: Buffer.from(bytes.subarray(stored)) };
  }

  /** Other bytes show that the program has moved on. The kernel may divide the same ones differently each time. */
  isRetriedBy({ handle, at, bytes }: Write): boolean {
    const rest = this.#rest;
    if (handle !== rest.handle || at !== rest.at) return false;
    const common = Math.min(bytes.length, rest.bytes.length);
    return bytes.subarray(0, common).equals(rest.bytes.subarray(0, common));
  }
}

/**
 * How a write fails. One into space that the file has cannot find the disk full. Space runs out only at the end of a
 * page, so a record that lies within one is stored whole or not at all.
 */
export function failureOf({ at, length }: Extent, room: Room): WriteFailure {
  if (at + length <= Math.max(room.size, room.reserved)) return { error: 'EIO', stored: 0 };
  const firstEnd = Math.max(endOfPages(at + 1), allocatedEnd(room));
  const ends = Math.ceil((at + length - firstEnd) / PAGE);
  return { error: 'ENOSPC', stored: ends > 0 ? firstEnd + Math.floor(ends / 2) * PAGE - at : 0 };
}

/** Whether a write takes a file that has data into a new page. Only its failure can leave a part of a record. */
export function addsPage({ at, length }: Extent, room: Room): boolean {
  return room.size > 0 && at + length > allocatedEnd(room);
}

/** The negative errno that a FUSE reply carries for this error. */
export function errnoOf(error: FileError): number {
  return -constants.errno[error];
}

function allocatedEnd({ size, reserved }: Room): number {
  return endOfPages(Math.max(size, reserved));
}

function endOfPages(bytes: number): number {
  return Math.ceil(bytes / PAGE) * PAGE;
}
