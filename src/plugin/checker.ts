import type { Tier } from '../control/tiers.js';
import type { Key, Op, Verdict } from '../history/op.js';
import type { TraitsByNemesis } from '../history/harm.js';
import type { ScopedFault } from '../history/scope.js';
import type { History } from '../history/history.js';
import type { Timing } from '../history/rounds.js';
import type { Deadline } from '../time/deadline-data.js';
import type { SequentialModel } from './model.js';

/** A checker's finding, as data for the console, a report or a ticket. */
export interface Anomaly {
  /** A stable kebab-case identifier, such as `stale-read`, `lost-append`, `duplicate` or `stuck`. */
  readonly kind: string;
  /** A plain explanation that refers to operations by index, such as "read 7 (#123, process 3) after ...". */
  readonly message: string;
  /**
   * The finding in one sentence of at most 120 characters, without event and process numbers: "n4 returned null for
   * k1, although 22 had been written." It can become the headline of the verdict. Default: the start of `message`.
   */
  readonly brief?: string;
  /** The indices of the relevant invocations and completions, in order. */
  readonly ops: readonly number[];
  readonly key?: Key;
  /** The index of an event of the operation at fault, which reports highlight. */
  readonly culprit?: number;
  /** The orderings between operations that prove the finding, such as the edges of a cycle. Reports draw them. */
  readonly edges?: readonly AnomalyEdge[];
  /** The plain name of the kind, in lower case. Default: `kind` with spaces. */
  readonly title?: string;
  /** The name in the literature, such as `G-single`. It is shown in brackets after the plain name. */
  readonly code?: string;
  /** The operations that `message` and `edges` call by name, in the order in which to present them. */
  readonly cast?: readonly AnomalyActor[];
  /** What happened, in order and in plain sentences. Reports show it in place of the bare operations. */
  readonly story?: readonly AnomalyMoment[];
  /** For a finding in a log, what was sent and read at a few offsets. Reports draw it above the story. */
  readonly log?: AnomalyLog;
  /** Statements that show the finding again if a person pastes them into a terminal for each session, in this order. */
  readonly script?: readonly AnomalyTurn[];
  /** One sentence on why the promised guarantee forbids this. */
  readonly rule?: string;
  /** What to do next, if this finding is the headline. */
  readonly advice?: string;
  /** The line of a node's log that shows the finding. It tells findings of the same kind apart. */
  readonly quote?: string;
  /** How often the kind occurs, if only examples are listed: "1,204 on 310 keys, first at 3.2 s". */
  readonly tally?: string;
  /** The part of the load that it ends: see `Workload.parts`. */
  readonly part?: string;
  /** Findings of a lower rank come first, and among equals the one with the fewest `ops`. Default: 0. */
  readonly rank?: number;
  /** Set if a write that ran twice would explain the finding. The cause of a run then says who may have repeated it. */
  readonly repeat?: AnomalyRepeat;
}

/** A write that may have run twice. */
export interface AnomalyRepeat {
  /** The index of its invocation, if the history shows which write it is. */
  readonly write?: number;
  /** Set if the finding has another explanation that fits as well, such as a stale read. */
  readonly isDoubtful?: boolean;
}

/** An operation of a proof, such as a transaction. */
export interface AnomalyActor {
  /** The index of one of its events. Edges use the same one. */
  readonly event: number;
  /** A short name, such as `T1`. */
  readonly name: string;
  /** Who ran it: "process 3 at n2". */
  readonly by?: string;
  /** The steps that matter, in words and in order: "read x = [1 2]", "appended 3 to x". */
  readonly steps: readonly string[];
  /** The number of its other steps. */
  readonly omitted?: number;
  /** How it ended: "committed", "failed". */
  readonly outcome?: string;
}

/** A step in the story of a finding: an operation of a client, or something that went on around it, such as a fault. */
export interface AnomalyMoment {
  /** A whole sentence: "Process 3 sent message 7, and n1 confirmed it." */
  readonly text: string;
  /** In nanoseconds, as in the history. */
  readonly time?: number;
  /** The index of an event of the operation, who made it, and which node answered. */
  readonly event?: number;
  readonly client?: string;
  readonly node?: string;
  /** A few characters for the arrow to the node, or for the one from it. */
  readonly sent?: string;
  readonly received?: string;
  /** Whether this is what should not have happened. */
  readonly wrong?: boolean;
}

/** The parts of a log that show a finding. */
export interface AnomalyLog {
  readonly partitions: readonly AnomalyPartition[];
  /** The number of further partitions that the finding involves. */
  readonly omitted?: number;
}

/** A few offsets of a partition, and what the clients saw there. */
export interface AnomalyPartition {
  readonly name: string;
  /** In the order of the log. */
  readonly columns: readonly {
    /** Absent if the record's offset is unknown. */
    readonly offset?: string;
    /** Set if records before this column are left out. */
    readonly isAfterGap?: boolean;
  }[];
  /** In the order of time. */
  readonly rows: readonly AnomalyLogRow[];
  /** Set if operations at these offsets are left out. */
  readonly isPartial?: boolean;
}

/** The results of some sends, or what a reader got in one pass over the offsets. */
export interface AnomalyLogRow {
  /** "process 3", or "2 processes". */
  readonly client: string;
  readonly isSend?: boolean;
  /** The consumer group for which it read. Empty if that has no name. */
  readonly group?: string;
  readonly node?: string;
  /** In nanoseconds, as in the history. */
  readonly time?: number;
  /** How its operations ended, unless they succeeded: "aborted". */
  readonly outcome?: string;
  /** How many later readers saw the same, and have no rows. */
  readonly alike?: number;
  readonly cells: readonly AnomalyLogCell[];
}

/** A record that an operation sent or read. */
export interface AnomalyLogCell {
  /** A position in `AnomalyPartition.columns`. */
  readonly column: number;
  /** The index of the operation's invocation. */
  readonly event: number;
  /** Absent if a reader came by and got no record there. */
  readonly value?: string;
  /** A word or two: "lost", "second copy". */
  readonly note?: string;
  /** Whether the finding is about this record. */
  readonly isSubject?: boolean;
  /** Set if the offset is known only from other operations. */
  readonly isPlacedByOthers?: boolean;
  /** Whether this is what should not have happened. */
  readonly wrong?: boolean;
}

/** The next lines for one session of a script. */
export interface AnomalyTurn {
  /** The name of an actor, perhaps with its node: "T1 at n2". */
  readonly session: string;
  readonly lines: readonly string[];
}

/** One operation must come before another. `from` and `to` are indices of their events, as in `Anomaly.ops`. */
export interface AnomalyEdge {
  readonly from: number;
  readonly to: number;
  /** A short phrase, such as "wrote the 3 that it read". */
  readonly reason: string;
  /** A few letters for the arrow, such as `rw`. */
  readonly label?: string;
  /** The positions in `AnomalyActor.steps` at which the arrow starts and ends. */
  readonly fromStep?: number;
  readonly toStep?: number;
}

/** Why a checker could not decide. */
export interface UnknownReason {
  readonly kind:
    | 'time-limit'
    | 'memory-limit'
    | 'heap-limit'
    | 'wrong-type'
    | 'repeated-values'
    | 'too-little-evidence';
  /** The headline, in at most 120 characters. Each kind has a default; that of `too-little-evidence` is the summary. */
  readonly brief?: string;
  /** The particulars, which reports show as the cause. Default: the summary. */
  readonly message?: string;
  /** What to do next. The default depends on `kind`. */
  readonly advice?: string;
}

/** How much was checked and how much of it is wrong. It is shown below the verdict, as in "3 of 200 writes lost". */
export interface Extent {
  /** What is counted, in the singular. The plural adds an "s". */
  readonly unit: string;
  /** Leave it out if the check stopped early, so that more may be affected. */
  readonly total?: number;
  readonly affected?: number;
  /** What happened to those, in place of the word "affected". */
  readonly state?: string;
  readonly undecided?: number;
  /** Further short phrases, shown for every verdict: "keeps read committed". */
  readonly remarks?: readonly string[];
}

/** A row for the console and the report. */
export interface Figure {
  readonly label: string;
  readonly value: number | string;
}

export interface CheckResult {
  readonly valid: Verdict;
  /** A one-line summary. */
  readonly summary: string;
  readonly anomalies: readonly Anomaly[];
  /** Why the verdict is unknown. Without a reason, the summary becomes the headline. */
  readonly reason?: UnknownReason;
  readonly extent?: Extent;
  readonly figures?: readonly Figure[];
  /** Additional data for results.json. */
  readonly details?: Readonly<Record<string, unknown>>;
}

/** The facts from the plan and the resource limits that a checker receives along with the history. */
export interface CheckContext {
  /** The state of a key that was never written. */
  readonly initial?: unknown;
  /** The time that is left for this checker. Soon after, it is stopped, and its verdict is unknown. */
  readonly timeLimitMs: number;
  /** The same as a point in time, for the built-in checkers. */
  readonly deadline?: Deadline | undefined;
  readonly memoryLimitBytes: number;
  /** The names of the nodes. Empty for a history without a plan. */
  readonly nodes: readonly string[];
  /** The tiers of the system, if it has several. */
  readonly tiers?: readonly Tier[] | undefined;
  /** The names of the requested nemeses. */
  readonly nemeses: readonly string[];
  /** Those of `nemeses` that nobody asked for by name, and that the rounds of one run need not reach. */
  readonly optionalNemeses?: readonly string[];
  /** Whether the user has chosen the nemeses by name. */
  readonly namesNemeses?: boolean;
  /** The traits that each nemesis declares. Undefined for a history without a plan. */
  readonly nemesisTraits?: TraitsByNemesis | undefined;
  /** What is known about the system's failover. Undefined without a plan, or if the plan does not say. */
  readonly timing?: Timing | undefined;
  /** Whether a script dictates the operations, as in a shrunk run, which is meant to have few. */
  readonly hasFixedLoad?: boolean;
  /** The nodes without clients, at which nothing can be read. Some may store data all the same: see `tiers`. */
  readonly withoutData?: readonly string[];
  /** The kinds of fault that each nemesis was restricted to, if any. */
  readonly kinds?: Readonly<Record<string, readonly string[]>>;
  /** The faults of each nemesis that were aimed at a tier, a service or a node, if any. */
  readonly scoped?: Readonly<Record<string, readonly ScopedFault[]>>;
  /**
   * The number of concurrent clients. When process p is retired, the same client continues as p + concurrency.
   * Undefined if unknown, as for a history without a plan.
   */
  readonly concurrency?: number;
  /** The time after healing within which every client must succeed, in milliseconds. */
  readonly livenessBoundMs: number;
  /** See `Workload.brokenKeys`. */
  readonly brokenKeys?: ReadonlySet<Key> | undefined;
  /** See `System.sqlBegin`. */
  readonly sqlBegin?: string | undefined;
  /** See `System.leaseMs`. */
  readonly leaseMs?: number | undefined;
  /** The models that the workload's checkers use, if they declare any. */
  readonly models?: readonly SequentialModel<unknown>[];
}

/** Checks a stored history. A checker must be deterministic, do no I/O, and use the clock only for its time limit. */
export interface Checker {
  readonly name: string;
  readonly description: string;
  /**
   * The meaning of `valid: false`: the system broke a guarantee (`safety`), it is stuck (`liveness`), or the test
   * proved nothing (`coverage`).
   */
  readonly judges: 'safety' | 'liveness' | 'coverage';
  /** The checker's model, if it has one. It determines which results could have been wrong at all. */
  readonly model?: SequentialModel<unknown>;
  check(history: History, context: CheckContext): Promise<CheckResult>;
  /**
   * Define it to let `check` see the history of a run that is still going on, in which operations may be open and the
   * final phase is missing. Returns whether no later event can undo this finding. One that stands ends the load.
   */
  stands?(finding: Anomaly): boolean;
  /**
   * Set if each finding follows from the operations on one key. During a run, `check` then gets only the keys that have
   * new results, and `awaits` gets the keys in batches. Each key has all its events, but the indices have gaps.
   */
  readonly independentKeys?: boolean;
  /** Set if some violations show only in a final phase. Runs then look for them by audits: see `Workload.audits`. */
  readonly needsFinal?: boolean;
  /**
   * For a guarantee that lets nodes lag: returns a read for each key on which they have not caught up yet. After the
   * workload's final phase, the runner makes these reads at every node, marked as final, and asks again with the events
   * of those keys and the runner's notes. It stops when none is left or the liveness bound is over.
   */
  awaits?(history: History, context: Pick<CheckContext, 'nodes'>): readonly Pick<Op, 'f' | 'key' | 'value'>[];
}
