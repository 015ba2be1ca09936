import { closeSync, openSync, readFileSync, readSync, writeSync, readdirSync } from 'node:fs';
import { FaultlineError, messageOf } from '../../../../src/index.js';
import {
  CHOICE_AT,
  CODE,
  CODE_BYTES,
  ENTRIES,
  jump,
  JUMP_BYTES,
  OFFSETS_AT,
  packOffset,
  unpackOffset,
} from './code.js';
import { readVdso } from './image.js';

/** As much of a thread's stack is searched for a signal handler that will return into a function's first bytes. */
const STACK_BYTES = 8192;

/**
 * The wall clock of one process that asks its vDSO for the time: Linux maps these functions into every process, and a
 * process has its own copy as soon as that is written to. It is reached through `/proc/<pid>/mem`, for which one must
 * be allowed to trace the process.
 */
export class ProcessClock implements Disposable {
  readonly #pid: number;
  /** Descriptor of its memory; undefined when that was closed. */
  #memory: number | undefined;
  /** Addresses of the functions that are replaced, with the place of each one's replacement in our code. */
  readonly #functions: readonly (readonly [from: number, to: number])[];
  readonly #code: number;

  private constructor(pid: number, memory: number, { start, bytes }: Mapping) {
    this.#pid = pid;
    this.#memory = memory;
    const { functions, freeFrom } = readVdso(this.#read(start, bytes));
    const place = Math.ceil(freeFrom / 16) * 16;
    if (place + CODE_BYTES > bytes) throw new FaultlineError('unsupported', 'the vDSO has no room for other functions');
    if (!functions.has('__vdso_clock_gettime')) throw new FaultlineError('unsupported', 'the vDSO has no clock');
    this.#code = start + place;
    this.#functions = [...ENTRIES].flatMap(([name, at]) => {
      const found = functions.get(name);
      return found === undefined ? [] : [[start + found, this.#code + at] as const];
    });
  }

  /**
   * Undefined if the process is gone. Throws FaultlineError: `unsupported` where there is no such clock, `no-clock` if
   * it cannot be reached.
   */
  static of(pid: number): ProcessClock | undefined {
    let memory: number | undefined;
    try {
      const mapping = findVdso(pid);
      memory = openSync(`/proc/${pid}/mem`, 'r+');
      return new ProcessClock(pid, memory, mapping);
    } catch (cause) {
      if (memory !== undefined) closeSync(memory);
      if (cause instanceof Gone || ['ENOENT', 'ESRCH'].includes((cause as NodeJS.ErrnoException).code ?? ''))
        return undefined;
      throw cause instanceof FaultlineError
        ? cause
        : new FaultlineError('no-clock', `the memory of process ${pid} cannot be reached: ${messageOf(cause)}`, {
            cause,
            hint: 'Allow programs to trace their children (sysctl kernel.yama.ptrace_scope=1), or run as root.',
          });
    }
  }

  /**
   * How far the process is told to be ahead of its machine, milliseconds, as it stands in its memory: 0 as long as its
   * functions are the kernel's. Undefined: it is gone, or runs another program.
   */
  offsetMs(): number | undefined {
    try {
      if (!this.#areReplaced()) return 0;
      const data = this.#read(this.#code + OFFSETS_AT, CHOICE_AT - OFFSETS_AT + 1);
      const at = 8 * (data.at(-1) ?? 0);
      return unpackOffset(data.subarray(at, at + 8));
    } catch {
      return undefined;
    }
  }

  /** Whether its functions are replaced, by us or by whoever set the clock of the process that it was forked from. */
  get isReplaced(): boolean {
    try {
      return this.#areReplaced();
    } catch {
      return false;
    }
  }

  /** Sets the clock of a process whose functions are replaced, while that runs; one that is gone is left alone. */
  set(offsetMs: number): void {
    try {
      const choice = 1 - (this.#read(this.#code + CHOICE_AT, 1)[0] ?? 0);
      this.#write(this.#code + OFFSETS_AT + 8 * choice, packOffset(offsetMs));
      this.#write(this.#code + CHOICE_AT, Buffer.from([choice]));
    } catch (error) {
      if (!(error instanceof Gone)) throw error;
    }
  }

  /**
   * Replaces the functions, with an offset that holds at once. The process must have been told to stop, or be frozen:
   * it is not done while a thread is `running`, or stands `in-the-way` of a jump and has to go on first. Throws
   * FaultlineError `no-clock` if the kernel does not let us.
   */
  replace(offsetMs: number): 'done' | 'running' | 'in-the-way' {
    try {
      const stands = standsOf(this.#pid);
      if (stands === undefined) return 'running';
      if (!this.#areFree(stands)) return 'in-the-way';
      this.#write(this.#code, CODE);
      this.set(offsetMs);
      for (const [from, to] of this.#functions) {
        // Functions begin at multiples of 16: eight bytes at once, of which the last three stay.
        const bytes = this.#read(from, 8);
        jump(from, to).copy(bytes);
        this.#write(from, bytes);
      }
      return 'done';
    } catch (cause) {
      if (cause instanceof Gone) return 'done';
      throw new FaultlineError(
        'no-clock',
        `the clock of process ${this.#pid} cannot be replaced: ${messageOf(cause)}`,
        { cause },
      );
    }
  }

  /** Lets go of the process, whose clock stays as it is. Idempotent; it counts as gone from then on. */
  [Symbol.dispose](): void {
    if (this.#memory !== undefined) closeSync(this.#memory);
    this.#memory = undefined;
  }

  #areReplaced(): boolean {
    return this.#functions.every(([from, to]) => this.#read(from, JUMP_BYTES).equals(jump(from, to)));
  }

  /**
   * Whether no thread is, or will be when its signal handler returns, behind the first and before the last byte of a
   * jump.
   */
  #areFree(stands: readonly Stand[]): boolean {
    const taken = this.#functions.flatMap(([from]) => Array.from({ length: JUMP_BYTES - 1 }, (_, i) => from + 1 + i));
    const asBytes = taken.map((address) => {
      const bytes = Buffer.alloc(8);
      bytes.writeBigUInt64LE(BigInt(address));
      return bytes;
    });
    return stands.every(({ instruction, stack }) => {
      if (taken.includes(instruction)) return false;
      const frames = this.#readSome(stack, STACK_BYTES);
      return !asBytes.some((address) => frames.includes(address));
    });
  }

  #read(at: number, bytes: number): Buffer {
    const found = this.#readSome(at, bytes);
    if (found.length < bytes) throw new Gone();
    return found;
  }

  /** As much as is there. */
  #readSome(at: number, bytes: number): Buffer {
    if (this.#memory === undefined) throw new Gone();
    const buffer = Buffer.alloc(bytes);
    return buffer.subarray(0, readSync(this.#memory, buffer, 0, bytes, at));
  }

  #write(at: number, bytes: Buffer): void {
    if (this.#memory === undefined || writeSync(this.#memory, bytes, 0, bytes.length, at) < bytes.length)
      throw new Gone();
  }
}

/** The memory that was opened belongs to nobody any more. */
class Gone extends Error {
  override readonly message = 'the process is gone, or runs another program';
}

interface Mapping {
  readonly start: number;
  readonly bytes: number;
}

function findVdso(pid: number): Mapping {
  const [, start, end] = /^([0-9a-f]+)-([0-9a-f]+) .*\[vdso\]$/m.exec(readFileSync(`/proc/${pid}/maps`, 'utf8')) ?? [];
  if (start === undefined || end === undefined)
    throw new FaultlineError('unsupported', 'the kernel gives the process no vDSO');
  return { start: Number.parseInt(start, 16), bytes: Number.parseInt(end, 16) - Number.parseInt(start, 16) };
}

/** Where a thread stands: the addresses of its next instruction and of the top of its stack. */
export interface Stand {
  readonly instruction: number;
  readonly stack: number;
}

/**
 * Where the threads of a process stand that has been stopped or frozen, of which the kernel is told by
 * `/proc/<pid>/task/<tid>/syscall` (proc(5)); undefined while one of them is still running. Throws what the file system
 * does if they are not ours to look at.
 */
export function standsOf(pid: number): readonly Stand[] | undefined {
  const stands: Stand[] = [];
  for (const thread of threadsOf(pid)) {
    const said = readThread(`${thread}/syscall`);
    if (said === undefined) continue;
    if (said === 'running') return undefined;
    const [stack, instruction] = said.split(' ').slice(-2).map(Number);
    if (instruction !== undefined && stack !== undefined) stands.push({ instruction, stack });
  }
  return stands;
}

/**
 * Whether a stop of the process has begun: a thread is stopped. Then the others that are in the kernel, even if they
 * wait for a disk there, stop before they come back from it.
 */
export function stopHasBegun(pid: number): boolean {
  return threadsOf(pid).some((thread) => {
    const stat = readThread(`${thread}/stat`) ?? '';
    return /^[Tt]/.test(stat.slice(stat.lastIndexOf(')') + 2));
  });
}

/** Their folders; none of a process that is gone. */
function threadsOf(pid: number): readonly string[] {
  return ifThere(() => readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`)) ?? [];
}

/** What a file of a thread says; undefined if that is gone. */
function readThread(path: string): string | undefined {
  return ifThere(() => readFileSync(path, 'utf8').trim()) || undefined;
}

function ifThere<T>(look: () => T): T | undefined {
  try {
    return look();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
