import { isLongReader, type Op, type ProcessId } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { SLOW_SHARE } from './rounds/bursts.js';

/** A client that fails this often before its first success has probably been refused a connection. */
const FIRST_FAILURES = 4;
/** After each retreat, a further client needs this many times as many successes as before. */
const BACKOFF = 4;

interface CrowdSetting {
  /** The clients that always work, the most that may, and the number of all client threads. */
  readonly regular: number;
  readonly most: number;
  readonly threads: number;
  readonly callTimeoutMs: number;
}

/**
 * Decides how many clients contend. Spare clients join one by one while calls succeed quickly. They all leave after a
 * slow call, an unknown outcome or a refused connection, so that a slow system is not overloaded.
 */
export class Crowd {
  /** The threads below this number may work. */
  size: number;
  /** The threads that have had a success. */
  readonly served = new Set<number>();
  /** Whether a spare client has ever joined. */
  hasGrown = false;
  readonly #invokedNs = new Map<ProcessId, number>();
  #successesPerClient = 1;
  /** These count from the latest change of size. The failures are those of a client that has never been served. */
  #successes = 0;
  #failures = 0;

  constructor(private readonly setting: CrowdSetting) {
    this.size = setting.regular;
  }

  /** Takes the events of clients. */
  observe(op: Op): void {
    const { type, process, time } = op;
    if (isLongReader(op)) return;
    if (type === 'invoke') return void this.#invokedNs.set(process, time);
    const { threads, callTimeoutMs } = this.setting;
    const thread = Number(process) % threads;
    const latencyMs = (time - (this.#invokedNs.get(process) ?? time)) / NS_PER_MS;
    if (type === 'ok') this.served.add(thread);
    if (!this.served.has(thread)) this.#failures++;
    const isRefused = op.error?.code === 'open-failed' || this.#failures >= FIRST_FAILURES;
    if (type === 'info' || isRefused || latencyMs > SLOW_SHARE * callTimeoutMs) this.#retreat();
    else if (type === 'ok') this.#advance();
  }

  #retreat(): void {
    const { regular } = this.setting;
    if (this.size > regular) this.#successesPerClient *= BACKOFF;
    this.#resize(regular);
  }

  #advance(): void {
    const { size } = this;
    const isProven = ++this.#successes >= this.#successesPerClient * size && this.served.has(size - 1);
    if (!isProven || size >= this.setting.most) return;
    this.hasGrown = true;
    this.#resize(size + 1);
  }

  #resize(size: number): void {
    this.size = size;
    this.#successes = 0;
    this.#failures = 0;
  }
}
