import { Script } from 'node:vm';
import type { Deadline } from './deadline-data.js';

export type { Deadline };

/** This leaves the rest of a second for the output. */
export const GRACE_MS = 600;
/** Nested work is interrupted this much sooner, so that its caller can still return what it has. */
const HEAD_START_MS = 100;
/** The longest delay of a timer. */
const MAX_DELAY_MS = 2 ** 31 - 1;
/** What linear passes over a history are expected to take: a constant, and an amount for each event. */
const RESERVE_MS = 150;
export const RESERVE_PER_EVENT_MS = 0.02;

/** Ends work that cannot be finished before its deadline. */
export class OutOfTime extends Error {}

export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

/** A program without types may have left out the limit. */
export function deadlineIn(limitMs = Infinity, spentMs = 0): Deadline {
  return { at: nowMs() + limitMs - spentMs, graceMs: GRACE_MS, limitMs };
}

/** An earlier deadline, which leaves time for linear passes over this many events, and at least `share` of it. */
export function leavingTime(deadline: Deadline, events: number, share = 0): Deadline {
  const quarter = (ms: number): number => Math.max(0, ms / 4);
  const { at, graceMs, limitMs } = deadline;
  const left = Math.min(msLeft(deadline), MAX_DELAY_MS);
  return {
    at: at - Math.min(Math.max(events * RESERVE_PER_EVENT_MS, share * left), quarter(left)),
    graceMs: graceMs - Math.min(RESERVE_MS, quarter(left + graceMs)),
    limitMs,
  };
}

/** Negative once the deadline has passed. */
export function msLeft({ at }: Deadline): number {
  return at - nowMs();
}

const WORK = Symbol.for('faultline.work');
const slot = globalThis as { [WORK]?: () => void };
let script: Script | undefined;
/** The innermost call of `until` that is running. */
let running: { readonly deadline: Deadline; readonly stop: number } | undefined;
const missed = new WeakSet<Deadline>();

/**
 * Runs synchronous work, and returns undefined if it is interrupted after the deadline's grace. No `catch` or
 * `finally` runs then, and caches may be half updated, so no further work is begun for that deadline. Each call starts
 * a thread, which takes about 0.1 ms: use it for a whole stage.
 */
export function until<T>(deadline: Deadline | undefined, work: () => T): T | undefined {
  if (deadline === undefined || deadline.graceMs === Infinity) return work();
  const outer = running;
  const now = nowMs();
  const outerStop = outer?.stop ?? Infinity;
  const stop = Math.min(deadline.at + deadline.graceMs, outerStop - Math.min(HEAD_START_MS, (outerStop - now) / 4));
  const timeout = Math.ceil(stop - now);
  if (timeout <= 0 || missed.has(deadline)) return undefined;
  let result: T | undefined;
  running = { deadline, stop };
  slot[WORK] = () => void (result = work());
  try {
    script ??= new Script(`globalThis[Symbol.for('${WORK.description}')]()`);
    script.runInThisContext({ timeout: Math.min(timeout, MAX_DELAY_MS), displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    missed.add(deadline);
  } finally {
    running = outer;
    delete slot[WORK];
  }
  return result;
}

/** For a part that the caller can do without, such as an explanation: like `until`, with the enclosing deadline. */
export function ifTimeAllows<T>(work: () => T): T | undefined {
  return until(running?.deadline, work);
}

/** For work that the caller cannot do without: like `until`, but throws OutOfTime, and reuses an enclosing guard. */
export function beforeDeadline<T>(deadline: Deadline, work: () => T): T {
  if (running?.deadline === deadline && !missed.has(deadline)) return work();
  const done = until(deadline, () => ({ result: work() }));
  if (done === undefined) throw new OutOfTime();
  return done.result;
}

/** For `catch`: turns OutOfTime into undefined. */
export function ifLate(error: unknown): undefined {
  if (!(error instanceof OutOfTime)) throw error;
  return undefined;
}

/** Waits for a result, but not beyond the deadline's grace. Returns undefined then, or if it throws OutOfTime. */
export async function unlessLate<T>(deadline: Deadline, pending: Promise<T> | T): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<undefined>((resolve) => {
    const delay = Math.min(Math.max(0, msLeft(deadline) + deadline.graceMs), MAX_DELAY_MS);
    timer = setTimeout(() => resolve(undefined), delay);
  });
  try {
    return await Promise.race([pending, late]);
  } catch (error) {
    return ifLate(error);
  } finally {
    clearTimeout(timer);
  }
}

/** `until` for asynchronous work. What it computes after its first `await` needs guards of its own. */
export function untilAsync<T>(deadline: Deadline, work: () => Promise<T> | T): Promise<T | undefined> {
  return unlessLate(deadline, new Promise<T | undefined>((resolve) => resolve(until(deadline, work))));
}
