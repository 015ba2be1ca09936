/**
 * A stall is a state that no time limit on this thread can end: the user's code has blocked the thread, or the event
 * loop has run empty. The work in progress then fails, even though its promise may never settle.
 */
import { openClusters } from '../../../src/control/open-clusters.js';
import { FaultlineError } from '../../../src/errors.js';
import { stretched } from '../../../src/time/timeout-factor.js';

/** How long a run gets to end in its usual way, in which the client cleans up too. */
const GRACE_MS = 20_000;

interface Work {
  readonly settled: Promise<unknown>;
  readonly fail: (error: Error) => void;
  stall?: Error;
}

/** The first is the whole command. */
const works = new Set<Work>();

/** Does some work, or throws the error of a stall once its nodes are removed. Only the inner of nested calls fail. */
export async function unlessStalled<T>(start: () => Promise<T>): Promise<T> {
  const failure = Promise.withResolvers<never>();
  const result = Promise.withResolvers<T>();
  const work: Work = { settled: result.promise.catch(() => undefined), fail: failure.reject };
  works.add(work);
  try {
    result.resolve(start());
    await Promise.race([work.settled, failure.promise]);
    return await (work.stall === undefined ? result.promise : failure.promise);
  } finally {
    works.delete(work);
  }
}

/** Makes the work in progress fail with this error. */
export function reportStall(error: Error): void {
  const all = [...works];
  const stalled = all.slice(all.length > 1 ? 1 : 0).filter(({ stall }) => stall === undefined);
  for (const work of stalled) work.stall = error;
  // Code that is ended by force takes the pending reactions of all promises with it, so this must not begin among them.
  if (stalled.length > 0) setImmediate(() => void windDown(stalled, error));
}

/** Whether some work has stalled, and has not ended yet. */
export const isWindingDown = (): boolean => works.values().some(({ stall }) => stall !== undefined);

/** Whether the command is at some work that can fail by itself, such as a run. */
export const isAtWork = (): boolean => works.size > 1;

/** Node would otherwise end the process without a word. */
export function reportEmptyLoop(): void {
  const hint =
    'A plug-in or a client may have returned a promise that never settles. If not, it is a bug in faultline.';
  reportStall(new FaultlineError('stalled', 'the command waits for something that can no longer happen', { hint }));
}

async function windDown(stalled: readonly Work[], error: Error): Promise<void> {
  const clusters = [...openClusters];
  for (const cluster of clusters) cluster.lose(error);
  if (clusters.length > 0) {
    const late = Promise.withResolvers<void>();
    using _timer = setTimeout(late.resolve, stretched(GRACE_MS));
    await Promise.race([Promise.all(stalled.map(({ settled }) => settled)), late.promise]);
  }
  await Promise.allSettled(clusters.map((cluster) => cluster.remove()));
  for (const { fail } of stalled) fail(error);
}
