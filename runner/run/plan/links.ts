import { CLUSTER_CAPABILITIES } from '../../../src/control/capability.js';
import type { ClusterProvider } from '../../../src/control/provider.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { nemeses } from '../../registry/built-ins.js';
import { defined } from '../../shared/defined.js';
import { systemNeeds } from '../../shared/system-needs.js';
import type { Plan } from '../../store/schema.js';
import { namesPoints } from './crash-points.js';
import { nemesisOfFault } from './names.js';
import type { Reason } from './obstacles.js';
import { cutsPower, losesPowerItself } from './power.js';

type LinkOptions = Partial<Pick<TestOptions, 'links' | 'basePort' | 'nemesis' | 'schedule'>>;
type Namespaces = NonNullable<ClusterProvider['namespaces']>;

/**
 * Settles `--links`. Returns nothing for a cluster that has no such choice, so that the option can apply to a suite
 * that mixes clusters. Throws a usage error if packets are required but not available.
 */
export function chooseLinks(
  options: LinkOptions,
  system: System,
  { namespaces }: ClusterProvider,
  host?: HostReport,
): Pick<Plan, 'links' | 'linksNote'> {
  if (namespaces === undefined) return {};
  const reason = whyRelays(options, system, namespaces);
  if (reason === undefined) return { links: 'packets', ...defined({ linksNote: packetsNote(host) }) };
  const { why, remedy = '' } = reason;
  if (needsAddresses(system)) throw usageError(`${system.name} needs an address for each node, but ${why}`, remedy);
  if (options.links === 'packets') throw usageError(`--links packets: ${why}`, `${remedy}\n  Or use --links relays.`);
  return options.links === 'relays' ? { links: 'relays' } : { links: 'relays', linksNote: why };
}

/** Explains why a run gets relays instead of packets, if it does. */
function whyRelays(options: LinkOptions, system: System, namespaces: Namespaces): Reason | undefined {
  const { links = 'auto', basePort, nemesis = [] } = options;
  if (links === 'relays') return { why: 'on relays all nodes share 127.0.0.1', remedy: 'Remove --links relays.' };
  // The layer needs a mount namespace. Only a named fault is worth cutting the nodes off from the host's servers.
  const namesPower = nemesis.some((word) => cutsPower(nemeses[nemesisOfFault(word)]));
  const needsLayer = namesPoints(options) || (namesPower && !losesPowerItself(system));
  const hitsClientLinks = nemesis.some((word) => nemeses[nemesisOfFault(word)]?.needs.includes('client-links'));
  const needsNamespaces = needsAddresses(system) || needsLayer || hitsClientLinks;
  const wantsPackets = links === 'packets' || system.links === 'packets' || needsNamespaces;
  if (!wantsPackets) return { why: `the adapter does not set links: 'packets'` };
  if (basePort !== undefined) return { why: '--base-port puts all nodes on 127.0.0.1', remedy: 'Remove --base-port.' };
  const support = namespaces.support();
  return support.ok ? undefined : support;
}

function needsAddresses(system: System): boolean {
  return systemNeeds(system).includes('addresses');
}

/** Says which packet faults the host lacks, if any. */
function packetsNote(host: HostReport | undefined): string | undefined {
  const loss = host?.capabilities.get('link-loss');
  if (loss?.ok === false) return `Packet delay and loss are off, because ${loss.why}.`;
  const duplicate = host?.capabilities.get('link-duplicate');
  return duplicate?.ok === false ? `Packet duplication is off, because ${duplicate.why}.` : undefined;
}

/** Throws a usage error if the host lacks a capability that the system needs. */
export function refuseUnmetNeeds(system: System, host: HostReport): void {
  for (const need of systemNeeds(system)) {
    const support = host.capabilities.get(need);
    if (support?.ok === true) continue;
    throw usageError(
      `${system.name} needs a cluster that can ${CLUSTER_CAPABILITIES[need]}, but ` +
        (support?.why ?? `the ${host.provider} cluster does not report the capability ${need}`),
      support?.remedy ?? 'Run faultline doctor to see what each cluster can do.',
    );
  }
}
