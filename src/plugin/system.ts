/** `System`, `ClientAdapter` and `Run` refer to each other, so they share this file. */
import type { z } from 'zod';
import type { Capability, ClusterCapability } from '../control/capability.js';
import type { Cluster, Node } from '../control/cluster.js';
import type { RunMatter, Simulation } from '../control/machine.js';
import type { LinkMode } from '../control/namespaces.js';
import type { Tier, TierDraft } from '../control/tiers.js';
import type { TraitsByNemesis } from '../history/harm.js';
import type { SteppingPlan } from '../history/holds.js';
import type { Key, Operation } from '../history/op.js';
import type { Scope, ScopedFault } from '../history/scope.js';
import type { LimitsNote } from '../history/notes.js';
import type { Random } from '../random/random.js';
import type { Clock } from '../time/clock.js';
import type { Admin } from './admin.js';
import type { Client, ClientContext } from './client.js';
import type { LogPatterns } from './log-patterns.js';
import type { WorkloadOperations } from './operation.js';

/** A bug that can be switched on in a bundled system, as listed by `faultline bugs`. */
export interface BugInfo {
  readonly name: string;
  /** One sentence that says what the code does wrong. */
  readonly meaning: string;
  /** The affected part of the protocol, such as `phase 1`, `sessions` or `reads`. */
  readonly part: string;
  /** The nemeses that trigger the bug. */
  readonly faults: readonly string[];
  /** The workloads that reveal the bug. */
  readonly workloads: readonly string[];
  readonly symptom: string;
  /** Whether the bug breaks a guarantee (`safety`) or prevents progress (`liveness`). */
  readonly kind: 'safety' | 'liveness';
  /** System options to use with this bug, because the defaults would hide it. The user can override them. */
  readonly setting?: Readonly<Record<string, unknown>>;
  /** The theme for simulated runs that search for this bug, if unfocused runs rarely find it. */
  readonly about?: RunMatter;
  /**
   * If set, explains why the bug cannot be observed from outside. The bug then serves as a control, and is expected to
   * survive every run. In that case `faults` and `workloads` record where it was searched for, `kind` is the property
   * that it threatens, and `symptom` describes its cost.
   */
  readonly survives?: string;
}

/**
 * A control that runs a real bug under conditions that hide it. The bug must survive runs with only these nemeses, and
 * any failure is a false alarm. In a simulation there must be no other disturbance: the world is calm, and the runner
 * does not isolate a quorum. For bugs that no conditions reveal, see `BugInfo.survives`.
 */
export interface ControlInfo {
  readonly name: string;
  /** The name of the bug to switch on. */
  readonly bug: string;
  /** The nemeses that may run. If empty, there are no faults. */
  readonly faults: readonly string[];
  /** Why the bug cannot be observed under these conditions. */
  readonly survives: string;
}

/**
 * A node's own view of its state, for monitoring and for faults that target the leader. It can make a run invalid only
 * if the system declares `oneLeaderPerTerm`.
 */
export interface NodeStatus {
  /** The name of the node that this node considers leader, if any. */
  readonly leader?: string;
  /**
   * The leader's term, epoch or ballot. A new value means a leader change. By default, leaders are numbered in order.
   */
  readonly term?: string;
  /** `leader`, `leading`, `primary` or `master` if this node leads. Any other word means that it does not. */
  readonly role?: string;
  /** The node's wall clock, in milliseconds since 1970. */
  readonly wallMs?: number;
  /** Any other numbers that describe the node's current state. */
  readonly gauges?: Readonly<Record<string, number>>;
  /** Identifies the current incarnation of the node's program. */
  readonly life?: string;
  /**
   * Event counts since the node started, such as `elections` and `electionsWon`. They never decrease, and their totals
   * show what a run exercised.
   */
  readonly counters?: Readonly<Record<string, number>>;
  /**
   * The node's view of each group that it is in, by name. A group is a set of nodes that replicate the same data and
   * elect a leader, such as a shard. Its members are the nodes that report it. Name a group after a partition of the
   * workload `log` if it holds that partition.
   */
  readonly groups?: Readonly<Record<string, GroupStatus>>;
}

/** A node's view of one group. The gauge `keys` or `commit` shows whether the group has received any data. */
export type GroupStatus = Pick<NodeStatus, 'role' | 'leader' | 'term' | 'gauges'>;

/** A system under test. Optional members enable additional features. */
export interface System<Options = unknown> extends LogPatterns {
  /** The name for `--system`. It starts with a letter and has at most 40 lowercase letters, digits and hyphens. */
  readonly name: string;
  /** A short description. */
  readonly description: string;
  /** The names of the ports that each node listens on. */
  readonly ports: readonly string[];
  /** The ports that nodes use to talk to each other. */
  readonly peerPorts: readonly string[];
  /** The numbers from `ports: { client: 5432 }` in `defineSystem`. They imply `needs: ['addresses']`. */
  readonly portNumbers?: Readonly<Record<string, number>>;
  /**
   * How local nodes are connected by default. With `packets`, each node has its own address where the machine allows
   * it, but neither nodes nor clients reach the internet or servers on the host. Defaults to `relays`.
   */
  readonly links?: LinkMode;
  /**
   * The capabilities without which the system cannot run. Nodes that tell each other their addresses need `addresses`,
   * which implies `links: 'packets'`.
   */
  readonly needs?: readonly ClusterCapability[];
  /**
   * Absolute paths of folders that local nodes must not share, such as `/tmp`. Each node gets an empty one. They imply
   * `needs: ['addresses']`.
   */
  readonly privateFolders?: readonly string[];
  /** The schema of the system's options. It must reject unknown options. */
  readonly options: z.ZodType<Options>;
  /** The bugs that `--bug` can switch on. */
  readonly bugs?: readonly BugInfo[];
  /** With `--bug`, neither crashes nor `logPatterns` count, so that they do not end the search for the symptom. */
  readonly bugsMayCrash?: boolean;
  /** Set if its programs end with any uncaught error when a fault takes away what they need, and count on a restart. */
  readonly countsOnRestarts?: boolean;
  /** Set if some nodes may never reach each other, as in separate networks. A run then does not check all links. */
  readonly hasUnlinkedNodes?: boolean;
  /** Conditions under which one of the bugs must not be found. */
  readonly controls?: readonly ControlInfo[];
  /**
   * Returns the system's guarantee for the given parsed options: a level of the `consistency` checker for registers,
   * or an isolation level for transactions. Returns undefined for linearizability or strict serializability.
   */
  promise?(options: unknown, workload?: string, nodes?: number): string | undefined;
  /**
   * Returns what to do after a run with the given parsed options, such as the setting that cures a finding. The keys
   * are kinds of finding, `invalid` for any other violation, `valid`, and `zero-tail` for a node that does not start
   * because its log ends in zeros.
   */
  advice?(options: unknown, workload: string, nodes?: number): Readonly<Record<string, string>> | undefined;
  /** Returns the SQL with which the workload's transactions begin, for the statements that a finding prints. */
  sqlBegin?(options: unknown, workload: string, nodes?: number): string | undefined;
  /**
   * Returns the quorum size for the given parsed options: any set of this many nodes can serve every operation.
   * With `oneLeaderPerTerm` or groups, it defaults to a majority. Otherwise no quorum is promised.
   */
  quorum?(options: unknown, nodes: number): number;
  /** The default number of nodes, such as 1 for a standalone database. Defaults to 5. */
  readonly nodes?: number;
  /**
   * Returns the name of a node's tier, such as `gateway`, if the nodes have different jobs. For a tier that gets no
   * clients or keeps no data, return `{ name, hasClients: false }` or `{ name, keepsData: false }`. It is called while
   * planning, with the number of nodes and the parsed options.
   */
  tier?(node: Pick<Node, 'name' | 'index'>, nodes: number, options: Options): string | TierDraft;
  /**
   * The time after the last fault within which every client must succeed again, in milliseconds. A run can override it.
   * Defaults to 15 seconds, which is enough for elections that take a second or two.
   */
  readonly recoveryMs?: number;
  /** How long a node may take to become ready after a start or restart, in milliseconds. Defaults to 15 seconds. */
  readonly startMs?: number;
  /**
   * How long a node must stay down unless it has shut down cleanly, in milliseconds, as until its old session has
   * expired. By default, it may be started again at once.
   */
  readonly restartDelayMs?: number;
  /**
   * How long the system takes to detect a lost member, in milliseconds. Faults are lengthened to outlast it, and a cut
   * of this length counts as a test even if no failover is seen, unless `failover` is true. If omitted, rounds of
   * faults measure it.
   */
  readonly detectionMs?: number;
  /**
   * How long the system's locks and leases last, in milliseconds. In the `lock` workload, a grant may then expire this
   * long after it was requested or renewed. By default, a lock is held until it is released.
   */
  readonly leaseMs?: number;
  /** Returns the `leaseMs` for the parsed options, if they decide it. */
  leaseFor?(options: Options): number | undefined;
  /**
   * Returns the longest election timeout that the given parsed options allow, in milliseconds. A cut of this length
   * counts as a test. Independent cuts of real nodes last that long, if it is at most a third of the load phase.
   */
  electionTimeoutMs?(options: unknown): number;
  /**
   * False if no other node can replace the primary. Rounds of faults then do not wait for elections, and
   * the verdict does not require a failover. If true, a run that should have caused one is valid only if it saw one.
   */
  readonly failover?: boolean;
  /**
   * Set if at most one node ever leads a term, and never both before and after a restart, as in Raft and Paxos. A run
   * is then invalid if the nodes' own `status` shows otherwise, so that must read `role` and `term` together.
   * It may depend on the options.
   */
  readonly oneLeaderPerTerm?: boolean | ((options: unknown) => boolean);
  /**
   * For a known database, set if only its protocol is known, so that its servers may rely on leases of many seconds. It
   * then gets the longest faults and spare clients, as unknown systems do.
   */
  readonly mayHaveLeases?: boolean;
  /**
   * Set if a controller appoints the leader of each group from the replicas that are in sync, as in Kafka. A run then
   * tries to have a replica appointed that is behind, and no longer owes the rounds about quorums and snapshots.
   */
  readonly appointsLeaders?: boolean;
  /** After how many writes the system compacts its log, so that a node that was away needs a snapshot. */
  readonly compactsAfter?: number;
  /**
   * Set if a node notices that its files are damaged or gone, and then does not vote. Plain Raft and Paxos do not
   * promise this, so only such systems get the sequence `amnesia` by default.
   */
  readonly detectsDataLoss?: boolean;
  /**
   * The timeout for `status` and `primaries`, in milliseconds. `defineSystem` defaults it to 500. Otherwise the
   * defaults are 150 for `status` and 500 for `primaries`.
   */
  readonly statusMs?: number;
  /** The least number of keys that a workload should use at a time, for example so that every shard has some. */
  readonly minKeys?: number;
  /** The workloads that the system supports. The first is the default. */
  readonly workloads: readonly string[];
  /** Further workloads, which run only if `--workload` names them. They take no turns and are not part of `all`. */
  readonly workloadsIfNamed?: readonly string[];
  /** For a known database, the workloads on which `-o` has an effect. Defaults to `workloadsIfNamed`. */
  readonly optionWorkloads?: readonly string[];
  /** The capabilities that the system itself provides, such as `membership`, `transfer` or `power-loss`. */
  readonly capabilities?: readonly Capability[];
  /**
   * The nemeses and kinds of fault that the system is not designed to survive, such as `partition` or
   * `disk/lost-directory`, each with the reason. Runs skip them.
   */
  readonly unbearable?: Readonly<Record<string, string>>;
  /** The nemeses that run only if `--nemesis` names them, such as `kill`, each with the reason. */
  readonly onlyIfNamed?: Readonly<Record<string, string>>;
  /**
   * Where the program gets the time: from the shared C library, or from the vDSO, as Go and static programs do. Clock
   * faults reach the vDSO only on x86-64. On other processors, they run by default only with `libc`.
   */
  readonly readsClock?: 'libc' | 'vdso';
  /**
   * Set if the program skews its own wall clock: whenever it reads the time, it adds the seconds in the file that
   * FAULTLINE_CLOCK_FILE names. The local cluster then sets that variable and does not use libfaketime. `status` must
   * return `wallMs`.
   */
  readonly readsClockFile?: boolean;
  /** Set if the client is known to report all its errors, even where faultline cannot check that. */
  readonly trustClient?: boolean;
  /**
   * The container image for the nodes. Defaults to faultline's own image, which is Debian with Node.js. Its Python is
   * `python3-minimal`, which lacks much of the standard library, such as asyncio. The package `python3` has it all.
   */
  readonly image?: string;
  /**
   * Debian packages to add to faultline's own image. On other nodes, the system's programs must already be installed.
   */
  readonly packages?: readonly string[];
  /**
   * Given the files in the data folder, returns those that the program only appends to. The program must cope with a
   * torn write at the end of these files.
   */
  appendOnlyFiles?(files: readonly string[]): readonly string[];
  /**
   * Whether acknowledged data survives a restart. Defaults to true. If false, faults that stop programs are skipped.
   */
  readonly durable?: boolean;
  /**
   * Set if a system that is not `durable` keeps its data when it loses one node at a time. It needs `settled`, which
   * must reject until the system could bear the next loss. A round then stops one node, perhaps several times.
   */
  readonly survivesOneLoss?: boolean;
  /** Installs files and packages on a node before its first start. */
  install?(node: Node, run: Run<Options>): Promise<void>;
  /** Starts the node's program by calling `node.start`. */
  start(node: Node, run: Run<Options>): Promise<void>;
  /** Resolves once the node responds, even if it cannot serve clients yet. Rejects when the signal aborts. */
  ready(node: Node, run: Run<Options>, signal: AbortSignal): Promise<void>;
  /** Returns the node's current view, or undefined if it does not respond before the signal aborts. */
  status?(node: Node, run: Run<Options>, signal: AbortSignal): Promise<NodeStatus | undefined>;
  /** Returns the names of the nodes that currently appear to be leaders, newest term first. */
  primaries?(run: Run<Options>, signal: AbortSignal): Promise<readonly string[]>;
  /**
   * Rejects while some nodes have not learned of a failover, and is then called again. After faults, the final reads
   * wait for it, because a former primary would show them writes that it is about to discard.
   */
  settled?(run: Run<Options>, signal: AbortSignal): Promise<void>;
  /**
   * Simulates a power failure by discarding unsynced data after the node's program has exited. Returns a description of
   * the lost data. Declare the `power-loss` capability with it.
   */
  powerLoss?(node: Node, run: Run<Options>): Promise<string>;
  /**
   * Returns true if, with the given parsed options, acknowledged writes survive a power failure of all nodes. Only then
   * does `--nemesis all` include `power`. Otherwise returns the reason, followed by the setting that would cure it.
   */
  survivesPower?(options: unknown, nodes?: number): true | string;
  /** Adds and removes cluster members. Declare the `membership` capability with it. */
  readonly members?: Members;
  /**
   * Asks the leader to hand over to `to`, or to a node of its choice, and returns a description of its response.
   * Rejects if the leader refuses or does not respond, in which case the fault has no effect. Declare the `transfer`
   * capability with it.
   */
  transfer?(leader: string, to: Node | undefined, run: Run<Options>, signal: AbortSignal): Promise<string>;
  /** Makes a node take a snapshot and discard its log. Rounds call it while followers are away, and before restarts. */
  compact?(node: Node, run: Run<Options>, signal: AbortSignal): Promise<void>;
  /** Set if `compact` discards only old versions of the data, so that it makes no follower need a snapshot. */
  readonly compactKeepsLog?: boolean;
  /** The administrative calls that run during the load, such as moving a shard. Create them with `defineAdmin`. */
  readonly admin?: Admin;
  /**
   * Returns the shard that now holds a key of a transaction, or undefined if that is uncertain. `group` is the key of
   * the transaction, and `name` that of the step. Findings then say which shards they involve. Only known
   * databases are asked.
   */
  shardOf?(group: Key | undefined, name: Key): string | undefined;
  /** Runs the system in a simulation. If absent, the system cannot be simulated. */
  readonly simulate?: Simulation;
  /** How clients talk to the system. */
  readonly client: ClientAdapter<Options>;
}

/**
 * Changes a system's membership. Each method keeps trying until it succeeds or the signal aborts, and must be safe to
 * call again afterward.
 */
export interface Members {
  /**
   * Removes the nodes, in a single change if possible, and leaves their programs running. Resolves once the other
   * members no longer need their data, so that they can be stopped and wiped.
   */
  remove(nodes: readonly Node[], run: Run, signal: AbortSignal): Promise<void>;
  /**
   * Adds a stopped node as a new member, replacing any previous member on that node. Wipes the data folder once the
   * cluster no longer depends on it, starts the program, and resolves when the node has joined.
   */
  add(node: Node, run: Run, signal: AbortSignal): Promise<void>;
  /** Begins like `add`, but kills the node as soon as the cluster knows of it. `add` is called afterward. */
  addAndKill?(node: Node, run: Run, signal: AbortSignal): Promise<void>;
  /** Whether the cluster can shrink to a single member and grow again. */
  readonly shrinksToOne?: boolean;
  /** How long it may take to add the nodes of one fault, in milliseconds. Defaults to 8 seconds. */
  readonly restoreMs?: number;
  /** Returns whether these methods can remove a node. By default, they can remove every replica. */
  covers?(node: Node, run: Run): boolean;
  /** Returns how many nodes can be lost permanently at once and still be replaced. Defaults to a minority. */
  bearableLosses?(run: Run): number;
  /**
   * Resolves once every node knows the current membership. Until then, a quorum of new members may depend on an old
   * one. Rejects when the signal aborts.
   */
  settled(run: Run, signal: AbortSignal): Promise<void>;
  /** Returns the names of the nodes that currently appear to be members. */
  list(run: Run, signal: AbortSignal): Promise<readonly string[]>;
}

/** Opens the clients of a system. */
export interface ClientAdapter<Options = unknown> {
  open(context: ClientContext, run: Run<Options>, signal: AbortSignal): Promise<Client>;
  /** Runs once before the load, for example to create a schema or keys. */
  setup?(run: Run<Options>, signal: AbortSignal): Promise<void>;
  /**
   * How long `setup` and `teardown` may each take, in milliseconds. The defaults are 2 min and 30 s, and grow with the
   * system's `startMs`. Infinity is for a client that keeps its own limits.
   */
  readonly setupMs?: number;
  /**
   * Returns whether a read may show a write that is never acknowledged, and is later rolled back. Under the promise
   * `eventual`, such a write may then be missing in the end.
   */
  hasDirtyReads?(run: Run<Options>): boolean;
  /**
   * Returns whether `setup` had no calls with which to check the client's results. The load then begins with one call
   * at a time, and a violation among those is blamed on the client.
   */
  isUntried?(run: Run<Options>): boolean;
  /** Describes a wrong answer that `setup` got, if any. The load runs anyway, but the run cannot be valid. */
  wrongAnswerInTrial?(run: Run<Options>): string | undefined;
  /**
   * Called after the final phase, with the time that a call may take. Returns any evidence that calls fail
   * because of the client's own state. The system is then not reported as stuck.
   */
  stuckClient?(run: Run<Options>, callMs: number): Promise<string | undefined>;
  /**
   * Called after the history's last call, so that its own calls may change data. Throws a usage error if it finds a
   * mistake in the client. The run then gets no verdict.
   */
  examine?(run: Run<Options>, signal: AbortSignal): Promise<void>;
  /** Whether it is a program or has a native driver, so that only the nodes may be able to cut it off in `examine`. */
  isOpaque?(): boolean;
  /**
   * Called after `examine`. Names the operations that it could not check for hidden errors. A violation that such an
   * error could explain makes the run UNKNOWN.
   */
  uncheckedOperations?(run: Run<Options>): readonly string[];
  /**
   * For a client that applies the call timeout to each request of a call, and whose `setup` makes every kind of call:
   * returns the limits that follow from how long those took. Called after `setup`.
   */
  limits?(run: Run<Options>): LimitsNote;
  /** Set if a run that names no workload also gets the followers of `log`. They need the operation `trim`. */
  readonly followsByDefault?: boolean;
  /**
   * Returns whether the clients pick their nodes by themselves, as drivers for clusters do. If so, findings name a node
   * only if the outcome does. It is called for every event, so the answer may change. Defaults to false.
   */
  routes?(run: Run<Options>): boolean;
  /**
   * Returns whether the clients honor `Call.pauseMs`, so that the run can have long readers. Return false if a reader
   * that waits would block writers. Called after `setup`. Defaults to false.
   */
  pauses?(run: Run<Options>): boolean;
  /** Releases anything kept for later clients. Runs once, when no more will be opened, even if `setup` failed. */
  teardown?(run: Run<Options>): Promise<void>;
  /** The operations that the client supports. Defaults to all operations of the system's workloads. */
  readonly operations?: readonly string[];
  /** Returns true if a run cannot have `deleteKey` or `readReplica`, although `operations` lists it. */
  withholds?(f: string, run: { workload: string; options: unknown; isSimulated: boolean }): boolean;
  /** The workload of a first run on real nodes whose data is disposable, if the options fit it. */
  readonly preferredWorkload?: string;
  /** Returns sentences that say what a valid run of this workload has left untested, and how to test it. */
  untestedIn?(workload: string): readonly string[];
  /** The operations that change nothing. Defaults to `read`. */
  readonly readOnly?: readonly string[];
}

/**
 * Adjusts the pace of a nemesis. `quiet` multiplies the gaps between faults, and `length` multiplies their duration.
 * `kinds` restricts the kinds of fault, and defaults to all.
 */
export interface Pacing {
  readonly quiet: number;
  readonly length: number;
  readonly kinds?: readonly string[];
  /** Further faults, which are aimed at a tier, a service or a node. */
  readonly scoped?: readonly ScopedFault[];
}

/** The current run, as passed to every plug-in. `Options` is the type of the system's parsed options. */
export interface Run<Options = unknown> {
  /** The run's unique ID. */
  readonly id: string;
  /** The seed from which all of the run's random choices are derived. */
  readonly seed: number;
  /** The run's seeded random generator. Call `fork` with your own label to get an independent stream. */
  readonly random: Random;
  /** The run's clock. Use it for delays and timeouts, because time is virtual in a simulation. */
  readonly clock: Clock;
  /** The run's nodes and the links between them. */
  readonly cluster: Cluster;
  /** The tiers of the system, if it has several. Every node is in one. */
  readonly tiers?: readonly Tier[];
  /** Set in the run that a nemesis receives for a fault in one tier or group. */
  readonly scope?: Scope;
  /** The system under test. */
  readonly system: System;
  /** The name of the workload. Use it, for example, to distinguish a counter's `add` from a set's. */
  readonly workload: string;
  /** The operations of the workload. `changesData(call, run.operations)` tells whether a call is a write. */
  readonly operations?: WorkloadOperations | undefined;
  /**
   * The promise that the run is checked for, if it is not the workload's own guarantee. With `eventual`, a client
   * should read at its own node even if that is a replica.
   */
  readonly promise?: string;
  /** The number of client threads. */
  readonly concurrency: number;
  /** The names of the run's nemeses. */
  readonly nemeses: readonly string[];
  /** Set if `doctor` tries the client for runs with faults, although this one has no nemeses. */
  readonly preparesForFaults?: boolean;
  /** The traits that each nemesis declares, if the plan records them. */
  readonly nemesisTraits?: TraitsByNemesis | undefined;
  /** The capabilities of the cluster and the system that the nemeses will use. */
  readonly needs: readonly Capability[];
  /** The length of the load phase, in milliseconds. */
  readonly timeMs: number;
  /**
   * The requested length of each fault in milliseconds; it may last up to 25% longer. If absent, the nemesis decides.
   */
  readonly faultLengthMs?: number;
  /** Adjustments to the usual pace, by nemesis name. */
  readonly paces?: Readonly<Record<string, Pacing>>;
  /** The mean number of operations per second across all clients. 0 means as fast as possible. */
  readonly rate: number;
  /** How long an operation may take, in milliseconds. It is already multiplied by `--timeout-factor`. */
  readonly callTimeoutMs?: number;
  /** Set if `callTimeoutMs` is only the workload's default, which the client's `limits` may raise. */
  readonly adaptsTimeout?: true;
  /** The least time that the final phase gets, in milliseconds. It is already multiplied by `--timeout-factor`. */
  readonly livenessBoundMs?: number;
  /** The number of keys in use at a time. If absent, the workload decides. */
  readonly keys?: number;
  /** Those of `Workload.statements` that `--statements` has chosen. If absent, the workload decides. */
  readonly statements?: readonly string[];
  /**
   * Asks the workload to stop writing each key early and to read it again later. Newer writes then cannot hide a lost
   * one, and every new leader is asked about the past.
   */
  readonly rereads?: boolean;
  /** Asks a built-in workload to delete some keys with the client's `deleteKey`, and to read them again later. */
  readonly deletes?: boolean;
  /** See `System.leaseMs`. */
  readonly leaseMs?: number;
  /** Whether faults may destroy files on only a minority of the nodes (the default) or on a majority. */
  readonly damage: 'minority' | 'majority';
  /** The system's parsed options, from `-o name=value` and the defaults. Includes `bugs` if any are enabled. */
  readonly systemOptions: Options;
  /** Set if the calls of an application are to be stepped at its databases. */
  readonly stepping?: SteppingPlan;
  /** Writes a line to the run's log, runner.log. */
  log(message: string): void;
  /** Prints a line during the load, and notes it in the history. Only a workload that `steersItself` gets it. */
  readonly announce?: (line: string) => void;
  /** Adds a few words to the progress line, in place of the previous ones. It is there in the same cases. */
  readonly showProgress?: (words: string) => void;
  /** For the generator of a workload with `parts`: those that a finding has ended. It grows during the load. */
  readonly endedParts?: ReadonlySet<string>;
  /**
   * For the generators of a workload: returns the disruptions so far, as a new object after each change. If it is set,
   * the workload should not overwrite the last writes before a disruption, because that would hide their loss.
   */
  readonly disruptions?: () => Disruptions;
  /** For a nemesis that is about to fail the writes under way: asks the workload not to overwrite the keys in use. */
  readonly keepWrites?: () => void;
  /** For the client of a workload that has `step` or `confirm`: returns the operations on a key so far. */
  readonly operationsOn?: (key: Key) => readonly Operation[];
  /** Tells the user what the start is waiting for. The text completes "waiting for", and must contain no password. */
  readonly waiting?: (what: string) => void;
}

/** The faults of a run that can crash a node or replace a leader. */
export interface Disruptions {
  /** How many have been injected. */
  readonly count: number;
  /** Whether one is being injected, and so may take effect at any moment. */
  readonly isStarting: boolean;
  /** How often a nemesis has called `Run.keepWrites`. */
  readonly keeps?: number;
  /** The key of the last write that was acknowledged before the latest one. */
  readonly lastWrittenKey?: Key | undefined;
}
