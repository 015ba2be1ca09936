import { readlinkSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tryOr } from '../../shared/fallback.js';
import { connectionsIn, socketsOf, type Connection } from '../relay/connections.js';

/** Reads the TCP sockets of processes. Each network namespace is read only once. */
export class SocketSample {
  readonly #tables = new Map<string, Promise<readonly Connection[]>>();

  /** The connections of these processes, without those at a port that is listening. */
  async openedBy(pids: readonly number[]): Promise<readonly Connection[]> {
    const opened = await Promise.all(pids.map((pid) => this.#openedBy(pid)));
    return opened.flat();
  }

  async #openedBy(pid: number): Promise<readonly Connection[]> {
    const held = new Set(socketsOf(pid));
    const namespace = tryOr(() => readlinkSync(`/proc/${pid}/ns/net`), undefined);
    if (held.size === 0 || namespace === undefined) return [];
    const rows = await this.#tables.getOrInsertComputed(namespace, () => tablesOf(pid));
    const listening = new Set(rows.flatMap(({ listens, local }) => (listens ? local.port : [])));
    return rows.filter(({ inode, local }) => held.has(inode) && !listening.has(local.port));
  }
}

async function tablesOf(pid: number): Promise<readonly Connection[]> {
  const texts = ['tcp', 'tcp6'].map((table) => readFile(`/proc/${pid}/net/${table}`, 'utf8').catch(() => ''));
  return (await Promise.all(texts)).flatMap(connectionsIn);
}
