import type { Peer } from '../helpers/agent-requests.js';

/** Every interface through which a peer can be reached. */
export function interfacesOf(peer: Peer): readonly Pick<Peer, 'address' | 'mac'>[] {
  return peer.interfaces ?? [peer];
}

/** The IPv4 addresses of the peer with this name. */
export function addressesOf(peers: readonly Peer[], name: string): readonly string[] {
  return peers.flatMap((peer) => (peer.name === name ? interfacesOf(peer) : [])).map(({ address }) => address);
}

/** The address of `to` in a network that `from` is also in. Undefined if they share none. */
export function addressBetween(from: Peer, to: Peer): string | undefined {
  if (to.interfaces === undefined) return to.address;
  return to.interfaces.find(({ network }) => from.interfaces?.some((local) => local.network === network))?.address;
}
