/** Reads the settings of a sharded cluster. */
import { z } from 'zod';
import { andList, formatDuration, labelOf, plural, type DatabaseFacts, type Node } from '../../../src/internal.js';
import { refusal, unrelated } from '../../deployed.js';
import { Connections, type Send } from '../connections.js';
import { logIn } from '../login.js';
import { membersOf, nodesOf, type Member } from '../members.js';
import { askIfAllowed, defaultWriteConcern, readSet, sizeOf, type ReplicaSet } from '../replica-set.js';
import { LOGIN, type Settings, type Shard } from '../settings.js';
import { partsOf, requireAdded, type SetAmongNodes } from './parts.js';

export const NEEDS_ROLES = `Set ${LOGIN} for an account with the roles readWrite, clusterManager and clusterMonitor.`;

/** A shard's `host` has the form `set/host1,host2`, and omits arbiters and hidden members. */
const shardsSchema = z.object({
  shards: z.array(z.object({ _id: z.string(), host: z.string(), draining: z.boolean().default(false) })),
});

interface ListedShard extends Shard {
  /** A shard that is being removed accepts no chunks. */
  readonly draining: boolean;
}

/** A replica set that is among the nodes. */
export interface NamedSet extends ReplicaSet {
  readonly name: string;
  readonly isConfig: boolean;
}

/** What the servers have reported. */
export interface Findings {
  readonly version: string;
  /** The names of the nodes that run mongos. */
  readonly routers: readonly string[];
  readonly shards: readonly Shard[];
  readonly sets: readonly NamedSet[];
}

/** Rejects until the cluster is complete. At least one of the nodes must be a router. */
export async function inspectSharded(nodes: readonly Node[], signal: AbortSignal): Promise<DatabaseFacts> {
  const parts = partsOf(await membersOf(nodes, signal));
  const { node: router } = parts.routers[0] as Member;
  const { login, account } = await logIn(router, nodes, signal);
  await using connections = new Connections(account);
  const at = (node: Node): Send => connections.at(node, signal);
  const listed = await commonShards(nodesOf(parts.routers), at);
  requireAdded(
    parts.sets,
    listed.map(({ set }) => set),
  );
  const shards = listed.flatMap(({ draining, ...shard }) => (draining ? [] : [shard]));
  const sets = await Promise.all(parts.sets.map((set) => readNamedSet(set, at)));
  const version = String((await at(router)({ buildInfo: 1 }))['version']);
  const findings = { version, routers: parts.routers.map(({ node }) => node.name), shards, sets };
  const w = await defaultWriteConcern(at(router), version, sets);
  return { summary: summaryOf(findings), settings: { ...login, w, ...settingsOf(findings) } };
}

async function readNamedSet({ name, isConfig, members }: SetAmongNodes, at: (node: Node) => Send): Promise<NamedSet> {
  const member = members.find(({ ismaster }) => ismaster) ?? members[0];
  return { name, isConfig, ...(await readSet(member, at(member.node))) };
}

/** The shards that all routers list. */
async function commonShards(routers: readonly Node[], at: (node: Node) => Send): Promise<readonly ListedShard[]> {
  const [shards = [], ...others] = await Promise.all(routers.map((router) => shardsAt(router, at(router))));
  const namesOf = (list: readonly Shard[]): string => list.map(({ name }) => name).join();
  if (others.some((list) => namesOf(list) !== namesOf(shards))) throw unrelated(routers, 'they list different shards');
  return shards;
}

async function shardsAt(router: Node, send: Send): Promise<readonly ListedShard[]> {
  const reply = await askIfAllowed(send, 'listShards');
  if (reply === undefined) throw refusal(`the account may not list the shards at ${labelOf(router)}`, NEEDS_ROLES);
  const shards = shardsSchema.parse(reply).shards.map(({ _id: name, host, draining }) => {
    const [set = '', hosts] = host.split('/');
    if (hosts === undefined) throw refusal(`the shard ${name} is no replica set`, 'Start it with --replSet.');
    return { name, set, copies: hosts.split(',').length, draining };
  });
  return shards.sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

export function settingsOf({
  version,
  routers,
  shards: listed,
  sets,
}: Findings): Omit<Settings, 'account' | 'database' | 'w'> {
  const shards = listed.map((shard) => ({ ...shard, copies: (setOf(shard, sets) ?? shard).copies }));
  const electionTimeoutMillis = longestTimeout(sets);
  const guardsSecondaryReads = version.localeCompare('8.2', 'en', { numeric: true }) >= 0;
  const obstacle = transactionObstacle(shards, sets);
  return {
    isReplicaSet: true,
    copies: Math.max(...shards.map(({ copies }) => copies)),
    failover: sets.some(({ failover }) => failover),
    sharding: {
      routers: [...routers],
      shards,
      ...(guardsSecondaryReads && { guardsSecondaryReads }),
      ...(obstacle !== undefined && { transactionObstacle: obstacle }),
    },
    ...(electionTimeoutMillis !== undefined && { electionTimeoutMillis }),
    ...(sets.some(skipsJournal) && { writeConcernMajorityJournalDefault: false }),
  };
}

function setOf({ set }: Shard, sets: readonly NamedSet[]): NamedSet | undefined {
  return sets.find(({ name }) => name === set);
}

function skipsJournal({ config }: ReplicaSet): boolean {
  return config?.writeConcernMajorityJournalDefault === false;
}

/** The longest election timeout of the sets that can fail over, if all of them show theirs. */
function longestTimeout(sets: readonly ReplicaSet[]): number | undefined {
  const electing = sets.filter(({ failover }) => failover);
  const timeouts = electing.flatMap(({ config }) => config?.electionTimeoutMillis ?? []);
  return timeouts.length > 0 && timeouts.length === electing.length ? Math.max(...timeouts) : undefined;
}

function transactionObstacle(shards: readonly Shard[], sets: readonly NamedSet[]): string | undefined {
  if (shards.length < 2) return undefined;
  for (const shard of shards) {
    const set = setOf(shard, sets);
    if (set === undefined) continue;
    if (set.arbiters > 0) return `the shard ${shard.name} has an arbiter`;
    if (skipsJournal(set)) return `the shard ${shard.name} has writeConcernMajorityJournalDefault=false`;
  }
  return undefined;
}

function summaryOf({ version, routers, shards, sets }: Findings): string {
  const config = sets.find(({ isConfig }) => isConfig);
  const sizes = shards.map((shard) => `${shard.name} with ${sizeOf(setOf(shard, sets) ?? { ...shard, arbiters: 0 })}`);
  const parts = [
    plural(routers.length, 'router'),
    ...(config === undefined ? [] : [plural(config.copies, 'config server')]),
    `${plural(shards.length, 'shard')} (${sizes.join(', ')})`,
  ];
  const outside = [
    ...(config === undefined ? ['the config servers'] : []),
    ...shards.filter((shard) => setOf(shard, sets) === undefined).map(({ name }) => `the shard ${name}`),
  ];
  const unread = sets.filter((set) => set.config === undefined).map(({ name }) => name);
  const timeoutMs = longestTimeout(sets);
  const sentences = [`MongoDB ${version}, a sharded cluster of ${andList(parts)}.`];
  if (timeoutMs !== undefined) sentences.push(`The longest election timeout is ${formatDuration(timeoutMs)}.`);
  if (unread.length > 0)
    sentences.push(`The account may not read the settings of ${andList(unread)}, so faultline assumes the defaults.`);
  if (outside.length > 0) sentences.push(`The nodes do not include ${andList(outside)}.`);
  return sentences.join(' ');
}
