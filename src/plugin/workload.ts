import type { Generator } from '../generator/types.js';
import type { History } from '../history/history.js';
import type { Key, Op } from '../history/op.js';
import type { CheckContext, Checker } from './checker.js';
import type { Director } from './director.js';
import type { WorkloadOperations } from './operation.js';
import type { Run } from './system.js';

/** The promise that reads may lag, but that in the end all nodes agree on everything that was acknowledged. */
export const EVENTUAL = 'eventual';

/** A checker object, or the name of a registered checker with its options. */
export type CheckerRef = Checker | { readonly checker: string; readonly options?: Readonly<Record<string, unknown>> };

/** The operations that clients perform, and the checkers that verify the results. */
export interface Workload {
  readonly name: string;
  readonly description: string;
  /** What each operation means, whether a client must have it, and how a client file implements it. */
  readonly operations: WorkloadOperations;
  /** Returns an endless, unpaced generator for the load phase. The runner applies the rate and the time limit. */
  generator(run: Run): Generator;
  /**
   * Returns the generator that runs after healing, on the keys that the load used. Every client shows that it can work
   * again, and reads establish the final state. The runner limits its duration. `round`, which defaults to 0, numbers
   * these phases within a run so that values can stay unique: 1 is the quorum-only phase, and audits count from 2.
   */
  final(run: Run, keys: readonly Key[], round?: number): Generator;
  /** Runs before the load if the plan has `stepping`. It must limit its own time and rate. */
  readonly step?: (run: Run, director: Director) => Promise<void>;
  /** Lets a load that steers itself judge what it has done without faults, before the first one starts. */
  readonly firstPass?: FirstPass;
  /** Runs last, for a checker that needs further calls before it can decide. It must limit its own time and rate. */
  readonly confirm?: (run: Run, director: Director) => Promise<void>;
  /**
   * Set if the load may pause for `final` and then go on, with a new process for each client. Such an audit finds a
   * loss soon after the fault that caused it. Every checker of the workload must define `stands`.
   */
  readonly audits?: boolean;
  /** The checkers to run in addition to the standard ones (statistics, liveness and coverage). */
  readonly checkers: readonly CheckerRef[];
  /** Set if its checkers already show the simplest violation, so that the run looks for none without faults. */
  readonly choosesExamples?: boolean;
  /**
   * Calls on one fresh key that every correct client passes. A client file is tried with them at every node before the
   * load. The trial ends at the first optional operation that the client lacks.
   */
  readonly trial?: readonly TrialStep[];
  /**
   * The part of the trial in which calls depend on earlier results. It runs first, at one node, and is repeated for a
   * while if it throws a `setback`.
   */
  readonly examine?: (trial: Trial) => Promise<void>;
  /** The keys of the load, if they are few and fixed. A client file's `create` gets them before the load. */
  readonly fixedKeys?: readonly string[];
  /** Why the checkers would not notice a write that took effect twice, if so. `faultline doctor` reports it. */
  readonly missesDuplicates?: string;
  /**
   * Set if the generator keeps to `run.rate` by itself, and ends once it has found all that it can. The load and its
   * faults then end too.
   */
  readonly steersItself?: true;
  /** Receives each event of a nemesis, so that a load that steers itself can time its calls by a fault. */
  observeFault?(event: Op, run: Run): void;
  /** Is awaited before most faults start or stop, so that such a load can get ready. It must limit its wait. */
  readonly beforeFault?: (call: ComingFault, run: Run, signal: AbortSignal) => Promise<void>;
  /** Whether the load has made an optional round of this sequence needless at these nodes. */
  makesNeedless?(sequence: string, nodes: readonly string[], run: Run): boolean;
  /** Whether the system has been too slow for a useful sample so far. A load without `--time` then goes on a while. */
  hasTriedLittle?(run: Run): boolean;
  /** The keys whose unanswered operations its own checkers report. They do not also make the system stuck. */
  brokenKeys?(history: History, context: CheckContext): ReadonlySet<Key>;
  /**
   * The names of independent parts of the load. A finding that names its `part` ends only that one, and the generator
   * learns this from `run.endedParts`. The load ends early only once all have ended.
   */
  readonly parts?: readonly string[];
  /** The kinds of statement among which `--statements` chooses. The generator gets them as `run.statements`. */
  readonly statements?: readonly string[];
  /** How many operations start at the same moment, so that they race. By default, the schedule decides. */
  readonly together?: number;
  /** Gives the workload every second run when several take turns. */
  readonly preferred?: boolean;
  /**
   * The operations per second on real nodes unless `--rate` is given. A run that would not fit into the memory lowers
   * it. Defaults to 100.
   */
  readonly rate?: number;
  /** The least length in milliseconds of a load without faults, unless `--time` is given. */
  readonly timeMs?: number;
  /** The call timeout in milliseconds unless `--call-timeout` is given. The client's `limits` may raise it. */
  readonly callTimeoutMs?: number;
  /** The least number of clients on real nodes unless `--concurrency` is given. Each node gets equally many. */
  readonly concurrency?: number;
  /**
   * Set if any client may make any call of the load, and may then be idle for long. A run may then add spare clients,
   * which work only while a fault inside operations begins. They do not count in `run.concurrency`.
   */
  readonly takesSpareClients?: boolean;
  /** For transactions, how many clients must share a group of keys. Rounds on a deployment get at least that many. */
  readonly clientsPerGroup?: number;
  /**
   * Set if a client file must choose the workload with a group of its name, because the names of its operations do not
   * imply it. A client in another language gets it only if `--workload` names it.
   */
  readonly onlyIfGrouped?: boolean;
}

/** A call that a nemesis is about to get. */
export interface ComingFault {
  readonly nemesis: string;
  readonly f: 'start' | 'stop';
  readonly value: unknown;
  /** Whether it starts its round, so that no other fault of that round is in force. */
  readonly isFirst: boolean;
  /** Set in a replay, whose faults do not wait: when the call will come, in nanoseconds on the run's clock. */
  readonly atNs?: number;
}

/** One call of a workload's trial. */
export interface TrialStep {
  readonly f: string;
  /** The argument, or null if there is none. */
  readonly value: unknown;
  /** The correct results, with `true` and `false` for an operation that may be refused. Absent if any will do. */
  readonly expected?: readonly unknown[];
  /** The situation, for the message about a wrong result: "after a second write". */
  readonly when?: string;
  /** What to check if the result is wrong. */
  readonly hint?: string;
  /** Whether a second client makes the call. */
  readonly byRival?: boolean;
  /** The optional operations that the client must be known to have. Otherwise the step is skipped. */
  readonly needs?: readonly string[];
}

/** Makes one call for a client of the trial and returns its result. Throws a setback unless it succeeds. */
export type TrialCall = (f: string, key: string, value?: unknown) => Promise<unknown>;

/** What a workload's `examine` works with. */
export interface Trial {
  readonly run: Run;
  /** Whether the client has this optional operation. */
  has(f: string): boolean;
  /** Returns a key that has never been used. */
  newKey(): string;
  /** Opens a client, and closes it after `work`. */
  withClient<T>(work: (call: TrialCall) => Promise<T>): Promise<T>;
  /** Repeats `isDone` until it returns true, by default for as long as a node may lag. Returns whether it did. */
  until(isDone: () => Promise<boolean>, limitMs?: number): Promise<boolean>;
  /** The error for a wrong result that may be due to the server, and may not come again. */
  setback(message: string, hint: string): Error;
  /** The error for a certain mistake in the client file. */
  mistake(message: string, hint: string): Error;
}

/** The steps of the part of a load that has no faults. `look` and `judge` must limit their own time and rate. */
export interface FirstPass {
  /** Plays on until `isOver` returns true, and then finishes what it has begun. It is called several times. */
  load(run: Run, isOver: () => boolean): Generator;
  /**
   * Runs between two of those parts, to announce what looks wrong. `loadMs` is the length of the load so far. Returns
   * whether more load could show anything new.
   */
  look(run: Run, director: Director, loadMs: number): Promise<boolean>;
  /**
   * Runs just before the first fault, for at most `mostMs`. If it returns false, there is a violation and nothing more
   * to test.
   */
  judge(run: Run, director: Director, mostMs: number): Promise<boolean>;
}
