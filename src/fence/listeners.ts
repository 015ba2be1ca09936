/** Finds out from the kernel's tables whose server a connection on this machine would reach. See proc(5). */
import type { Socket } from 'node:dgram';
import { subscribe } from 'node:diagnostics_channel';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import type { Server } from 'node:net';
import { isAddress, isNew, plainAddress, type Address, type Connection } from './places.js';

export type Owner = 'run' | 'user' | 'nobody';

/** A connection to one of these goes to the loopback address. */
const LOOPBACK_OF: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };
/** The address, the port and the inode of a socket that listens. */
const LISTENING_ROW = {
  tcp: /^ *\d+: (\w+):(\w+) \S+ 0A(?: +\S+){5} +(\d+)/gm,
  udp: /^ *\d+: (\w+):(\w+)(?: +\S+){7} +(\d+)/gm,
};

/** The sockets that fenced programs have opened. A daemon among them is no descendant of this process. */
export const fencedListeners = new Set<string>();
/** Each adds those that another thread has learned of. */
export const listenerSources = new Set<() => void>();
/** The servers of this thread. Without the tables, they are all that is known. */
const ownServers = new Set<Server | Socket>();

export function watchOwnServers(): void {
  subscribe('tracing:net.server.listen:asyncEnd', (message) => {
    const { server } = message as { readonly server: Server };
    ownServers.add(server.once('close', () => ownServers.delete(server)));
  });
  subscribe('udp.socket', (message) => {
    const { socket } = message as { readonly socket: Socket };
    socket.once('listening', () => ownServers.add(socket)).once('close', () => ownServers.delete(socket));
  });
}

/** A server belongs to the run if this process, or any that it has started, holds its socket. */
export function ownerOf(connection: Connection): Owner {
  if (connection.kind === 'socket' && !connection.path.startsWith('@')) return ownerOfFile(connection.path);
  if (process.platform !== 'linux') return isAddress(connection) && isOwnServer(connection) ? 'run' : 'user';
  const inodes = isAddress(connection) ? listenersAt(connection) : abstractSocketsAt(connection.path);
  if (inodes.length === 0) return 'nobody';
  // A socket is reported before it listens, so one that is in the tables is known after this.
  for (const update of listenerSources) update();
  if (inodes.some((inode) => fencedListeners.has(inode))) return 'run';
  const links = inodes.map((inode) => `socket:[${inode}]`);
  return family().some((pid) => openFilesOf(pid).some((file) => links.includes(file))) ? 'run' : 'user';
}

function ownerOfFile(path: string): Owner {
  if (!existsSync(path)) return 'nobody';
  return isNew(path) ? 'run' : 'user';
}

function isOwnServer({ port }: Address): boolean {
  const addresses = ownServers.values().map((server) => server.address());
  return addresses.some((address) => typeof address === 'object' && address?.port === port);
}

function listenersAt({ kind, host, port }: Address): readonly string[] {
  const rows = (textOf(`/proc/net/${kind}`) + textOf(`/proc/net/${kind}6`)).matchAll(LISTENING_ROW[kind]);
  const listeners = [...rows].filter(([, , digits = '']) => Number.parseInt(digits, 16) === port);
  const at = (address: string): readonly string[] =>
    listeners.flatMap(([, digits = '', , inode = '']) => (hostIn(digits) === address ? inode : []));
  // The kernel prefers the most specific listener.
  const addresses = [LOOPBACK_OF[host] ?? host, ...(host.includes(':') ? [] : ['0.0.0.0']), '::'];
  return addresses.map(at).find((inodes) => inodes.length > 0) ?? [];
}

function hostIn(digits: string): string {
  const bytes = Buffer.from(digits, 'hex').swap32();
  return bytes.length === 4 ? bytes.join('.') : plainAddress(bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:'));
}

/** The table shows the zero bytes that may pad a name as `@`. */
function abstractSocketsAt(name: string): readonly string[] {
  const rows = textOf('/proc/net/unix').split('\n');
  const columns = rows.map((row) => row.split(/ +/));
  return columns.flatMap((row) => (row.slice(7).join(' ').replace(/@+$/, '') === name ? (row[6] ?? []) : []));
}

/** This process, and then its descendants. */
function* family(): Generator<string> {
  const members = [String(process.pid)];
  yield* members;
  const processes = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  const children = Map.groupBy(processes, (pid) => /.*\) \S+ (\d+)/s.exec(textOf(`/proc/${pid}/stat`))?.[1]);
  for (const member of members) members.push(...(children.get(member) ?? []));
  yield* members.slice(1);
}

function openFilesOf(pid: string): readonly string[] {
  const descriptors = unlessGone(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  return descriptors.flatMap((fd) => unlessGone(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? []);
}

function textOf(path: string): string {
  return unlessGone(() => readFileSync(path, 'latin1')) ?? '';
}

function unlessGone<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
