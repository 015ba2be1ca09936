/** Sorts the nodes of a sharded cluster into routers and replica sets, and checks that each set works. */
import { andList, FaultlineError, labelOf } from '../../../src/internal.js';
import { refusal } from '../../deployed.js';
import { isRouter, requireReady, type Member } from '../members.js';

/** The members of a replica set that are among the nodes. */
export interface SetAmongNodes {
  readonly name: string;
  readonly members: readonly [Member, ...Member[]];
  readonly isConfig: boolean;
}

export interface Parts {
  readonly routers: readonly Member[];
  readonly sets: readonly SetAmongNodes[];
}

/** Throws unless each set has one primary that all its members follow. Routers find members that are not nodes. */
export function partsOf(all: readonly Member[]): Parts {
  const sets = new Map<string, readonly [Member, ...Member[]]>();
  for (const member of all.filter((each) => !isRouter(each))) {
    requireReady(member);
    const name = setNameOf(member);
    sets.set(name, [member, ...(sets.get(name) ?? [])]);
  }
  for (const [name, members] of sets) requirePrimary(name, members);
  return {
    routers: all.filter(isRouter),
    sets: [...sets].map(([name, members]) => ({ name, members, isConfig: members.some(isConfigServer) })),
  };
}

function isConfigServer({ configsvr }: Member): boolean {
  return configsvr !== undefined;
}

function setNameOf({ node, setName }: Member): string {
  if (setName !== undefined) return setName;
  throw refusal(
    `${labelOf(node)} is neither a router nor a member of a replica set`,
    'Start each shard with --replSet, or list only the nodes of the sharded cluster with --service.',
  );
}

function requirePrimary(set: string, members: readonly Member[]): void {
  const [primary] = members.flatMap((member) => member.primary ?? []);
  if (primary === undefined) throw new Error(`the replica set ${set} has no primary`);
  const stray = members.find((member) => member.primary !== primary);
  if (stray !== undefined) throw new Error(`${labelOf(stray.node)} does not follow ${primary}, the primary of ${set}`);
  const named = members.find(({ me }) => me === primary);
  if (named?.ismaster === false) throw new Error(`${labelOf(named.node)} is not yet the primary of ${set}`);
}

/** Throws unless the cluster has a shard, and each set among the nodes is a shard or holds the configuration. */
export function requireAdded(sets: readonly SetAmongNodes[], shardSets: readonly string[]): void {
  const hint = 'Run sh.addShard() at a router for each shard. A compose file needs a service that does so.';
  const missing = sets.filter(({ name, isConfig }) => !isConfig && !shardSets.includes(name)).map(({ name }) => name);
  const subject = missing.length > 1 ? `sets ${andList(missing)} have` : `set ${andList(missing)} has`;
  if (missing.length > 0)
    throw new FaultlineError('not-added', `the replica ${subject} not been added as a shard`, { hint });
  if (shardSets.length === 0) throw new FaultlineError('not-added', 'the cluster has no shards', { hint });
}
