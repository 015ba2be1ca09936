import { NS_PER_MS, type Clock } from '../../src/internal.js';

/** A timer of Node.js may be off by this much, so the end of a wait is spent in turns of the event loop. */
const TIMER_ERROR_MS = 1.5;

/** A wait that is cancelled when it is disposed. `reached` then never settles. */
export interface Moment extends Disposable {
  readonly reached: Promise<void>;
}

/** Waits for a time on the clock, in nanoseconds, far more exactly than a timer. */
export function atMoment(clock: Clock, dueNs: number): Moment {
  let isCancelled = false;
  let cancelTimer: (() => void) | undefined;
  const reached = new Promise<void>((resolve) => {
    const approach = (): void => {
      const leftMs = (dueNs - clock.now()) / NS_PER_MS;
      if (isCancelled) return;
      if (leftMs <= 0) return resolve();
      const turn = clock.turn();
      // A virtual clock has no turns, and its timers are exact.
      if (turn === undefined) cancelTimer = clock.after(leftMs, resolve);
      else if (leftMs > TIMER_ERROR_MS + 1) cancelTimer = clock.after(leftMs - TIMER_ERROR_MS, approach);
      else void turn.then(approach);
    };
    approach();
  });
  return {
    reached,
    [Symbol.dispose]() {
      isCancelled = true;
      cancelTimer?.();
    },
  };
}
