import type { Socket } from 'node:net';
import { listProcesses } from '../shared/programs/process-table.js';
import { MAPPED, readTable, socketsOf, TABLES } from './connections.js';

/** Whether this machine can say who dials: only Linux has these tables. */
export const canTellDiallers = process.platform === 'linux';

/**
 * The address of its own from which a node's program may dial, by the node's index: all of 127.0.0.0/8 is this machine.
 */
export function sourceOf(index: number): string {
  return `127.0.${1 + (index >> 8)}.${index & 255}`;
}

/** Process groups, each with the name of its node. */
export type Groups = ReadonlyMap<number, string>;

/**
 * Who dialled a connection that was accepted on loopback, among some process groups, or else among others that take
 * longer to be found. The kernel knows: the other end is a row of its table of connections, whose inode is among the
 * open
 * files of the process that holds it (proc(5)). That takes some milliseconds, more on a machine with many connections.
 * Undefined if that has closed it already, or is none of these.
 */
export async function diallerOf(socket: Socket, groups: Groups, others: () => Groups): Promise<string | undefined> {
  const inode = await inodeOfOtherEnd(socket);
  if (inode === undefined) return undefined;
  const holds = (pid: number): boolean => socketsOf(pid).includes(inode);
  // Most often it is the first process of a group: to find the rest takes a look at every process of the machine.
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
 * The inode of the connection from one port of 127.0.0.1 to another in a table as /proc/net/tcp has it; undefined if it
 * is not there, or nobody holds it any more.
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
