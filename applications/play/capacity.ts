/** Finds out how many calls an application can take at once, so that a slow one is not flooded. */
import type { Operation } from '../../src/history/op.js';
import type { Run } from '../../src/plugin/system.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { SETUP, type Test } from '../file.js';
import { isAnswered, statusOf } from '../round.js';
import { CLIENTS } from './script.js';
import type { Survey } from './survey.js';

/** The first calls would take at most this long if the application answered them one at a time. */
const FIRST_QUEUE_MS = 3000;
/**
 * A call is slow once it has taken this long, and a multiple of its time in the trial. That of an action or a read is
 * higher, because the calls of a round rightly wait for each other.
 */
const SLOW = { leastMs: 1500, setup: 2.5, other: CLIENTS + 2 };
/** The statuses by which a server or its proxy turns a setup away because it has too much to do. */
const OVERLOADED = [429, 502, 503, 504];

/** A limit that grows while calls are quick, and is halved when most are slow. After that, it grows more slowly. */
class Throttle {
  #limit: number;
  #loweredNs: number | undefined;
  /** By how many the slow calls have lately outnumbered the quick ones. */
  #slow = 0;

  /** `tolerated` is the number of slow calls in a row that may be due to one round, as when they wait for a lock. */
  constructor(
    first: number,
    private readonly most: number,
    private readonly tolerated: number,
  ) {
    this.#limit = Math.max(1, Math.min(most, first));
  }

  get limit(): number {
    return Math.floor(this.#limit);
  }

  raise(): void {
    this.#slow = Math.max(0, this.#slow - 1);
    const step = this.#loweredNs === undefined ? 1 : 1 / this.limit;
    this.#limit = Math.min(this.most, this.#limit + step);
  }

  noteSlow(call: Operation, open: number): void {
    if (++this.#slow > this.tolerated) this.lower(call, open);
  }

  /** `open` is the number of calls that were under way. One that began before the last halving says nothing new. */
  lower({ invoke, completion = invoke }: Operation, open: number): void {
    if (invoke.time < (this.#loweredNs ?? -Infinity)) return;
    this.#limit = Math.max(1, Math.min(this.#limit, open) / 2);
    this.#loweredNs = completion.time;
    this.#slow = 0;
  }
}

export class Capacity {
  readonly #setups: Throttle;
  readonly #calls: Throttle;

  constructor(
    private readonly survey: Survey,
    { concurrency, callTimeoutMs = Infinity }: Pick<Run, 'concurrency' | 'callTimeoutMs'>,
  ) {
    const queueMs = Math.min(FIRST_QUEUE_MS, callTimeoutMs / 2);
    const firstSetups = queueMs / survey.slowestRequestMs((f) => f === SETUP);
    const firstCalls = queueMs / survey.slowestRequestMs((f) => f !== SETUP);
    this.#setups = new Throttle(firstSetups, concurrency, 1);
    this.#calls = new Throttle(firstCalls, concurrency, CLIENTS);
  }

  /** How many setups may run at once. */
  get setups(): number {
    return this.#setups.limit;
  }

  /** How many actions and reads may run at once. */
  get calls(): number {
    return this.#calls.limit;
  }

  /** How many rounds may go on at once. One always has all its clients, or nothing would race. */
  get rounds(): number {
    return Math.ceil(this.calls / CLIENTS);
  }

  /** Learns from a call that met no fault, and that ended while `open` calls were under way. */
  learn(test: Test, call: Operation, open: number): void {
    const { invoke, completion = invoke } = call;
    const isSetup = invoke.f === SETUP;
    const throttle = isSetup ? this.#setups : this.#calls;
    const multiple = isSetup ? SLOW.setup : SLOW.other;
    const slowMs = Math.max(SLOW.leastMs, multiple * this.survey.usualMs(test, invoke.f));
    const tookMs = (completion.time - invoke.time) / NS_PER_MS;
    const wasTurnedAway = isSetup && !isAnswered(call) && OVERLOADED.includes(statusOf(call) ?? 0);
    if (completion.error?.code === 'timeout' || wasTurnedAway) throttle.lower(call, open);
    else if (tookMs > slowMs) throttle.noteSlow(call, open);
    else if (isAnswered(call) && tookMs < slowMs / 2) throttle.raise();
  }
}
