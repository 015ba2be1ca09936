import { Script } from 'node:vm';

/** When all work on one history should end. It is plain data, and means the same in every thread. */
export interface Deadline {
  /** A reading of `nowMs`. */
  readonly at: number;
  /** The time limit that it stems from, for messages. */
  readonly limitMs: number;
}

/**
 * Searches stop by themselves at the deadline. Whatever still runs this much later is interrupted, which leaves the
 * rest of a second for the output.
 */
export const GRACE_MS = 700;
/** Nested work is interrupted this much sooner, so that its caller can still return what it has. */
const HEAD_START_MS = 100;
/** The longest delay of a timer. */
export const MAX_DELAY_MS = 2 ** 31 - 1;

export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}

export function deadlineIn(limitMs: number): Deadline {
  return { at: nowMs() + limitMs, limitMs };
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
 * Runs synchronous work, and returns undefined if it is interrupted `GRACE_MS` after the deadline. No `catch` or
 * `finally` runs then, and caches may be half updated, so no further work is begun for that deadline. Each call starts
 * a thread, which takes about 0.1 ms: use it for a whole stage.
 */
export function until<T>(deadline: Deadline, work: () => T): T | undefined {
  const outer = running;
  const stop = Math.min(deadline.at + GRACE_MS, (outer?.stop ?? Infinity) - HEAD_START_MS);
  const timeout = Math.ceil(stop - nowMs());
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
  return running === undefined ? work() : until(running.deadline, work);
}
