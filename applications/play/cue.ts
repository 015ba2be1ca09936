/** Lets a fault wait until the load is ready for it. */
import type { Clock } from '../../src/time/clock.js';

/** The load may have ended, or its calls may hang. */
const MOST_MS = 60_000;

export class Cue {
  readonly #given = new AbortController();

  /** Lets the fault begin. */
  give(): void {
    this.#given.abort('ready');
  }

  async wait(clock: Clock, signal: AbortSignal): Promise<void> {
    await clock.sleep(MOST_MS, AbortSignal.any([this.#given.signal, signal])).catch(() => undefined);
    signal.throwIfAborted();
  }
}
