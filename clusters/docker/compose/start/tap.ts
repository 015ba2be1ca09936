/** Puts a proxy for the application's statements in front of each database of a copy. */
import { messageOf } from '../../../../src/internal.js';
import { allOf } from '../../../shared/async.js';
import type { StatementRoute } from '../../../shared/choose/nodes.js';
import { unreadable } from '../../../shared/statements/dialects.js';
import type { AgentTap, TapAgent } from '../../../shared/tap/agent-tap.js';
import type { TapSetup } from '../../../shared/tap/requests.js';
import { withDeadline } from '../../deadline.js';
import { addressesOf } from '../../inspect.js';
import type { PlacedNode } from '../copy/copy.js';
import type { CopyStarter } from './start.js';

export interface TapSite {
  readonly nodes: readonly PlacedNode[];
  readonly starter: Pick<CopyStarter, 'container' | 'inspect'>;
  readonly agentOf: (node: PlacedNode) => Promise<TapAgent>;
  readonly log: (message: string) => void;
}

/**
 * Must come before any program starts, because it would break the connections that are open. A failure becomes an
 * obstacle of the tap, and leaves the way to that database as it was.
 */
export async function tapDatabases(tap: AgentTap, { nodes, starter, agentOf, log }: TapSite): Promise<void> {
  const known = new Map<PlacedNode, Promise<string[]>>();
  const addressesOfNode = (node: PlacedNode): Promise<string[]> => {
    const addresses = known.get(node) ?? startHolder(node, starter);
    known.set(node, addresses);
    return addresses;
  };

  const clientsOf = async ({ senders, pools }: StatementRoute): Promise<TapSetup['clients']> => {
    const clients = nodes.filter(({ service }) => senders.includes(service) || pools.includes(service));
    const entriesOf = async (client: PlacedNode) => {
      const origin = senders.includes(client.service) && { node: client.name };
      return (await addressesOfNode(client)).map((address) => ({ address, service: client.service, ...origin }));
    };
    return (await allOf(clients.map(entriesOf))).flat();
  };

  const open = async (node: PlacedNode, route: StatementRoute): Promise<void> => {
    const { service: database, port } = node;
    const { protocol, endsTls, obstacle } = route;
    if (obstacle !== undefined) return tap.addObstacle(obstacle);
    try {
      const agent = await agentOf(node);
      const addresses = await addressesOfNode(node);
      await tap.open(agent, { database, protocol, addresses, port, endsTls, clients: await clientsOf(route) });
    } catch (error) {
      log(`no proxy for statements in front of ${node.label}: ${messageOf(error)}`);
      tap.addObstacle(`the engine could not lead the connections to ${database} through a proxy (see runner.log)`);
    }
  };

  const openings = nodes.flatMap((node) => (node.statements === undefined ? [] : [open(node, node.statements)]));
  const others = nodes.flatMap((node) => (node.unreadable ? unreadable(node.unreadable, node.service) : []));
  for (const obstacle of others) tap.addObstacle(obstacle);
  if (openings.length + others.length === 0)
    tap.addObstacle('the project has no PostgreSQL, MySQL, MariaDB, Redis or Valkey');
  await allOf(openings);
}

/** Returns the node's addresses. Its holder keeps them however often its program restarts. */
async function startHolder({ holder }: PlacedNode, starter: TapSite['starter']): Promise<string[]> {
  const info = await starter.inspect(holder);
  if (info.State.Running) return addressesOf(info);
  await withDeadline(`starting ${holder}`, starter.container(holder).start());
  return addressesOf(await starter.inspect(holder));
}
