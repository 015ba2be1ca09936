import type { Detour } from '../../../src/internal.js';
import type { Crossing } from './connection-log.js';

const REMEDY = 'No fault can act on a Unix socket. Have the nodes use TCP, at the addresses from node.peer';

/** The connections through Unix sockets, which neither relays nor network namespaces separate. */
export function unixDetours(crossings: readonly Crossing[]): readonly Detour[] {
  return crossings.flatMap(({ from, to, at }) =>
    'path' in at ? { from, to, address: `the Unix socket ${at.path}`, remedy: REMEDY } : [],
  );
}
