import { getHeapStatistics } from 'node:v8';
import {
  beforeDeadline,
  deadlineIn,
  ifLate,
  ifTimeAllows,
  msLeft,
  NS_PER_MS,
  realClock,
  until,
  type Anomaly,
  type CheckResult,
  type Clock,
  type Deadline,
} from '../../src/internal.js';

/** The limits of a check, or of one of its stages. */
export interface Limits {
  readonly timeLimitMs: number;
  readonly memoryLimitBytes: number;
  /** The end of all work on the history. A stage ends then, even if its own `timeLimitMs` is not over. */
  readonly deadline?: Deadline | undefined;
}

/** The remaining resources of a check. Hitting a limit makes the verdict unknown, never false. */
export interface Budget {
  readonly clock: Clock;
  /** A reading of `clock`, in nanoseconds. */
  readonly deadline: number;
  readonly memoryBytes: number;
  /** The original time limit, for the summary. */
  readonly timeMs: number;
  /** The end of all work on the history. Without one, nothing is interrupted. */
  readonly end?: Deadline | undefined;
  /** The reading of `processorMs` at which optional work ends. */
  readonly effortEndMs?: number;
}

/** The limit that ended a search. `heap` is Node's heap limit. */
export type Limit = 'time' | 'memory' | 'heap';

/** The fraction of Node's heap limit that a search may use, regardless of the memory limit. */
const HEAP_SHARE = 0.6;
/** Any heap has room for this much, so a short search need not load node:v8 to ask. */
const FEW_BYTES = 8 << 20;
let heapBytes: number | undefined;
/** Configurations that a search visits between two calls of limitHit. */
export const CHECK_EVERY = 256;

/** A budget that starts now. */
export function budgetOf({ timeLimitMs, memoryLimitBytes, deadline }: Limits, clock = realClock()): Budget {
  const ms = Math.min(timeLimitMs, deadline === undefined ? Infinity : msLeft(deadline));
  return {
    clock,
    deadline: clock.now() + ms * NS_PER_MS,
    memoryBytes: memoryLimitBytes,
    timeMs: deadline?.limitMs ?? timeLimitMs,
    end: deadline,
  };
}

/** The same limits with a deadline, so that all stages share the time. */
export function withDeadline<L extends Limits>(limits: L): L & { readonly deadline: Deadline } {
  return { ...limits, deadline: limits.deadline ?? deadlineIn(limits.timeLimitMs) };
}

/** From this many findings, time is set aside for printing each. */
const MANY_FINDINGS = 100;
const PRINT_MS = 0.1;

export function printingMs(findings: number): number {
  return findings < MANY_FINDINGS ? 0 : findings * PRINT_MS;
}

/** The limits for work that only adds to these findings. */
export function beforePrinting<L extends Limits>(limits: L, findings: number): L {
  const { deadline } = limits;
  const ms = printingMs(findings);
  return deadline === undefined || ms === 0 ? limits : { ...limits, deadline: { ...deadline, at: deadline.at - ms } };
}

/** Runs a whole stage, and returns undefined if it is interrupted soon after the time limit. See `until`. */
export function within<T>({ end }: Budget, work: () => T): T | undefined {
  return until(end, work);
}

/** Runs a check, which is unknown if it has to be interrupted. Of an asynchronous one, only the start can be. */
export function inTime<R>(limits: Limits, check: () => R): R | CheckResult {
  const { deadline } = withDeadline(limits);
  try {
    return beforeDeadline(deadline, check);
  } catch (error) {
    return ifLate(error) ?? outOfTime(deadline.limitMs);
  }
}

export function outOfTime(limitMs: number, what = 'the check'): CheckResult {
  const message = `${what} had not ended within ${limitMs / 1000} s`;
  return { valid: 'unknown', summary: `undecided: ${message}`, anomalies: [], reason: { kind: 'time-limit', message } };
}

export const UNEXPLAINED =
  'The violation is proved, but there was no time to explain it. To see why, raise --time-limit.';

/** The findings of a proved violation. If there is no time to explain it, there is one that only states it. */
export function explainedInTime(brief: string, explain: () => readonly Anomaly[]): readonly Anomaly[] {
  return ifTimeAllows(explain) ?? [unexplained(brief)];
}

export function unexplained(brief: string): Anomaly & { readonly brief: string } {
  const advice = UNEXPLAINED;
  return {
    kind: 'unexplained-violation',
    brief,
    message: `${brief} The time limit was reached before it could be explained.`,
    ops: [],
    advice,
  };
}

/** Returns the same budget with at most `ms` milliseconds left. */
export function atMost(budget: Budget, ms: number): Budget {
  return { ...budget, deadline: Math.min(budget.deadline, budget.clock.now() + ms * NS_PER_MS) };
}

/**
 * Returns the same budget for work that improves a proof. That gets `ms` milliseconds of processor time, so that a busy
 * machine shows the same proof as an idle one.
 */
export function withEffort(budget: Budget, ms: number): Budget {
  return { ...budget, effortEndMs: Math.min(budget.effortEndMs ?? Infinity, processorMs() + ms) };
}

function processorMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

export function expired({ clock, deadline, effortEndMs }: Budget): boolean {
  return clock.now() >= deadline || (effortEndMs !== undefined && processorMs() >= effortEndMs);
}

/** Milliseconds left, at least 0. */
export function remainingMs({ clock, deadline, effortEndMs }: Budget): number {
  const effortMs = effortEndMs === undefined ? Infinity : effortEndMs - processorMs();
  return Math.max(0, Math.min(effortMs, (deadline - clock.now()) / NS_PER_MS));
}

/** The limit that a search has reached, if any. Typed arrays lie outside Node's heap. */
export function limitHit(budget: Budget, objectBytes: number, arrayBytes: number): Limit | undefined {
  if (objectBytes > FEW_BYTES) {
    heapBytes ??= getHeapStatistics().heap_size_limit;
    if (objectBytes > HEAP_SHARE * heapBytes) return 'heap';
  }
  if (objectBytes + arrayBytes > budget.memoryBytes) return 'memory';
  return expired(budget) ? 'time' : undefined;
}

/**
 * A clock that advances a millisecond whenever it is read. A search reads its clock every CHECK_EVERY configurations,
 * so this turns all time limits of a check into limits on work.
 */
export function workClock(): Clock {
  let readings = 0;
  return { ...realClock(), now: () => readings++ * NS_PER_MS };
}
