import type { Capability, Net, ProvisionRequest } from '../../../src/internal.js';
import { allOf } from '../async.js';
import { packetTrialSchema, type LinkSetup } from '../helpers/agent-requests.js';
import { AgentNet, CalibratedNet, type NetMember } from './agent-net.js';
import { cutsByRoutes, meansFound, needsLinks, requireCapabilities, type LinkMeans } from './means.js';

export interface LinkRequest extends Pick<ProvisionRequest, 'needs' | 'clock'> {
  /** What the nodes are. Hosts have separate clocks. Namespaces use what `namespaceMeans` found. */
  readonly between: 'namespaces' | 'containers' | 'hosts';
  readonly peerPorts: readonly number[];
  /** TCP ports that no fault affects, such as those of ssh. */
  readonly spared?: readonly number[];
  /** All ports of the system, if the nodes may have other connections. Only its own messages are then cut or held. */
  readonly ownPorts?: readonly number[];
}

/**
 * Introduces every agent to its peers, unless the run needs no link faults. `promised` is the result of examining the
 * cluster, and `means` is what the agents use. Throws FaultlineError `no-packet-faults`.
 */
export async function linkUp(
  members: readonly NetMember[],
  { between, needs, clock, peerPorts, spared = [], ownPorts = [] }: LinkRequest,
  promised: LinkMeans,
): Promise<{ readonly net: Net; readonly means: LinkMeans }> {
  if (!needsLinks(needs)) return { net: new AgentNet(members, clock, promised), means: promised };
  const everyone = members.map(({ name, address, mac, interfaces }) => ({
    name,
    address,
    ...(mac === undefined ? {} : { mac }),
    ...(interfaces === undefined ? {} : { interfaces }),
  }));
  const known = between === 'namespaces' ? setupFor(promised, needs) : undefined;
  const ports = { peerPorts: [...new Set(peerPorts)], spared: [...new Set(spared)], ownPorts: [...new Set(ownPorts)] };
  const trials = await allOf(
    members.map(async ({ name, agent }) => {
      const peers = everyone.filter((peer) => peer.name !== name);
      return [name, await agent.setup({ peers, ...known, ...ports })] as const;
    }),
  );
  const means = known === undefined ? meansFound(promised, new Map(trials), needs) : promised;
  if (between !== 'hosts') return { net: new AgentNet(members, clock, means), means };
  const net = new CalibratedNet(members, clock, means);
  await net.calibrate();
  return { net, means };
}

function setupFor(means: LinkMeans, needs: readonly Capability[]): Pick<LinkSetup, 'cuts' | 'packets'> {
  requireCapabilities(means, needs);
  return { cuts: cutsByRoutes(means) ? 'ip rule' : 'nftables', packets: packetTrialSchema.parse(means.packets) };
}
