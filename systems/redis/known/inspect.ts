import { labelOf, plural, type DatabaseFacts, type Node } from '../../../src/internal.js';
import { CHOOSE_NODES, isContainer, refusal, unrelated, variable } from '../../deployed.js';
import { FAILOVER_LOSS, powerRisk, type Persistence } from '../power.js';
import { listIn } from '../resp.js';
import { pairsIn } from '../status.js';
import { inspectActiveReplicas, isActiveReplica } from './active-replicas.js';
import { inspectCluster } from './cluster.js';
import { introduction } from './compatible.js';
import { requireRoom } from './eviction.js';
import { addressIn, ask, behind, look, modeOf, type Fields, type Seen } from './servers.js';
import { persistenceOf, portsOf, productSetting, risksOf, syncsWrites, type Settings } from './settings.js';

export async function inspect(nodes: readonly Node[], signal: AbortSignal, isNamed = false): Promise<DatabaseFacts> {
  const seen = await look(nodes, signal);
  const distinct = new Set(seen.map(({ node, info }) => info.get('run_id') ?? node));
  if (distinct.size < seen.length) throw unrelated(nodes, 'two addresses lead to the same server');
  if (seen.some(isActiveReplica)) return inspectActiveReplicas(seen, isNamed);
  const isCluster = seen.some((server) => modeOf(server) === 'cluster');
  return isCluster ? inspectCluster(seen, signal) : inspectReplicated(seen, signal);
}

/** Reads the settings of one primary, which may have replicas and sentinels. */
async function inspectReplicated(seen: readonly Seen[], signal: AbortSignal): Promise<DatabaseFacts> {
  const sentinels = seen.filter((server) => modeOf(server) === 'sentinel').map(({ node }) => node);
  const listed = seen.filter((server) => modeOf(server) !== 'sentinel');
  const { servers, group } = await serversOf(sentinels[0], listed, signal);
  const primary = primaryOf(servers);
  // A container may belong to a copy, which only the run knows.
  if (!isContainer(primary.node)) requireRoom(primary.node, primary.info);
  await ask(primary.node, ['ROLE'], signal);
  const sentinelCount = Math.max(sentinels.length, await sentinelsWatching(primary.node, signal));
  const hasOperator = primary.node.instance?.operator !== undefined;
  const failover = sentinelCount > 0 || (hasOperator && replicaCount(primary.info, servers.length) > 0);
  // Without failover, a replica that has lost its data gets it back from the primary.
  const keepers = failover ? servers : [primary];
  const configs = await Promise.all(keepers.map((server) => persistenceOf(server, signal)));
  const [risk] = configs.flatMap((config) => powerRisk(config) ?? []);
  const failoverRisk = `${FAILOVER_LOSS}; only a primary without Sentinel keeps them all`;
  const settings: Settings = {
    ...productSetting(primary.info),
    ports: portsOf(listed),
    sentinels: sentinels.map(({ name }) => name),
    failover,
    appendOnly: keepers.every(({ info }) => info.get('aof_enabled') === '1'),
    syncsWrites: syncsWrites(configs),
    survivesPower: risk ?? (failover ? failoverRisk : true),
    ...(group === undefined ? {} : { group: timesOf(group) }),
  };
  return { summary: summaryOf(primary.info, servers.length, sentinelCount, settings, configs), settings };
}

/** Returns the servers with data, and the sentinel's record of them. If none is listed, the sentinel names one. */
async function serversOf(
  sentinel: Node | undefined,
  listed: readonly Seen[],
  signal: AbortSignal,
): Promise<{ readonly servers: readonly Seen[]; readonly group?: Fields }> {
  if (sentinel === undefined) {
    refuseUnlessOnePrimary(listed);
    return { servers: listed };
  }
  const group = await groupAt(sentinel, listed, signal);
  if (listed.length > 0) return { servers: listed, group };
  return { servers: await look([behind(sentinel, addressIn(group))], signal), group };
}

/** Only without sentinels is this a usage error. With them, it may be a passing state of a failover. */
function refuseUnlessOnePrimary(servers: readonly Seen[]): void {
  const masters = servers.filter(isMaster).map(({ node }) => node);
  const ownReplication = 'If a module or a proxy replicates their data, test them with a client file (--client FILE).';
  if (masters.length > 1) throw unrelated(masters, 'each is a primary', `${CHOOSE_NODES} ${ownReplication}`);
  if (masters.length === 1) return;
  const labels = servers.map(({ node }) => labelOf(node));
  throw refusal(`every node is a replica: ${labels.join(', ')}`, `Include the primary. ${CHOOSE_NODES}`);
}

/** Returns the only primary. Throws unless all other servers follow it. */
export function primaryOf(servers: readonly Seen[]): Seen {
  const [primary, second] = servers.filter(isMaster);
  if (primary === undefined) throw new Error('none of the nodes is the primary');
  if (second !== undefined) throw new Error(`both ${labelOf(primary.node)} and ${labelOf(second.node)} are primaries`);
  for (const { node, info } of servers)
    if (info.get('master_link_status') === 'down' || info.get('master_replid') !== primary.info.get('master_replid'))
      throw new Error(`${labelOf(node)} does not replicate from ${labelOf(primary.node)}`);
  return primary;
}

function isMaster({ info }: Seen): boolean {
  return info.get('role') === 'master';
}

/** Chooses among the primaries that a sentinel monitors. */
async function groupAt(sentinel: Node, servers: readonly Seen[], signal: AbortSignal): Promise<Fields> {
  const groups = listIn(await ask(sentinel, ['SENTINEL', 'MASTERS'], signal)).map(pairsIn);
  if (servers.length > 0 || groups.length === 0) {
    const group = groups.find((each) => servers.some(({ info }) => info.get('run_id') === each.get('runid')));
    if (group === undefined) throw new Error(`${labelOf(sentinel)} monitors no primary that is among the nodes`);
    return group;
  }
  if (isContainer(sentinel))
    throw refusal(
      'every node is a sentinel',
      'In a client file, export the servers as nodes and the sentinels as withoutClients.',
    );
  const name = await variable(sentinel, 'REDIS_MASTER_SET');
  const [group, other] = groups.filter((each) => name === undefined || each.get('name') === name);
  if (group !== undefined && other === undefined) return group;
  const names = groups.map((each) => each.get('name')).join(', ');
  throw refusal(`${labelOf(sentinel)} monitors ${names}`, 'Set REDIS_MASTER_SET to the name of the one to test.');
}

function timesOf(group: Fields): Settings['group'] {
  return {
    name: group.get('name') ?? '',
    downAfterMs: Number(group.get('down-after-milliseconds')),
    failoverMs: Number(group.get('failover-timeout')),
  };
}

/** Counts the sentinels of a server, including those that are not nodes. */
async function sentinelsWatching(node: Node, signal: AbortSignal): Promise<number> {
  const reply = await ask(node, ['PUBSUB', 'NUMSUB', '__sentinel__:hello'], signal).catch(() => null);
  return Number(listIn(reply)[1] ?? 0);
}

/** Counts the replicas of a primary, including those that are not nodes. */
function replicaCount(info: Fields, servers: number): number {
  return Math.max(servers - 1, Number(info.get('connected_slaves') ?? 0));
}

function summaryOf(
  info: Fields,
  servers: number,
  sentinels: number,
  { group, failover }: Settings,
  configs: readonly Persistence[],
): string {
  const replicas = replicaCount(info, servers);
  const shape = [
    replicas === 0 ? '1 server' : `1 primary, ${plural(replicas, 'asynchronous replica')}`,
    ...(sentinels === 0 ? [] : [`${plural(sentinels, 'sentinel')}${group === undefined ? ' (not under test)' : ''}`]),
  ];
  const failoverText = `a failover${group === undefined ? '' : ` (after ${group.downAfterMs / 1000} s)`}`;
  const promise = risksOf(info, configs, failover ? failoverText : undefined);
  const others = servers > 1 ? ', except with --promise eventual' : '';
  const intro = introduction(info, shape.join(', '), promise);
  return replicas === 0 ? intro : `${intro} Clients use only the primary${others}.`;
}
