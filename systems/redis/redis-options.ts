import { z } from 'zod';

/** The Redis options, set with `faultline test --system redis -o name=value`. */
export const redisOptions = z.strictObject({
  wait: z
    .int()
    .min(0)
    .default(0)
    .describe('after every change WAIT for so many replicas; if they do not confirm it in time the outcome is unknown'),
  waitMs: z.int().min(1).default(500).describe('how long WAIT waits'),
  minReplicas: z
    .int()
    .min(0)
    .default(0)
    .describe('min-replicas-to-write: a master that hears of fewer refuses changes'),
  minReplicasLagS: z
    .int()
    .min(1)
    .default(1)
    .describe('min-replicas-max-lag: a replica that was silent for more seconds does not count'),
  quorum: z.int().min(1).optional().describe('sentinels that must agree that the master is down (a majority)'),
  downAfterMs: z.int().min(50).default(800).describe('a sentinel calls a node down that was silent for so long'),
  failoverTimeoutMs: z
    .int()
    .min(200)
    .default(2000)
    .describe('failover-timeout of the sentinels: half the pause between two attempts'),
  fsync: z.enum(['always', 'everysec', 'no']).default('everysec').describe('appendfsync of the append-only file'),
  reads: z
    .enum(['master', 'own'])
    .default('master')
    .describe('where clients read: at the master, or each at its own node, replica or not'),
});

export type RedisOptions = z.infer<typeof redisOptions>;
