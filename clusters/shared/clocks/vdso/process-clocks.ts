import { FaultlineError, messageOf } from '../../../../src/index.js';
import { ProcessClock } from './process-clock.js';
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';

/**
 * The wall clocks of those of a program's processes that ask for the time themselves, and are not reached by
 * libfaketime: each has its own, in its memory.
 */
export class ProcessClocks {
  /** By process; why there is none where it cannot be moved. */
  readonly #clocks = new Map<number, ProcessClock | FaultlineError>();

  /** Finds out which of the program's processes these are; those that were found before and are gone are forgotten. */
  look(pids: readonly number[]): void {
    for (const [pid, clock] of this.#clocks)
      if (!pids.includes(pid) || offsetOf(clock) === undefined) this.#forget(pid);
    for (const pid of pids) {
      const found = this.#clocks.has(pid) ? undefined : clockOf(pid);
      if (found !== undefined) this.#clocks.set(pid, found);
    }
  }

  /** Sets those that are replaced, which stops nobody. */
  set(offsetMs: number): void {
    for (const clock of this.#clocks.values())
      if (clock instanceof ProcessClock && clock.isReplaced) clock.set(offsetMs);
  }

  /** Whether all of them can be set. */
  get isComplete(): boolean {
    return [...this.#clocks.values()].every((clock) => clock instanceof ProcessClock && clock.isReplaced);
  }

  /**
   * Those that have to be replaced before they can be set, by process. Throws FaultlineError `unsupported` or
   * `no-clock` if that cannot be.
   */
  missing(): ReadonlyMap<number, ProcessClock> {
    const missing = new Map<number, ProcessClock>();
    for (const [pid, clock] of this.#clocks) {
      if (clock instanceof FaultlineError)
        throw new FaultlineError(
          clock.code,
          `process ${pid} asks the kernel for the time, where libfaketime does not reach it, and ${clock.message}`,
          { cause: clock, ...(clock.hint === undefined ? {} : { hint: clock.hint }) },
        );
      if (!clock.isReplaced && clock.offsetMs() !== undefined) missing.set(pid, clock);
    }
    return missing;
  }

  /** How far one of them is ahead of the machine's, milliseconds; undefined if there is none. */
  offsetMs(): number | undefined {
    return [...this.#clocks.values()].map(offsetOf).find((offset) => offset !== undefined);
  }

  /** Lets go of all processes, whose clocks stay as they are. Idempotent. */
  close(): void {
    for (const pid of this.#clocks.keys()) this.#forget(pid);
  }

  #forget(pid: number): void {
    const clock = this.#clocks.get(pid);
    if (clock instanceof ProcessClock) clock[Symbol.dispose]();
    this.#clocks.delete(pid);
  }
}

/** Undefined if it is reached otherwise, or gone. */
function clockOf(pid: number): ProcessClock | FaultlineError | undefined {
  try {
    return asksItself(pid) ? ProcessClock.of(pid) : undefined;
  } catch (error) {
    if (error instanceof FaultlineError) return error;
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    return new FaultlineError('no-clock', `what it runs cannot be seen: ${messageOf(error)}`, { cause: error });
  }
}

/** A clock that nobody can move is the machine's. */
function offsetOf(clock: ProcessClock | FaultlineError): number | undefined {
  return clock instanceof FaultlineError ? 0 : clock.offsetMs();
}

/** What was found out about program files, by device, inode and time. */
const known = new Map<string, boolean>();

/**
 * Whether a process asks the vDSO itself for the time, so that libfaketime, which stands before the C library, does not
 * reach it: a program in Go, a static one, or one that was started without libfaketime. Throws what the file system
 * does if the process is gone.
 */
export function asksItself(pid: number): boolean {
  const file = `/proc/${pid}/exe`;
  const { dev, ino, mtimeMs } = statSync(file);
  const key = `${dev}:${ino}:${mtimeMs}`;
  const byFile = known.get(key) ?? isGoOrStatic(file);
  known.set(key, byFile);
  if (byFile) return true;
  const maps = readFileSync(`/proc/${pid}/maps`, 'utf8');
  // What LD_PRELOAD names is mapped before the C library: without that the process has only just begun.
  return /\/libc[.-]/.test(maps) && !maps.includes('libfaketime');
}

const INTERPRETER = 3;
/** The section in which a program in Go says how it was built: it begins with `Go buildinf:`. */
const GO_SECTION = '.go.buildinfo';

/** By the headers of a 64-bit ELF file; other files are taken for neither. */
export function isGoOrStatic(path: string): boolean {
  const file = openSync(path, 'r');
  const read = (at: number, bytes: number): Buffer => {
    const buffer = Buffer.alloc(bytes);
    return buffer.subarray(0, readSync(file, buffer, 0, bytes, at));
  };
  try {
    const header = read(0, 64);
    if (header.length < 64 || header.readUInt32BE(0) !== 0x7f454c46 || header[4] !== 2) return false;
    const [segmentBytes, segments, sectionBytes, sections, names] = [54, 56, 58, 60, 62].map((at) =>
      header.readUInt16LE(at),
    ) as [number, number, number, number, number];
    const programHeaders = read(Number(header.readBigUInt64LE(32)), segmentBytes * segments);
    if (
      !Array.from({ length: segments }, (_, i) => programHeaders.readUInt32LE(i * segmentBytes)).includes(INTERPRETER)
    )
      return true;
    if (names >= sections) return false;
    const section = read(Number(header.readBigUInt64LE(40)) + names * sectionBytes, sectionBytes);
    return read(Number(section.readBigUInt64LE(24)), Number(section.readBigUInt64LE(32))).includes(GO_SECTION);
  } finally {
    closeSync(file);
  }
}
