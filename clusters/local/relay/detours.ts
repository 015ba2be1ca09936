import { within, type Detour } from '../../../src/index.js';
import { unstretched } from '../../../src/internal.js';
import { holdersDuring, processesOf, type NodeProcesses, type RunningNode } from '../socket-holders.js';
import { UnixDetours } from '../unix-detours.js';
import { ClosedConnections, type NodePort } from './closed-connections.js';
import {
  connectionsIn,
  readLongTable,
  isLoopback,
  readTable,
  socketsOf,
  TABLES,
  UDP_TABLES,
  wordsOf,
  type Place,
} from './connections.js';
import { outgoingRange } from './ports.js';

const PACKETS = "--links packets, which cuts every connection; needs: ['addresses'] in the adapter selects it";

/** A node whose connections are watched. */
export interface WatchedNode extends RunningNode {
  /** Its ports by name. */
  readonly ports: ReadonlyMap<string, number>;
}

/** If this many connections to one port close between two checks, they may be too short to observe. */
const MANY_CLOSED = 5;
/** The tables are then read without a pause for this many milliseconds. */
const BURST_MS = 5000;
const MAX_BURSTS = 6;

/** Finds connections between nodes that bypass the relays, using the kernel's connection tables. Requires Linux. */
export class Detours {
  readonly #nodes: readonly WatchedNode[];
  readonly #peerPorts: readonly string[];
  readonly #aliasHosts: ReadonlyMap<string, string>;
  readonly #found = new Map<string, Detour>();
  readonly #closed: ClosedConnections;
  readonly #unix: UnixDetours;
  #hasLooked = false;
  #bursts = 0;

  /** `aliasHosts` maps each node to its alias address, which is reachable only through a proxy. */
  constructor(nodes: readonly WatchedNode[], peerPorts: readonly string[], aliasHosts: ReadonlyMap<string, string>) {
    this.#nodes = nodes;
    this.#peerPorts = peerPorts;
    this.#aliasHosts = aliasHosts;
    this.#closed = new ClosedConnections(portsOf(nodes, peerPorts));
    this.#unix = new UnixDetours(nodes);
  }

  /** Checks for connections that bypass the relays, and returns all that were seen so far. */
  async look(): Promise<readonly Detour[]> {
    const processes = processesOf(this.#nodes);
    const suspected = this.#closed.suspects.length;
    this.#closed.beforeTable(processes);
    const closed = await this.#sample(processes, readTable);
    this.#closed.account(closed, processes);
    const areMany = Map.groupBy(closed, (port) => port)
      .values()
      .some(({ length }) => length >= MANY_CLOSED);
    const { suspects } = this.#closed;
    const isDoubtful = suspects.length > 0 || (areMany && this.#hasLooked);
    // Before a port is reported, its own node gets a chance to be seen connecting to it.
    if (suspects.length > suspected || (isDoubtful && this.#bursts < MAX_BURSTS)) {
      this.#bursts++;
      const deadline = within(unstretched(BURST_MS));
      while (this.#found.size === 0 && !deadline.aborted) await this.#sample(processes, readLongTable);
    }
    this.#hasLooked = true;
    await this.#noteDatagrams(processes);
    const found = [...this.#found.values(), ...(await this.#unix.look(processes))];
    // This check may have run commands itself.
    if (this.#closed.isClouded) {
      this.#closed.beforeTable(processes);
      await this.#sample(processes, readTable);
    }
    return found.length > 0 ? found : this.#closed.suspects.flatMap((port) => this.#untraced(port));
  }

  /** Relays carry no UDP, and no table says who sends it. So nodes that listen for it may reach each other unseen. */
  async #noteDatagrams(processes: NodeProcesses): Promise<void> {
    const [lowest, highest] = outgoingRange();
    const sockets = (await Promise.all(UDP_TABLES.map(readTable))).flatMap(connectionsIn);
    const listeners = sockets.filter(({ local: { port } }) => port < lowest || port > highest);
    if (listeners.length < 2) return;
    const places = new Map(
      [...processes].flatMap(([pid, node]) => {
        const held = new Set(socketsOf(pid));
        return listeners.flatMap(({ inode, local }) => (held.has(inode) ? [[node, wordsOf(local)] as const] : []));
      }),
    );
    const [first, second] = places;
    if (first === undefined || second === undefined) return;
    this.#found.set('udp', {
      from: first[0],
      to: second[0],
      address: second[1],
      isUdp: true,
      remedy: `Use ${PACKETS}`,
    });
  }

  /** Reads the tables once and notes the detours in them. Returns the result of `ClosedConnections.newIn`. */
  async #sample(processes: NodeProcesses, read: typeof readTable): Promise<readonly number[]> {
    const reading = Promise.all(TABLES.map(read));
    const holders = await holdersDuring(reading, processes);
    const text = await reading;
    const all = text.flatMap(connectionsIn);
    const nodeOf = (inode: string): WatchedNode | undefined =>
      this.#nodes.find(({ name }) => name === holders.get(inode));
    const listeners = all.flatMap(({ listens, inode, local }) => {
      const node = listens ? nodeOf(inode) : undefined;
      return node === undefined ? [] : [{ node, at: local }];
    });
    // A connection is local if both ends are listed. For a short connection, one end may be missing.
    const ends = new Set(all.map(({ local, remote }) => `${keyOf(local)} ${keyOf(remote)}`));
    for (const { local, remote, inode } of all) {
      const from = holders.get(inode);
      if (from === undefined) continue;
      const isHere = isLoopback(remote) || ends.has(`${keyOf(remote)} ${keyOf(local)}`);
      const to = isHere ? listeners.find(({ at }) => leadsTo(remote, at))?.node : this.#aliased(remote);
      if (to?.name === from) this.#closed.noteOwnConnection(remote.port);
      else if (to !== undefined) this.#note(from, to, remote, isHere);
    }
    return this.#closed.newIn(all, new Set(listeners.map(({ at }) => at.port)));
  }

  /** The connections to a port that were all too brief to show who made them. */
  #untraced(port: number): readonly Detour[] {
    const to = this.#nodes.find(({ ports }) => ports.values().some((each) => each === port));
    if (to === undefined) return [];
    const remedy = `${this.#remedyFor(to, port)}. Or use ${PACKETS}`;
    return [{ from: to.name, to: to.name, address: `127.0.0.1:${port}`, isUntraced: true, remedy }];
  }

  /** The node that has this alias address. */
  #aliased(place: Place): WatchedNode | undefined {
    return this.#nodes.find(({ name }) => wordsOf(place) === `${this.#aliasHosts.get(name)}:${place.port}`);
  }

  #note(from: string, to: WatchedNode, place: Place, isHere: boolean): void {
    const address = wordsOf(place);
    const remedy = isHere
      ? this.#remedyFor(to, place.port)
      : `That address reaches ${to.name} only through node.alias.proxy. Configure the program to use that proxy`;
    this.#found.set(`${from} ${address}`, { from, to: to.name, address, remedy: `${remedy}. Or use ${PACKETS}` });
  }

  #remedyFor({ name, ports }: WatchedNode, number: number): string {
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

/** Clients use the first port of a node, and perhaps any other that is not a peer port. */
function portsOf(nodes: readonly WatchedNode[], peerPorts: readonly string[]): ReadonlyMap<number, NodePort> {
  return new Map(
    nodes.flatMap(({ name: node, ports }) =>
      [...ports].map(([name, port], i) => {
        const isForPeers = i > 0 && name !== 'client' && peerPorts.includes(name);
        return [port, { node, isForPeers }] as const;
      }),
    ),
  );
}

function keyOf({ address, port }: Place): string {
  return `${address}:${port}`;
}

/** Whether a connection to this address reaches the socket listening at `at`. */
function leadsTo({ address, port }: Place, at: Place): boolean {
  return port === at.port && (address === at.address || /^0+$/.test(at.address));
}
