import type { ClusterCapability, HostReport, Instance, Support } from '../../src/internal.js';
import { processCapabilities, relayCapabilities } from '../local/examine.js';

type Capabilities = HostReport['capabilities'];

const SHARED_MACHINE: Support = {
  ok: false,
  why: 'the application of --start shares the clock, the disk and the memory of this machine',
  remedy: 'Make it a service of a compose file.',
};
const NO_SERVICES: Support = {
  ok: false,
  why: 'faultline does not control the services that the application uses',
  remedy: 'Add --compose with a file that has its databases.',
};
const OF_CONTAINERS = ['clock', 'disk-damage', 'full-disk', 'slow-disk', 'out-of-memory', 'power-loss'] as const;
const OF_LINKS = ['links', 'link-delay', 'link-bandwidth', 'link-loss', 'link-duplicate', 'link-reorder'] as const;
const ENDING = ['kill', 'terminate'] as const;

/** The faults of an application on this machine and of its services, if it has any in a copy. */
export function capabilitiesOf(instances: readonly Instance[]): Capabilities {
  const capabilities = new Map([
    ...processCapabilities(SHARED_MACHINE, SHARED_MACHINE),
    ...relayCapabilities({ ...SHARED_MACHINE, ok: false, why: 'the application has the address of this machine' }),
  ]);
  const ruleOut = (names: readonly ClusterCapability[], support: Support): void => {
    for (const name of names) capabilities.set(name, support);
  };
  ruleOut(OF_CONTAINERS, SHARED_MACHINE);
  if (instances.length === 1) ruleOut(OF_LINKS, NO_SERVICES);
  const [why, ...others] = instances.map(({ whyNotStopped }) => whyNotStopped);
  if (why !== undefined && !others.includes(undefined))
    ruleOut(ENDING, { ok: false, why, remedy: 'Remove a service from neverKill in the test file.' });
  return capabilities;
}
