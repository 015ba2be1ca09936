/** Which writes the results of operations show, judging by their values. */
import { canonical } from '../../src/history/canonical.js';
import { changesData, expectedValue, isReadStep, stepsOf, writtenValue } from '../../src/history/changes.js';
import type { Op, Operation } from '../../src/history/op.js';
import { isQueryStep, rangeStepsOf, type TableRow } from '../../src/history/ranges.js';

export interface ShownWrites {
  includes(write: Operation): boolean;
}

/** A value with the name of its list or register, which only the steps of a transaction have. */
type NamedValue = readonly [name: unknown, value: unknown];

/** The writes of which one of the operations has read a value. It looks into transactions and the records of logs. */
export function shownBy(operations: readonly Operation[]): ShownWrites {
  const read = new Set(operations.flatMap(({ invoke, completion = invoke }) => elementsOf(valuesRead(completion))));
  return { includes: ({ invoke }) => elementsOf(valuesWritten(invoke)).some((element) => read.has(element)) };
}

/** Like `shownBy`, but the function tells when the last of the operations began that shows a write, or -Infinity. */
export function lastShownBy(operations: Iterable<Operation>): (write: Operation) => number {
  const times = new Map<string, number>();
  for (const { invoke, completion = invoke } of operations)
    for (const element of elementsOf(valuesRead(completion))) times.set(element, invoke.time);
  return ({ invoke }) =>
    elementsOf(valuesWritten(invoke)).reduce((last, one) => Math.max(last, times.get(one) ?? last), -Infinity);
}

/** Whether an operation can show any write. A dequeue cannot, because it is a write itself. */
export function showsValues({ invoke, completion = invoke }: Operation): boolean {
  return elementsOf(valuesRead(completion)).length > 0;
}

/** What a successful operation found in whole lists and registers. A range query sees only some of the rows. */
export function valuesFound({ invoke, completion }: Operation): readonly NamedValue[] {
  if (completion?.type !== 'ok') return [];
  const expected = expectedValue(invoke);
  if (expected !== undefined) return [['', expected]];
  if (stepsOf(invoke) !== undefined) return valuesRead(completion);
  // A read with an argument, such as an offset or a range, asks for a part.
  const isWholeRead = !changesData(invoke) && (invoke.value ?? null) === null;
  return isWholeRead ? [['', completion.value ?? null]] : [];
}

/** Whether what was found is a value, or a list with that value. */
export function holds(found: unknown, value: unknown): boolean {
  if (found === undefined) return false;
  if (typeof value !== 'object') return Array.isArray(found) ? found.includes(value) : found === value;
  return [found, ...(Array.isArray(found) ? (found as unknown[]) : [])].map(canonical).includes(canonical(value));
}

function valuesRead(op: Op): readonly NamedValue[] {
  const queries = rangeStepsOf(op)?.filter(isQueryStep);
  if (queries !== undefined) return queries.flatMap(([, , rows]) => (Array.isArray(rows) ? (rows as TableRow[]) : []));
  const steps = stepsOf(op);
  if (steps !== undefined) return steps.filter(isReadStep).map(([, name, value]) => [name, value]);
  return changesData(op) ? [] : [['', writtenValue(op)]];
}

export function valuesWritten(op: Op): readonly NamedValue[] {
  const changes = rangeStepsOf(op)?.filter((step) => !isQueryStep(step));
  if (changes !== undefined) return changes.map(([, id, bucket]) => [id, bucket]);
  const steps = stepsOf(op);
  if (steps !== undefined) return steps.filter((step) => !isReadStep(step)).map(([, name, value]) => [name, value]);
  return changesData(op) ? [['', writtenValue(op)]] : [];
}

/** Takes lists apart, and returns a text for each element that is equal only for equal names and elements. */
function elementsOf(values: readonly NamedValue[]): readonly string[] {
  return values.flatMap(([name, value]) => [value].flat().map((element) => canonical([name, withoutOffset(element)])));
}

/** A record of a log is a pair of an offset and a value. */
function withoutOffset(element: unknown): unknown {
  return Array.isArray(element) ? element.at(-1) : element;
}
