/** What a host and a system lack for a fault. The fault table turns these obstacles into rules. */
import { CLUSTER_CAPABILITIES, type Capability } from '../../../src/control/capability.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { isAddressedByUser } from '../../../src/control/ownership.js';
import type { System } from '../../../src/plugin/system.js';
import { clusters } from '../../registry/built-ins.js';
import { ownershipOn } from '../../registry/cluster-facts.js';
import { defined } from '../../shared/defined.js';
import { systemNeeds } from '../../shared/system-needs.js';
import { stopsNode } from '../../store/rounds.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import type { TargetTraits } from '../target-traits.js';
import { mayFailOver } from './elections.js';
import { RACE } from './names.js';

/** Why something is unavailable, and what would help. */
export interface Reason {
  readonly why: string;
  readonly remedy?: string;
}

/** A capability that a fault needs and that neither the host nor the system provides. */
export interface Obstacle extends Reason {
  readonly capability: Capability;
  /** What the fault needs to do, if that is more than the capability says. */
  readonly need?: string;
}

/** What a fault needs to do and cannot, such as "pause nodes". */
export function needOf({ capability, need }: Obstacle): string {
  return need ?? CLUSTER_CAPABILITIES[capability];
}

/** "it needs to pause nodes, but …" */
export function obstacleText(obstacle: Obstacle): string {
  return `it needs to ${needOf(obstacle)}, but ${obstacle.why}`;
}

/** The capabilities of the faults that end a node's program. */
export const ENDING_PROGRAM: readonly Capability[] = [
  'kill',
  'terminate',
  'out-of-memory',
  'power-loss',
  'disk-damage',
];

/** Returns an obstacle for each of the needed capabilities that is unavailable. */
export function obstaclesTo(needs: readonly Capability[], host: HostReport, system: System): readonly Obstacle[] {
  // A system that says why it loses writes in a power failure lets the user see that happen.
  const showsLoss = system.survivesPower !== undefined && needs.includes('power-loss');
  return needs.flatMap((capability) => {
    const pointless = showsLoss ? undefined : whyPointless(capability, system);
    // Its remedy is about an adapter, which a deployment does not have.
    if (pointless !== undefined && isDeployment(host)) return { capability, why: pointless.why };
    const reason = pointless ?? whyUnsupported(capability, host, system);
    return reason === undefined ? [] : { capability, ...reason };
  });
}

/** Explains why a capability is pointless for this system on any host, if it is. */
function whyPointless(capability: Capability, system: System): Reason | undefined {
  const isSurvived = system.survivesOneLoss === true && stopsNode(capability);
  if (system.durable === false && ENDING_PROGRAM.includes(capability) && !isSurvived) {
    return {
      why: `${system.name} loses its data when its program exits`,
      remedy: 'If the data should survive a restart, remove durable: false from the adapter.',
    };
  }
  if (capability.startsWith('link') && !nodesMayTalk(system)) {
    return {
      why: `the nodes of ${system.name} do not talk to each other`,
      remedy: "If they do, declare ports: ['client', 'peer'] and connect them through node.peer.",
    };
  }
  return undefined;
}

/** Nodes with their own addresses can talk on ports that the adapter does not declare. */
function nodesMayTalk(system: System): boolean {
  return system.peerPorts.length > 0 || systemNeeds(system).includes('addresses');
}

/** Whether the system's clocks are set through a file on this host, which needs no tool. */
export function usesClockFile(system: System, host: HostReport | undefined): boolean {
  return system.readsClockFile === true && host?.offersClockFile === true;
}

/** Whether the system has a capability even if the host lacks it. */
export function bringsCapability(system: System, capability: Capability, host: HostReport | undefined): boolean {
  if (capability === 'clock' && usesClockFile(system, host)) return true;
  return system.capabilities?.includes(capability) === true;
}

/** Explains why neither the system nor the host provides a capability, if that is so. */
function whyUnsupported(capability: Capability, host: HostReport, system: System): Reason | undefined {
  if (capability === 'membership' && isDeployment(host)) return whyMembersStay(host, system);
  if (bringsCapability(system, capability, host)) return undefined;
  if (capability === 'transfer' && isDeployment(host) && !isAddressedByUser(ownershipOn(host.provider)))
    return { why: 'no client file says how', remedy: 'Export transfer(leader, to), and status or primary.' };
  const support = host.capabilities.get(capability);
  if (support === undefined) return { why: `neither the ${host.provider} cluster nor ${system.name} can` };
  if (!support.ok) return { why: support.why, ...defined({ remedy: support.remedy }) };
  if (support.libcOnly !== undefined && system.readsClock === 'vdso')
    return { why: `${support.libcOnly}, and ${system.name} is one`, remedy: 'Use nodes on x86-64.' };
  return undefined;
}

/** Why the members of the user's own nodes never change. */
export const ONLY_COPIES = "faultline deletes a node's data only in a private copy (--compose)";

/** Explains why the members of a deployment cannot change, if they cannot. */
function whyMembersStay(host: HostReport, system: System): Reason | undefined {
  if (ownershipOn(host.provider).data !== 'disposable') return { why: ONLY_COPIES };
  if (system.members === undefined)
    return { why: 'no client file says how', remedy: 'Export members, as docs/guide/leaders.md describes.' };
  // Only data on a volume can be deleted.
  return whyUnsupported('disk-damage', host, system);
}

/** What the `request` nemesis needs to do. */
export const HIT_MESSAGES = 'cut or hold single messages';

/** Returns what keeps links that can delay messages from cutting or holding single ones, if anything. */
export function obstacleToMessages({ provider, capabilities }: HostReport): Obstacle | undefined {
  const support = capabilities.get('link-delay');
  const hitsMessages = support?.ok === true ? support.hitsMessages : undefined;
  if (hitsMessages === true) return undefined;
  const reason = hitsMessages ?? { why: `the links of the ${provider} cluster cannot` };
  return { capability: 'link-delay', need: HIT_MESSAGES, ...reason };
}

/** Whether the host runs a system that faultline does not set up itself, as with --compose. */
export function isDeployment(host: HostReport | undefined): boolean {
  return clusters[host?.provider ?? '']?.layout !== undefined;
}

/** A steered election needs a leader, a rival and a voter. */
export const LEAST_STEERED_NODES = 3;

/** What steering depends on. `nodes` is undefined if the number is still open. */
interface SteeredRun {
  readonly nodes?: number | undefined;
  readonly tiers?: Plan['tiers'] | undefined;
  readonly promise?: string | undefined;
}

/** Explains why the elections of a run cannot be steered, if they cannot. */
export function whyNotSteered(
  run: SteeredRun,
  { system, traits }: { readonly system: System; readonly traits: TargetTraits },
  host: HostReport | undefined,
): Reason | undefined {
  if (!mayFailOver(system, run.promise)) return { why: `${system.name} has no elections` };
  const unbearable = system.unbearable?.[RACE];
  if (unbearable !== undefined) return { why: unbearable };
  if (run.nodes !== undefined && run.nodes < LEAST_STEERED_NODES)
    return { why: 'steering needs three nodes', remedy: 'Test five nodes to get all sequences.' };
  if (!hasEnoughVoters(run)) return { why: 'steering needs three nodes that keep data' };
  if (system.status === undefined) {
    const remedy = `${traits.remedies.addStatus}, with role and term.`;
    return { why: `${system.name} does not report the roles of its nodes`, remedy };
  }
  return host && whyLinksCannotHold(host, system);
}

/** The groups are not known yet, and one may span tiers, as with an arbiter. */
function hasEnoughVoters(run: SteeredRun): boolean {
  const keepers = tiersOf(run)?.flatMap(({ nodes, keepsData }) => (keepsData ? nodes : []));
  return keepers === undefined || keepers.length >= LEAST_STEERED_NODES;
}

/** Steering needs links that hold messages back and deliver them later. */
function whyLinksCannotHold(host: HostReport, system: System): Reason | undefined {
  const [obstacle] = obstaclesTo(['links'], host, system);
  if (obstacle !== undefined) return obstacle;
  const links = host.capabilities.get('links');
  // Without an obstacle, links that the host lacks come from the system itself.
  if (links?.ok !== true || links.holds === true) return undefined;
  if (links.holds !== undefined) return links.holds;
  return {
    why: `the links of the ${host.provider} cluster cannot hold messages back`,
    remedy: 'Run the system on the local cluster or in Docker.',
  };
}
