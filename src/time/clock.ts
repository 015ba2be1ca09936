import { within } from './within.js';

/** The clock of a run, in real or simulated time. All delays and timeouts must use it. */
export interface Clock {
  /** Returns the nanoseconds since the clock was created. The value never decreases. */
  now(): number;
  /**
   * Returns the controller's wall clock, in milliseconds since 1970, for comparison with the nodes' clocks. Never use
   * it for times in a history.
   */
  wallMs(): number;
  /** Resolves after `ms` milliseconds; rejects with the signal's reason if it is aborted first. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
  /**
   * Calls `run` once after `ms` milliseconds, and returns a function that cancels the timer. The timer does not keep
   * the process alive.
   */
  after(ms: number, run: () => void): () => void;
  /**
   * Returns a signal that aborts after `ms` milliseconds, or as soon as one of `signals` does. It is a timeout, so
   * `--timeout-factor` stretches it.
   */
  within(ms: number, ...signals: readonly AbortSignal[]): AbortSignal;
  /** Yields to other pending work. Returns undefined if this clock has no need to yield. */
  turn(): Promise<void> | undefined;
}

/** Creates a real-time clock based on the machine's monotonic clock. */
export function realClock(): Clock {
  const origin = process.hrtime.bigint();
  return {
    now: () => Number(process.hrtime.bigint() - origin),
    wallMs: () => wallClock().getTime(),
    sleep,
    after: (ms, run) => {
      const timeout = setTimeout(run, Math.max(0, ms)).unref();
      return () => clearTimeout(timeout);
    },
    within,
    turn: () => new Promise((resolve) => setImmediate(resolve)),
  };
}

const { setTimeout: setRealTimeout, clearTimeout: clearRealTimeout } = globalThis;

/**
 * Some waits poll every few milliseconds, and the timer of `node:timers/promises` costs several times as much. A sleep
 * takes real time even if a test has replaced the global timers.
 */
function sleep(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = (): void => {
      clearRealTimeout(timer);
      reject(signal?.reason as Error);
    };
    const timer = setRealTimeout(
      () => {
        signal?.removeEventListener('abort', abort);
        resolve();
      },
      Math.max(0, ms),
    );
    signal?.addEventListener('abort', abort, { once: true });
  });
}

/** The wall clock, for names and reports. */
export function wallClock(): Date {
  return new Date();
}

export const NS_PER_MS = 1e6;
export const NS_PER_S = 1e9;
