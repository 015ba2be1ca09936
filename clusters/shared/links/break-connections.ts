import type { Incoming, Outgoing, Peer } from '../helpers/agent-requests.js';
import { run } from '../helpers/run-tool.js';
import { interfacesOf } from './peers.js';

/** The TCP connections with a peer: all, or those with one of `ports` at the local (`sport`) or the remote end. */
export interface Connections {
  readonly peer: Peer;
  readonly ends: readonly ('sport' | 'dport')[] | 'all';
}

/**
 * Breaks this node's end of these connections, and returns the peer of each. Without the kernel option
 * INET_DIAG_DESTROY, ss skips them.
 */
export async function breakConnections(
  all: readonly Connections[],
  ports: readonly number[],
): Promise<readonly Peer[]> {
  const filters = all.flatMap(({ peer, ends }) =>
    interfacesOf(peer).flatMap(({ address }) => {
      if (ends === 'all') return [`dst ${address}`];
      return ends.flatMap((end) => ports.map((port) => `( dst ${address} and ${end} = :${port} )`));
    }),
  );
  if (filters.length === 0) return [];
  const broken = await run(['ss', '--kill', '--tcp', '--numeric', filters.join(' or ')]);
  const peers = all.map(({ peer }) => peer);
  return (broken.match(/\d+(\.\d+){3}/g) ?? []).flatMap((found) =>
    peers.filter((peer) => interfacesOf(peer).some(({ address }) => address === found)),
  );
}

/**
 * The connections that the resets among these links break. If both directions are reset, that is all of them, whether
 * or not their ports are known. Hosts, which have no MAC address here, may have connections that are not the system's.
 */
export function resetConnections(
  incoming: readonly Incoming[],
  outgoing: readonly Outgoing[],
  peers: readonly Peer[],
): readonly Connections[] {
  return peers.flatMap((peer): readonly Connections[] => {
    const ends = [
      ...(incoming.some(({ from, drop }) => from === peer.name && drop === 'reset') ? (['sport'] as const) : []),
      ...(outgoing.some(({ to, drop }) => to === peer.name && drop === 'reset') ? (['dport'] as const) : []),
    ];
    const isAll = ends.length === 2 && interfacesOf(peer).every(({ mac }) => mac !== undefined);
    return ends.length === 0 ? [] : [{ peer, ends: isAll ? 'all' : ends }];
  });
}
