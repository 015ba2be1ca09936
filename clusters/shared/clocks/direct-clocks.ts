import { FaultlineError, NS_PER_MS, type Clock } from '../../../src/internal.js';
import { type ProcessClock, stopHasBegun } from './vdso/process-clock.js';
import { ProcessClocks } from './vdso/process-clocks.js';
import { signalProcess } from '../programs/process-table.js';
import type { Program } from '../programs/program.js';

/** The minimum interval between process scans. */
const LOOK_MS = 200;
/** The maximum number of checks while a process is stopped, and the interval between them. */
const STOP_LOOKS = 80;
const STOP_LOOK_MS = 0.25;
/** The maximum number of attempts to stop a process. It runs for PAUSE_MS in between. */
const TRIES = 40;
const PAUSE_MS = 3;

const sleeper = new Int32Array(new SharedArrayBuffer(4));

/** The wall clocks of those processes of a local program that libfaketime does not reach. */
export class DirectClocks extends ProcessClocks {
  readonly #clock: Clock;
  #looked: { readonly pid: number; readonly atNs: number } | undefined;

  constructor(clock: Clock) {
    super();
    this.#clock = clock;
  }

  /** Scans all processes of a program for such clocks, unless it was scanned a moment ago. */
  lookInto(program: Pick<Program, 'pid' | 'living'>): void {
    const now = this.#clock.now();
    if (this.#looked?.pid === program.pid && now - this.#looked.atNs < LOOK_MS * NS_PER_MS) return;
    this.#looked = { pid: program.pid, atNs: now };
    this.look(program.living().map(({ pid }) => pid));
  }

  /**
   * Replaces the missing clocks, calling `offsetMs` at that moment. Each process is stopped briefly unless it is
   * paused, and the caller must not signal it meanwhile. Throws FaultlineError `unsupported` or `no-clock`.
   */
  async replace(offsetMs: () => number, paused: boolean): Promise<void> {
    for (let tries = 1; ; tries++) {
      const missing = [...this.missing()].filter(([pid, clock]) =>
        paused ? clock.replace(offsetMs()) !== 'done' : !replaceStopped(pid, clock, offsetMs()),
      );
      if (missing.length === 0) return;
      if (tries === TRIES)
        throw new FaultlineError(
          'no-clock',
          `process ${missing.map(([pid]) => pid).join(', ')} did not stop, so its clock cannot be replaced`,
        );
      await this.#clock.sleep(PAUSE_MS);
    }
  }
}

/** Blocks the event loop, so that no other code mistakes the stopped program for a paused one. */
function replaceStopped(pid: number, clock: ProcessClock, offsetMs: number): boolean {
  signalProcess(pid, 'SIGSTOP');
  try {
    for (let look = 1; look <= STOP_LOOKS; look++) {
      const outcome = stopHasBegun(pid) ? clock.replace(offsetMs) : 'running';
      if (outcome !== 'running') return outcome === 'done';
      Atomics.wait(sleeper, 0, 0, STOP_LOOK_MS);
    }
    return false;
  } finally {
    signalProcess(pid, 'SIGCONT');
  }
}
