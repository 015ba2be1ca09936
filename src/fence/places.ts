/** Addresses and paths, in the form in which the fences report them. */
import { lstatSync, realpathSync } from 'node:fs';
import { isIP, SocketAddress } from 'node:net';
import { networkInterfaces } from 'node:os';
import { isAbsolute, relative, sep } from 'node:path';

export interface Address {
  readonly kind: 'tcp' | 'udp';
  /** An IP address, as `plainAddress` writes it. */
  readonly host: string;
  readonly port: number;
  /** The host as the client has spelled it, if that is known. */
  readonly name?: string;
  /** The name of the executable that connects, unless that is this process. */
  readonly program?: string;
  /** False if a UDP socket is only being connected, which programs also do to learn a route. That is no breach. */
  readonly sends?: boolean;
}

/** Paths are absolute and free of links, and an abstract socket begins with `@`. */
export type Connection = Address | { readonly kind: 'socket'; readonly path: string };

/** A `file` would get other contents, permissions or another owner, or lose its name. It may be of any type. */
export type Place = Connection | { readonly kind: 'file'; readonly path: string };

const LOCAL_HOST = /^(localhost|.*\.localhost|127(\.\d+){3}|0\.0\.0\.0|\[?::1?\]?)$/i;
const MAPPED_IPV4 = /^::ffff:(?=\d+\.)/;
const ZONE = /%.*/;

export function isAddress(place: { readonly kind: string }): place is Address {
  return place.kind === 'tcp' || place.kind === 'udp';
}

/** Whether the attempt alone would bring nothing to its place. */
export function isProbe(place: Place): boolean {
  return isAddress(place) && place.sends === false;
}

/** The one spelling of an IP address. */
export function plainAddress(ip: string): string {
  if (isIP(ip) !== 6) return ip;
  return new SocketAddress({ address: ip.replace(ZONE, ''), family: 'ipv6' }).address.replace(MAPPED_IPV4, '');
}

/** Whether a host name or an address can only mean this machine. */
export function isLocalHost(host: string): boolean {
  return LOCAL_HOST.test(host);
}

export function isThisMachine(host: string): boolean {
  return (
    isLocalHost(host) || Object.values(networkInterfaces()).some((all) => all?.some((one) => one.address === host))
  );
}

export function realPathOf(path: string): string {
  try {
    return realpathSync(path);
  } catch {
    return path;
  }
}

/** Whether a path is this other one, or lies in that folder. */
export function isWithin(path: string, other: string): boolean {
  return `${path}${sep}`.startsWith(other.endsWith(sep) ? other : `${other}${sep}`);
}

/** Whether a file or a socket was made after faultline began. A file system without times of birth has no such file. */
export function isNew(path: string): boolean {
  return (lstatSync(path, { throwIfNoEntry: false })?.birthtimeMs ?? 0) >= performance.timeOrigin;
}

export function addressText(host: string, port: number | '*'): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** As a user would write it in `mayReach`, for code that runs in `folder`. */
export function nameOfPlace(place: Place, folder: string): string {
  if (isAddress(place)) {
    const { host, name = host === '127.0.0.1' || host === '::1' ? 'localhost' : host, port } = place;
    return addressText(name, port);
  }
  const { path } = place;
  const home = realPathOf(folder);
  return isAbsolute(path) && isWithin(path, home) ? relative(home, path) : path;
}
