import { z } from 'zod';
import { ETCD_BUGS } from './bugs.js';

/** The etcd options, set with `faultline test -o name=value`. */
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
