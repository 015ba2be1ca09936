import type { Net, ProvisionRequest } from '../../../src/index.js';
import { allOf } from '../async.js';
import { AgentNet, CalibratedNet, type NetMember } from './agent-net.js';
import { meansFound, needsLinks, type LinkMeans } from './means.js';

export interface LinkRequest extends Pick<ProvisionRequest, 'needs' | 'clock'> {
  /** What the nodes are. Hosts have separate clocks. */
  readonly between: 'namespaces' | 'containers' | 'hosts';
  readonly peerPorts: readonly number[];
  /** TCP ports that no fault affects, such as those of ssh. */
  readonly spared?: readonly number[];
}

/**
 * Introduces every agent to its peers, unless the run needs no link faults. `promised` is the result of examining the
 * cluster, and `means` is what the agents use. Throws FaultlineError `no-packet-faults`.
 */
export async function linkUp(
  members: readonly NetMember[],
  { between, needs, clock, peerPorts, spared = [] }: LinkRequest,
  promised: LinkMeans,
): Promise<{ readonly net: Net; readonly means: LinkMeans }> {
  if (!needsLinks(needs)) return { net: new AgentNet(members, clock, promised), means: promised };
  const everyone = members.map(({ name, address, mac }) => ({ name, address, ...(mac === undefined ? {} : { mac }) }));
  const common = { peerPorts: [...new Set(peerPorts)], spared: [...new Set(spared)] };
  const trials = await allOf(
    members.map(async ({ name, agent }) => {
      const peers = everyone.filter((peer) => peer.name !== name);
      return [name, await agent.setup({ peers, ...common })] as const;
    }),
  );
  const means = meansFound(promised, new Map(trials), needs);
  if (between !== 'hosts') return { net: new AgentNet(members, clock, means), means };
  const net = new CalibratedNet(members, clock, means);
  await net.calibrate();
  return { net, means };
}
