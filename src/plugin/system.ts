/** `System`, `ClientAdapter` and `Run` refer to each other, so they share this file. */
import type { Capability } from '../control/capability.js';
import type { Cluster, Node } from '../control/cluster.js';
import type { Tier } from '../control/tiers.js';
import type { TraitsByNemesis } from '../history/harm.js';
import type { SteppingPlan } from '../history/holds.js';
import type { Key, Operation } from '../history/op.js';
import type { Scope, ScopedFault } from '../history/scope.js';
import type { LimitsNote } from '../history/notes.js';
import type { Random } from '../random/random.js';
import type { Clock } from '../time/clock.js';
import type { Client, ClientContext } from './client.js';
import type { WorkloadOperations } from './operation.js';
import type { UsedFields } from './system-fields/field.js';
import type { REQUIRED_FIELDS, Table } from './system-fields/table.js';

export type { BugInfo, ControlInfo } from './bugs.js';
export type { GroupStatus, NodeStatus } from './node-status.js';

export type SystemTable<Options = unknown> = Table<Options, Run<Options>, ClientAdapter<Options>, Members>;
type Fields<Options> = UsedFields<SystemTable<Options>>;
/** The fields that `defineSystem` requires, or gives a default. */
type Present = (typeof REQUIRED_FIELDS)[number] | 'description' | 'ports' | 'peerPorts' | 'options' | 'ready';

/** A system under test. Its fields are the rows of `system-fields/table.ts`, and these, which faultline derives. */
export interface System<Options = unknown>
  extends Omit<Fields<Options>, Present>, Required<Pick<Fields<Options>, Present>> {
  /** The numbers from `ports: { client: 5432 }`. They imply `needs: ['addresses']`. */
  readonly portNumbers?: Readonly<Record<string, number>>;
  /** For nodes that come with their program, the workloads on which `-o` has an effect. Default: `workloadsIfNamed`. */
  readonly optionWorkloads?: readonly string[];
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
  /** Returns true if a run cannot have an optional operation such as `deleteKey`, although `operations` lists it. */
  withholds?(f: string, run: { workload: string; options: unknown; isSimulated: boolean }): boolean;
  /** Returns whether keys may have 170 characters. Otherwise they have at most 20. Called after `setup`. */
  takesLongKeys?(run: Run<Options>): boolean;
  /** Set by a client file that turns values into text of up to this length. A batch must fit it as a whole. */
  readonly valueBytes?: number;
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
  /** For the generators of a workload: the number of this life, if it is not the run's first. */
  readonly life?: number;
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
  /** Those of the client's `scan` and `batch` that it should use on such keys. */
  readonly rangeOperations?: readonly string[];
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
