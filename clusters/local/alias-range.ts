import { networkInterfaces } from 'node:os';
import { overlap, localRoutes, parseSubnet, type Subnet } from '../shared/links/subnet.js';

/** Networks that nobody on the Internet has: for documentation (RFC 5737), and for benchmarks (RFC 2544). */
export const RESERVED = [
  '192.0.2.0/24',
  '198.51.100.0/24',
  '203.0.113.0/24',
  '198.18.0.0/24',
  '198.19.0.0/24',
] as const;

/**
 * One of them that does not overlap the networks given: nobody is to be met at its addresses. Undefined if there is
 * none.
 */
export function unusedRange(taken: readonly Subnet[] = localNetworks()): Subnet | undefined {
  return RESERVED.flatMap((text) => parseSubnet(text) ?? []).find(
    (range) => !taken.some((other) => overlap(range, other)),
  );
}

/** Those that this machine is in, or has a route to. */
function localNetworks(): readonly Subnet[] {
  const attached = Object.values(networkInterfaces()).flatMap((addresses) =>
    (addresses ?? []).flatMap(({ cidr }) => parseSubnet(cidr ?? '') ?? []),
  );
  return [...attached, ...localRoutes()];
}
