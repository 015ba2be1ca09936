import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { within, type Detour } from '../../src/index.js';
import { unstretched } from '../../src/internal.js';
import { readOrEmpty } from '../shared/fallback.js';
import { toolPath } from './namespaces/shell.js';
import { socketsOf } from './relay/connections.js';
import { holdersDuring, processesOf, type NodeProcesses, type RunningNode } from './socket-holders.js';

const REMEDY = 'No fault can act on a Unix socket. Have the nodes use TCP, at the addresses from node.peer';

/** How often a check looks for brief connections, a millisecond apart. */
const GLANCES = 50;
/** If there are any, the sockets are listed without a pause for this many milliseconds. */
const BURST_MS = 3000;
const MAX_BURSTS = 3;

/** A row of /proc/net/unix whose socket has a name. The groups are its inode and that name. */
const NAMED_ROW = /^\S+: (?:\S+ ){5} *(\d+) (.+)/gm;
/** A row of `ss`. The groups are the socket's name or `*`, its inode, and the inode of its peer. */
const LISTED_ROW = /^\S+ +\S+ +\d+ +\d+ +(.+?) +(-?\d+) +.+? +(-?\d+) *$/gm;

interface UnixSocket {
  readonly name: string | undefined;
  readonly inode: string;
  readonly peer: string;
}

/** Finds connections between nodes through Unix sockets, which network namespaces do not separate. Requires `ss`. */
export class UnixDetours {
  readonly #nodes: readonly RunningNode[];
  readonly #networks: readonly number[];
  readonly #found = new Map<string, Detour>();
  #bursts = 0;

  /** `networks` has a process in each network namespace of the nodes. */
  constructor(nodes: readonly RunningNode[], networks: readonly number[] = [process.pid]) {
    this.#nodes = nodes;
    this.#networks = networks;
  }

  /** Checks for such connections, and returns all that were seen so far. */
  async look(known?: NodeProcesses): Promise<readonly Detour[]> {
    const named = this.#namedSockets();
    const processes = named.length === 0 ? new Map<number, string>() : (known ?? processesOf(this.#nodes));
    const held = new Set(processes.keys().flatMap(socketsOf));
    const names = new Set(named.flatMap(({ inode, name }) => (held.has(inode) ? name : [])));
    if (names.size > 0) await this.#sample(processes);
    if (names.size > 0 && this.#found.size === 0 && this.#bursts < MAX_BURSTS && (await this.#haveVisitors(names))) {
      this.#bursts++;
      const deadline = within(unstretched(BURST_MS));
      while (this.#found.size === 0 && !deadline.aborted) await this.#sample(processes);
    }
    return [...this.#found.values()];
  }

  /** The listeners and the connections that they have accepted. Reading these tables takes almost no time. */
  #namedSockets(): readonly { readonly inode: string; readonly name: string }[] {
    const rows = this.#networks.flatMap((pid) => [...readOrEmpty(`/proc/${pid}/net/unix`).matchAll(NAMED_ROW)]);
    return rows.map(([, inode = '', name = '']) => ({ inode, name }));
  }

  /** Whether connections to these sockets come or go within a moment. A closed one leaves no trace. */
  async #haveVisitors(names: ReadonlySet<string>): Promise<boolean> {
    const count = (): number => this.#namedSockets().filter(({ name }) => names.has(name)).length;
    const before = count();
    for (let glance = 0; glance < GLANCES; glance++) {
      await sleep(1);
      if (count() !== before) return true;
    }
    return false;
  }

  async #sample(processes: NodeProcesses): Promise<void> {
    const listing = Promise.all(this.#networks.map(socketsAround));
    const holders = await holdersDuring(listing, processes);
    const sockets = (await listing).flat();
    const names = new Map(sockets.map(({ inode, name }) => [inode, name]));
    for (const { inode, peer } of sockets) {
      const from = holders.get(inode);
      const to = holders.get(peer);
      const address = names.get(peer);
      if (from === undefined || to === undefined || from === to || address === undefined) continue;
      this.#found.set(`${from} ${to}`, { from, to, address: `the Unix socket ${address}`, remedy: REMEDY });
    }
  }
}

/** The sockets in the network namespace of a process. The kernel names their peers only through sock_diag(7). */
async function socketsAround(pid: number): Promise<readonly UnixSocket[]> {
  const enter = pid === process.pid ? [] : [toolPath('nsenter'), `--target=${pid}`, '--net'];
  const [file, ...words] = [...enter, toolPath('ss'), '--unix', '--all', '--numeric', '--no-header'];
  const text = await new Promise<string>((resolve) =>
    execFile(file, words, { maxBuffer: 2 ** 26, timeout: 10_000 }, (_error, output) => resolve(output)),
  );
  // ss prints large inodes as negative numbers.
  const unsigned = (inode = ''): string => String(Number(inode) >>> 0);
  return [...text.matchAll(LISTED_ROW)].map(([, name, inode, peer]) => ({
    name: name === '*' ? undefined : name,
    inode: unsigned(inode),
    peer: unsigned(peer),
  }));
}
