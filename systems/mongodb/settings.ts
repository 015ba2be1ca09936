import { z } from 'zod';
import { compatibleSchema } from '../shared/compatible.js';

export const LOGIN = 'MONGODB_USERNAME, MONGODB_PASSWORD and MONGODB_DATABASE';
export const writeConcernSchema = z.union([z.number(), z.string()]);

const shardSchema = z.object({
  name: z.string(),
  /** The name of its replica set. */
  set: z.string(),
  /** The number of members that hold data. */
  copies: z.number(),
});
export type Shard = z.infer<typeof shardSchema>;

const shardingSchema = z.object({
  /** The names of the nodes that run mongos. */
  routers: z.array(z.string()),
  shards: z.array(shardSchema),
  /** Whether a secondary ends a read before it deletes a chunk that has moved, as it does since 8.2. */
  guardsSecondaryReads: z.boolean().optional(),
  /** Why the cluster cannot run transactions across its shards. */
  transactionObstacle: z.string().optional(),
});
export type Sharding = z.infer<typeof shardingSchema>;

/** In a sharded cluster, the settings of a replica set are the most cautious ones among its sets. */
export const settingsSchema = z.object({
  /** The position of the account that works among those that the variables suggest. */
  account: z.number(),
  database: z.string(),
  isReplicaSet: z.boolean(),
  /** The number of members that hold data. In a sharded cluster, that of the largest shard. */
  copies: z.number(),
  failover: z.boolean(),
  /** The default write concern. */
  w: writeConcernSchema,
  /** Set if the servers only speak the protocol. */
  compatible: compatibleSchema.optional(),
  sharding: shardingSchema.optional(),
  /** The last two are absent if the account may not read the set's configuration. */
  electionTimeoutMillis: z.number().optional(),
  writeConcernMajorityJournalDefault: z.boolean().optional(),
});
export type Settings = z.infer<typeof settingsSchema>;

export type Login = Pick<Settings, 'account' | 'database'>;

/** Whether keys lie on several shards. */
export function spansShards({ sharding }: Settings): boolean {
  return sharding !== undefined && sharding.shards.length > 1;
}
