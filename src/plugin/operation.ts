/** What a workload says about each of its operations. */
import type { ReadOnly } from '../history/changes.js';
import type { Op } from '../history/op.js';

/** All that faultline knows of one operation, besides the generator that calls it and the checkers that judge it. */
export interface WorkloadOperation extends OperationForm {
  /** Its argument and its result, as in `an amount -> the new total`. The reference and messages show it. */
  readonly meaning: string;
  /** Set if a client may lack it. The generator then calls it only if `run.system.client.operations` lists it. */
  readonly optional?: boolean;
  /**
   * Whether it changes nothing. It may then go to a replica, and rounds and reports do not count it as a write. By
   * default, that holds for `read`, `readReplica` and a `txn` whose steps only read.
   */
  readonly readOnly?: ReadOnly;
  /** Set if the history has a shorter form of its argument and its result than the client. */
  readonly packing?: Packing;
}

/** Converts between those two forms. `call` is as the generator has made it. */
export interface Packing {
  /** Returns the client's argument. */
  unpack(call: Pick<Op, 'key' | 'value'>): unknown;
  /** Returns the value to record for a success. */
  pack(call: Pick<Op, 'key' | 'value'>, result: unknown): unknown;
}

/** The operations of a workload by name. */
export type WorkloadOperations = Readonly<Record<string, WorkloadOperation>>;

/**
 * How a client file's function for one operation is called, and what its result means. By default, it is called with
 * the key and the value. An operation that has the name of a usual one, such as `cas`, and none of these fields gets
 * the form of that one.
 */
export interface OperationForm {
  /** The names of the parameters after `db`. With more than two, the elements of the value follow the key. */
  readonly parameters?: readonly string[];
  /** Set if the function gets no key, because the client's setup has created the data. */
  readonly keyless?: boolean;
  /** Names that users may export by mistake. */
  readonly synonyms?: readonly string[];
  /**
   * Converts what a driver returns to a number or null, or to a list of numbers, which may be `unordered`. For a
   * transaction, it applies to the reads. An `identifier` may also be bytes or a driver's own class. An `offset` and
   * `records` are those of a log, and are converted for every kind of client. `pairs` are the keys and numbers of a
   * scan. With `ignored`, the argument is recorded. By default, the result is recorded as it is.
   */
  readonly result?: 'number' | 'list' | 'unordered' | 'identifier' | 'offset' | 'records' | 'pairs' | 'ignored';
  /** Makes the result a yes or no. A no is recorded as a failure with this error code. */
  readonly refusal?: string;
  /**
   * The operation that prepares this one on a connection, which is then used even if the primary has changed. If this
   * operation is optional, its name means nothing in a file without that one.
   */
  readonly follows?: string;
  /** Set if the operation is read-only, but only the primary can serve it. */
  readonly atPrimary?: boolean;
  /** Set if the argument names something on the server, so that it gets the run's prefix as keys do. */
  readonly isName?: boolean;
  /**
   * Set for the `join` and the `txn` of a log, whose values name their partitions. Other workloads have the same names,
   * so a client file must export both, and in the workload's group.
   */
  readonly spansPartitions?: boolean;
  /** The call timeout in milliseconds if the client has this operation, unless `--call-timeout` is given. */
  readonly callTimeoutMs?: number;
  /** Set if the function may return while a request is under way: always, or only if the request has no answer. */
  readonly mayNotWait?: boolean | 'if-unanswered';
  /**
   * Whether the service may turn the operation down with HTTP status 409, 410, 412 or 422, so that a `false` from the
   * function is its result. That is the default, unless the operation has the name of a built-in one such as `write`.
   */
  readonly mayBeRejected?: boolean;
  /** The HTTP error statuses that mean `nothing` was found, or that come with a `result`. A read's 404 is `nothing`. */
  readonly statuses?: Readonly<Record<number, 'nothing' | 'result'>>;
}

/** The names of the operations that every client must have. */
export function requiredIn(operations: WorkloadOperations): readonly string[] {
  return Object.keys(operations).filter((f) => operations[f]?.optional !== true);
}

/** The meaning of each operation, as a model lists them. */
export function meaningsOf(operations: WorkloadOperations): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(operations).map(([f, { meaning }]) => [f, meaning]));
}
