import { FaultlineError, messageOf } from '../../../../src/internal.js';
import { readOrEmpty } from '../../fallback.js';
import { ProcessClock } from './process-clock.js';
import { closeSync, openSync, readFileSync, readSync, statSync } from 'node:fs';

/** The wall clocks of a program's processes that bypass libfaketime. Each process keeps its own clock in its memory. */
export class ProcessClocks {
  /** Each process's clock, or the reason why it cannot be set. */
  readonly #clocks = new Map<number, ProcessClock | FaultlineError>();
  #isPreloaded = false;

  /** Finds the processes among `pids` that bypass libfaketime, and forgets those that are gone. */
  look(pids: readonly number[]): void {
    for (const [pid, clock] of this.#clocks)
      if (!pids.includes(pid) || offsetOf(clock) === undefined) this.#forget(pid);
    for (const pid of pids) {
      const found = this.#clocks.has(pid) ? undefined : clockOf(pid);
      if (found !== undefined) this.#clocks.set(pid, found);
    }
    this.#isPreloaded = pids.some((pid) => !this.#clocks.has(pid) && hasLoadedFaketime(pid));
  }

  /** Whether the last look found a process that libfaketime reaches. */
  get isPreloaded(): boolean {
    return this.#isPreloaded;
  }

  /** Sets the replaced clocks without stopping any process. */
  set(offsetMs: number): void {
    for (const clock of this.#clocks.values())
      if (clock instanceof ProcessClock && clock.isReplaced) clock.set(offsetMs);
  }

  /** Whether all clocks can be set. */
  get isComplete(): boolean {
    return [...this.#clocks.values()].every((clock) => clock instanceof ProcessClock && clock.isReplaced);
  }

  /**
   * The clocks that still need replacing, by PID. Throws FaultlineError `unsupported` or `no-clock` if one cannot be
   * replaced.
   */
  missing(): ReadonlyMap<number, ProcessClock> {
    const missing = new Map<number, ProcessClock>();
    for (const [pid, clock] of this.#clocks) {
      if (clock instanceof FaultlineError)
        throw new FaultlineError(
          clock.code,
          `process ${pid} bypasses libfaketime, and its clock cannot be replaced: ${clock.message}`,
          { cause: clock, ...(clock.hint === undefined ? {} : { hint: clock.hint }) },
        );
      if (!clock.isReplaced && clock.offsetMs() !== undefined) missing.set(pid, clock);
    }
    return missing;
  }

  /** The offset of the clocks, or undefined if there are none. It is 0 while any process sees the true time. */
  offsetMs(): number | undefined {
    const clocks = [...this.#clocks.values()].filter((clock) => offsetOf(clock) !== undefined);
    const shown = clocks.find((clock) => clock instanceof FaultlineError || !clock.isReplaced) ?? clocks[0];
    return shown && offsetOf(shown);
  }

  /** Releases all processes without changing their clocks. Idempotent. */
  close(): void {
    for (const pid of this.#clocks.keys()) this.#forget(pid);
  }

  #forget(pid: number): void {
    const clock = this.#clocks.get(pid);
    if (clock instanceof ProcessClock) clock[Symbol.dispose]();
    this.#clocks.delete(pid);
  }
}

/** Returns undefined if libfaketime reaches the process or the process is gone. */
function clockOf(pid: number): ProcessClock | FaultlineError | undefined {
  try {
    return asksItself(pid) ? ProcessClock.of(pid) : undefined;
  } catch (error) {
    if (error instanceof FaultlineError) return error;
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    return new FaultlineError('no-clock', `cannot read its executable: ${messageOf(error)}`, { cause: error });
  }
}

/** A clock that cannot be set shows the machine's time. */
function offsetOf(clock: ProcessClock | FaultlineError): number | undefined {
  return clock instanceof FaultlineError ? 0 : clock.offsetMs();
}

/** Caches `isGoOrStatic` by device, inode and modification time. */
const known = new Map<string, boolean>();

/**
 * Whether a process bypasses libfaketime, which only intercepts C library calls. Go programs, static programs and
 * programs started without libfaketime or its settings do. Throws a file system error if the process is gone.
 */
function asksItself(pid: number): boolean {
  const file = `/proc/${pid}/exe`;
  const { dev, ino, mtimeMs } = statSync(file);
  const key = `${dev}:${ino}:${mtimeMs}`;
  const byFile = known.get(key) ?? isGoOrStatic(file);
  known.set(key, byFile);
  if (byFile) return true;
  const maps = readFileSync(`/proc/${pid}/maps`, 'utf8');
  if (maps.includes('libfaketime')) return ignoresOffsetFile(readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0'));
  // Preloaded libraries are mapped before the C library, so a process without the latter is still starting.
  return /\/(libc[.-]|ld-musl-)/.test(maps);
}

/** A process that sets its title overwrites its whole environment here, which says nothing about the one it uses. */
function ignoresOffsetFile(environment: readonly string[]): boolean {
  const has = (name: string): boolean => environment.some((variable) => variable.startsWith(`${name}=`));
  return has('FAKETIME') || (has('LD_PRELOAD') && !has('FAKETIME_TIMESTAMP_FILE'));
}

function hasLoadedFaketime(pid: number): boolean {
  return readOrEmpty(`/proc/${pid}/maps`).includes('libfaketime');
}

const INTERPRETER = 3;
/** The section with a Go program's build information, which starts with `Go buildinf:`. */
const GO_SECTION = '.go.buildinfo';

/** Checks the headers of a 64-bit ELF file. Returns false for other files. */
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
