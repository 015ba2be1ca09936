import { z } from 'zod';
import type { BugInfo } from '../../src/index.js';

/** Ways to use etcd that break what a user may take for granted. etcd itself does as it says. */
export const ETCD_BUGS = [
  {
    name: 'serializable-reads',
    meaning:
      'Clients read with serializable=true and take what they get for the latest state: ' +
      'the node answers from its own copy, which may be behind.',
    part: 'reads',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append', 'counter', 'set'],
    symptom: 'stale reads at nodes that are cut off or slow',
    kind: 'safety',
  },
  {
    name: 'lease-lock',
    meaning:
      'Locks hang on leases, and nothing but the lock protects what they guard: ' +
      'a client that cannot renew its lease goes on as the holder, while another gets the lock.',
    part: 'locks',
    faults: ['partition'],
    workloads: ['lock'],
    symptom: 'two clients hold one lock at the same time',
    kind: 'safety',
    setting: { leaseSeconds: 1, heartbeatMs: 50, electionTimeoutMs: 500 },
  },
] as const satisfies readonly BugInfo[];

/** The options of etcd, as `faultline test -o name=value` gives them. */
export const etcdOptions = z.strictObject({
  reads: z
    .enum(['linearizable', 'serializable'])
    .default('linearizable')
    .describe(
      'serializable: nodes answer reads from their own copy; sequential consistency is promised then, and judged',
    ),
  heartbeatMs: z.int().min(10).default(100).describe('pause between heartbeats (--heartbeat-interval)'),
  electionTimeoutMs: z
    .int()
    .min(50)
    .default(1000)
    .describe('silence after which a node stands for election (--election-timeout); at least five heartbeats'),
  snapshotCount: z
    .int()
    .min(10)
    .default(1000)
    .describe(
      'entries from one snapshot to the next (--snapshot-count); few, so that nodes that were away are sent snapshots',
    ),
  leaseSeconds: z
    .int()
    .min(1)
    .default(2)
    .describe("life of a lock's lease with the bug lease-lock; etcd grants no less than 1.5 election timeouts"),
  bugs: z
    .array(z.enum(ETCD_BUGS.map(({ name }) => name)))
    .default([])
    .describe('switched on with --bug'),
});

export type EtcdOptions = z.infer<typeof etcdOptions>;
