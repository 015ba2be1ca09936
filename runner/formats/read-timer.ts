import { beforeDeadline, msLeft, nowMs, OutOfTime, unlessLate, type Deadline } from '../../src/time/deadline.js';

/** Reading gives up this long before it would be interrupted, so that it can close its file. */
const MARGIN_MS = 100;
/** A step on more bytes or events than this may take too long to wait for its end. */
const LARGE = { bytes: 2 ** 21, events: 20_000 };

/** Holds the reading of a history to a deadline, and knows how far it got. Its methods throw OutOfTime. */
export class ReadTimer {
  bytes = 0;
  total: number | undefined;

  /** With `excusesWaiting`, the deadline moves back by the time spent waiting for a pipe. */
  constructor(
    readonly deadline: Deadline & { at: number },
    readonly excusesWaiting = false,
  ) {}

  check(): void {
    if (msLeft(this.deadline) + this.deadline.graceMs < MARGIN_MS) throw new OutOfTime();
  }

  reached(bytes: number, total: number | undefined): void {
    this.bytes = bytes;
    this.total = total;
    this.check();
  }

  /** Follows the chunks of a file of `total` bytes, or else of a pipe, whose writer may take any time. */
  async *timed(source: AsyncIterable<Uint8Array>, total: number | undefined): AsyncGenerator<Uint8Array> {
    const chunks = source[Symbol.asyncIterator]();
    const mayHang = total === undefined && !this.excusesWaiting;
    let isWaiting = false;
    try {
      for (let bytes = 0; ;) {
        const since = nowMs();
        const next = await (mayHang ? unlessLate(this.deadline, chunks.next()) : chunks.next());
        if (total === undefined && this.excusesWaiting) this.deadline.at += nowMs() - since;
        isWaiting = next === undefined;
        if (next === undefined) throw new OutOfTime();
        if (next.done === true) {
          this.total = bytes;
          return;
        }
        bytes += next.value.length;
        this.reached(bytes, total);
        yield next.value;
      }
    } finally {
      // Closing would wait for the chunk that did not come.
      if (!isWaiting) await chunks.return?.();
    }
  }
}

/** Runs one step of reading, and interrupts it if it is a large one. Throws OutOfTime. */
export function step<T>(timer: ReadTimer | undefined, size: number, unit: keyof typeof LARGE, work: () => T): T {
  timer?.check();
  return timer !== undefined && size > LARGE[unit] ? beforeDeadline(timer.deadline, work) : work();
}
