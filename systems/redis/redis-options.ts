import { z } from 'zod';

/** The Redis options, set with `faultline test --system redis -o name=value`. */
export const redisOptions = z.strictObject({
  wait: z
    .int()
    .min(0)
    .default(0)
    .describe('number of replicas to WAIT for after each write; if they time out, the outcome is unknown'),
  waitMs: z.int().min(1).default(500).describe('timeout for WAIT'),
  minReplicas: z
    .int()
    .min(0)
    .default(0)
    .describe('number of replicas that a master needs to accept writes (min-replicas-to-write)'),
  minReplicasLagS: z
    .int()
    .min(1)
    .default(1)
    .describe('seconds of silence after which a replica no longer counts (min-replicas-max-lag)'),
  quorum: z
    .int()
    .min(1)
    .optional()
    .describe('number of sentinels that must agree that the master is down; defaults to a majority'),
  downAfterMs: z.int().min(50).default(800).describe('time before a sentinel considers a silent node down'),
  failoverTimeoutMs: z
    .int()
    .min(200)
    .default(2000)
    .describe("the sentinels' failover-timeout; a failover is retried after twice this time"),
  fsync: z
    .enum(['always', 'everysec', 'no'])
    .default('everysec')
    .describe('when to sync the append-only file (appendfsync)'),
  reads: z
    .enum(['master', 'own'])
    .default('master')
    .describe("read from the master, or from the client's own node even if it is a replica"),
});

export type RedisOptions = z.infer<typeof redisOptions>;
