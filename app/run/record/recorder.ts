import { withoutBigints } from '../../../src/history/data.js';
import type { Op } from '../../../src/history/op.js';
import type { Clock } from '../../../src/time/clock.js';

/** An event before it has its place in the history. */
export type Unrecorded = Omit<Op, 'index' | 'time'>;

/**
 * Gives events their index and time, in one place for everyone who has something to record (the interpreter, the
 * monitor, the phases of the run), so that index order is real-time order, and hands them on at once.
 */
export class Recorder {
  readonly #clock: Clock;
  readonly #sink: (op: Op) => void;
  #next = 0;

  constructor(clock: Clock, sink: (op: Op) => void) {
    this.#clock = clock;
    this.#sink = sink;
  }

  /** Number of events so far. */
  get count(): number {
    return this.#next;
  }

  record(event: Unrecorded): Op {
    const op: Op = { index: this.#next++, time: this.#clock.now(), ...event, value: withoutBigints(event.value) };
    this.#sink(op);
    return op;
  }

  /** A single event of somebody who is not a client: `note('runner', 'phase', 'heal')`. */
  note(process: string, f: string, value: unknown): Op {
    return this.record({ process, type: 'info', f, value });
  }
}

/**
 * The phases of a run, in order (`core` only where it was asked for); each begins with an event of process `runner`, f
 * `phase`.
 */
const PHASES = ['provision', 'load', 'heal', 'core', 'final', 'done'] as const;
export type Phase = (typeof PHASES)[number];

/** The phase that an event begins, if it is such an event. */
export function phaseOf(op: Op): Phase | undefined {
  return op.process === 'runner' && op.f === 'phase' ? PHASES.find((phase) => phase === op.value) : undefined;
}
