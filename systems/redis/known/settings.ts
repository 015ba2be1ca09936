import { z } from 'zod';
import { compatibleSchema } from '../../shared/compatible.js';
import { PERSISTENCE_SETTINGS, unsyncedBy, type Persistence } from '../power.js';
import { compatibleOf } from './compatible.js';
import { evictedBy } from './eviction.js';
import { configOf, type Fields, type Seen } from './servers.js';

export const settingsSchema = z.object({
  /** The port that each data server listens on, by node name. */
  ports: z.record(z.string(), z.number()),
  /** The names of the nodes that are sentinels. */
  sentinels: z.array(z.string()),
  group: z.object({ name: z.string(), downAfterMs: z.number(), failoverMs: z.number() }).optional(),
  /** Set for a Redis Cluster. `timeoutMs` is its cluster-node-timeout. */
  cluster: z.object({ timeoutMs: z.number(), replicas: z.number(), shards: z.number().optional() }).optional(),
  /** Whether a cluster can replace a primary, or any sentinel watches it, even one that is not a node. */
  failover: z.boolean(),
  appendOnly: z.boolean(),
  /** Whether every write is synced before it is acknowledged. */
  syncsWrites: z.boolean().optional(),
  survivesPower: z.unknown().optional(),
  /** Set if the servers only speak the protocol. The three fields above then mean nothing. */
  compatible: compatibleSchema.optional(),
  /** The node that gets all writes, if several would accept them. */
  writer: z.string().optional(),
});

export type Settings = z.infer<typeof settingsSchema>;

export function portsOf(servers: readonly Seen[]): Settings['ports'] {
  return Object.fromEntries(servers.map(({ node, info }) => [node.name, Number(info.get('tcp_port') ?? 0)]));
}

export async function persistenceOf({ node, info }: Seen, signal: AbortSignal): Promise<Persistence> {
  const config = await configOf(node, PERSISTENCE_SETTINGS, signal);
  return new Map(config).set('appendonly', info.get('aof_enabled') === '1' ? 'yes' : 'no');
}

export function syncsWrites(configs: readonly Persistence[]): boolean {
  return configs.every((config) => config.get('appendonly') === 'yes' && unsyncedBy(config) === undefined);
}

/** The setting for a server that only speaks the protocol. */
export function productSetting(info: Fields): Pick<Settings, 'compatible'> {
  const compatible = compatibleOf(info);
  return compatible === undefined ? {} : { compatible };
}

/** Says what can lose writes. `failover` describes the failover, if there can be one. */
export function risksOf(info: Fields, configs: readonly Persistence[], failover: string | undefined): string {
  const appendOnly = configs.every((config) => config.get('appendonly') === 'yes');
  const [unsynced] = configs.flatMap((config) => unsyncedBy(config) ?? []);
  const risks = [
    ...(failover === undefined ? [] : [failover]),
    ...(appendOnly ? [] : ['a restart (appendonly no)']),
    ...(appendOnly && unsynced !== undefined ? [`a power failure (${unsynced})`] : []),
    ...(evictedBy(info) === 'allkeys' ? ['eviction (maxmemory)'] : []),
  ];
  return risks.length === 0 ? 'every write is synced to disk' : `${risks.join(' or ')} can lose writes`;
}
