/**
 * Pauses and kills a program with ptrace. The first process of a container ignores SIGSTOP and SIGKILL from within its
 * own PID namespace. And unlike a signal, a tracer cannot leave anything behind: the threads go on when it exits.
 */
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { realClock, spawn, waitUntil } from '../../../src/internal.js';
import { familyOf, threadsOf } from './family.js';
import { SILENCE_MS } from './requests.js';

const PTRACE: Readonly<Record<string, number>> = { x64: 101, arm64: 117 };
const STOP_MS = 10_000;

/** Node.js cannot make system calls, but the Perl of every Debian can. */
const TRACER = fileURLToPath(new URL('./tracer.pl', import.meta.url));

/** A program whose threads have all stopped. */
export class Hold implements AsyncDisposable {
  readonly #tracer = spawn('perl', [TRACER, String(PTRACE[process.arch]), String(SILENCE_MS / 1000)]);
  readonly #exited = once(this.#tracer, 'exit');
  readonly #renewal = setInterval(() => this.#tracer.stdin.write('\n'), SILENCE_MS / 10);

  static async of(containerId: string): Promise<Hold> {
    if (PTRACE[process.arch] === undefined) throw new Error(`programs on ${process.arch} cannot be traced`);
    const hold = new Hold();
    hold.#tracer.stdin.on('error', () => undefined);
    try {
      const wait = { clock: realClock(), timeoutMs: STOP_MS, intervalMs: 5 };
      const seized = new Set<string>();
      await waitUntil('stopping the program', () => hold.#seizeRest(containerId, seized), wait);
      return hold;
    } catch (error) {
      await hold[Symbol.asyncDispose]();
      throw error;
    }
  }

  async kill(): Promise<void> {
    this.#tracer.stdin.write('kill\n');
    await this[Symbol.asyncDispose]();
  }

  /** Lets the program go on. */
  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#renewal);
    this.#tracer.stdin.end();
    await this.#exited;
  }

  /** Returns whether every thread has stopped. One that still runs may start others. */
  #seizeRest(containerId: string, seized: Set<string>): boolean {
    const threads = threadsOf(familyOf(containerId));
    const fresh = [...threads.keys()].filter((id) => !seized.has(id));
    for (const id of fresh) seized.add(id);
    if (fresh.length > 0) this.#tracer.stdin.write(`${fresh.join(' ')}\n`);
    const states = [...threads.values()];
    // A thread that waits for the disk stops before it leaves the kernel.
    return fresh.length === 0 && states.includes('t') && !states.some((state) => state === 'R' || state === 'S');
  }
}
