import type { z } from 'zod';
import type { Cluster, Endpoint, Node } from '../control/cluster.js';
import type { DatabaseHints, Instance } from '../control/deployment.js';
import type { Ownership } from '../control/ownership.js';
import type { LogPatterns } from './log-patterns.js';
import type { NodeField } from './system-fields/table.js';
import type { System, Run } from './system.js';

/** What a running database says about itself. It is stored in the plan, so it is JSON and contains no password. */
export interface DatabaseFacts {
  /** For example: "PostgreSQL 16, one primary and one asynchronous standby: reads at standbys may lag behind." */
  readonly summary: string;
  /** The settings that `KnownDatabase.system` needs. */
  readonly settings: Readonly<Record<string, unknown>>;
}

/** Single attempts to change the membership. `via` is the leader if the system names one, and otherwise any member. */
export interface MemberCalls {
  /** Resolves once the removal is committed. Without `list`, it must also succeed if the node is no member. */
  remove(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<void>;
  /** Makes a node without data a member. The node is running, unless `addsBeforeStart` is set. */
  add(node: Node, via: Node, run: Run, signal: AbortSignal): Promise<void>;
  /** Returns the members that `via` knows, including those that are still joining. It may leave out `via` itself. */
  list?(via: Node, run: Run, signal: AbortSignal): Promise<readonly Node[]>;
  /** Whether `list` shows a change only once it is committed. Otherwise a removal is watched for a second. */
  readonly listsOnlyCommitted?: boolean;
  readonly addsBeforeStart?: boolean;
  /** Whether the cluster can shrink to a single member and grow again. */
  readonly shrinksToOne?: boolean;
}

/** The commands with which an operator changes members and leaders, and compacts logs. */
export interface ClusterControls extends Pick<System, 'transfer' | 'compact' | 'compactKeepsLog'> {
  readonly members?: MemberCalls;
}

/** The fields that a deployed system has in another form. */
type OwnField = 'options' | 'promise' | 'advice' | 'sqlBegin' | keyof ClusterControls;

/** The parts of a system that faultline needs if something else starts its nodes. */
export interface DeployedSystem extends Omit<System, NodeField | 'portNumbers' | OwnField> {
  /** They are used only in private copies, because they affect all users of a cluster. */
  readonly clusterControls?: ClusterControls;
  /** The options of `-o`. They change what the clients do, never a server. */
  readonly options?: z.ZodObject;
  /** The kinds of fault that run only if `--nemesis` names the kind, such as `kill/all`, each with the reason. */
  readonly kindsIfNamed?: Readonly<Record<string, string>>;
  /** Returns the `detectionMs` for the parsed options, if they change it. */
  detectionFor?(options: unknown): number | undefined;
  /** Returns the consistency level for a workload and the parsed options, or undefined for linearizability. */
  promise?(workload: string, options?: unknown): string | undefined;
  /** See `System.advice`. */
  advice?(workload: string, options: unknown, nodes?: number): Readonly<Record<string, string>> | undefined;
  /** See `System.sqlBegin`. */
  sqlBegin?(workload: string, options: unknown, nodes?: number): string | undefined;
  /** Returns a line for the start of a run, about the settings from which its promise follows. */
  conditions?(
    run: Pick<Run, 'workload' | 'systemOptions' | 'nemeses' | 'promise'> & Pick<Cluster, 'ownership'>,
    provider: string,
  ): string | undefined;
  /** Completes the sentence "It writes ...": where a run's data goes, and whether it is removed afterward. */
  footprint?(
    runId: string,
    plan?: Pick<Run, 'rate' | 'timeMs' | 'systemOptions'> & {
      readonly cluster: string;
      readonly ownership?: Ownership;
      readonly admin?: { readonly calls: readonly string[] } | undefined;
    },
  ): string;
  /** Rejects until the cluster is complete. */
  complete?(nodes: readonly Node[], signal: AbortSignal): Promise<void>;
  /** Tries the operations once at every node, on keys of its own, and rejects if one fails. Call it after `setup`. */
  probe?(run: Run, signal: AbortSignal): Promise<void>;
}

/** Whether a workload can be checked for a promise weaker than its own guarantee. */
export type CanPromise = (workload: string, promise: string) => boolean;

/** A database that can be tested without a client file. */
export interface KnownDatabase extends LogPatterns {
  /** The names for `--client`. The first is the one in reports. */
  readonly names: readonly [string, ...string[]];
  /** The npm package that its client uses. Reports name its version. */
  readonly driver?: string;
  /** Throws a usage error if a service's command line shows that it cannot be tested. Nothing has started yet. */
  checkCommand?(service: string, command: string): void;
  /**
   * Whether these nodes would survive a power failure with the database's usual settings and the unparsed options of
   * `-o`. It only decides how the copy that shows the real settings is prepared: a wrong answer costs a second start.
   */
  usuallySurvivesPower?(nodes: readonly Instance[], options: Readonly<Record<string, unknown>>): boolean;
  /** The same for a kill, judging by the command lines of the services. It defaults to true. */
  usuallyDurable?(commands: readonly string[]): boolean;
  /** Sends at most a handshake, and returns whether this database answers it. Rejects if it cannot connect. */
  recognizes(endpoint: Endpoint, signal: AbortSignal): Promise<boolean>;
  /**
   * Reads the settings without writing anything. It is tried again after any error except a usage error. `isNamed` is
   * true if `--client` names this database, so that the user vouches for nodes that only speak its protocol.
   */
  inspect(nodes: readonly Node[], signal: AbortSignal, isNamed?: boolean): Promise<DatabaseFacts>;
  /**
   * Its client keeps the data of a run apart from all other data, and removes it in `teardown`. `isSteered` is true if
   * the user asked for steered elections, which justifies a `status` that is too intrusive for other runs.
   */
  system(facts: DatabaseFacts, canPromise: CanPromise, isSteered?: boolean): DeployedSystem;
}

/** What `defineDatabase` takes. */
export interface DatabaseDraft extends DatabaseHints, Omit<KnownDatabase, 'names'> {
  /** Further names for `--client`. */
  readonly aliases?: readonly string[];
  /** The URL schemes that stand for its default port in `--at`. Defaults to its names. */
  readonly schemes?: readonly string[];
}

/** Everything that faultline knows about a database. */
export interface Database extends DatabaseDraft, KnownDatabase {}
