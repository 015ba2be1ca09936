import { ownershipOn, traitsOfCluster } from '../../registry/cluster-facts.js';
import type { Sequence } from './dice.js';
import type { FaultTable } from './fault-table.js';

/** The old leader may renew leases until it is replaced, and takes a moment to notice that they have expired. */
const BEYOND_LEASE_MS = 4000;

/** Unlike a pause, this lets the leader's timers run on while it can learn nothing that it would have to store. */
export const HANGING_DISK: Sequence = {
  description: "Holds back the leader's fsyncs for longer than an election and a lease take, while its timers run on.",
  goals: [],
  suits: hasOwnRealNodes,
  steps: ({ fault }, leaseMs = 0) => [
    {
      fault: fault('disk/slow-fsync'),
      at: 'leader',
      to: { plus: 1.5, leastMs: leaseMs + BEYOND_LEASE_MS },
      with: { hangs: true },
    },
  ],
};

/** A simulated seed must keep its history. A borrowed node would go on hanging if faultline were killed. */
export function hasOwnRealNodes({ run: { cluster, ownership = ownershipOn(cluster) } }: FaultTable): boolean {
  return traitsOfCluster(cluster).virtual === undefined && ownership.processes === 'ours';
}
