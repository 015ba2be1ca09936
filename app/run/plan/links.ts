import type { ClusterProvider } from '../../../src/control/provider.js';
import type { HostReport } from '../../../src/control/host-report.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { nemeses } from '../../registry/built-ins.js';
import { CAPABILITY_TEXTS } from '../../shared/capability-texts.js';
import { systemNeeds } from '../../shared/system-needs.js';
import type { StoredPlan } from '../../store/schema.js';
import { nemesisIn } from './names.js';
import { cutsPower, losesPowerItself } from './power.js';

/**
 * Settles `--links`. Returns nothing for a cluster that has no such choice, so that the option can apply to a suite
 * that mixes clusters. Throws a usage error if packets are required but not available.
 */
export function chooseLinks(
  { links = 'auto', basePort, nemesis = [] }: Partial<Pick<TestOptions, 'links' | 'basePort' | 'nemesis'>>,
  system: System,
  { namespaces }: ClusterProvider,
  host?: HostReport,
): Pick<StoredPlan, 'links' | 'linksNote'> {
  if (namespaces === undefined) return {};
  const needsAddresses = systemNeeds(system).includes('addresses');
  const relays = (why: string, remedy = '') => {
    if (needsAddresses) throw usageError(`${system.name} needs an address for each node, but ${why}`, remedy);
    if (links === 'packets') throw usageError(`--links packets: ${why}`, `${remedy}\n  Or use --links relays.`);
    return { links: 'relays', ...(links === 'auto' ? { linksNote: why } : {}) } as const;
  };
  if (links === 'relays') return relays('on relays all nodes share 127.0.0.1', 'Remove --links relays.');
  // The layer needs a mount namespace. Only a named fault is worth cutting the nodes off from the host's servers.
  const needsLayer = !losesPowerItself(system) && nemesis.some((word) => cutsPower(nemeses[nemesisIn(word)]));
  if (links === 'auto' && !needsAddresses && !needsLayer && system.links !== 'packets')
    return relays(`the adapter does not set links: 'packets'`);
  if (basePort !== undefined) return relays('--base-port puts all nodes on 127.0.0.1', 'Remove --base-port.');
  const support = namespaces.support();
  if (!support.ok) return relays(support.why, support.remedy);
  const [loss, duplicate] = [host?.capabilities.get('link-loss'), host?.capabilities.get('link-duplicate')];
  if (loss?.ok === false) return { links: 'packets', linksNote: `no packet faults: ${loss.why}` };
  if (duplicate?.ok === false) return { links: 'packets', linksNote: `no duplicates: ${duplicate.why}` };
  return { links: 'packets' };
}

/** Throws a usage error if the host lacks a capability that the system needs. */
export function refuseUnmetNeeds(system: System, host: HostReport): void {
  for (const need of systemNeeds(system)) {
    const support = host.capabilities.get(need);
    if (support?.ok === true) continue;
    throw usageError(
      `${system.name} needs a cluster that can ${CAPABILITY_TEXTS[need]}, but ` +
        (support?.why ?? `the ${host.provider} cluster does not report the capability ${need}`),
      support?.remedy ?? 'Run faultline doctor to see what each cluster can do.',
    );
  }
}
