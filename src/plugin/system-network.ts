import { z } from 'zod';
import { CLUSTER_CAPABILITIES } from '../control/capability.js';
import { LINK_MODES } from '../control/namespaces.js';
import { assertShape } from './define.js';
import type { System } from './system.js';

/** Port names, for which faultline chooses the numbers, or a fixed number for each name. */
export type PortsDraft = readonly string[] | Readonly<Record<string, number>>;

type NetworkDraft = Pick<System, 'name' | 'links' | 'needs' | 'privateFolders'> & {
  readonly ports?: PortsDraft;
  readonly peerPorts?: readonly string[];
};

const NUMBERED = z.looseObject({
  ports: z
    .record(
      z.string(),
      z.int('expected a port number from 1 to 65535').min(1).max(65_535),
      'expected an array of names or an object of port numbers',
    )
    .refine((ports) => Object.keys(ports).length > 0, 'expected at least one port')
    .refine(
      (ports) => new Set(Object.values(ports)).size === Object.keys(ports).length,
      'two ports have the same number',
    ),
});

const FOLDER = z
  .string()
  .regex(/^(\/(?!\.\.?(\/|$))[^/\0]+)+\/?$/, 'expected an absolute path other than /, without "." or ".."');
const CAPABILITY = z.enum(Object.keys(CLUSTER_CAPABILITIES), {
  error: ({ input }) => `${JSON.stringify(input)} is not a capability`,
});
const FIELDS = z.looseObject({
  links: z.enum(LINK_MODES, 'expected "packets" or "relays"').optional(),
  needs: z.array(CAPABILITY, 'expected an array').optional(),
  privateFolders: z.array(FOLDER, 'expected an array').optional(),
});

/**
 * Validates the fields that describe a system's network, and returns its ports. Throws FaultlineError `bad-plugin`
 * (usage).
 */
export function networkOf(draft: NetworkDraft): Pick<System, 'ports' | 'peerPorts' | 'portNumbers'> {
  assertShape('system', FIELDS, draft);
  const declaredPorts = draft.ports ?? ['client'];
  if (!isNames(declaredPorts)) assertShape('system', NUMBERED, draft);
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
