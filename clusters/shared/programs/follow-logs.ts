import { closeSync, openSync, readdirSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import type { Clock } from '../../../src/internal.js';

const POLL_MS = 5;
/** The most that one look reads of a file, so that a flood of lines does not hold up the clients. */
const MOST_BYTES = 256 * 1024;
/** Of a longer line, only the start is passed on. */
const LINE_CHARS = 16_384;
/** faultline's own traces share the folder. */
const TRACE = /^strace-\d+\.txt$/;

/** Implements `Node.followLog` for a node whose logs grow in a folder of this machine. */
export function followLogs(dir: string, clock: Pick<Clock, 'after'>, onLine: (line: string) => void): Disposable {
  // A file that is rotated changes its name, but keeps its inode.
  const tails = new Map(filesIn(dir).map(({ ino, size }) => [ino, new Tail(size)]));
  const look = (): void => {
    cancel = clock.after(POLL_MS, look);
    for (const { path, ino, size } of filesIn(dir)) {
      const known = tails.get(ino);
      const tail = known === undefined || known.offset > size ? new Tail(0) : known;
      tails.set(ino, tail);
      for (const line of tail.read(path, size)) onLine(line);
    }
  };
  let cancel = clock.after(POLL_MS, look);
  return { [Symbol.dispose]: () => cancel() };
}

function filesIn(dir: string): readonly { readonly path: string; readonly ino: number; readonly size: number }[] {
  try {
    return readdirSync(dir).flatMap((name) => {
      const path = join(dir, name);
      const stats = statSync(path, { throwIfNoEntry: false });
      return stats?.isFile() === true && !TRACE.test(name) ? { path, ino: stats.ino, size: stats.size } : [];
    });
  } catch {
    // A node has no folder before its first start.
    return [];
  }
}

/** The unread end of a file. */
class Tail {
  readonly #decoder = new StringDecoder();
  #unfinished = '';

  constructor(public offset: number) {}

  /** Returns the lines that have been completed since the last call. */
  read(path: string, size: number): readonly string[] {
    if (size === this.offset) return [];
    const bytes = bytesOf(path, this.offset, Math.min(MOST_BYTES, size - this.offset));
    this.offset += bytes.length;
    const lines = (this.#unfinished + this.#decoder.write(bytes)).split(/[\r\n]/);
    this.#unfinished = lines.pop()?.slice(0, LINE_CHARS) ?? '';
    return lines.filter((line) => line !== '').map((line) => line.slice(0, LINE_CHARS));
  }
}

function bytesOf(path: string, offset: number, length: number): Buffer {
  const buffer = Buffer.allocUnsafe(length);
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    return buffer.subarray(0, readSync(file, buffer, 0, length, offset));
  } catch {
    // The program may be rotating its logs. The next look makes up for this one.
    return Buffer.alloc(0);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
