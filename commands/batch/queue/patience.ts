import { FaultlineError } from '../../../src/errors.js';
import { NS_PER_MS, type Clock } from '../../../src/time/clock.js';
import { formatDuration } from '../../../runner/shared/text.js';

export const RETRY_MS = 500;

export interface PatienceSettings {
  /** The server's address, as it may be shown. */
  readonly label: string;
  /** How long the server may be away. */
  readonly limitMs: number;
  readonly clock: Pick<Clock, 'now' | 'sleep'>;
  readonly signal: AbortSignal;
  /** Prepares the next attempt after an error, and returns the reason to show. */
  readonly recover: (error: unknown) => Promise<string>;
  readonly say: (text: string) => void;
}

/** Repeats the requests to a server that is away, and says when it goes and when it comes back. */
export class Patience {
  /** Whether the last request was given up. Later ones then get one attempt. */
  isGone = false;
  /** The number of requests that have failed and are being repeated. */
  #waiting = 0;

  constructor(private readonly settings: PatienceSettings) {}

  /** Returns the result of the first attempt that succeeds. Throws FaultlineError if the server does not come back. */
  async call<T>(request: () => Promise<T>): Promise<T> {
    try {
      return await this.#attempt(request);
    } catch (error) {
      const reason = await this.settings.recover(error);
      this.#giveUpIf(false, reason);
      return this.#wait(request, reason);
    }
  }

  async #attempt<T>(request: () => Promise<T>): Promise<T> {
    const value = await request();
    this.isGone = false;
    return value;
  }

  async #wait<T>(request: () => Promise<T>, reason: string): Promise<T> {
    const { label, limitMs, say } = this.settings;
    if (this.#waiting++ === 0) say(`Waiting up to ${formatDuration(limitMs)} for the queue at ${label}: ${reason}`);
    try {
      const value = await this.#repeat(request);
      if (this.#waiting === 1) say(`The queue at ${label} is back.`);
      return value;
    } finally {
      this.#waiting--;
    }
  }

  /**
   * If packets vanish, an attempt takes seconds to fail, and the server may have returned meanwhile. So the last
   * attempt is one that begins after the limit.
   */
  async #repeat<T>(request: () => Promise<T>): Promise<T> {
    const { limitMs, clock, recover } = this.settings;
    const deadline = clock.now() + limitMs * NS_PER_MS;
    for (;;) {
      await clock.sleep(RETRY_MS);
      const isLast = clock.now() > deadline;
      try {
        return await this.#attempt(request);
      } catch (error) {
        this.#giveUpIf(isLast, await recover(error));
      }
    }
  }

  #giveUpIf(wasLast: boolean, reason: string): void {
    const { label, signal } = this.settings;
    this.isGone ||= wasLast || signal.aborted;
    if (!this.isGone) return;
    throw new FaultlineError('queue', `the queue at ${label} did not come back: ${reason}`, {
      hint: 'Start the command again when the server is running and can be reached from this machine.',
    });
  }
}
