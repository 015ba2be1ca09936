import type { Discrepancy } from '../completions.js';
import type { Key, Op, Operation, OpError } from '../op.js';
import type { SetUse } from '../unordered.js';
import type { PassedOver } from './named-clients.js';
import type { ValueTable } from './values.js';

/** The codes in the outcome column. An operation that never completed counts as `info`. */
export const OUTCOME = { ok: 0, fail: 1, info: 2 } as const;

/** What stands in for a missing result: the value of its record, or null if the record has none. */
export const STAND_INS = { value: 1, nothing: 2 } as const;
export type StandIn = (typeof STAND_INS)[keyof typeof STAND_INS];

/**
 * The client operations of a history in columnar form, with one row per operation in order of invocation. There is no
 * object per operation, so ten million operations fit in memory and can be checked quickly.
 *
 * A value is stored as an ID in `values`. A two-element array, such as the argument of a compare-and-set or a keyed
 * value, is stored as two IDs; for other values, the second column is -1. A result of -1 is unknown. If an operation
 * did not succeed, its result columns hold the error's code and message.
 */
export interface OpTable {
  readonly size: number;
  readonly values: ValueTable;
  readonly names: readonly string[];
  readonly keys: readonly (Key | undefined)[];
  /** Index into names. */
  readonly f: Uint8Array;
  /** Index into keys. */
  readonly key: Int32Array;
  readonly process: Int32Array;
  readonly outcome: Uint8Array;
  readonly argument: Int32Array;
  readonly argument2: Int32Array;
  readonly result: Int32Array;
  readonly result2: Int32Array;
  /** The history indices of the invocation and the completion. `completed` is -1 if there is none. */
  readonly invoked: Int32Array;
  readonly completed: Int32Array;
  /** The events in history order, encoded as 2 * row for an invocation and 2 * row + 1 for a completion. */
  readonly events: Int32Array;
  /** The numbers assigned to named clients. */
  readonly clients?: ReadonlyMap<string, number>;
  /** The events of other named processes, which have no rows. */
  readonly passedOver?: readonly PassedOver[];
  /** Set if the history has the phases of a run of faultline. */
  readonly isOfRun?: boolean;
  /** The fields of the clients' events in a file that were not read. */
  readonly ignoredFields?: readonly string[];
  /** The errors of the completions that are `ok` nevertheless, by their index. */
  readonly errorsOfSuccesses?: ReadonlyMap<number, OpError>;
  /** For each name of an operation, the first events in a file whose values have sets. */
  readonly sets?: readonly SetUse[];
  /** The number of operations that belong to no session, because their client is unknown or had another open. */
  readonly strays?: number;
  /** The writes in a file whose outcome is unknown, and whose completion has another value than their invocation. */
  readonly otherWrites?: readonly OtherWrite[];
  /** By event index, what stands in for the result of each `ok` whose record has none, or else 0. */
  readonly withoutResult?: Uint8Array | undefined;
  /** For joined files, whether an event comes from the record of a whole operation. */
  readonly isOfWholeRecord?: (event: number) => boolean;
  /** False if the order of events says nothing about real time, as in formats that record only sessions. */
  readonly hasTime?: boolean;
  /** The time of each client event by its index, in nanoseconds. Only if the checker has asked for it. */
  readonly times?: Float64Array;
  /** The events of nemeses, the monitor and the runner. Only together with `times`. */
  readonly notes?: readonly Op[];
  /** The node that answered a completed row, if `operation` would have to build the row to tell. */
  readonly answeredBy?: (row: number) => string | undefined;
  /** The node that a row's process was given. Only together with `times`. */
  readonly sentTo?: (row: number) => string | undefined;
  /** The error of a row, if the columns of values would have to be computed to tell. */
  readonly errorOf?: (row: number) => OpError | undefined;
  /** Returns a row as an Operation, for display. */
  operation(row: number): Operation;
}

/** The value of a completion, with the index of that event. */
export interface OtherWrite extends Discrepancy {
  readonly event: number;
  readonly value: unknown;
}

/** A table with all that a run has recorded. */
export interface TimedTable extends OpTable {
  readonly times: Float64Array;
  readonly notes: readonly Op[];
  readonly answeredBy: (row: number) => string | undefined;
  readonly sentTo: (row: number) => string | undefined;
  /** Whether a row's client picks its nodes by itself. */
  readonly isRouted: (row: number) => boolean;
  /** Whether a row belongs to a long reader, whose duration says nothing about the system. */
  readonly isLongReader: (row: number) => boolean;
  /** The error with which a row ended as `fail` or `info`. */
  readonly errorOf: (row: number) => OpError | undefined;
}

/** Decodes a value from its two columns. */
export function valueOf(values: ValueTable, first: number, second: number): unknown {
  return second < 0 ? values.value(first) : [values.value(first), values.value(second)];
}
