import {
  groupBy,
  OUTCOME,
  valueOf,
  type AnomalyRepeat,
  type Key,
  type ModelOp,
  type Operation,
  type OpTable,
  type SequentialModel,
  type ValueTable,
} from '../../src/internal.js';
import type { Brief } from '../shared/brief.js';
import { censusOf } from '../shared/census.js';

/** The position of an unknown completion, which is after all others. */
export const PENDING = 2 ** 31 - 1;

/** Whether the `ok` values of the model's `echoes` are checked or ignored. */
export type Results = 'judge' | 'ignore';

/**
 * The operations on one object, stored as columns and numbered from 0 in order of invocation. Failed operations
 * constrain nothing and are omitted. Positions number the object's own events consecutively from 0. Operation a
 * precedes b in real time if and only if ret[a] < inv[b]. The columns may be the table's own, and must not be changed.
 */
export interface ObjectHistory {
  readonly key: Key | undefined;
  readonly size: number;
  /** Number of positions. */
  readonly positions: number;
  readonly inv: Int32Array;
  /** PENDING marks an indeterminate operation, which may take effect at any time after its invocation, or never. */
  readonly ret: Int32Array;
  /** The event at each position: 2 * op for an invocation, and 2 * op + 1 for a completion. */
  readonly events: Int32Array;
  /** Index into names. */
  readonly f: Uint8Array;
  readonly names: readonly string[];
  /** Value IDs. `argument2` is -1 unless the argument is a pair. */
  readonly argument: Int32Array;
  readonly argument2: Int32Array;
  /** -1 if the result is unknown or ignored. */
  readonly result: Int32Array;
  readonly result2: Int32Array;
  readonly values: ValueTable;
  /** Row of the operation in the table. */
  readonly row: Int32Array;
  readonly table: OpTable;
  /** Whether the results of `echoes` are checked. */
  readonly results: Results;
}

/** A description of a violation, with the operations that show it. */
export interface Violation {
  /** Kebab-case and stable. */
  readonly kind: string;
  /** The plain name of the kind, if the kind itself would claim too much. */
  readonly title?: string;
  /** Plain English, with operations formatted by showOperation. */
  readonly message: string;
  /** The violation in one sentence of at most 120 characters. Defaults to a generic one about `operations`. */
  readonly brief?: string;
  /** The event that invoked the operation at fault. */
  readonly culprit?: number;
  /** The indexes of operations that are impossible together. */
  readonly operations: readonly number[];
  /**
   * Further operations that the proof may depend on. Set if `operations` holds only those named in the message. The
   * counterexample is then chosen from both lists.
   */
  readonly premises?: readonly number[];
  /** A failed operation whose effect was seen. Failed operations have no index. */
  readonly failed?: Operation;
  /** Set if a write that ran twice would explain it. */
  readonly repeat?: AnomalyRepeat;
}

/** A violation from a built-in algorithm, which always has a brief. */
export type BuiltInViolation = Violation & Brief;

/** The generic kind of violation. Judge shrinks its operations to a core and writes the message for that. */
export const TOGETHER = 'not-linearizable';

/** The result of a quick algorithm. It may be inapplicable, for example because a value was written twice. */
export type Quick =
  | { readonly kind: 'not-applicable'; readonly reason: string }
  | { readonly kind: 'valid' }
  | { readonly kind: 'invalid'; readonly violation: Violation; readonly others?: readonly Violation[] };

/** Returns an operation in the form that models take. */
export function modelOp(history: ObjectHistory, op: number): ModelOp {
  const { values } = history;
  const result = history.result[op] ?? -1;
  // An operation may have taken effect without a recorded result. A model allows any result only if it is not `known`.
  const known = history.ret[op] !== PENDING && (result >= 0 || history.table.result[history.row[op] ?? 0] !== -1);
  return {
    f: history.names[history.f[op] ?? 0] ?? '',
    argument: valueOf(values, history.argument[op] ?? 0, history.argument2[op] ?? -1),
    known,
    result: result < 0 ? undefined : valueOf(values, result, history.result2[op] ?? -1),
  };
}

/** Returns an operation as it was recorded, for use in messages. */
export function operationOf(history: ObjectHistory, op: number): Operation {
  return history.table.operation(history.row[op] ?? 0);
}

/** The rows of each table's failed operations by key, because thousands of keys may ask for theirs. */
const FAILED = new WeakMap<OpTable, ReadonlyMap<Key | undefined, readonly number[]>>();

/** Operations on the object that certainly had no effect. */
export function failedOperations({ table, key }: ObjectHistory): readonly Operation[] {
  if (!FAILED.has(table)) {
    const rows: number[] = [];
    for (let row = 0; row < table.size; row++) if (table.outcome[row] === OUTCOME.fail) rows.push(row);
    FAILED.set(
      table,
      groupBy(rows, (row) => table.keys[table.key[row] as number]),
    );
  }
  return (FAILED.get(table)?.get(key) ?? []).map((row) => table.operation(row));
}

/** Splits a table by object. The results of the operations named in `ignored` are dropped. */
export function objectsOf(table: OpTable, results: Results, ignored: readonly string[]): readonly ObjectHistory[] {
  const objects = new Objects(table, results, ignored);
  return table.keys.flatMap((_, key) => (objects.has(key) ? [objects.history(key)] : []));
}

/** The events of a table, grouped by key. Keys are given by their index in the table. */
export class Objects {
  readonly table: OpTable;
  /** The events of a key lie from starts[key] to starts[key + 1], in the table's order and encoding. */
  readonly events: Int32Array;
  readonly starts: Int32Array;
  /** 1 for each name whose results are dropped. */
  readonly silent: Uint8Array;
  readonly #results: Results;
  /** The number of each row within its object. */
  #numbers: Int32Array | undefined;

  constructor(table: OpTable, results: Results, ignored: readonly string[]) {
    const { keys, key, events } = table;
    this.table = table;
    this.#results = results;
    this.silent = Uint8Array.from(table.names, (name) => (ignored.includes(name) ? 1 : 0));
    this.starts = keys.length === 1 ? Int32Array.of(0, events.length) : new Int32Array(keys.length + 2);
    this.events = keys.length === 1 ? events : groupByKey(events, key, this.starts);
  }

  /** A key whose operations all failed counts as a linearizable object. A key without operations does not count. */
  has(key: number): boolean {
    return this.starts[key] !== this.starts[key + 1];
  }

  history(key: number): ObjectHistory {
    const { table, silent } = this;
    const { names, values, outcome } = table;
    const ofKey = this.events.subarray(this.starts[key], this.starts[key + 1]);
    const size = countOperations(ofKey, outcome);
    // An object with all the rows of the table shares its columns, as far as they are the same.
    const isWhole = size === table.size;
    const row = new Int32Array(size);
    const inv = new Int32Array(size);
    const ret = new Int32Array(size);
    const events = isWhole && !outcome.includes(OUTCOME.info) ? ofKey : new Int32Array(ofKey.length);
    const numbers = isWhole ? row : (this.#numbers ??= new Int32Array(table.size));
    const positions = numberEvents(ofKey, outcome, numbers, row, inv, ret, events);
    const column = (of: Int32Array): Int32Array => (isWhole ? of : pick(of, row, new Int32Array(size)));
    const f = isWhole ? table.f : pick(table.f, row, new Uint8Array(size));
    return {
      key: table.keys[key],
      size,
      positions,
      table,
      results: this.#results,
      names,
      values,
      inv,
      ret,
      argument: column(table.argument),
      argument2: column(table.argument2),
      result: dropUnjudged(column(table.result), isWhole, ret, f, silent),
      result2: dropUnjudged(column(table.result2), isWhole, ret, f, silent),
      row,
      f,
      events: positions === events.length ? events : events.subarray(0, positions),
    };
  }
}

/** A counting sort, which leaves the first place of each key in `starts`. */
function groupByKey(events: Int32Array, key: Int32Array, starts: Int32Array): Int32Array {
  countEvents(events, key, starts);
  for (let of = 2; of < starts.length; of++) (starts[of] as number) += starts[of - 1] as number;
  return placeEvents(events, key, starts, new Int32Array(events.length));
}

// Each loop over all events has a function of its own, which V8 compiles sooner and only once.

function countEvents(events: Int32Array, key: Int32Array, starts: Int32Array): void {
  for (let i = 0; i < events.length; i++) (starts[(key[(events[i] as number) >> 1] as number) + 2] as number)++;
}

function placeEvents(events: Int32Array, key: Int32Array, starts: Int32Array, grouped: Int32Array): Int32Array {
  for (let i = 0; i < events.length; i++) {
    const event = events[i] as number;
    grouped[(starts[(key[event >> 1] as number) + 1] as number)++] = event;
  }
  return grouped;
}

function countOperations(events: Int32Array, outcome: Uint8Array): number {
  if (outcome.length * 2 === events.length && !outcome.includes(OUTCOME.fail)) return outcome.length;
  let count = 0;
  for (let i = 0; i < events.length; i++) {
    const event = events[i] as number;
    if ((event & 1) === 0 && outcome[event >> 1] !== OUTCOME.fail) count++;
  }
  return count;
}

/** Numbers the operations and positions of one object, fills in its four columns and returns the position count. */
function numberEvents(
  ofKey: Int32Array,
  outcome: Uint8Array,
  numbers: Int32Array,
  rows: Int32Array,
  inv: Int32Array,
  ret: Int32Array,
  events: Int32Array,
): number {
  let size = 0;
  let position = 0;
  for (let i = 0; i < ofKey.length; i++) {
    const event = ofKey[i] as number;
    const row = event >> 1;
    if ((event & 1) === 0 && outcome[row] !== OUTCOME.fail) {
      numbers[row] = size;
      rows[size] = row;
      inv[size] = position;
      ret[size] = PENDING;
      events[position++] = 2 * size++;
    } else if (outcome[row] === OUTCOME.ok) {
      const op = numbers[row] as number;
      ret[op] = position;
      events[position++] = 2 * op + 1;
    }
  }
  return position;
}

/** Fills `picked` with these rows of a column, and returns it. */
export function pick<A extends Int32Array | Uint8Array>(column: A, rows: Int32Array, picked: A): A {
  for (let i = 0; i < rows.length; i++) picked[i] = column[rows[i] as number] as number;
  return picked;
}

/** Sets the results that are unknown or ignored to -1. A shared column is copied before its first change. */
function dropUnjudged(
  results: Int32Array,
  isShared: boolean,
  ret: Int32Array,
  f: Uint8Array,
  silent: Uint8Array,
): Int32Array {
  let judged = isShared ? undefined : results;
  for (let op = 0; op < results.length; op++) {
    if (results[op] !== -1 && (ret[op] === PENDING || silent[f[op] as number] === 1))
      (judged ??= results.slice())[op] = -1;
  }
  return judged ?? results;
}

/**
 * Decides whether to check the results of the model's `echoes`. They are ignored if every one repeats its argument, as
 * with Jepsen's clients. The decision covers the whole history, so that a broken service cannot pass as an echoing one
 * on a single key.
 */
export function resultsOf(table: OpTable, model: SequentialModel<unknown>): Results {
  const echoes = table.names.map((name) => model.echoes?.includes(name) === true);
  if (!echoes.includes(true)) return 'judge';
  return censusOf(table).some((name, i) => echoes[i] === true && name.echoes < name.ok) ? 'judge' : 'ignore';
}

/** Lists the operations whose results are not checked. */
export function ignoredResults(model: SequentialModel<unknown>, results: Results): readonly string[] {
  return [...(model.silent ?? []), ...(results === 'ignore' ? (model.echoes ?? []) : [])];
}
