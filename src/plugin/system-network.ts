import { z } from 'zod';
import { assertShape } from './define.js';
import type { System } from './system.js';
import type { PortsDraft } from './system-fields/nodes.js';

type NetworkDraft = Pick<System, 'name' | 'links' | 'needs' | 'privateFolders'> & {
  readonly ports?: PortsDraft;
  readonly peerPorts?: readonly string[];
};

/** Returns a system's ports. Throws FaultlineError `bad-plugin` (usage) if its `links` cannot provide them. */
export function networkOf(draft: NetworkDraft): Pick<System, 'ports' | 'peerPorts' | 'portNumbers'> {
  const declaredPorts = draft.ports ?? ['client'];
  const conflict = beyondRelays(draft, declaredPorts);
  if (conflict !== undefined) {
    const links = z.literal('packets', `relays do not support ${conflict}`).optional();
    assertShape('system', z.looseObject({ links }), draft);
  }
  const ports = isNames(declaredPorts) ? declaredPorts : Object.keys(declaredPorts);
  return {
    ports,
    peerPorts: draft.peerPorts ?? ports.filter((port) => port === 'peer'),
    ...(isNames(declaredPorts) ? {} : { portNumbers: declaredPorts }),
  };
}

function isNames(ports: PortsDraft): ports is readonly string[] {
  return Array.isArray(ports);
}

/** Names a field that works only if each node has its own address. */
function beyondRelays({ needs = [], privateFolders = [] }: NetworkDraft, ports: PortsDraft): string | undefined {
  if (!isNames(ports)) return 'fixed port numbers';
  if (privateFolders.length > 0) return 'privateFolders';
  return needs.includes('addresses') ? 'needs: ["addresses"]' : undefined;
}
