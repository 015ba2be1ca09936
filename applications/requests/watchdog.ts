/** Applies the call timeout to each request of a call. */
import { FaultlineError } from '../../src/errors.js';
import { NS_PER_MS, type Clock } from '../../src/time/clock.js';

/** Aborts a call once none of its requests has begun or ended for `limitMs`. A call without requests gets that once. */
export class Watchdog implements Disposable {
  readonly signal: AbortSignal;
  readonly #timeout = new AbortController();
  readonly #startNs: number;
  #renewedNs: number;
  #longestMs = 0;
  #cancel: (() => void) | undefined;

  constructor(
    private readonly clock: Pick<Clock, 'now' | 'after'>,
    readonly limitMs: number,
    deadline: AbortSignal,
  ) {
    this.signal = AbortSignal.any([deadline, this.#timeout.signal]);
    this.#startNs = clock.now();
    this.#renewedNs = this.#startNs;
    this.#cancel = this.#arm();
  }

  /** How long the call has taken so far. */
  get callMs(): number {
    return (this.clock.now() - this.#startNs) / NS_PER_MS;
  }

  /** The longest time without progress so far, which is usually that of the slowest request. */
  get requestMs(): number {
    return Math.max(this.#longestMs, (this.clock.now() - this.#renewedNs) / NS_PER_MS);
  }

  renew(): void {
    if (this.#cancel === undefined) return;
    this.#longestMs = this.requestMs;
    this.#renewedNs = this.clock.now();
    this.#cancel();
    this.#cancel = this.#arm();
  }

  [Symbol.dispose](): void {
    this.#cancel?.();
    this.#cancel = undefined;
  }

  #arm(): () => void {
    const { clock, limitMs } = this;
    return clock.after(limitMs, () => {
      this.#timeout.abort(new FaultlineError('timeout', `no answer within ${limitMs} ms`));
    });
  }
}
