import { getServers } from 'node:dns';
import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import ipaddr from 'ipaddr.js';
import { execFileSync, spawnSync } from '../../../src/internal.js';

/** An IPv4 network: first address and length of the prefix. */
export interface Subnet {
  readonly base: ipaddr.IPv4;
  readonly prefix: number;
}

/** Parses a network such as `10.1.2.0/24`. Returns undefined for anything else. */
export function parseSubnet(text: string): Subnet | undefined {
  if (!ipaddr.IPv4.isValidCIDRFourPartDecimal(text)) return undefined;
  const [, prefix] = ipaddr.IPv4.parseCIDR(text);
  return { base: ipaddr.IPv4.networkAddressFromCIDR(text), prefix };
}

export function formatSubnet({ base, prefix }: Subnet): string {
  return `${base.toString()}/${prefix}`;
}

/** The address at an offset within a network. */
export function addressIn({ base }: Subnet, number: number): string {
  return addressAfter(base, number).toString();
}

export function overlap(a: Subnet, b: Subnet): boolean {
  return a.base.match(b.base, Math.min(a.prefix, b.prefix));
}

/** The local routes, except the default route. Empty if they cannot be read. */
function localRoutes(): readonly Subnet[] {
  try {
    if (process.platform === 'linux') return [...parseRoutes(readFileSync('/proc/net/route', 'utf8')), ...allTables()];
    return parseNetstat(execFileSync('netstat', ['-rn', '-f', 'inet'], { encoding: 'utf8', stdio: 'pipe' }));
  } catch {
    return [];
  }
}

/** /proc lists only the main table, but WireGuard and Tailscale keep their routes in others. */
function allTables(): readonly Subnet[] {
  return parseNetstat(spawnSync('ip', ['-4', 'route', 'show', 'table', 'all'], { encoding: 'utf8' }).stdout ?? '');
}

/** The routes in /proc/net/route. */
export function parseRoutes(text: string): readonly Subnet[] {
  return text
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const fields = line.split('\t');
      const [destination, mask] = [fields[1], fields[7]].map((hex) => littleEndian(hex ?? ''));
      const prefix = mask?.prefixLengthFromSubnetMask() ?? 0;
      return destination === undefined || isDefault(prefix) ? [] : [{ base: destination, prefix }];
    });
}

/**
 * The routes that netstat lists on macOS, which leaves out zeros at the end: `10.1/16`, `127`, `192.168.1`,
 * `192.168.1.5`. The lines of `ip route` begin in the same way.
 */
export function parseNetstat(text: string): readonly Subnet[] {
  return text.split('\n').flatMap((line) => {
    const [, address, prefix] = /^(\d+(?:\.\d+){0,3})(?:\/(\d+))?\s/.exec(line) ?? [];
    if (address === undefined) return [];
    const parts = address.split('.');
    const whole = [...parts, 0, 0, 0].slice(0, 4).join('.');
    const subnet = parseSubnet(`${whole}/${prefix ?? 8 * parts.length}`);
    return subnet === undefined || isDefault(subnet.prefix) ? [] : [subnet];
  });
}

/** Some tunnels override the default route with two /1 routes. */
function isDefault(prefix: number): boolean {
  return prefix < 2;
}

/** Where a run's network may lie, best first: a first address, and the number of /24 networks from there on. */
const RANGES = [
  ['10.200.0.0', 55 * 256],
  ['172.24.0.0', 8 * 256],
  ['192.168.128.0', 120],
  ['198.18.0.0', 2 * 256],
] as const;

/** Yields rarely used /24 networks for a run. `start` is any integer and determines the order within each range. */
export function* candidates(start: number): Generator<Subnet> {
  for (const [first, count] of RANGES) {
    const base = ipaddr.IPv4.parse(first);
    // A stride that is coprime to the count visits each network once.
    for (let i = 0; i < count; i++)
      yield { base: addressAfter(base, 256 * ((Math.abs(start) + i * 7919) % count)), prefix: 24 };
  }
}

/**
 * Yields the candidates that overlap nothing `taken`. Those that no route leads to come first. The rest hide a small
 * part of a wide route, such as a VPN's.
 */
export function* freeSubnets(start: number, taken: readonly Subnet[], routes: readonly Subnet[]): Generator<Subnet> {
  const avoids = (subnet: Subnet, others: readonly Subnet[]): boolean => !others.some((each) => overlap(each, subnet));
  const narrow = routes.filter(({ prefix }) => prefix > 16);
  for (const subnet of candidates(start)) if (avoids(subnet, taken) && avoids(subnet, routes)) yield subnet;
  for (const subnet of candidates(start))
    if (avoids(subnet, taken) && avoids(subnet, narrow) && !avoids(subnet, routes)) yield subnet;
}

function addressAfter(address: ipaddr.IPv4, distance: number): ipaddr.IPv4 {
  const bytes = Buffer.from(address.octets);
  bytes.writeUInt32BE(bytes.readUInt32BE() + distance);
  return new ipaddr.IPv4([...bytes]);
}

function littleEndian(hex: string): ipaddr.IPv4 | undefined {
  if (!/^[0-9A-Fa-f]{8}$/.test(hex)) return undefined;
  return new ipaddr.IPv4([...Buffer.from(hex, 'hex').reverse()]);
}

/** Networks reserved for documentation (RFC 5737) and benchmarks (RFC 2544), which are not used on the Internet. */
export const RESERVED = [
  '192.0.2.0/24',
  '198.51.100.0/24',
  '203.0.113.0/24',
  '198.18.0.0/24',
  '198.19.0.0/24',
] as const;

/** A reserved network that overlaps none of `taken`, so that its addresses lead nowhere. Undefined if there is none. */
export function unusedRange(taken: readonly Subnet[] = localNetworks()): Subnet | undefined {
  return RESERVED.flatMap((text) => parseSubnet(text) ?? []).find(
    (range) => !taken.some((other) => overlap(range, other)),
  );
}

/** The networks that this machine is attached to or has a route to, and its own and its name servers' addresses. */
export function localNetworks(): readonly Subnet[] {
  const attached = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  const hosts = [...attached.map(({ address }) => address), ...getServers()].map((address) => `${address}/32`);
  const texts = [...attached.map(({ cidr }) => cidr ?? ''), ...hosts];
  return [...texts.flatMap((text) => parseSubnet(text) ?? []), ...localRoutes()];
}
