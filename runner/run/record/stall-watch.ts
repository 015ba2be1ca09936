import { NS_PER_MS, type Clock } from '../../../src/time/clock.js';
import type { StallNote } from '../../store/wait-notes.js';

const INTERVAL_MS = 250;
/** A shorter standstill is ordinary on a busy machine, and every limit has room for it. */
const LEAST_MS = 2000;

/**
 * Notices when faultline itself has not run, as when its job or its virtual machine was frozen. Its timer is then late
 * by more than the time that the process has spent computing.
 */
export class StallWatch implements Disposable {
  #dueNs = Infinity;
  #computedMs = 0;
  #cancel = (): void => undefined;

  constructor(
    private readonly clock: Pick<Clock, 'now' | 'after'>,
    private readonly onStall: (note: StallNote) => void,
    private readonly computedMs = processorMs,
  ) {
    this.#wind();
  }

  /** The length of a stall that has just ended. Other work may run before the timer that reports it. */
  get unreportedMs(): number {
    const lateMs = (this.clock.now() - this.#dueNs) / NS_PER_MS;
    if (lateMs < LEAST_MS) return 0;
    const stalledMs = lateMs - (this.computedMs() - this.#computedMs);
    return stalledMs < LEAST_MS ? 0 : 1000 * Math.round(stalledMs / 1000);
  }

  [Symbol.dispose](): void {
    this.#report();
    this.#cancel();
  }

  #report(): void {
    const ms = this.unreportedMs;
    this.#dueNs = Infinity;
    if (ms > 0) this.onStall({ ms });
  }

  #wind(): void {
    this.#dueNs = this.clock.now() + INTERVAL_MS * NS_PER_MS;
    this.#computedMs = this.computedMs();
    this.#cancel = this.clock.after(INTERVAL_MS, () => {
      this.#report();
      this.#wind();
    });
  }
}

function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
