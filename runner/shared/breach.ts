import type { Cluster } from '../../src/control/cluster.js';
import { FaultlineError } from '../../src/errors.js';
import { REACHES_ORIGINAL } from '../../src/fence/client-fence.js';

/**
 * Runs work with the clients of a cluster. If one of them turns to the original of a copy, the signal aborts and that
 * becomes the error. A driver may hide the refused connection, or try it again until its time is up.
 */
export async function unlessBreached<T>(
  { lost }: Pick<Cluster, 'lost'>,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (lost === undefined) return work(signal);
  const breached = new AbortController();
  const look = (): void => {
    const reason: unknown = lost.reason;
    if (reason instanceof FaultlineError && reason.code === REACHES_ORIGINAL) breached.abort(reason);
  };
  lost.addEventListener('abort', look);
  look();
  try {
    return await work(AbortSignal.any([signal, breached.signal]));
  } finally {
    lost.removeEventListener('abort', look);
    breached.signal.throwIfAborted();
  }
}
