import { NS_PER_MS, type Clock, type ClockSetting } from '../../../src/internal.js';

/**
 * Sets a wall clock using only offsets. A timer emulates a rate with small steps until the clock is set again or
 * closed. Real rates are avoided because a process keeps a rate even after it reads a plain offset (libfaketime 0.9.10,
 * measured), whereas an offset means the same to processes of any age.
 */
export class SteppedClock {
  readonly #clock: Clock;
  readonly #stepMs: number;
  readonly #write: (offsetMs: number) => Promise<void>;
  #offsetMs = 0;
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> | undefined;

  /** A drifting clock is updated every `stepMs`, unless the previous update is still in progress. */
  constructor(clock: Clock, stepMs: number, write: (offsetMs: number) => Promise<void>) {
    this.#clock = clock;
    this.#stepMs = stepMs;
    this.#write = write;
  }

  /** How far the clock is currently ahead of the machine's. */
  get offsetMs(): number {
    return this.#offsetMs;
  }

  /** Whether the clock is skewed or drifting. */
  get isWrong(): boolean {
    return this.#offsetMs !== 0 || this.#timer !== undefined;
  }

  /** See Node.setClock. */
  async set(setting: ClockSetting): Promise<void> {
    this.close();
    await this.#writing?.catch(() => undefined);
    if ('offsetMs' in setting) {
      this.#offsetMs = setting.offsetMs;
      await this.#write(setting.offsetMs);
      return;
    }
    const fromMs = this.#offsetMs;
    const sinceNs = this.#clock.now();
    this.#timer = setInterval(
      () => this.#step(fromMs + ((setting.rate - 1) * (this.#clock.now() - sinceNs)) / NS_PER_MS),
      this.#stepMs,
    ).unref();
  }

  /** Stops the drift. Idempotent. */
  close(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #step(offsetMs: number): void {
    if (this.#writing !== undefined) return;
    this.#offsetMs = offsetMs;
    this.#writing = this.#write(offsetMs)
      .catch(() => undefined)
      .finally(() => {
        this.#writing = undefined;
      });
  }
}
