import type { Detour } from '../../../src/internal.js';
import { unixDetours } from '../watch/unix-detours.js';
import type { ConnectionWatch } from '../watch/watch.js';
import {
  connectionsIn,
  isLoopback,
  isWildcard,
  readTable,
  socketsOf,
  TABLES,
  UDP_TABLES,
  wordsOf,
  type Place,
} from './connections.js';
import { outgoingRange } from './ports.js';

const PACKETS = "--links packets, which cuts every connection; needs: ['addresses'] in the adapter selects it";

/** A node whose connections are checked. */
export interface CheckedNode {
  readonly name: string;
  /** Its ports by name. */
  readonly ports: ReadonlyMap<string, number>;
  /** The PIDs of all processes of its program. */
  processIds(): readonly number[];
}

/** The node that holds each socket, by inode. */
type Holders = ReadonlyMap<string, CheckedNode>;

/** Finds connections between nodes that bypass the relays. Requires Linux. */
export class Detours {
  readonly #nodes: readonly CheckedNode[];
  readonly #peerPorts: readonly string[];
  readonly #aliasHosts: ReadonlyMap<string, string>;
  readonly #watch: ConnectionWatch;
  readonly #found = new Map<string, Detour>();

  /** `aliasHosts` maps each node to its alias address, which is reachable only through a proxy. */
  constructor(
    nodes: readonly CheckedNode[],
    peerPorts: readonly string[],
    aliasHosts: ReadonlyMap<string, string>,
    watch: ConnectionWatch,
  ) {
    this.#nodes = nodes;
    this.#peerPorts = peerPorts;
    this.#aliasHosts = aliasHosts;
    this.#watch = watch;
  }

  /** Checks for connections that bypass the relays, and returns all that were seen so far. */
  async look(): Promise<readonly Detour[]> {
    const crossings = await this.#watch.crossings();
    for (const { from, to, at } of crossings) {
      const node = this.#nodes.find(({ name }) => name === to);
      if (node !== undefined && 'port' in at) this.#note(from, node, at, true);
    }
    const sockets = this.#nodes.flatMap((node) =>
      node
        .processIds()
        .flatMap(socketsOf)
        .map((inode) => [inode, node] as const),
    );
    const holders = new Map(sockets);
    await this.#noteOpenConnections(holders);
    await this.#noteDatagrams(holders);
    return [...this.#found.values(), ...unixDetours(crossings)];
  }

  /** The kernel's tables also have the connections that the watch cannot see, such as those of io_uring. */
  async #noteOpenConnections(holders: Holders): Promise<void> {
    const all = (await Promise.all(TABLES.map(readTable))).flatMap(connectionsIn);
    const listeners = all.filter(({ listens, inode }) => listens && holders.has(inode));
    // A connection is local if both ends are listed. For a short connection, one end may be missing.
    const ends = new Set(all.map(({ local, remote }) => `${keyOf(local)} ${keyOf(remote)}`));
    for (const { local, remote, inode } of all) {
      const from = holders.get(inode);
      if (from === undefined) continue;
      const isHere = isLoopback(remote) || ends.has(`${keyOf(remote)} ${keyOf(local)}`);
      const listener = listeners.find((each) => leadsTo(remote, each.local));
      const to = isHere ? holders.get(listener?.inode ?? '') : this.#aliased(remote);
      if (to !== undefined && to !== from) this.#note(from.name, to, remote, isHere);
    }
  }

  /** Relays carry no UDP, and no table says who sends it. So nodes that listen for it may reach each other unseen. */
  async #noteDatagrams(holders: Holders): Promise<void> {
    const [lowest, highest] = outgoingRange();
    const sockets = (await Promise.all(UDP_TABLES.map(readTable))).flatMap(connectionsIn);
    const listeners = sockets.filter(({ local: { port } }) => port < lowest || port > highest);
    const [first, second] = new Map(
      listeners.flatMap(({ inode, local }) => {
        const node = holders.get(inode);
        return node === undefined ? [] : [[node.name, wordsOf(local)] as const];
      }),
    );
    if (first === undefined || second === undefined) return;
    this.#found.set('udp', {
      from: first[0],
      to: second[0],
      address: second[1],
      isUdp: true,
      remedy: `Use ${PACKETS}`,
    });
  }

  /** The node that has this alias address. */
  #aliased(place: Place): CheckedNode | undefined {
    return this.#nodes.find(({ name }) => wordsOf(place) === `${this.#aliasHosts.get(name)}:${place.port}`);
  }

  #note(from: string, to: CheckedNode, place: Place, isHere: boolean): void {
    const address = wordsOf(place);
    const remedy = isHere
      ? this.#remedyFor(to, place.port)
      : `That address reaches ${to.name} only through node.alias.proxy. Configure the program to use that proxy`;
    this.#found.set(`${from} ${address}`, { from, to: to.name, address, remedy: `${remedy}. Or use ${PACKETS}` });
  }

  #remedyFor({ name, ports }: CheckedNode, number: number): string {
    const known = [...ports].find(([, each]) => each === number)?.[0];
    const port = known ?? 'peer';
    const dial = [
      `connect to node.peer('${name}', '${port}') instead; if the nodes exchange their addresses,`,
      `have ${name} announce announcedBy(node, '${port}', run.cluster.nodes)`,
    ].join(' ');
    if (known === undefined) {
      return `Have ${name} listen on node.listen('${port}'), list that port in peerPorts, and ${dial}`;
    }
    if (this.#peerPorts.includes(port)) return `C${dial.slice(1)}`;
    return `Set peerPorts: [${[...this.#peerPorts, port].map((each) => `'${each}'`).join(', ')}], and ${dial}`;
  }
}

function keyOf({ address, port }: Place): string {
  return `${address}:${port}`;
}

/** Whether a connection to this address reaches the socket listening at `at`. */
function leadsTo({ address, port }: Place, at: Place): boolean {
  return port === at.port && (address === at.address || isWildcard(at.address));
}
