import { FaultlineError, timeoutError, type Clock } from '../../src/internal.js';

/** A scheduled action. Set `run` to undefined to cancel it. */
export interface Due {
  readonly atNs: number;
  readonly order: number;
  run: (() => void) | undefined;
  readonly plain: boolean;
}

/** Marks an action that settles no promise unless it calls `stir`. */
type Plain = 'plain';

/** Every simulation starts at 2026-01-01T00:00:00Z. */
const EPOCH_MS = 1_767_225_600_000;
/** The maximum rounding error from expressing nanoseconds in milliseconds. */
const ROUNDING_NS = 1e-3;
/** The number of actions between yields to the event loop, which handles signals and messages from the parent. */
const ACTIONS_PER_YIELD = 8192;
/** More actions than this at one instant indicate an infinite loop. */
const MAX_ACTIONS_PER_INSTANT = 2_000_000;
/** More actions than this in one second indicate runaway growth. A busy run has a tenth as many. */
const MAX_ACTIONS_PER_SECOND = 500_000;
/** Queues microtasks without the async context that Node creates for each queueMicrotask call. */
const RESOLVED = Promise.resolve();

/**
 * Virtual time. Actions run in order of due time, then in order of scheduling. Time advances as fast as possible
 * whenever all code is waiting, which works because Node runs `nextTick` once the microtask queue is empty. A simulated
 * run must never wait for anything that takes real time, or virtual time would race ahead.
 *
 * Most actions settle no promise, and draining microtasks costs as much as the action itself. The next action therefore
 * follows a `plain` one immediately, unless that one called `stir`. Forgetting `stir` is still deterministic: the
 * promise callback runs late, but always at the same point.
 */
export class SimClock implements Clock {
  readonly #heap: Due[] = [];
  #orders = 0;
  #nowNs = 0;
  #going = false;
  #stopped = false;
  #actions = 0;
  /** Whether to drain microtasks before the next action. */
  #stirred = false;
  readonly #patient: boolean;
  /** The number of actions since time last advanced. */
  #stood = 0;
  /** The current second, and how many actions there were before it. */
  #second = 0;
  #before = 0;
  #onStorm: ((error: FaultlineError) => void) | undefined;
  #broken = false;
  /** The reasons of `within` by duration. Most deadlines pass long after their work, so few are ever read. */
  readonly #timeouts = new Map<number, DOMException>();

  /** For tests, `patient` drains microtasks after every action, including plain ones. */
  constructor({ patient = false }: { readonly patient?: boolean } = {}) {
    this.#patient = patient;
  }

  now(): number {
    return this.#nowNs;
  }

  /** Virtual milliseconds since the start. */
  get nowMs(): number {
    return this.#nowNs / 1e6;
  }

  /** Actions so far. */
  get actions(): number {
    return this.#actions;
  }

  wallMs(): number {
    return EPOCH_MS + Math.floor(this.#nowNs / 1e6);
  }

  /**
   * Schedules an action in `ms` milliseconds. A positive wait takes at least one nanosecond, so code that waits for a
   * time between two nanoseconds still makes progress.
   */
  in(ms: number, run: () => void, plain?: Plain): Due {
    const waitNs = Math.ceil(ms * 1e6 - ROUNDING_NS);
    return this.at(this.#nowNs + (ms > 0 ? Math.max(1, waitNs) : 0), run, plain);
  }

  /** Schedules an action at a given time, or now if that is in the past. */
  at(atNs: number, run: () => void, plain?: Plain): Due {
    const due: Due = { atNs: Math.max(atNs, this.#nowNs), order: this.#orders++, run, plain: plain !== undefined };
    this.#push(due);
    if (!this.#going) this.#go();
    return due;
  }

  /** Call this when a plain action settles a promise, so that its callbacks run before the next action. */
  stir(): void {
    this.#stirred = true;
  }

  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (signal?.aborted === true) {
        reject(signal.reason as Error);
        return;
      }
      const abort = (): void => {
        due.run = undefined;
        reject(signal?.reason as Error);
      };
      const due = this.in(ms, () => {
        signal?.removeEventListener('abort', abort);
        resolve();
      });
      signal?.addEventListener('abort', abort);
    });
  }

  after(ms: number, run: () => void): () => void {
    const due = this.in(ms, run);
    return () => {
      due.run = undefined;
    };
  }

  within(ms: number, ...signals: readonly AbortSignal[]): AbortSignal {
    const deadline = new AbortController();
    const either = AbortSignal.any([...signals, deadline.signal]);
    this.in(ms, () => {
      if (either.aborted) return;
      const reason = this.#timeouts.get(ms) ?? timeoutError(ms);
      this.#timeouts.set(ms, reason);
      deadline.abort(reason);
    });
    return either;
  }

  turn(): undefined {
    return undefined;
  }

  /**
   * Calls back once if actions multiply while time barely advances, as in a message storm. Plain actions are then
   * dropped, so that the remaining timers can finish the run.
   */
  onStorm(run: (error: FaultlineError) => void): void {
    this.#onStorm = run;
  }

  /** Stops the clock permanently and drops all scheduled actions. */
  stop(): void {
    this.#stopped = true;
    this.#heap.length = 0;
  }

  #go(): void {
    if (this.#stopped) return;
    this.#going = true;
    void RESOLVED.then(this.#yield);
  }

  /**
   * A `nextTick` requested from a microtask runs after all microtasks. From anywhere else, it would run before them.
   */
  readonly #yield = (): void => process.nextTick(this.#run);

  readonly #run = (): void => {
    this.#stirred = false;
    for (;;) {
      const due = this.#pop();
      if (due === undefined) {
        this.#going = false;
        return;
      }
      const { run, plain } = due;
      if (run === undefined) continue;
      this.#stands(due.atNs);
      due.run = undefined;
      run();
      this.#actions++;
      if (this.#actions % ACTIONS_PER_YIELD === 0) {
        setImmediate(this.#run);
        return;
      }
      if (!plain || this.#stirred || this.#patient) {
        void RESOLVED.then(this.#yield);
        return;
      }
    }
  };

  /** Advances time. Throws FaultlineError `time-stands-still` after too many actions at one instant. */
  #stands(atNs: number): void {
    if (atNs > this.#nowNs) this.#stood = 0;
    else if (++this.#stood > MAX_ACTIONS_PER_INSTANT)
      throw new FaultlineError(
        'time-stands-still',
        `more than ${MAX_ACTIONS_PER_INSTANT} events occurred at ${this.#nowNs / 1e6} ms of virtual time: ` +
          'a timer probably keeps rescheduling itself with no delay',
      );
    this.#nowNs = atNs;
    const second = Math.floor(atNs / 1e9);
    if (second !== this.#second) {
      this.#second = second;
      this.#before = this.#actions;
    } else if (this.#actions - this.#before > MAX_ACTIONS_PER_SECOND && !this.#broken) {
      this.#storm();
    }
  }

  #storm(): void {
    this.#broken = true;
    for (const due of this.#heap) if (due.plain) due.run = undefined;
    this.stir();
    this.#onStorm?.(
      new FaultlineError(
        'storm',
        `more than ${MAX_ACTIONS_PER_SECOND} events occurred within second ${this.#second} of virtual time: ` +
          'events are multiplying, for example because each message triggers several replies',
      ),
    );
  }

  #push(item: Due): void {
    if (this.#stopped || (this.#broken && item.plain)) return;
    const heap = this.#heap;
    let hole = heap.length;
    heap.push(item);
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      const above = heap[parent] as Due;
      if (!before(item, above)) break;
      heap[hole] = above;
      hole = parent;
    }
    heap[hole] = item;
  }

  #pop(): Due | undefined {
    const heap = this.#heap;
    const first = heap[0];
    const item = heap.pop();
    if (item === undefined || first === item) return first;
    let hole = 0;
    for (;;) {
      let child = 2 * hole + 1;
      if (child >= heap.length) break;
      if (child + 1 < heap.length && before(heap[child + 1] as Due, heap[child] as Due)) child++;
      const below = heap[child] as Due;
      if (!before(below, item)) break;
      heap[hole] = below;
      hole = child;
    }
    heap[hole] = item;
    return first;
  }
}

function before(a: Due, b: Due): boolean {
  return a.atNs < b.atNs || (a.atNs === b.atNs && a.order < b.order);
}
