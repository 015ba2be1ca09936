import type { ClientPlace } from './client-place.js';
import type { Random } from '../random/random.js';
import type { Capability, ClusterCapability } from './capability.js';
import type { Disk } from './disk.js';
import type { Endpoint } from './endpoint.js';
import type { Detour, Net } from './links.js';
import type { Exchange } from './machine.js';
import type { ClientLinks } from './client-links.js';
import type { LiveInstance } from './deployment.js';
import type { Ownership } from './ownership.js';
import type { StatementTap } from './statements.js';
import { getsClients, type Tier } from './tiers.js';

export type { Endpoint };

export interface ExecResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** The signals that can be used to stop a program gracefully. */
export const STOP_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP'] as const;
export type StopSignal = (typeof STOP_SIGNALS)[number];

/**
 * A long-running program for `Node.start`. A node runs one program at a time. The program must stay in the foreground,
 * and counts as stopped once its first process exits.
 */
export interface ProgramSpec {
  readonly argv: readonly [string, ...string[]];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** The signal that stops the program gracefully. Defaults to SIGTERM. */
  readonly stopSignal?: StopSignal;
  /** The file in the node's log folder that receives standard output and standard error. Restarts append to it. */
  readonly logFile: string;
}

/** The state of a node's program. `stopped` includes a program that was never started or has crashed. */
export type ProgramState = 'running' | 'paused' | 'stopped';

/** A signal for `Node.signal`. SIGTERM is replaced by the program's `stopSignal`, if it has one. */
export type NodeSignal = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT';

/** The code of the error with which a node declines a fault that would end its program. The message says why. */
export const SPARED = 'spared';

/** A crash of the system under test, meaning an exit that no nemesis caused. */
export interface UnexpectedExit {
  readonly node: string;
  /** The exit code, or null if a signal killed the program. */
  readonly code: number | null;
  readonly signal: string | null;
  /** The last lines of the program's log. */
  readonly tail: string;
  /** Set if the program has used up a memory limit that its owner gave it, and nothing else can have done so. */
  readonly exceededMemory?: true;
}

/** The abnormal end of a process below a node's program. Without a code and a signal, its status is unknown. */
export interface ChildDeath extends ProgramEnd {
  /** Such as `node worker.js`. */
  readonly name: string;
  /** See `UnexpectedExit`. */
  readonly exceededMemory?: true;
}

/** The argument of `Node.watchChildren`. */
export interface ChildWatchRequest {
  /** A program that listens on no port may be a step of the setup, until it has run for this long. */
  readonly setupMs: number;
  /** Whether a program whose only children are its own forks needs watching. */
  readonly includesForks: boolean;
  readonly onDeath: (death: ChildDeath) => void;
}

/** A single address that a node can advertise to all peers, even though each reaches it over a different link. */
export interface Alias {
  /** An IP address that only this machine's default route covers. Use it with the ports that the node listens on. */
  readonly host: string;
  /** The SOCKS5 proxy through which this node reaches its peers' aliases. Link faults apply to these connections. */
  readonly proxy: Endpoint;
}

/** Further arguments for a program, and variables that replace its own. */
export interface CommandChanges {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}

/** One machine, container or process of the system under test. */
export interface Node {
  /** The node's name: `n1`, `n2` and so on. */
  readonly name: string;
  /** The node's position in `cluster.nodes`, starting at 0. */
  readonly index: number;
  /** The container or address that the node stands for, with `--compose`, `--attach`, `--kube` and `--at`. */
  readonly instance?: LiveInstance;
  /** The node's tier, if the system has several. The run sets it, so a provider does not have to. */
  readonly tier?: Tier;
  /** Set if the program starts again without `restart`, which then only waits for that, as in a pod. */
  readonly restartsByItself?: true;
  /** The folder for the system's data, as a path on the node. */
  readonly dataDir: string;
  /** The folder for logs, as a path on the node. */
  readonly logDir: string;
  /** Returns the address at which clients reach the named port of this node. */
  endpoint(port: string): Endpoint;
  /** Returns the address on which the node's program must listen for the named port. */
  listen(port: string): Endpoint;
  /** Returns the address at which this node reaches the named port of node `to`. Link faults apply to it. */
  peer(to: string, port: string): Endpoint;
  /**
   * An address and a proxy for programs that keep a single address per member. Absent if `peer` already returns the
   * same address on every node.
   */
  readonly alias?: Alias;
  /**
   * Returns the address at which all nodes, including this one, reach its named peer port. Link faults apply to it.
   * Absent if `peer` already returns the same address on every node; `announcedBy` handles both cases.
   */
  announced?(port: string): Endpoint;
  /**
   * The source address that the program should use for outgoing connections, if it can choose. It lets a local cluster
   * see immediately which node is connecting to an announced address. Absent if any address will do.
   */
  readonly source?: string | undefined;
  /**
   * Returns the command, without arguments, that runs one of faultline's own compiled programs on the node. `file` is
   * the program's URL on the controller.
   */
  javascript(file: URL): readonly [string, ...string[]];
  /**
   * Runs a command on the node and returns its exit code, standard output and standard error. A nonzero exit code does
   * not throw. `input` is written to standard input. `timeoutMs` defaults to 30 seconds.
   */
  exec(
    argv: readonly [string, ...string[]],
    options?: { readonly timeoutMs?: number; readonly input?: string },
  ): Promise<ExecResult>;
  /** Copies a file or folder from the controller to the node. `remotePath` is the copy's full path inside `dataDir`. */
  upload(localPath: string, remotePath: string): Promise<void>;
  /** Copies `remotePath` on the node to `localPath` on the controller. */
  download(remotePath: string, localPath: string): Promise<void>;
  /** Copies the logs so far into the run's folder. Absent if the program writes them there. */
  fetchLogs?(): Promise<void>;
  /**
   * Reports each line that the program logs from now on, also after a restart, until the result is disposed of. Absent
   * if the provider cannot see the lines as they are written.
   */
  followLog?(onLine: (line: string) => void): Disposable;
  /** Starts the program and resolves once its process exists, ready or not. Throws FaultlineError on failure. */
  start(spec: ProgramSpec): Promise<void>;
  /**
   * Starts the most recently started program again, unless it is running. With `mayEnd`, the program may reject its
   * data and exit without that counting as a crash. Throws FaultlineError if it was never started or fails to start.
   */
  restart(options?: { readonly mayEnd?: boolean }): Promise<void>;
  /**
   * Sends a signal to all of the program's processes; SIGTERM goes only to its process group. SIGKILL and SIGTERM
   * resolve once every process has exited, SIGSTOP and SIGCONT once the state has changed. SIGTERM also resumes a
   * paused program, and is followed by SIGKILL after a few seconds. Does nothing if the program is stopped. Throws
   * FaultlineError `signal-failed` if the signal does not take effect in time.
   */
  signal(signal: NodeSignal): Promise<void>;
  /**
   * Evicts the node's pod, and resolves once the program has ended. Like `signal`, it throws FaultlineError `spared` to
   * leave the node alone. Absent unless the node is a pod that may be evicted.
   */
  readonly evict?: (() => Promise<void>) | undefined;
  /**
   * Runs the stopped program with a changed command, and kills it after `work`. It has the node's data and
   * address, but the node still counts as stopped. Absent unless the node is a container of a compose project.
   */
  withOneOff?(changes: CommandChanges, work: () => Promise<void>): Promise<void>;
  /**
   * Makes `signal` decline to end the program from now on, with this reason. Absent unless the provider cannot tell
   * whether the program's data survives that.
   */
  spare?(why: string): void;
  /** Deletes the node's pod without waiting for its program. Absent unless the node is a pod. */
  forceDelete?(): Promise<void>;
  /** Returns whether the program is `running`, `paused` or `stopped`. */
  state(): Promise<ProgramState>;
  /**
   * Sets whether the running program may exit without that counting as a crash. Use it during a fault to which exiting
   * is a valid response. The setting is reset when the program restarts.
   */
  expectEnd(expected: boolean): void;
  /**
   * Reports the processes that die while the program goes on, from now on and after each restart. Call it once, when
   * the node is ready. Absent if the provider cannot see the processes.
   */
  watchChildren?(request: ChildWatchRequest): Promise<void>;
  /** Empties the data folder. The program must be stopped. */
  wipe(): Promise<void>;
  /** Returns how the program last exited, or undefined if it is running or was never started. */
  lastEnd(): Promise<ProgramEnd | undefined>;
  /** Access to the node's data folder from outside the program. */
  readonly disk: Disk;
  /**
   * Immediately sets the program's wall clock, without notifying the program or affecting its monotonic clock. The
   * setting survives restarts. Requires the `clock` capability, and throws FaultlineError `no-clock` without it.
   */
  setClock(setting: ClockSetting): Promise<void>;
  /**
   * Does the slow part of `setClock` in advance, for as long as the program runs. The clock stays as it is, but the
   * program may be frozen for a moment. Absent if `setClock` is always quick.
   */
  prepareClock?(): Promise<void>;
  /**
   * Reads the running program's wall clock from outside, in milliseconds since 1970. Returns undefined if no program
   * is running, and throws if the clock cannot be read. Omit it only if `date` on the node always shows the same time.
   */
  programWallMs?(): Promise<number | undefined>;
  /**
   * Describes the setting of the clock that each of the program's processes last read. An entry changes only when its
   * process reads the wall clock after `setClock`. Omit it only if no program can get past that clock.
   */
  seenClocks?(): Promise<Readonly<Record<string, string>>>;
  /**
   * Makes the program run out of memory, waits for the kernel to kill it, and restores the memory limit. Requires the
   * `out-of-memory` capability. Throws FaultlineError `still-alive` if the signal aborts first.
   */
  exhaustMemory(signal: AbortSignal): Promise<void>;
}

/**
 * Returns the address at which all nodes reach the named peer port of `node`, on any cluster. Use it for systems that
 * advertise one address to all members. Throws FaultlineError `no-such-way` if there is no such address.
 */
export function announcedBy(node: Node, port: string, nodes: readonly Node[]): Endpoint {
  return node.announced?.(port) ?? (nodes.find((other) => other !== node) ?? node).peer(node.name, port);
}

/** Returns the nodes that clients connect to. A system may have others, such as sentinels, that only get faults. */
export function clientNodes({ nodes }: Pick<Cluster, 'nodes'>): readonly Node[] {
  return nodes.filter(getsClients);
}

/** Returns the service or address that a node stands for, or else its name. */
export function labelOf({ instance, name }: Node): string {
  return instance?.label ?? name;
}

/** How a program exited. */
export interface ProgramEnd {
  /** The exit code, or null if a signal killed the program. */
  readonly code: number | null;
  readonly signal: string | null;
  /** The last lines that this incarnation logged. */
  readonly tail: string;
}

/**
 * A setting for a node's wall clock. `offsetMs` is added to the true time, so a negative offset puts the clock behind.
 * `rate` is how many seconds the clock advances per true second, starting from its current reading; it also applies to
 * a program that starts later.
 */
export type ClockSetting = { readonly offsetMs: number } | { readonly rate: number };

/** The state of the containers that set a cluster up. */
export interface Jobs {
  /** The names of those that still run. */
  readonly running: readonly string[];
  /** Names one that has failed, with its exit code and its last line. */
  readonly failure?: string;
  /** What else to try if the start fails, such as starting a service that seemed unnecessary. */
  readonly hint?: string | undefined;
}

/** Checks that a started application stays in the run, and uses any copy. The methods throw usage errors. */
export interface CopyCheck {
  /** Throws if the application has turned to a server outside the run. It has then been killed. */
  refuseBreach(): Promise<void>;
  /** Runs the trial. If that fails, the error says what the application was kept from. */
  guard?(trial: () => Promise<void>): Promise<void>;
  /** Call it after some reads. `wasAnswered` is false if the application has turned them all away. */
  beforeWrites?(wasAnswered?: boolean): Promise<void>;
  afterWrites?(): Promise<void>;
}

/** The nodes of a run. Disposing of the cluster removes everything that was created for them, and is idempotent. */
export interface Cluster extends AsyncDisposable {
  /** The name of the provider, as given to `--cluster`. */
  readonly provider: string;
  /**
   * Whose the nodes are: `processes` is `ours`, `borrowed` or `out-of-reach`, and `data` is `disposable` or `users`.
   * The run sets it to what the provider declares.
   */
  readonly ownership?: Ownership;
  /** All nodes, in order, whether or not their programs are running. */
  readonly nodes: readonly Node[];
  /** Injects, heals and measures faults on the links between the nodes. */
  readonly net: Net;
  /** Returns whether the cluster has a capability, such as `kill` or `link-loss`. */
  supports(capability: ClusterCapability): boolean;
  /**
   * Aborts, with the cause, if the cluster itself breaks so that the run can no longer prove anything. This ends the
   * run. Absent if the cluster cannot detect such failures.
   */
  readonly lost?: AbortSignal;
  /** Returns the crashes so far, in order. Exits caused by `Node.signal` are not included. */
  unexpectedExits(): readonly UnexpectedExit[];
  /** Set if the provider has just started the programs of a deployment, which may not be answering yet. */
  readonly isFresh?: true;
  /** Present if the nodes with clients could also reach the user's own databases. */
  readonly copyCheck?: CopyCheck;
  /** Present if a client can run in a container among the nodes. */
  readonly clientPlace?: ClientPlace;
  /** Present if the cluster supports `client-links`, and the run needs that. */
  readonly clientLinks?: ClientLinks;
  /** Present if `ProvisionRequest.tapsStatements` has asked for it, and the provider starts the application. */
  readonly statements?: StatementTap;
  /** Returns the state of the setup jobs, which may explain a start that is slow or fails. */
  jobs?(): Promise<Jobs>;
  /** Returns side effects of the faults that a reader of the verdict should know about, as sentences. */
  warnings?(): readonly string[];
  /**
   * Looks for connections that bypass the links, and returns all that were found so far. Absent if such connections are
   * impossible or cannot be detected.
   */
  detours?(): Promise<readonly Detour[]>;
  /**
   * Looks for signs that connections which bypass the links may have been missed, and returns the first so far as a
   * clause, such as "they run a 32-bit program". Network faults then count only if the run shows their impact.
   */
  unwatched?(): Promise<string | undefined>;
  /**
   * Cuts a node's power, which kills its program and discards unsynced data. Returns a description of the lost data. If
   * absent, `System.powerLoss` is used instead.
   */
  powerCut?(node: Node): Promise<string>;
  /**
   * Simulation only. Waits until a message is sent or received, or a node changes its disk. The type of event and the
   * delay after it are random. Returns undefined if none occurs within `patienceMs` or before the signal aborts.
   */
  moment?(request: WantedMoment, signal: AbortSignal): Promise<Moment | undefined>;
  /** Simulation only. Delivers a client's request to a simulated program, in place of a real connection. */
  exchange?(request: ExchangeRequest): Promise<Exchange>;
  /**
   * Gives the running nodes to a run with the same ID, clock and log. Use only the returned cluster from then on. If
   * this fails, the nodes are removed. Absent if the provider cannot do it. See `ProvisionRequest.laterNeeds`.
   */
  handOver?(run: Takeover): Promise<Cluster>;
}

/** A run that takes over nodes. The fields are those of `ProvisionRequest`. */
export interface Takeover {
  readonly runDir: string;
  readonly needs: readonly Capability[];
  readonly waiting?: (what: string) => void;
  readonly signal: AbortSignal;
}

/** Which event `Cluster.moment` waits for, and for how long. */
export interface WantedMoment {
  readonly random: Random;
  readonly patienceMs: number;
  /** The probability of waiting for a disk event, from 0 to 1. */
  readonly onDisk: number;
}

/**
 * A point in time, `laterMs` after an event. The event is either a message between two nodes, or the start of a write
 * or a change of a file name on one node, which is then both `from` and `to`.
 */
export interface Moment {
  readonly sort: string;
  readonly was: 'sent' | 'received' | 'begun' | 'done';
  readonly from: string;
  readonly to: string;
  readonly laterMs: number;
}

/** A client's request to a simulated program. The exchange never rejects. */
export interface ExchangeRequest {
  /** The sender's name, for diagrams. */
  readonly from?: string;
  readonly endpoint: Endpoint;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** JSON data. */
  readonly body: unknown;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}
