import { readOrEmpty } from '../../shared/fallback.js';
import { listProcesses } from '../../shared/programs/process-table.js';
import type { NodeProcesses } from '../socket-holders.js';
import { dialledByController, RecentKeys, type Connection } from './connections.js';

/** A port is suspect after at least this many unexplained connections, seen in at least this many checks. */
const LEAST = { checks: 2, connections: 5 } as const;

/** A port at which a node listens. */
export interface NodePort {
  readonly node: string;
  /** Whether it is meant only for other nodes, so that no client uses it. */
  readonly isForPeers: boolean;
}

/**
 * Accounts for the closed connections to the nodes' real ports. The kernel lists them for a minute, however brief they
 * were, but no longer knows who made them. So this rules out everyone who may: this process with its clients and
 * relays, the programs and commands that it has started, and the node itself.
 */
export class ClosedConnections {
  readonly #ports: ReadonlyMap<number, NodePort>;
  readonly #dialled = dialledByController();
  /** The connections that an earlier table has shown, whether open or closed. */
  readonly #listed = new RecentKeys();
  readonly #sightings = new Map<number, { readonly checks: number; readonly connections: number }>();
  /** The ports to which their own node was seen to connect. */
  readonly #ownPorts = new Set<number>();
  /** The results of `reapedBy` from just before the previous table, and from just before the current one. */
  #earlier: ReadonlyMap<number, string> = new Map();
  #current: ReadonlyMap<number, string> = new Map();

  constructor(ports: ReadonlyMap<number, NodePort>) {
    this.#ports = ports;
  }

  /** The ports with repeated connections that neither a client nor the port's own node is known to have made. */
  get suspects(): readonly number[] {
    const ports = [...this.#sightings].flatMap(([port, { checks, connections }]) =>
      checks >= LEAST.checks && connections >= LEAST.connections ? port : [],
    );
    return ports.filter((port) => !this.#ownPorts.has(port));
  }

  /** Whether a command has ended since the last table, which would excuse everything in the next one. */
  get isClouded(): boolean {
    return this.#current.get(process.pid) !== reapedBy(process.pid);
  }

  noteOwnConnection(port: number): void {
    this.#ownPorts.add(port);
  }

  /** Must be called before each table is read whose result goes to `account`. */
  beforeTable(processes: NodeProcesses): void {
    this.#earlier = this.#current;
    this.#current = new Map([process.pid, ...processes.keys()].map((pid) => [pid, reapedBy(pid)]));
  }

  /**
   * Returns the port of each connection to a node that has come and gone since the last table, unless this process has
   * made it. `listening` has the ports that the nodes listen at, which need not be declared.
   */
  newIn(table: readonly Connection[], listening: ReadonlySet<number>): readonly number[] {
    const isOfNode = (port: number): boolean => listening.has(port) || this.#ports.has(port);
    for (const { inode, local, remote } of table)
      if (inode !== '0' && isOfNode(remote.port)) this.#listed.add(`${local.port}>${remote.port}`);
    return table.flatMap(({ lingers, local, remote }) => {
      const [from, to] = isOfNode(local.port) ? [remote.port, local.port] : [local.port, remote.port];
      if (!lingers || !isOfNode(to)) return [];
      const key = `${from}>${to}`;
      const isNew = !this.#listed.has(key) && !this.#dialled.connections.has(key);
      this.#listed.add(key);
      return isNew ? to : [];
    });
  }

  /** Counts a sighting at each of these ports, unless a process other than a peer may have connected to it. */
  account(ports: readonly number[], processes: NodeProcesses): void {
    const unexplained = [...new Set(ports)].filter((port) => !this.#mayBeOfClients(port));
    if (unexplained.length === 0) return;
    const hasHelper = listProcesses().some(({ pid, parent }) => parent === process.pid && !processes.has(pid));
    if (hasHelper || this.#hasReaped(process.pid)) return;
    for (const port of unexplained) {
      const owner = this.#ports.get(port)?.node;
      const hasRunCommand = [...processes].some(([pid, node]) => node === owner && this.#hasReaped(pid));
      if (hasRunCommand) continue;
      const { checks = 0, connections = 0 } = this.#sightings.get(port) ?? {};
      const count = ports.filter((each) => each === port).length;
      this.#sightings.set(port, { checks: checks + 1, connections: connections + count });
    }
  }

  /** The connections of a native module or of another thread are not known. */
  #mayBeOfClients(number: number): boolean {
    const port = this.#ports.get(number);
    if (port === undefined) return true;
    if (port.isForPeers) return false;
    return !this.#dialled.ports.has(number) || /\.node$/m.test(readOrEmpty('/proc/self/maps'));
  }

  /** Whether the process is new, or a child of it has ended, since just before the previous table. */
  #hasReaped(pid: number): boolean {
    return this.#earlier.get(pid) !== reapedBy(pid);
  }
}

/** The page faults of a process's former children, which grow whenever it has waited for one (proc_pid_stat(5)). */
function reapedBy(pid: number): string {
  const stat = readOrEmpty(`/proc/${pid}/stat`);
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ')[8] ?? '';
}
