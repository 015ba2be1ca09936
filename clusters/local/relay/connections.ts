import { readdirSync, readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { tryOr } from '../../shared/fallback.js';
import { listProcesses } from '../../shared/programs/process-table.js';

/** One end of a local TCP connection, or a listening socket. See proc(5) for the table's format. */
export interface Connection {
  readonly local: Place;
  readonly remote: Place;
  readonly listens: boolean;
  /** Identifies the socket among its owner's open files. It is `0` if no process holds the socket. */
  readonly inode: string;
}

export interface Place {
  /** In hexadecimal, as in the table. IPv4-mapped IPv6 addresses are reduced to IPv4. */
  readonly address: string;
  readonly port: number;
}

const LISTEN = '0A';
/** ::ffff:0:0/96 as the table writes it, before the four bytes of an IPv4 address. */
const MAPPED = '0000000000000000FFFF0000';

/** The kernel's connection tables. Both are needed because a program may reach an IPv4 address from an IPv6 socket. */
export const TABLES = ['/proc/net/tcp', '/proc/net/tcp6'] as const;

/** These have the same format, with a row for each UDP socket. */
export const UDP_TABLES = ['/proc/net/udp', '/proc/net/udp6'] as const;

type Table = (typeof TABLES | typeof UDP_TABLES)[number];

/** The latest read of each table, and whether it is still queued behind the previous one. */
const readings = new Map<Table, { readonly text: Promise<string>; waits: boolean }>();

/**
 * Returns a snapshot of a table taken after this call, or an empty string if there is no such table. A read takes a few
 * milliseconds, so callers that arrive during one share the next.
 */
export function readTable(table: Table): Promise<string> {
  const last = readings.get(table);
  if (last?.waits === true) return last.text;
  const text = Promise.resolve(last?.text).then(() => {
    reading.waits = false;
    return readFile(table, 'utf8').catch(() => '');
  });
  const reading = { text, waits: true };
  readings.set(table, reading);
  return text;
}

export function connectionsIn(table: string): readonly Connection[] {
  return table
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [, local, remote, state = '', , , , , , inode] = line.trim().split(/\s+/);
      return local === undefined || remote === undefined || inode === undefined
        ? []
        : [{ local: placeOf(local), remote: placeOf(remote), listens: state === LISTEN, inode }];
    });
}

function placeOf(text: string): Place {
  const [address = '', port = ''] = text.split(':');
  return {
    address: address.startsWith(MAPPED) ? address.slice(MAPPED.length) : address,
    port: Number.parseInt(port, 16),
  };
}

/** Whether an address is in 127.0.0.0/8 or is ::1. */
export function isLoopback({ address }: Place): boolean {
  return /^(.{6}7F|0{24}01000000)$/.test(address);
}

/** Formats an address like `127.0.0.1:7001`. IPv6 addresses are in brackets and not abbreviated. */
export function wordsOf({ address, port }: Place): string {
  const words = (address.match(/.{8}/g) ?? []).map((word) => Buffer.from(word, 'hex').reverse());
  const [first] = words;
  if (words.length === 1 && first !== undefined) return `${[...first].join('.')}:${port}`;
  return `[${words
    .flatMap((word) => [word.readUInt16BE(0), word.readUInt16BE(2)])
    .map((part) => part.toString(16))
    .join(':')}]:${port}`;
}

/** The inodes of all sockets that a process holds. */
export function socketsOf(pid: number): readonly string[] {
  return tryOr(() => readdirSync(`/proc/${pid}/fd`), []).flatMap((fd) => {
    const target = tryOr(() => readlinkSync(`/proc/${pid}/fd/${fd}`), '');
    return /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? [];
  });
}

/** Whether the process behind a connection can be identified. Only Linux has the tables. */
export const canTellDiallers = process.platform === 'linux';

/** The source address that the node with this index may connect from. All of 127.0.0.0/8 is loopback. */
export function sourceOf(index: number): string {
  return `127.0.${1 + (index >> 8)}.${index & 255}`;
}

/** Process groups, each with the name of its node. */
export type Groups = ReadonlyMap<number, string>;

/**
 * Finds the node that opened an accepted loopback connection. Searches `groups` first, then `others`, which are slower
 * to list. The other end is a row in the kernel's connection table, and its inode is among the owner's open files
 * (proc(5)). This takes a few milliseconds, or more with many connections. Returns undefined if the owner has closed
 * the socket or is in none of the groups.
 */
export async function diallerOf(socket: Socket, groups: Groups, others: () => Groups): Promise<string | undefined> {
  const inode = await inodeOfOtherEnd(socket);
  if (inode === undefined) return undefined;
  const holds = (pid: number): boolean => socketsOf(pid).includes(inode);
  // Try group leaders first. They are the usual owners, and finding other members means scanning every process.
  const first = [...groups].find(([pid]) => holds(pid));
  return first?.[1] ?? nameAmong(groups, holds) ?? nameAmong(others(), holds);
}

function nameAmong(groups: Groups, holds: (pid: number) => boolean): string | undefined {
  const holder = listProcesses().find(({ pid, pgid }) => groups.has(pgid) && holds(pid));
  return holder === undefined ? undefined : groups.get(holder.pgid);
}

async function inodeOfOtherEnd({ remotePort = 0, localPort = 0 }: Socket): Promise<string | undefined> {
  for (const table of TABLES) {
    const inode = inodeIn(await readTable(table), remotePort, localPort);
    if (inode !== undefined) return inode;
  }
  return undefined;
}

/**
 * Finds the inode of a connection between two ports of 127.0.0.1 in the text of /proc/net/tcp. Returns undefined if it
 * is not listed or no process holds it.
 */
export function inodeIn(table: string, from: number, to: number): string | undefined {
  const at = table.indexOf(`${loopback(from)} ${loopback(to)} `);
  const at6 = at >= 0 ? at : table.indexOf(`${loopback(from)} ${MAPPED}${loopback(to)} `);
  if (at6 < 0) return undefined;
  // After the two addresses: state, queues, timer, retransmits, user, time-out, inode.
  const inode = table
    .slice(at6, at6 + 250)
    .split('\n', 1)[0]
    ?.trim()
    .split(/\s+/)[8];
  return inode === '0' ? undefined : inode;
}

function loopback(port: number): string {
  return `0100007F:${port.toString(16).toUpperCase().padStart(4, '0')}`;
}

/** Whether a listener at this address accepts connections to all addresses. */
export function isWildcard(address: string): boolean {
  return /^0+$/.test(address);
}
