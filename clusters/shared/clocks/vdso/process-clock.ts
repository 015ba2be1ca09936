import { closeSync, openSync, readFileSync, readSync, writeSync, readdirSync } from 'node:fs';
import { FaultlineError, messageOf } from '../../../../src/internal.js';
import { tryOr } from '../../fallback.js';
import {
  CHOICE_AT,
  CODE_BYTES,
  codeFor,
  ENTRIES,
  jump,
  JUMP_BYTES,
  OFFSETS_AT,
  packOffset,
  unpackOffset,
} from './code.js';
import { readVdso } from './image.js';
import { receiptOf } from './receipt.js';

/** How much of a thread's stack to search for a signal handler that will return into a function's first bytes. */
const STACK_BYTES = 8192;

/**
 * The wall clock of a process that gets the time from its vDSO. Linux maps the vDSO into every process, copy-on-write.
 * It is patched through `/proc/<pid>/mem`, which requires permission to trace the process. The kernel can forbid that
 * with `proc_mem.force_override`, or with a `ptrace_scope` of 2 or 3. C code inside a Go program sees twice the offset.
 */
export class ProcessClock implements Disposable {
  readonly #pid: number;
  /** The file descriptor of the process's memory, or undefined once closed. */
  #memory: number | undefined;
  /** The address of each original function and of its replacement. */
  readonly #functions: readonly (readonly [from: number, to: number])[];
  readonly #code: number;

  private constructor(pid: number, memory: number, { start, bytes }: Mapping) {
    this.#pid = pid;
    this.#memory = memory;
    const { functions, freeFrom } = readVdso(this.#read(start, bytes));
    const place = Math.ceil(freeFrom / 16) * 16;
    if (place + CODE_BYTES > bytes) throw new FaultlineError('unsupported', 'the vDSO has no room for the clock code');
    if (!functions.has('__vdso_clock_gettime')) throw new FaultlineError('unsupported', 'the vDSO has no clock');
    this.#code = start + place;
    this.#functions = [...ENTRIES].flatMap(([name, at]) => {
      const found = functions.get(name);
      return found === undefined ? [] : [[start + found, this.#code + at] as const];
    });
  }

  /**
   * Returns undefined if the process is gone. Throws FaultlineError `unsupported` if it has no suitable vDSO, or
   * `no-clock` if its memory is inaccessible.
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
        : new FaultlineError('no-clock', `cannot access the memory of process ${pid}: ${messageOf(cause)}`, {
            cause,
            hint: 'Allow programs to trace their children (sysctl kernel.yama.ptrace_scope=1), or run as root.',
          });
    }
  }

  /**
   * Reads the offset from the process's memory. Returns 0 if the functions are not replaced, and undefined if the
   * process has exited or executed another program.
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

  /** Whether the functions are replaced, either here or in a parent before it forked. */
  get isReplaced(): boolean {
    return tryOr(() => this.#areReplaced(), false);
  }

  /** Sets a replaced clock without stopping the process. Does nothing if the process is gone. */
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
   * Replaces the functions and applies the offset. The process must be frozen or have been sent SIGSTOP. Nothing
   * changes if a thread is still `running`, or is `in-the-way` of a jump and must be resumed first. Throws
   * FaultlineError `no-clock` if the kernel denies access.
   */
  replace(offsetMs: number): 'done' | 'running' | 'in-the-way' {
    try {
      const stands = standsOf(this.#pid);
      if (stands === undefined) return 'running';
      if (!this.#areFree(stands)) return 'in-the-way';
      const receipt = tryOr(() => receiptOf(this.#pid, (at, bytes) => this.#read(at, bytes)), undefined);
      this.#write(this.#code, codeFor(receipt));
      this.set(offsetMs);
      for (const [from, to] of this.#functions) {
        // Functions are 16-byte aligned. Write eight bytes at once, of which the last three are unchanged.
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

  /** Releases the process without changing its clock, and treats it as gone from then on. Idempotent. */
  [Symbol.dispose](): void {
    if (this.#memory !== undefined) closeSync(this.#memory);
    this.#memory = undefined;
  }

  #areReplaced(): boolean {
    return this.#functions.every(([from, to]) => this.#read(from, JUMP_BYTES).equals(jump(from, to)));
  }

  /** Whether no thread would resume in the middle of a jump instruction, now or when its signal handler returns. */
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

  /** Reads at most `bytes` bytes. */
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

/** The opened address space no longer exists. */
class Gone extends Error {
  override readonly message = 'the process has exited or executed another program';
}

interface Mapping {
  readonly start: number;
  readonly bytes: number;
}

function findVdso(pid: number): Mapping {
  const [, start, end] = /^([0-9a-f]+)-([0-9a-f]+) .*\[vdso\]$/m.exec(readFileSync(`/proc/${pid}/maps`, 'utf8')) ?? [];
  if (start === undefined || end === undefined) throw new FaultlineError('unsupported', 'the process has no vDSO');
  return { start: Number.parseInt(start, 16), bytes: Number.parseInt(end, 16) - Number.parseInt(start, 16) };
}

/** A thread's instruction pointer and stack pointer. */
export interface Stand {
  readonly instruction: number;
  readonly stack: number;
}

/**
 * Reads the thread positions of a stopped or frozen process from `/proc/<pid>/task/<tid>/syscall` (proc(5)). Returns
 * undefined while any thread is running. Throws a file system error if access is denied.
 */
function standsOf(pid: number): readonly Stand[] | undefined {
  const stands: Stand[] = [];
  for (const thread of threadsOf(pid)) {
    const said = readThread(`${thread}/syscall`);
    if (said === undefined) continue;
    if (said === 'running') return undefined;
    const [stack, instruction] = said.split(' ').slice(-2).map(Number);
    // The threads of io_uring never leave the kernel, and have no stack in the process.
    if (stack === 0) continue;
    if (instruction !== undefined && stack !== undefined) stands.push({ instruction, stack });
  }
  return stands;
}

/**
 * Whether at least one thread has stopped. Threads inside the kernel, even those waiting for a disk, then stop before
 * they return to user space.
 */
export function stopHasBegun(pid: number): boolean {
  return threadsOf(pid).some((thread) => {
    const stat = readThread(`${thread}/stat`) ?? '';
    return /^[Tt]/.test(stat.slice(stat.lastIndexOf(')') + 2));
  });
}

/** The /proc folders of a process's threads. Empty if the process is gone. */
function threadsOf(pid: number): readonly string[] {
  return ifThere(() => readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`)) ?? [];
}

/** Reads a thread's /proc file. Returns undefined if the thread is gone. */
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
