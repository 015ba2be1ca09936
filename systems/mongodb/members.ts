/** What the nodes say about themselves, and whether they are a working replica set. */
import { FaultlineError, labelOf, messageOf, type Node } from '../../src/internal.js';
import { refusal, unrelated } from '../deployed.js';
import { Connections, type Hello } from './connections.js';

export type Member = Hello & { readonly node: Node };

export async function membersOf(nodes: readonly Node[], signal: AbortSignal): Promise<readonly Member[]> {
  await using connections = new Connections();
  const members = nodes.map((node) =>
    connections.hello(node, signal).then(
      (hello) => ({ ...hello, node }),
      (cause: unknown) => Promise.reject(new Error(`${labelOf(node)}: ${messageOf(cause)}`, { cause })),
    ),
  );
  return await Promise.all(members);
}

export function nodesOf(members: readonly Member[]): readonly Node[] {
  return members.map(({ node }) => node);
}

export function isRouter({ msg }: Hello): boolean {
  return msg === 'isdbgrid';
}

/** Returns the primary. Throws unless the members are one server or one working replica set. */
export function primaryOf(members: readonly Member[]): Member {
  for (const member of members) refuseSharded(member);
  for (const member of members) requireReady(member);
  requireOneSet(members);
  const primary = firstPrimary(members);
  const stray = members.find((member) => member.primary !== primary.me);
  if (stray !== undefined) throw new Error(`${labelOf(stray.node)} does not follow ${labelOf(primary.node)}`);
  requireAllElectable(members, primary);
  return primary;
}

export function withoutRouter(node: Node): FaultlineError {
  return refusal(
    `${labelOf(node)} is part of a sharded MongoDB, but no router is among the nodes with clients`,
    'Clients must connect to mongos. Include it in --service or --at.',
  );
}

function refuseSharded({ node, configsvr }: Member): void {
  const isSharded = configsvr !== undefined || /--(shardsvr|configsvr)\b/.test(node.instance?.argv.join(' ') ?? '');
  if (isSharded) throw withoutRouter(node);
}

export function requireReady({ node, isreplicaset: awaitsInitiation, ismaster, secondary, arbiterOnly }: Member): void {
  if (awaitsInitiation) {
    throw new FaultlineError('not-initiated', `${labelOf(node)} has not joined a replica set`, {
      hint: 'Run rs.initiate() with all members. A compose file needs a service or a health check that does so.',
    });
  }
  const hasRole = ismaster || secondary || arbiterOnly;
  if (!hasRole) throw new Error(`${labelOf(node)} is still starting or recovering`);
}

function requireOneSet(members: readonly Member[]): void {
  if (members.length <= 1) return;
  const sets = new Set(members.map(({ setName }) => setName));
  if (sets.size > 1 || sets.has(undefined)) throw unrelated(nodesOf(members), 'they are not in the same replica set');
}

/** Two primaries of the same set pass here: one of them is deposed, and `primaryOf` then finds it astray. */
function firstPrimary(members: readonly Member[]): Member {
  const primary = firstWriter(members);
  const rival = members.find((member) => member.ismaster && member !== primary);
  if (rival === undefined) return primary;
  const isSameSet = rival.me !== primary.me && primary.hosts.includes(rival.me ?? '');
  if (!isSameSet) throw unrelated(nodesOf(members), 'two are primaries of sets of their own');
  return primary;
}

/** Clients could not follow a failover to a member that is not among the nodes, and the set would look stuck. */
function requireAllElectable(members: readonly Member[], primary: Member): void {
  const missing = primary.hosts.filter((host) => !members.some(({ me }) => me === host));
  if (missing.length === 0) return;
  throw refusal(
    `${missing.join(', ')} can become the primary, but ${missing.length > 1 ? 'are' : 'is'} not among the nodes`,
    'List every member with --service or --at.',
  );
}

/** The role is all that another product is sure to report as MongoDB does. */
export function firstWriter(members: readonly Member[]): Member {
  const writer = members.find(({ ismaster }) => ismaster);
  if (writer !== undefined) return writer;
  throw new FaultlineError('no-primary', 'none of the nodes is the primary', { hint: 'Include every member.' });
}
