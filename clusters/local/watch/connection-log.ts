import { BlockList } from 'node:net';
import { networkInterfaces } from 'node:os';
import {
  connectionsIn,
  isLoopback,
  isWildcard,
  readTable,
  socketsOf,
  TABLES,
  wordsOf,
  type Connection,
  type Place,
} from '../relay/connections.js';
import type { Report, UnixAddress } from './messages.js';

/** A connection from one node to a socket of another, or an attempt at one. */
export interface Crossing {
  readonly from: string;
  readonly to: string;
  readonly at: UnixAddress | Place;
}

type SocketReport = Extract<Report, { readonly inode: string }>;
type AddressReport = Extract<Report, { readonly at: unknown }>;

/** How many sockets are remembered between two evaluations. Each destination is remembered regardless. */
const MAX_SOCKETS = 100_000;

/** Works out from the nodes' system calls which node has which address, and who has connected to it. */
export class ConnectionLog {
  /** The sockets that have an address but do not listen yet, by inode. The call may have failed. */
  readonly #bound = new Map<string, AddressReport>();
  /** The node behind each Unix socket, by its identity. */
  readonly #unixOwners = new Map<string, string>();
  /** The node behind each TCP listener, by port and then by address. */
  readonly #tcpOwners = new Map<number, Map<string, string>>();
  /** The connections since the last evaluation, by node and destination, each with its sockets. */
  readonly #dialled = new Map<string, { readonly report: AddressReport; readonly inodes: Set<string> }>();
  readonly #crossings = new Map<string, Crossing>();
  /** By node, the TCP ports to which it has ever connected. */
  readonly #dialledPorts = new Map<string, Set<number>>();
  #sockets = 0;
  #lookups: Promise<unknown> = Promise.resolve();

  add(report: SocketReport): void {
    if (report.kind === 'listen') this.#listen(report);
    else if (report.kind === 'bind') this.#bind(report);
    else this.#connect(report);
  }

  /** Whether any node was seen to open a TCP connection. */
  get hasDialled(): boolean {
    return this.#dialledPorts.size > 0;
  }

  /** Whether the calls so far account for a connection of a node. It may come from a listener that is gone. */
  explains(node: string, { local, remote }: Connection): boolean {
    if (this.#dialledPorts.get(node)?.has(remote.port) === true) return true;
    return this.#tcpOwners.has(local.port) || this.#dialledPorts.values().some((ports) => ports.has(local.port));
  }

  /** Forgets the connections that none of these processes still has. */
  forgetClosed(pids: readonly number[]): void {
    const open = new Set(pids.flatMap(socketsOf));
    for (const [key, { inodes }] of this.#dialled) if (inodes.isDisjointFrom(open)) this.#dialled.delete(key);
  }

  /** All so far, once for each node and destination. */
  async crossings(): Promise<readonly Crossing[]> {
    await this.#lookups;
    for (const [key, { report }] of this.#dialled) {
      const { node: from, at } = report;
      const to = 'identity' in at ? this.#unixOwners.get(at.identity) : this.#listenerAt(at);
      if (to !== undefined && to !== from) this.#crossings.set(key, { from, to, at });
    }
    this.#dialled.clear();
    this.#sockets = 0;
    return [...this.#crossings.values()];
  }

  #bind(report: AddressReport): void {
    const { node, inode, at } = report;
    // A datagram socket never listens.
    if ('identity' in at) this.#unixOwners.getOrInsert(at.identity, node);
    this.#bound.set(inode, report);
    if (this.#bound.size > MAX_SOCKETS) this.#bound.delete(this.#bound.keys().next().value ?? '');
  }

  #listen({ node, inode }: SocketReport): void {
    const at = this.#bound.get(inode)?.at;
    this.#bound.delete(inode);
    if (at !== undefined && 'identity' in at) this.#unixOwners.set(at.identity, node);
    else if (at !== undefined && at.port !== 0) this.#own(node, at);
    else this.#lookups = Promise.all([this.#lookups, this.#ownChosenPort(node, inode)]).then(() => undefined);
  }

  /** Only its tables say which port the kernel has chosen. The first reading may precede the call's end. */
  async #ownChosenPort(node: string, inode: string): Promise<void> {
    for (let attempt = 0; attempt < 3; attempt++) {
      const rows = (await Promise.all(TABLES.map(readTable))).flatMap(connectionsIn);
      const row = rows.find((each) => each.inode === inode);
      if (row !== undefined) return this.#own(node, row.local);
    }
  }

  #own(node: string, { address, port }: Place): void {
    this.#tcpOwners.getOrInsert(port, new Map()).set(isWildcard(address) ? '*' : address, node);
  }

  #connect(report: AddressReport): void {
    const { node, inode, at } = report;
    this.#bound.delete(inode);
    if ('port' in at) this.#dialledPorts.getOrInsert(node, new Set()).add(at.port);
    const key = `${node} ${'identity' in at ? at.identity : wordsOf(at)}`;
    const { inodes } = this.#dialled.getOrInsert(key, { report, inodes: new Set() });
    if (this.#sockets++ < MAX_SOCKETS) inodes.add(inode);
  }

  #listenerAt(place: Place): string | undefined {
    const owners = this.#tcpOwners.get(place.port);
    if (isWildcard(place.address)) return owners?.values().next().value;
    return owners?.get(place.address) ?? (isOfThisMachine(place) ? owners?.get('*') : undefined);
  }
}

function isOfThisMachine(place: Place): boolean {
  if (isLoopback(place)) return true;
  const own = new BlockList();
  for (const { address, family } of Object.values(networkInterfaces()).flatMap((each) => each ?? []))
    own.addAddress(address, family === 'IPv4' ? 'ipv4' : 'ipv6');
  const host = wordsOf(place).replace(/^\[|\]?:\d+$/g, '');
  return own.check(host, host.includes(':') ? 'ipv6' : 'ipv4');
}
