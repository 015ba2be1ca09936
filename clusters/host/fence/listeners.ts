/** Finds out from the kernel's tables whose server a connection on this machine would reach. */
import { plainAddress } from '../../../src/internal.js';
import { connectionsIn, readTable, socketsOf, TABLES, wordsOf, type Place } from '../../local/relay/connections.js';
import { readOrEmpty } from '../../shared/fallback.js';
import { isNew, type Connection } from './places.js';

/** A connection to one of these goes to the loopback address. */
const LOOPBACK_OF: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** `ours` gives the processes of the run. */
export async function ownerOf(connection: Connection, ours: () => readonly number[]) {
  if (connection.kind === 'socket' && !connection.path.startsWith('@')) return isNew(connection.path) ? 'run' : 'user';
  const inodes = connection.kind === 'tcp' ? await listenersAt(connection) : abstractSocketsAt(connection.path);
  if (inodes.length === 0) return 'nobody';
  const held = ours().flatMap(socketsOf);
  return inodes.some((inode) => held.includes(inode)) ? 'run' : 'user';
}

async function listenersAt({ host, port }: { readonly host: string; readonly port: number }): Promise<string[]> {
  const tables = await Promise.all(TABLES.map(readTable));
  const listeners = tables.flatMap(connectionsIn).filter(({ listens, local }) => listens && local.port === port);
  const at = (address: string): string[] =>
    listeners.filter(({ local }) => hostOf(local) === address).map(({ inode }) => inode);
  // The kernel prefers the most specific listener.
  const addresses = [LOOPBACK_OF[host] ?? host, ...(host.includes(':') ? [] : ['0.0.0.0']), '::'];
  return addresses.map(at).find((inodes) => inodes.length > 0) ?? [];
}

function hostOf(place: Place): string {
  return plainAddress(wordsOf(place).replace(/^\[|\]?:\d+$/g, ''));
}

/** The table shows the zero bytes that may pad a name as `@`. */
function abstractSocketsAt(name: string): string[] {
  const rows = readOrEmpty('/proc/net/unix').split('\n');
  const columns = rows.map((row) => row.split(/ +/));
  return columns.flatMap((row) => (row.slice(7).join(' ').replace(/@+$/, '') === name ? (row[6] ?? []) : []));
}
