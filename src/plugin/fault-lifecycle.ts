import { FaultlineError } from '../errors.js';
import type { Generator } from '../generator/types.js';
import type { Random } from '../random/random.js';
import type { FaultCourse, FaultEnd, FaultValue, NemesisCall, RunningNemesis } from './nemesis.js';

/** One fault, from injection to healing. */
export interface Fault {
  /** Injects the fault and returns a record of it. If this throws, any changes made so far count as active. */
  begin(signal: AbortSignal): Promise<FaultValue>;
  /** Heals the fault and reports the evidence. Aborting the signal stops only the observation, not the healing. */
  end(signal: AbortSignal): Promise<FaultEnd>;
  /** Whether any part of the fault still has to be healed. */
  readonly inForce: boolean;
  /** Set by `begin` if the fault goes on acting by itself. */
  readonly course?: FaultCourse | undefined;
}

export interface LifecycleOptions {
  readonly generator: (random: Random) => Generator;
  /** Creates the fault that a `start` requests, without injecting it. Throws FaultlineError for an invalid value. */
  readonly prepare: (value: unknown, signal: AbortSignal) => Promise<Fault>;
  /** Implements `RunningNemesis.prepare`. It is not called while a fault is in force. */
  readonly getReady?: ((signal: AbortSignal) => Promise<void>) | undefined;
  /** If set, no fault starts until earlier ones are fully healed, because together they would do too much harm. */
  readonly oneAtATime?: true | undefined;
}

/** The maximum number of attempts that `heal` makes per fault. */
const MAX_HEAL_ATTEMPTS = 3;

/** The result of a stop when no fault was active. */
export const NO_FAULT: FaultEnd = {
  kind: 'none',
  effect: { observed: false, evidence: 'no fault was active' },
  healed: { observed: true, evidence: 'nothing was left to heal' },
};

/**
 * A nemesis that injects one fault after another. A fault counts as active from its start until it is fully healed,
 * even if something throws in between. `stop`, the next `start` and `heal` all retry unhealed faults, including those
 * that a later fault has followed.
 */
export class FaultLifecycle implements RunningNemesis {
  readonly #options: LifecycleOptions;
  #current: Fault | undefined;
  /** Earlier faults that are not fully healed. */
  #unfinished: readonly Fault[] = [];
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: LifecycleOptions) {
    this.#options = options;
  }

  generator(random: Random): Generator {
    return this.#options.generator(random);
  }

  async prepare(signal: AbortSignal): Promise<void> {
    if (this.#current === undefined && this.#unfinished.length === 0) await this.#options.getReady?.(signal);
  }

  async invoke(call: NemesisCall, signal: AbortSignal): Promise<FaultValue | FaultEnd> {
    return this.#inTurn(() => (call.f === 'start' ? this.#start(call.value, signal) : this.#stop(signal)));
  }

  get course(): FaultCourse | undefined {
    return this.#current?.course;
  }

  async heal(signal: AbortSignal): Promise<readonly FaultEnd[]> {
    return this.#inTurn(() => this.#healAll(signal));
  }

  async #start(value: unknown, signal: AbortSignal): Promise<FaultValue> {
    if (this.#options.oneAtATime === true && this.#unfinished.length > 0)
      throw new FaultlineError('not-over', 'an earlier fault has not been healed yet');
    await this.#endAll(signal);
    const fault = await this.#options.prepare(value, signal);
    this.#current = fault;
    return fault.begin(signal);
  }

  /** Heals all faults and returns the result for the most recent one. */
  async #stop(signal: AbortSignal): Promise<FaultEnd> {
    const [end] = await this.#endAll(signal);
    return end ?? NO_FAULT;
  }

  /** Retries unhealed faults, because another fault that was healing at the same time may have blocked them. */
  async #healAll(signal: AbortSignal): Promise<readonly FaultEnd[]> {
    const ends = await this.#endAll(signal);
    for (let tries = 1; tries < MAX_HEAL_ATTEMPTS && this.#unfinished.length > 0 && !signal.aborted; tries++)
      ends.push(...(await this.#endAll(signal)));
    return ends;
  }

  /** Tries to heal every fault, newest first, and only then throws the first failure. */
  async #endAll(signal: AbortSignal): Promise<FaultEnd[]> {
    const faults = [...(this.#current === undefined ? [] : [this.#current]), ...this.#unfinished];
    const ends: FaultEnd[] = [];
    const failures: unknown[] = [];
    for (const fault of faults)
      await fault.end(signal).then(
        (end) => ends.push(end),
        (error: unknown) => failures.push(error),
      );
    this.#unfinished = faults.filter((fault) => fault.inForce);
    this.#current = undefined;
    if (failures.length > 0) throw failures[0];
    return ends;
  }

  /** Serializes calls, so that healing waits for an operation in progress. Every operation has a timeout. */
  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const mine = this.#turn.then(work, work);
    this.#turn = mine;
    return mine;
  }
}
