import type { Budget } from '../shared/budget.js';
import { inTurns, type Turn } from '../shared/turns.js';
import type { Inquiry, Judge, Judged } from './judge.js';

/** Most keys are decided within their first turn. */
const FIRST_TURN_MS = 200;

/**
 * Searches keys in turns. A search that is paused goes on where it stopped, so taking turns wastes no time. Paused
 * searches count toward the memory limit, and start again if a running one needs their memory.
 */
export class Searches<I extends Inquiry> {
  /** The keys that wait for another turn, each with the result to report if it gets none. */
  readonly waiting = new Map<I, Judged>();
  /** The key whose turn it is. */
  current: I | undefined;
  readonly #judge: Judge;
  readonly #budget: Budget;
  /** The memory of the paused searches. */
  #heldBytes = 0;

  constructor(judge: Judge, budget: Budget) {
    this.#judge = judge;
    this.#budget = budget;
  }

  /** Reports each key that is decided or has run out of memory. `count` is at least the number of keys. */
  run(inquiries: Iterable<I>, count: number, report: (judged: Judged, inquiry: I) => void): void {
    inTurns(inquiries, count, { budget: this.#budget, firstMs: FIRST_TURN_MS }, (inquiry, turn) => {
      this.current = inquiry;
      this.waiting.delete(inquiry);
      this.#heldBytes -= bytesOf(inquiry);
      const judged = this.#take(inquiry, turn);
      if (judged.limit?.kind === 'time-limit') {
        this.waiting.set(inquiry, judged);
        this.#heldBytes += bytesOf(inquiry);
        return false;
      }
      inquiry.decider = undefined;
      report(judged, inquiry);
      return true;
    });
  }

  #take(inquiry: I, turn: Turn): Judged {
    let judged = this.#judge.bySearch(inquiry, turn, this.#heldBytes);
    if (isOutOfMemory(judged) && this.#heldBytes > 0) {
      for (const paused of this.waiting.keys()) paused.decider = undefined;
      this.#heldBytes = 0;
      judged = this.#judge.bySearch(inquiry, turn);
    }
    // The states that this key has left behind would end the search of every other.
    if (isOutOfMemory(judged)) this.#judge.forgetStates();
    return judged;
  }
}

function bytesOf({ decider }: Inquiry): number {
  return decider?.bytes ?? 0;
}

function isOutOfMemory({ limit }: Judged): boolean {
  return limit !== undefined && limit.kind !== 'time-limit';
}
