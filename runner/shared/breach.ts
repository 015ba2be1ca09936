import type { Cluster } from '../../src/control/cluster.js';
import { hasDisposableData, isAddressedByUser, ownershipOf } from '../../src/control/ownership.js';
import type { ClusterProvider } from '../../src/control/provider.js';
import { hasClientFiles } from '../../src/fence/callers.js';
import { withinFence } from './fence/client-code.js';
import { clientFence, isBreach } from '../../src/fence/client-fence.js';
import { reachOfRun } from '../../src/fence/reach.js';

type Kind = Pick<ClusterProvider, 'hosts' | 'pods' | 'virtual'>;

/** While it lives, clients may reach the nodes of a cluster. */
export interface Admission extends Disposable {
  /** Holds `work` to the fence's rule. */
  run<T>(work: () => T): T;
}

/**
 * Opens the fence to the nodes, and to what these of the user's files list, which are by default all that were loaded.
 * From now on, a client that turns elsewhere aborts the cluster's `lost`.
 */
export function admitClients(
  cluster: Cluster,
  ports: readonly string[],
  { hosts, pods, virtual }: Kind,
  files: readonly string[] | undefined,
): Admission {
  // faultline's own drivers go astray only in a copy, whose servers may advertise the addresses of the original.
  const isCopy = hasDisposableData(cluster) && cluster.nodes.some(({ instance }) => instance !== undefined);
  if (virtual !== undefined || !(isCopy || hasClientFiles()))
    return { run: (work) => work(), [Symbol.dispose]: () => undefined };
  const breached = new AbortController();
  const lost = AbortSignal.any([breached.signal, ...(cluster.lost ? [cluster.lost] : [])]);
  // It is changed in place, because it may be a class instance.
  Object.defineProperty(cluster, 'lost', { value: lost, enumerable: true, configurable: true });
  // The address of a pod may belong to another host in this machine's network.
  const hasWholeHosts = hosts !== true && pods !== true && !isAddressedByUser(ownershipOf(cluster));
  const parts = new DisposableStack();
  const reach = reachOfRun(files);
  parts.use(clientFence.admit({ cluster, ports, hasWholeHosts, reach }));
  parts.use(clientFence.onBreach((breach) => breached.abort(breach)));
  return { run: (work) => withinFence(reach, work), [Symbol.dispose]: () => parts.dispose() };
}

/**
 * Runs work with the clients of a cluster. If the fence refuses a connection, the signal aborts and that becomes the
 * error. A driver may hide the refused connection, or try it again until its time is up.
 */
export async function unlessBreached<T>(
  { lost }: Pick<Cluster, 'lost'>,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (lost === undefined) return work(signal);
  const breached = new AbortController();
  const look = (): void => {
    if (isBreach(lost.reason)) breached.abort(lost.reason);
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
