import type { Random } from '../random/random.js';
import type { Clock } from '../time/clock.js';
import type { Capability } from './capability.js';
import type { Disk } from './disk.js';
import type { Detour, Net } from './links.js';
import type { HostReport } from './host-report.js';
import type { Exchange, Simulation, RunMatter } from './machine.js';
import type { TraceEvent } from '../history/trace.js';
import type { z } from 'zod';

/** A TCP address. */
export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface ExecResult {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Signals by which programs are asked to end in order. */
export const STOP_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP'] as const;
export type StopSignal = (typeof STOP_SIGNALS)[number];

/**
 * A long-running program on a node: what `Node.start` starts. One program a node at a time; it stays in the foreground
 * and is over when its first process ends.
 */
export interface ProgramSpec {
  readonly argv: readonly [string, ...string[]];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** What asks it to end in order, where that is not SIGTERM. */
  readonly stopSignal?: StopSignal;
  /** File below the node's log folder that gets standard output and standard error, appended over restarts. */
  readonly logFile: string;
}

/** What the node's program is doing: `stopped` also when it was never started or has died by itself. */
export type ProgramState = 'running' | 'paused' | 'stopped';

/** SIGTERM stands for the program's own `stopSignal`, if it has one. */
export type NodeSignal = 'SIGKILL' | 'SIGTERM' | 'SIGSTOP' | 'SIGCONT';

/** An end of the node's program that no nemesis asked for: a crash of the system under test. */
export interface UnexpectedExit {
  readonly node: string;
  /** Exit code, or null if a signal ended it. */
  readonly code: number | null;
  readonly signal: string | null;
  /** The last lines of its log, for the message. */
  readonly tail: string;
}

/** An address of a node that all others can be told, though each has a way of its own to it. */
export interface Alias {
  /**
   * An IP address to which this machine has no way but its default route. With it go the ports that the node listens
   * on.
   */
  readonly host: string;
  /**
   * The SOCKS5 proxy by which the node's own program reaches the others under their aliases; link faults act on that
   * way too.
   */
  readonly proxy: Endpoint;
}

/** One machine, container or process of the system under test. */
export interface Node {
  /** `n1`, `n2` ... */
  readonly name: string;
  /** From 0. */
  readonly index: number;
  /** Folder for the system's data, as the node sees it. */
  readonly dataDir: string;
  /** Folder for logs, as the node sees it. */
  readonly logDir: string;
  /** Where the controller's clients reach the node's named port. */
  endpoint(port: string): Endpoint;
  /** Where the node's own program must listen for the named port. */
  listen(port: string): Endpoint;
  /** Where this node must connect to reach a peer's named port; link faults act on that way. */
  peer(to: string, port: string): Endpoint;
  /**
   * For programs that know one address of each member, whoever dials it. Absent where `peer` gives all nodes the same
   * one anyway.
   */
  readonly alias?: Alias;
  /**
   * Where all nodes, itself included, reach this node's named peer port: for systems that announce one address to
   * everybody. Link faults act on that way like on `peer`'s. Absent: `peer` gives every node the same address anyway;
   * see `announcedBy`.
   */
  announced?(port: string): Endpoint;
  /**
   * The address that the node's program should dial from where it can choose: a local cluster knows by it at once who
   * dials what is announced. Absent: that does not matter.
   */
  readonly source?: string | undefined;
  /**
   * The command line, as far as its arguments, that runs one of faultline's own compiled programs on the node. `file`
   * is its URL on the controller.
   */
  javascript(file: URL): readonly [string, ...string[]];
  exec(
    argv: readonly [string, ...string[]],
    options?: { readonly timeoutMs?: number; readonly input?: string },
  ): Promise<ExecResult>;
  /** Copies a file or folder of the controller to `remotePath`, the full path of the copy below `dataDir`. */
  upload(localPath: string, remotePath: string): Promise<void>;
  download(remotePath: string, localPath: string): Promise<void>;
  /**
   * Starts the program and returns when the process exists (readiness is the system's business). Throws FaultlineError
   * if it cannot be started.
   */
  start(spec: ProgramSpec): Promise<void>;
  /**
   * Starts the program of the last `start` again. Does nothing if it runs. With `mayEnd` the program may refuse its
   * data and end by itself: that is no unexpected exit. Throws FaultlineError if it was never started or cannot be.
   */
  restart(options?: { readonly mayEnd?: boolean }): Promise<void>;
  /**
   * Signals all of the program's processes, SIGTERM only its process group. SIGKILL and SIGTERM return when all of it
   * is gone (SIGTERM also wakes a paused program, and turns into SIGKILL after a few seconds); SIGSTOP and SIGCONT when
   * the state has changed. Does nothing on a stopped program. Throws FaultlineError `signal-failed` if the operating
   * system does not do it in time.
   */
  signal(signal: NodeSignal): Promise<void>;
  state(): Promise<ProgramState>;
  /**
   * Whether an end of the running program by itself is nothing unexpected, from now on: a fault is in force that it may
   * rightly give in to. Its next life is judged anew.
   */
  expectEnd(expected: boolean): void;
  /** Empties the data folder. The program must be stopped. */
  wipe(): Promise<void>;
  /** How the last life of the program ended, or undefined while it runs or before its first start. */
  lastEnd(): Promise<ProgramEnd | undefined>;
  /** The data folder from outside the program. */
  readonly disk: Disk;
  /**
   * Sets the wall clock that the program sees, at once and without its knowledge; the monotonic clock goes on. Holds
   * over restarts until it is set again. Needs the capability `clock`. Throws FaultlineError `no-clock` without it.
   */
  setClock(setting: ClockSetting): Promise<void>;
  /**
   * What the running program is told that the time is (milliseconds since 1970), read from outside. Undefined, or
   * absent: a command on the node is told the same (`date`), or nothing runs. Throws if it cannot be read.
   */
  programWallMs?(): Promise<number | undefined>;
  /**
   * Lets the program run out of memory, and returns when the kernel has killed it; its limit is the old one again then.
   * Needs the capability `out-of-memory`. Throws FaultlineError `still-alive` if it does not happen before the signal.
   */
  exhaustMemory(signal: AbortSignal): Promise<void>;
}

/**
 * The one address at which all nodes reach a node's named peer port, whatever the cluster: what a system announces that
 * tells everybody the same. Throws FaultlineError `no-such-way` where there is none.
 */
export function announcedBy(node: Node, port: string, nodes: readonly Node[]): Endpoint {
  return node.announced?.(port) ?? (nodes.find((other) => other !== node) ?? node).peer(node.name, port);
}

/** How a program ended. */
export interface ProgramEnd {
  /** Exit code, or null if a signal ended it. */
  readonly code: number | null;
  readonly signal: string | null;
  /** The last lines that it logged since its start. */
  readonly tail: string;
}

/**
 * What a node's wall clock is set to: true time plus an offset (milliseconds; negative: it is slow), or a rate (seconds
 * that it shows for every true second) at which it goes on from what it shows now, and which a program that starts
 * meanwhile finds.
 */
export type ClockSetting = { readonly offsetMs: number } | { readonly rate: number };

/** The provisioned nodes. Disposal removes everything that was made for them, idempotently. */
export interface Cluster extends AsyncDisposable {
  readonly provider: string;
  readonly nodes: readonly Node[];
  readonly net: Net;
  supports(capability: Capability): boolean;
  /**
   * Aborted, with what happened, when the cluster itself has lost something without which the run proves nothing: the
   * run ends then. Absent: it does not notice.
   */
  readonly lost?: AbortSignal;
  /** Ends of programs that no `signal` of ours caused, in order. */
  unexpectedExits(): readonly UnexpectedExit[];
  /**
   * Looks for connections that go round the links, and gives all that were ever seen. Absent: there can be none, or
   * nothing shows them.
   */
  detours?(): Promise<readonly Detour[]>;
  /**
   * Takes the power from a node: its program is killed, and what it had not made durable is gone. Says in words what
   * that was. Absent: `System.powerLoss` does what it can.
   */
  powerCut?(node: Node): Promise<string>;
  /**
   * In a simulation: waits for a moment that may matter, when a message of a certain sort is sent or arrives, or a node
   * does something to its disk; which, and how soon after it, is drawn. Undefined: none came in `patienceMs`, nor
   * before the signal. Absent: nobody can tell.
   */
  moment?(request: WantedMoment, signal: AbortSignal): Promise<Moment | undefined>;
  /** In place of real connections: how clients reach the programs of a simulation. */
  exchange?(request: ExchangeRequest): Promise<Exchange>;
}

/** What moment is waited for, and for how long. */
export interface WantedMoment {
  readonly random: Random;
  readonly patienceMs: number;
  /** How often it is one on a disk, 0 to 1. */
  readonly onDisk: number;
}

/**
 * When something was done: this long after a message of this sort, between these nodes; or after a node had begun a
 * write, or had changed a name on its disk (it is both `from` and `to` then).
 */
export interface Moment {
  readonly sort: string;
  readonly was: 'sent' | 'received' | 'begun' | 'done';
  readonly from: string;
  readonly to: string;
  readonly laterMs: number;
}

/** A request of a client to a program of a simulation. It never rejects. */
export interface ExchangeRequest {
  /** Who asks, for diagrams. */
  readonly from?: string;
  readonly endpoint: Endpoint;
  readonly method: 'GET' | 'POST';
  readonly path: string;
  /** JSON. */
  readonly body: unknown;
  readonly timeoutMs: number;
  readonly signal?: AbortSignal;
}

/** Machines that are there already, and how they are reached. */
export interface HostAccess {
  /** `user@host:port` each, all but the host may be left out; in the order of the nodes. */
  readonly hosts: readonly string[];
  /** Path of a private key. Absent: the keys that ssh would try. */
  readonly key?: string;
  /** The host through which the others are reached, written like them. */
  readonly jump?: string;
  /** Path of a known_hosts file. Absent: those that ssh reads. */
  readonly knownHosts?: string;
}

/** What a provider needs to know to make nodes. */
export interface ProvisionRequest {
  /** The run's id: every process, file and rule made carries it. */
  readonly runId: string;
  readonly nodeCount: number;
  /**
   * Names of the ports a node of the system listens on, e.g. `client`, `peer`. `peer`-to-peer ways are made for each.
   */
  readonly ports: readonly string[];
  /** Which of these ports nodes use among themselves (their links get faults). */
  readonly peerPorts: readonly string[];
  /** The run's own folder (in results/); node data and logs lie below `nodes/<name>/`. */
  readonly runDir: string;
  /** Fixed first port, or undefined for free ones. */
  readonly basePort?: number;
  /** The run's clock. */
  readonly clock: Clock;
  /** A stream of the run's randomness for the cluster's own draws (jitter). */
  readonly random: Random;
  /** See System.image. */
  readonly image?: string;
  /** For a provider with `hosts`. */
  readonly access?: HostAccess;
  /** See System.packages. */
  readonly packages?: readonly string[];
  /** What the plan's nemeses will use: a cluster prepares for these and for no more. */
  readonly needs: readonly Capability[];
  /** A line for the run's own log: an image that is built, a node that died. */
  readonly log: (message: string) => void;
  readonly signal: AbortSignal;
  /** For a provider whose time is virtual: the programs, and the world they run in. */
  readonly simulation?: SimulationRequest;
}

/** What a simulated cluster is made of. */
export interface SimulationRequest {
  readonly programs: Simulation;
  /** By how much the system lets the rates of clocks be wrong. */
  readonly clockErrorRate: number;
  /** What the world is like, as the plan has it. */
  readonly setting: unknown;
  /** Told what happens inside; left out: that is not wanted, and costs nothing. */
  readonly trace?: (event: TraceEvent) => void;
  /** Gets what the programs log. */
  readonly log?: (node: string, text: string) => void;
}

/** Of a provider whose nodes live in virtual time. */
export interface VirtualWorld {
  /** A clock at 0, for one run. */
  clock(): Clock;
  /** The shape of what the plan says of the world. */
  readonly setting: z.ZodType;
  /** A world from a seed, as data for the plan; one that shows more of a matter, if the run is about one. */
  draw(random: Random, matter?: RunMatter): unknown;
  /** The same world with other fates of its messages. */
  reseed(setting: unknown, random: Random): unknown;
  /**
   * The links between so many nodes on which messages fare as this world has it; and the same world with trouble on
   * these, or in this time (milliseconds), alone.
   */
  troubledLinks(setting: unknown, nodes: number): readonly string[];
  confine(
    setting: unknown,
    to: { readonly links?: readonly string[]; readonly timeMs?: readonly [number, number] },
  ): unknown;
  /**
   * Worlds with less trouble than this one: those that are quiet altogether, the quietest first; and steps that each
   * take one trouble away.
   */
  calmer(setting: unknown): {
    readonly whole: readonly unknown[];
    readonly single: readonly ((setting: unknown) => unknown)[];
  };
}

export interface ClusterProvider {
  readonly name: string;
  readonly description: string;
  /** Its nodes run images. */
  readonly containers?: true;
  /** Its nodes are hosts that the user names. */
  readonly hosts?: true;
  /** Its time is virtual, and a seed decides everything: such a run can be repeated to the byte. */
  readonly virtual?: VirtualWorld;
  /**
   * What could be done here, asked of the machine now: `faultline doctor`'s table, and what refuses a fault before the
   * run. With `prepare`, what is missing and can be made (an image, with the `packages` of a system) is made, and its
   * progress told line by line. Throws FaultlineError if there is nothing to ask, or nothing to run on.
   */
  examine(options: {
    readonly nodeCount: number;
    readonly access?: HostAccess;
    readonly packages?: readonly string[];
    readonly prepare?: (progress: string) => void;
    readonly signal: AbortSignal;
  }): Promise<HostReport>;
  provision(request: ProvisionRequest): Promise<Cluster>;
  /**
   * Finds and removes what runs whose controller is gone left behind; returns a line for each thing removed. Never
   * touches a live run.
   */
  clean(options: CleanOptions): Promise<readonly string[]>;
  /** Lists what `clean` would remove. It must be quick: `test` and `doctor` call it too. */
  leftovers?(): Promise<readonly Leftover[]>;
}

/** One thing that a killed run left behind. */
export interface Leftover {
  readonly runId: string;
  /** A singular noun: `container`, `process`. */
  readonly kind: string;
  /** The working directory of the command that started the run, if it is known. */
  readonly folder?: string | undefined;
}

/** What is to be removed of runs whose controller is gone. */
export interface CleanOptions {
  /** Only says what would be removed. */
  readonly dryRun: boolean;
  /** Only this run. */
  readonly runId?: string;
  /** Where to look, for a provider with `hosts`: without it there is nothing to be found. */
  readonly access?: HostAccess;
  /** Also names the folder whose runs' resource lists are to be read, for what the machine itself does not show. */
  readonly resultsDir?: string;
  /** Told, in a line each, what should be gone and could not be removed. */
  readonly onFailure?: (line: string) => void;
  /** Called with the cause if the provider could not look. That fails `clean` only if `--cluster` names the cluster. */
  readonly onUnchecked?: (cause: string, remedy?: string) => void;
}
