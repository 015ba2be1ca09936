import type { Key, Op } from './op.js';
import { RANGE_TXN, rangeStepsOf } from './ranges.js';
import { READ_REPLICA } from './replicas.js';

/** The name of a transaction, as in Jepsen. Its value is a list of steps. */
export const TRANSACTION = 'txn';

/** Whether operations of this name are transactions that consist of steps, on keys or on ranges. */
export function isTransaction(f: string): boolean {
  return f === TRANSACTION || f === RANGE_TXN;
}

/** One step of a transaction, such as `['r', 'x', null]` or `['append', 'x', 5]`. */
export type TransactionStep = readonly [f: string, key: Key, value: unknown];

/** Whether an operation changes nothing, or a function that tells this from each call. */
export type ReadOnly = boolean | ((call: Pick<Op, 'f' | 'key' | 'value'>) => boolean);

/** The part of a workload's operations that tells reads from writes. */
export type ReadsAndWrites = Readonly<Record<string, { readonly readOnly?: ReadOnly }>>;

/**
 * Returns whether an operation is a write, that is, whether it may change data. Unless its workload says otherwise,
 * all operations are, except reads and a transaction that only reads. For a call, pass `run.operations` as `declared`.
 * A recorded event already carries what its workload said.
 */
export function changesData(op: Pick<Op, 'f' | 'key' | 'value' | 'readOnly'>, declared?: ReadsAndWrites): boolean {
  const readOnly = declared?.[op.f]?.readOnly ?? op.readOnly;
  if (readOnly !== undefined) return !(typeof readOnly === 'function' ? readOnly(op) : readOnly);
  return !(op.f === 'read' || op.f === READ_REPLICA || stepsOf(op)?.every(isReadStep));
}

/** Returns the steps of a transaction, or undefined for any other operation. */
export function stepsOf({ f, value }: Pick<Op, 'f' | 'value'>): readonly TransactionStep[] | undefined {
  const isSteps = f === TRANSACTION && Array.isArray(value) && value.every(Array.isArray);
  return isSteps ? (value as unknown as TransactionStep[]) : undefined;
}

export function isReadStep([f]: TransactionStep): boolean {
  return f === 'r' || f === 'read';
}

/** Returns the value that a write stores or adds: its argument, or `to` for a compare-and-set. */
export function writtenValue({ f, value }: Pick<Op, 'f' | 'value'>): unknown {
  return f === 'cas' && Array.isArray(value) ? value[1] : value;
}

/** Returns the value that a compare-and-set must find, or undefined for any other operation. */
export function expectedValue({ f, value }: Pick<Op, 'f' | 'value'>): unknown {
  return f === 'cas' && Array.isArray(value) ? value[0] : undefined;
}

/** Whether an operation adds to a set, a list or a total. */
export function isAddition({ f }: Pick<Op, 'f'>): boolean {
  return f === 'add' || f === 'append';
}

/** Whether an operation consists of steps, on keys or on rows. */
export function hasSteps(op: Pick<Op, 'f' | 'value'>): boolean {
  return (stepsOf(op) ?? rangeStepsOf(op)) !== undefined;
}
