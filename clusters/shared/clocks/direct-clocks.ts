import { readdirSync } from 'node:fs';
import { FaultlineError, NS_PER_MS, type Clock } from '../../../src/index.js';
import { type ProcessClock, stopHasBegun } from './vdso/process-clock.js';
import { ProcessClocks } from './vdso/process-clocks.js';
import { findProcess, signalProcess } from '../programs/process-table.js';

/** Who is there is not looked up more often. */
const LOOK_MS = 200;
/** A process is held for no longer than so many looks at it, a quarter of a millisecond apart. */
const STOP_LOOKS = 80;
const STOP_LOOK_MS = 0.25;
/** So often a process is stopped, with pauses that let it go on, milliseconds. */
const TRIES = 40;
const PAUSE_MS = 3;

const sleeper = new Int32Array(new SharedArrayBuffer(4));

/** The wall clocks of those processes of a local program that libfaketime does not reach. */
export class DirectClocks extends ProcessClocks {
  readonly #clock: Clock;
  #looked: { readonly pgid: number; readonly atNs: number } | undefined;
  /** Processes of others. Nobody enters a group but who is born in it or leads it: they are asked only once. */
  #strangers: ReadonlySet<number> = new Set();

  constructor(clock: Clock) {
    super();
    this.#clock = clock;
  }

  /** Looks for them in a process group, unless that was done a moment ago. */
  lookInto(pgid: number): void {
    const now = this.#clock.now();
    if (this.#looked?.pgid === pgid && now - this.#looked.atNs < LOOK_MS * NS_PER_MS) return;
    this.#looked = { pgid, atNs: now };
    const all = readdirSync('/proc')
      .map(Number)
      .filter((pid) => pid > 0);
    const members = all.filter((pid) => (pid === pgid || !this.#strangers.has(pid)) && findProcess(pid)?.pgid === pgid);
    this.#strangers = new Set(all.filter((pid) => !members.includes(pid)));
    this.look(members);
  }

  /**
   * Replaces those that are missing, with an offset that is asked for at that moment. Each process is stopped for a
   * moment, unless it is paused: nobody else may signal it meanwhile. Throws FaultlineError `unsupported` or
   * `no-clock`.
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
          `process ${missing.map(([pid]) => pid).join(', ')} does not stand still: its clock cannot be replaced`,
        );
      await this.#clock.sleep(PAUSE_MS);
    }
  }
}

/** Without a pause for anybody else in this process: whoever looked would take the program for paused. */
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
