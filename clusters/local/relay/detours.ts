import { within, type Detour } from '../../../src/index.js';
import { unstretched } from '../../../src/internal.js';
import { listProcesses, type ProcessInfo } from '../../shared/programs/process-table.js';
import {
  connectionsIn,
  dialledByController,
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
export interface WatchedNode {
  readonly name: string;
  /** The PID of its program, or undefined if none is running. */
  readonly programId: number | undefined;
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
  /** The closed connections to nodes that were still listed at the last check. */
  #closed: ReadonlyMap<string, number> | undefined;
  #bursts = 0;
  readonly #dialled = dialledByController();

  /** `aliasHosts` maps each node to its alias address, which is reachable only through a proxy. */
  constructor(nodes: readonly WatchedNode[], peerPorts: readonly string[], aliasHosts: ReadonlyMap<string, string>) {
    this.#nodes = nodes;
    this.#peerPorts = peerPorts;
    this.#aliasHosts = aliasHosts;
  }

  /** Checks for connections that bypass the relays, and returns all that were seen so far. */
  async look(): Promise<readonly Detour[]> {
    const processes = holdersOf(this.#nodes);
    let closed = await this.#sample(processes, readTable);
    if (this.#bursts < MAX_BURSTS && this.#areManyNew(closed)) {
      this.#bursts++;
      const deadline = within(unstretched(BURST_MS));
      while (this.#found.size === 0 && !deadline.aborted) closed = await this.#sample(processes, readLongTable);
    }
    this.#closed = closed;
    await this.#noteDatagrams(processes);
    return [...this.#found.values()];
  }

  /** Relays carry no UDP, and no table says who sends it. So nodes that listen for it may reach each other unseen. */
  async #noteDatagrams(processes: ReadonlyMap<number, string>): Promise<void> {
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

  #areManyNew(closed: ReadonlyMap<string, number>): boolean {
    const counts = new Map<number, number>();
    for (const [key, port] of closed)
      if (this.#closed?.has(key) === false) counts.set(port, (counts.get(port) ?? 0) + 1);
    return Math.max(...counts.values()) >= MANY_CLOSED;
  }

  /**
   * Reads the tables once and notes the detours in them. Returns the closed connections to nodes, each with the node's
   * port: the kernel lists them for a minute, but no longer knows which process made them. Those of relays and clients
   * in this process are left out.
   */
  async #sample(processes: ReadonlyMap<number, string>, read: typeof readTable): Promise<ReadonlyMap<string, number>> {
    const { text, holders } = await this.#tables(processes, read);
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
      if (to === undefined || to.name === from) continue;
      this.#note(from, to, remote, isHere);
    }
    const ports = new Set(listeners.map(({ at }) => at.port));
    return new Map(
      all.flatMap(({ inode, local, remote }) => {
        const [from, to] = ports.has(local.port) ? [remote.port, local.port] : [local.port, remote.port];
        const key = `${from}>${to}`;
        return inode === '0' && ports.has(to) && !this.#dialled.has(key) ? [[key, to] as const] : [];
      }),
    );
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

  /**
   * Reads the tables and keeps polling the sockets' owners meanwhile, because some connections are shorter than a read.
   */
  async #tables(
    processes: ReadonlyMap<number, string>,
    read: typeof readTable,
  ): Promise<{ readonly text: readonly string[]; readonly holders: ReadonlyMap<string, string> }> {
    const holders = new Map<string, string>();
    let text: readonly string[] | undefined;
    const made = Promise.all(TABLES.map(read)).then((texts) => (text = texts));
    while (text === undefined) {
      for (const [pid, holder] of processes) for (const inode of socketsOf(pid)) holders.set(inode, holder);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return { text: await made, holders };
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

function keyOf({ address, port }: Place): string {
  return `${address}:${port}`;
}

/** Whether a connection to this address reaches the socket listening at `at`. */
function leadsTo({ address, port }: Place, at: Place): boolean {
  return port === at.port && (address === at.address || /^0+$/.test(at.address));
}

/** The processes of the nodes' programs, each with the name of its node. */
function holdersOf(nodes: readonly WatchedNode[]): ReadonlyMap<number, string> {
  const programs = new Map(
    nodes.flatMap(({ name, programId }) => (programId === undefined ? [] : [[programId, name] as const])),
  );
  const processes = new Map(listProcesses().map((info) => [info.pid, info]));
  const holderOf = (info: ProcessInfo | undefined): string | undefined => {
    if (info === undefined) return undefined;
    return (
      programs.get(info.pid) ??
      programs.get(info.session) ??
      (info.pid === process.pid ? undefined : holderOf(processes.get(info.parent)))
    );
  };
  return new Map(
    [...processes.values()].flatMap((info) => {
      const holder = holderOf(info);
      return holder === undefined ? [] : [[info.pid, holder] as const];
    }),
  );
}
