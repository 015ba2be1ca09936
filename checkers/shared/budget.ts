import { getHeapStatistics } from 'node:v8';
import { NS_PER_MS, realClock, type Clock } from '../../src/index.js';

/** The remaining resources of a check. Hitting a limit makes the verdict unknown, never false. */
export interface Budget {
  readonly clock: Clock;
  /** A reading of `clock`, in nanoseconds. */
  readonly deadline: number;
  readonly memoryBytes: number;
  /** The original time limit, for the summary. */
  readonly timeMs: number;
}

/** The limit that ended a search. `heap` is Node's heap limit. */
export type Limit = 'time' | 'memory' | 'heap';

/** Node's heap limit, which applies regardless of the memory limit, and the fraction that a search may use. */
const HEAP_BYTES = getHeapStatistics().heap_size_limit;
const HEAP_SHARE = 0.6;
/** Configurations that a search visits between two calls of limitHit. */
export const CHECK_EVERY = 256;

/** A budget that starts now. */
export function budgetOf(
  limits: { readonly timeLimitMs: number; readonly memoryLimitBytes: number },
  clock: Clock = realClock(),
): Budget {
  return {
    clock,
    deadline: clock.now() + limits.timeLimitMs * NS_PER_MS,
    memoryBytes: limits.memoryLimitBytes,
    timeMs: limits.timeLimitMs,
  };
}

/** Returns the same budget with at most `ms` milliseconds left. */
export function atMost(budget: Budget, ms: number): Budget {
  return { ...budget, deadline: Math.min(budget.deadline, budget.clock.now() + ms * NS_PER_MS) };
}

export function expired(budget: Budget): boolean {
  return budget.clock.now() >= budget.deadline;
}

/** Milliseconds left, at least 0. */
export function remainingMs(budget: Budget): number {
  return Math.max(0, (budget.deadline - budget.clock.now()) / NS_PER_MS);
}

/** The limit that a search has reached, if any. Typed arrays lie outside Node's heap. */
export function limitHit(budget: Budget, objectBytes: number, arrayBytes: number): Limit | undefined {
  if (objectBytes > HEAP_SHARE * HEAP_BYTES) return 'heap';
  if (objectBytes + arrayBytes > budget.memoryBytes) return 'memory';
  return expired(budget) ? 'time' : undefined;
}
