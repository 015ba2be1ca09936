import type { ClusterCapability } from '../../src/control/capability.js';
import type { System } from '../../src/plugin/system.js';

/** The capabilities that a system needs, including those that its other fields imply. */
export function systemNeeds({
  needs = [],
  portNumbers = {},
  privateFolders = [],
}: System): readonly ClusterCapability[] {
  const isApart = Object.keys(portNumbers).length > 0 || privateFolders.length > 0;
  return isApart ? [...new Set([...needs, 'addresses' as const])] : needs;
}
