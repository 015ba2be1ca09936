/** The times in which faultline did not run, or the machine was overloaded. No application is to blame for them. */
import { isStarved, loadIn, patienceIn, stallNote } from '../../runner/index.js';
import type { Op, Operation } from '../../src/history/op.js';
import { NS_PER_MS, NS_PER_S } from '../../src/time/clock.js';

/** After a stall, pools replace their connections and circuit breakers close again. */
const AFTERMATH_NS = 5 * NS_PER_S;
/** An error that takes this long may come from a timeout of the application. */
const SLOW_NS = 2 * NS_PER_S;

interface Stall {
  readonly fromNs: number;
  readonly toNs: number;
}

export class Surroundings {
  readonly #stalls: Stall[] = [];
  #seen = 0;

  /** The notes may grow. */
  constructor(private readonly notes: readonly Op[]) {}

  /** When faultline has run for `waitNs` since `fromNs`. */
  after(fromNs: number, waitNs: number): number {
    let dueNs = fromNs + waitNs;
    for (const stall of this.#stallsSoFar)
      if (stall.toNs > fromNs && stall.fromNs < dueNs) dueNs += stall.toNs - Math.max(fromNs, stall.fromNs);
    return dueNs;
  }

  /** Whether a wait was too starved to prove anything. A limit that the user has stated holds anyway. */
  hasStarvedWait(fromNs: number, toNs: number): boolean {
    return patienceIn(this.notes) !== undefined && this.#wasStarved(fromNs, toNs);
  }

  /** Completes "while", if the error of a call may be a timeout that the machine has caused. */
  excuseFor({ invoke, completion = invoke }: Operation): string | undefined {
    const startNs = invoke.time;
    const endNs = completion.time;
    if (this.#stallsSoFar.some(({ fromNs, toNs }) => endNs > fromNs && startNs < toNs + AFTERMATH_NS))
      return 'faultline itself was stalled, or just afterward';
    return endNs - startNs >= SLOW_NS && this.#wasStarved(startNs, endNs) ? 'the machine was overloaded' : undefined;
  }

  #wasStarved(from: number, to: number): boolean {
    return isStarved(loadIn({ notes: this.notes }, { from, to }));
  }

  get #stallsSoFar(): readonly Stall[] {
    for (const op of this.notes.slice(this.#seen)) {
      const note = stallNote(op);
      if (note !== undefined) this.#stalls.push({ fromNs: op.time - note.ms * NS_PER_MS, toNs: op.time });
    }
    this.#seen = this.notes.length;
    return this.#stalls;
  }
}
