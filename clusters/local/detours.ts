import { within, type Detour } from '../../src/index.js';
import { listProcesses, type ProcessInfo } from '../shared/programs/process-table.js';
import {
  connectionsIn,
  dialledByController,
  readLongTable,
  isLoopback,
  readTable,
  socketsOf,
  TABLES,
  wordsOf,
  type Place,
} from './connections.js';

/** What is to be known of a node whose connections are watched. */
export interface WatchedNode {
  readonly name: string;
  /** The process that was started on it; undefined: none runs. */
  readonly programId: number | undefined;
  /** The ports that it was given, by name. */
  readonly ports: ReadonlyMap<string, number>;
}

/** This many connections to one port, closed between two looks, suggest connections that are too short to be seen. */
const MANY_CLOSED = 5;
/** The tables are then read without a pause for this many milliseconds. */
const BURST_MS = 5000;
const MAX_BURSTS = 6;

/** Sees in the kernel's tables of connections which nodes are connected to each other past the relays. Needs Linux. */
export class Detours {
  readonly #nodes: readonly WatchedNode[];
  readonly #peerPorts: readonly string[];
  readonly #aliasHosts: ReadonlyMap<string, string>;
  readonly #found = new Map<string, Detour>();
  /** The closed connections to nodes that the tables still listed at the last look. */
  #closed: ReadonlyMap<string, number> | undefined;
  #bursts = 0;
  readonly #dialled = dialledByController();

  /** `aliasHosts`: by node, the address that leads to it by a proxy alone. */
  constructor(nodes: readonly WatchedNode[], peerPorts: readonly string[], aliasHosts: ReadonlyMap<string, string>) {
    this.#nodes = nodes;
    this.#peerPorts = peerPorts;
    this.#aliasHosts = aliasHosts;
  }

  /** Looks for connections past the relays, and returns all that were ever seen. */
  async look(): Promise<readonly Detour[]> {
    const processes = holdersOf(this.#nodes);
    let closed = await this.#sample(processes, readTable);
    if (this.#bursts < MAX_BURSTS && this.#areManyNew(closed)) {
      this.#bursts++;
      const deadline = within(BURST_MS);
      while (this.#found.size === 0 && !deadline.aborted) closed = await this.#sample(processes, readLongTable);
    }
    this.#closed = closed;
    return [...this.#found.values()];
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
    // Where both ends stand in the table, the connection stays on this machine. One of a short one may be missing.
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

  /** The node to which a place leads by a proxy alone. */
  #aliased(place: Place): WatchedNode | undefined {
    return this.#nodes.find(({ name }) => wordsOf(place) === `${this.#aliasHosts.get(name)}:${place.port}`);
  }

  #note(from: string, to: WatchedNode, place: Place, isHere: boolean): void {
    const address = wordsOf(place);
    const remedy = isHere
      ? this.#remedyFor(to, place.port)
      : `That address leads to ${to.name} by the proxy node.alias.proxy alone: let the program dial through it`;
    this.#found.set(`${from} ${address}`, { from, to: to.name, address, remedy });
  }

  /**
   * The tables, and who held each socket at any moment while the kernel made them: some connections are shorter than
   * that takes.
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
      `let it dial node.peer('${name}', '${port}') instead; if the nodes tell each other where they are,`,
      `let ${name} announce announcedBy(node, '${port}', run.cluster.nodes)`,
    ].join(' ');
    if (known === undefined) {
      return `Let ${name} listen there at node.listen('${port}'), a port among its peerPorts, and ${dial}`;
    }
    if (this.#peerPorts.includes(port)) return `L${dial.slice(1)}`;
    return `Say peerPorts: [${[...this.#peerPorts, port].map((each) => `'${each}'`).join(', ')}], and ${dial}`;
  }
}

function keyOf({ address, port }: Place): string {
  return `${address}:${port}`;
}

/** Whether who dials a place comes to a socket that listens. */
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
