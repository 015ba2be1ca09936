import type { Random } from '../random/random.js';
import type { Clock } from '../time/clock.js';
import type { Capability } from './capability.js';
import type { HostReport } from './host-report.js';
import type { LinkMode, Namespaces } from './namespaces.js';
import type { Ownership } from './ownership.js';
import type { Simulation, RunMatter } from './machine.js';
import type { TraceEvent } from '../history/trace.js';
import type { z } from 'zod';
import type { Cluster } from './cluster.js';
import type { Deployment, Layout, Pull } from './deployment.js';

/** Existing machines and how to reach them. */
export interface HostAccess {
  /** One `user@host:port` per node, in node order. The user and port are optional. */
  readonly hosts: readonly string[];
  /** The path of a private key. Defaults to the keys that ssh would try. */
  readonly key?: string;
  /** A jump host, in the same format as `hosts`. */
  readonly jump?: string;
  /** The path of a known_hosts file. Defaults to the files that ssh reads. */
  readonly knownHosts?: string;
}

/** The information that a provider needs to create nodes. */
export interface ProvisionRequest {
  /** The run's ID. Every process, file and rule that the provider creates is labeled with it. */
  readonly runId: string;
  readonly nodeCount: number;
  /** The names of the ports that each node listens on, such as `client` and `peer`. */
  readonly ports: readonly string[];
  /** The ports that nodes use to talk to each other. Link faults apply to these. */
  readonly peerPorts: readonly string[];
  /** See System.portNumbers. */
  readonly portNumbers?: Readonly<Record<string, number>>;
  /** See System.privateFolders. */
  readonly privateFolders?: readonly string[];
  /** See System.readsClockFile. */
  readonly readsClockFile?: boolean;
  /** How the nodes are connected, if the provider sets `namespaces`. Defaults to `relays`. */
  readonly links?: LinkMode;
  /** With `packets`, `kernel` leaves TCP's longest wait before a retransmission alone. Defaults to `short`. */
  readonly tcpBackoff?: 'short' | 'kernel';
  /** The run's private folder. Node data and logs go in `nodes/<name>/`, and only the logs reach the results. */
  readonly runDir: string;
  /** The first port number to use. By default, free ports are chosen. */
  readonly basePort?: number;
  /** The run's clock. */
  readonly clock: Clock;
  /** A seeded random stream for the cluster's own use, such as jitter. */
  readonly random: Random;
  /** See System.image. */
  readonly image?: string;
  /** The value of `--pull`. A deployment has its own. */
  readonly pull?: Pull;
  /** The machines to use, if the provider sets `hosts`. */
  readonly access?: HostAccess;
  /** What to test, if the provider has `layout`. */
  readonly deployment?: Deployment;
  /** See System.packages. */
  readonly packages?: readonly string[];
  /** The capabilities that the run's nemeses will use. The cluster prepares only these. */
  readonly needs: readonly Capability[];
  /** Asks for `Cluster.clientLinks` although no fault needs them. A cluster that cannot give them ignores this. */
  readonly wantsClientLinks?: boolean;
  /** Asks for a proxy between an application and each of its databases. See `Cluster.statements`. */
  readonly tapsStatements?: boolean;
  /** What a run that takes the nodes over may need in addition. See `Cluster.handOver`. */
  readonly laterNeeds?: readonly Capability[];
  /** Writes a line to the run's log, for example when an image is built or a node crashes. */
  readonly log: (message: string) => void;
  /** Tells the user what the start is waiting for. The text completes "waiting for". */
  readonly waiting?: (what: string) => void;
  readonly signal: AbortSignal;
  /** The programs and their simulated environment, if the provider uses virtual time. */
  readonly simulation?: SimulationRequest;
}

/** The inputs of a simulated cluster. */
export interface SimulationRequest {
  readonly programs: Simulation;
  /** The clock rate error that the system tolerates. */
  readonly clockErrorRate: number;
  /** The settings of the simulated world, from the plan. */
  readonly setting: unknown;
  /** Makes the latency of each request independent of other requests, so that extra polling changes nothing. */
  readonly independentLatency?: boolean;
  /** Receives the simulation's internal events. If omitted, tracing costs nothing. */
  readonly trace?: (event: TraceEvent) => void;
  /** Receives the programs' log output. */
  readonly log?: (node: string, text: string) => void;
}

/** The additional methods of a provider that uses virtual time. */
export interface VirtualWorld {
  /** Creates the clock for one run, starting at 0. */
  clock(): Clock;
  /** The schema of the world's settings in the plan. */
  readonly setting: z.ZodType;
  /** Draws random settings for the plan. If the run has a theme (`matter`), they favor it. */
  draw(random: Random, matter?: RunMatter): unknown;
  /** Returns the same world with a new seed for deciding what happens to each message. */
  reseed(setting: unknown, random: Random): unknown;
  /** Lists the links on which this world disturbs messages, for a cluster of the given size. */
  troubledLinks(setting: unknown, nodes: number): readonly string[];
  /** Returns the same world with disturbances limited to the given links or time interval. */
  confine(
    setting: unknown,
    to: { readonly links?: readonly string[]; readonly timeMs?: readonly [number, number] },
  ): unknown;
  /**
   * Returns calmer variants of a world. `whole` lists worlds that are calm throughout, calmest first. Each function in
   * `single` removes one kind of disturbance.
   */
  calmer(setting: unknown): {
    readonly whole: readonly unknown[];
    readonly single: readonly ((setting: unknown) => unknown)[];
  };
}

export interface ClusterProvider {
  readonly name: string;
  readonly description: string;
  /** Set if the nodes run container images. */
  readonly containers?: true;
  /** Set if the nodes are pods, which can be evicted and deleted, and whose addresses only their cluster knows. */
  readonly pods?: true;
  /** Set if the nodes are hosts that the user names. */
  readonly hosts?: true;
  /** Whether its runs share no servers, addresses or files, even from different processes. `--parallel` needs it. */
  readonly isolatesRuns?: boolean;
  /** Set if time is virtual and the seed decides everything, so that a run can be repeated byte for byte. */
  readonly virtual?: VirtualWorld;
  /** Set if `--links` applies. */
  readonly namespaces?: Namespaces;
  /** Set if the nodes lose their power, if at all, through faultline's own file system under their data folders. */
  readonly powerLayer?: true;
  /** Says whose the nodes are. By default, their processes are faultline's, and their data is disposable. */
  ownership?(deployment?: Deployment): Ownership;
  /** Returns the command that opens a shell on a node of a run in progress. */
  shellCommand?(node: NodeOfRun): readonly string[] | undefined;
  /** What the user should run if a run could not clean up. Defaults to `faultline clean`. */
  readonly cleanCommand?: string;
  /**
   * Checks what the host supports right now. `faultline doctor` prints the report, and a run uses it to refuse
   * unsupported faults before it starts. With `prepare`, also builds what is missing (such as an image with the
   * system's `packages`) and reports progress line by line. Throws FaultlineError if there is no usable host.
   */
  examine(options: {
    readonly nodeCount: number;
    readonly access?: HostAccess;
    readonly packages?: readonly string[];
    readonly pull?: Pull;
    readonly links?: LinkMode;
    /** Set if the run will not cut the power through the cluster, which may then assume that it could. */
    readonly keepsPower?: boolean;
    readonly deployment?: Deployment;
    readonly prepare?: (progress: string) => void;
    readonly signal: AbortSignal;
  }): Promise<HostReport>;
  /** Set if the nodes come from a deployment. They then run when `provision` returns, with the port `client`. */
  layout?(deployment: Deployment, signal: AbortSignal, onProgress?: (line: string) => void): Promise<Layout>;
  provision(request: ProvisionRequest): Promise<Cluster>;
  /** Removes what killed runs left behind, and returns a line for each item. Never touches a run in progress. */
  clean(options: CleanOptions): Promise<readonly string[]>;
  /** Lists what `clean` would remove. It must be quick: `test` and `doctor` call it too. */
  leftovers?(): Promise<readonly Leftover[]>;
}

/** A node of a run in progress. */
export interface NodeOfRun {
  readonly runId: string;
  /** `n1`, `n2` and so on. */
  readonly name: string;
  readonly access?: HostAccess | undefined;
}

/** One thing that a killed run left behind. */
export interface Leftover {
  readonly runId: string;
  /** A singular noun: `container`, `process`. */
  readonly kind: string;
  /** The working directory of the command that started the run, if it is known. */
  readonly folder?: string | undefined;
}

/** Options for cleaning up after killed runs. */
export interface CleanOptions {
  /** Report what would be removed without removing it. */
  readonly dryRun: boolean;
  /** Clean up only this run. */
  readonly runId?: string;
  /** The machines to search. A provider that sets `hosts` finds nothing without them. */
  readonly access?: HostAccess;
  /** The value of `--kube`, whose namespace is searched. Without it, no Kubernetes cluster is contacted. */
  readonly kube?: string;
  /** A results folder. The resource lists of its runs reveal leftovers that cannot be found on the machine itself. */
  readonly resultsDir?: string;
  /** Called with a line for each item that could not be removed. */
  readonly onFailure?: (line: string) => void;
  /** Called with the cause if the provider could not look. That fails `clean` only if `--cluster` names the cluster. */
  readonly onUnchecked?: (cause: string, remedy?: string) => void;
}
