/** Lets the runner, which sees the clients, decide how long a node runs on after a disk error. */
import type { Cluster } from '../control/cluster.js';
import type { Run } from './system.js';

/** Resolves when the node has had its time. The signal aborts if the node exits before that. */
export type Aftermath = (signal: AbortSignal) => Promise<void>;

/** By cluster, because a fault may get a copy of the run. */
const aftermaths = new WeakMap<Cluster, Aftermath>();

/** Makes the disk errors of a run wait for `aftermath`, until the result is disposed. A run has one at a time. */
export function followErrors({ cluster }: Pick<Run, 'cluster'>, aftermath: Aftermath): Disposable {
  aftermaths.set(cluster, aftermath);
  return { [Symbol.dispose]: () => void aftermaths.delete(cluster) };
}

export function aftermathOf({ cluster }: Pick<Run, 'cluster'>): Aftermath | undefined {
  return aftermaths.get(cluster);
}
