/** The active replicas of KeyDB all accept writes. The last write to a key wins, so clients must agree on one. */
import { labelOf, plural, type DatabaseFacts } from '../../../src/internal.js';
import { isContainer } from '../../deployed.js';
import { compatibleSummary, severalWriters } from '../../shared/compatible.js';
import { requireRoom } from './eviction.js';
import type { Seen } from './servers.js';
import { portsOf, type Settings } from './settings.js';

const UNTESTED = 'All writes go to one server, so conflicts between active replicas are not tested.';

export function isActiveReplica({ info }: Seen): boolean {
  return info.get('role') === 'active-replica';
}

export function inspectActiveReplicas(servers: readonly Seen[], isNamed: boolean): DatabaseFacts {
  // A server that follows no other would never get the writes of an active replica.
  const writers = [...servers.filter(({ info }) => info.get('role') === 'master'), ...servers.filter(isActiveReplica)];
  const { node, info } = writers[0] as Seen;
  const compatible = { name: 'KeyDB', version: info.get('redis_version') ?? '', untested: UNTESTED };
  if (writers.length > 1 && !isNamed) throw severalWriters(compatible, writers.length, 'redis');
  if (!isContainer(node)) requireRoom(node, info);
  const settings: Settings = {
    ports: portsOf(servers),
    sentinels: [],
    failover: false,
    appendOnly: false,
    compatible,
    writer: node.name,
  };
  const shape = `${plural(servers.length, 'server')} with active replication, of which clients use ${labelOf(node)}`;
  return { summary: compatibleSummary(compatible, shape, 'Redis'), settings };
}

/** Throws unless every server reaches all that it replicates. */
export function requireLinked(servers: readonly Seen[]): void {
  const isCutOff = ({ info }: Seen): boolean =>
    (info.get('master_global_link_status') ?? info.get('master_link_status')) === 'down';
  const cutOff = servers.find(isCutOff);
  if (cutOff !== undefined) throw new Error(`${labelOf(cutOff.node)} does not reach the servers that it replicates`);
}
