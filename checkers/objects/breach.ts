/** A broken promise on one key, and the words that all such findings share. */
import { answeredBy, shapeOf, writtenValue, type ObjectPart, type Operation } from '../../src/internal.js';

/** The promise that a read returns the bytes that were written. Every part tests it. */
export const BYTES = 'bytes';
export type Promised = ObjectPart | typeof BYTES;

export interface Breach {
  readonly promise: Promised;
  readonly kind: string;
  /** The call whose answer is wrong, and the event at which that was certain. */
  readonly wrong: Operation;
  readonly provenAt: number;
  /** The other calls of the proof. */
  readonly witnesses: readonly (Operation | undefined)[];
  readonly brief: string;
}

export function nodeOf(operation: Operation): string {
  return answeredBy(operation) ?? 'The store';
}

/** What a call did, for the message of a finding: "write 41, a large object (#12 at n1, acknowledged)". */
export function describe(operation: Operation): string {
  const { invoke, completion } = operation;
  const where = `#${invoke.index} at ${nodeOf(operation)}`;
  if (invoke.f === 'read') return `read (${where}) returned ${showResult(completion?.value)}`;
  const outcomes = { ok: 'acknowledged', fail: 'refused', info: 'outcome unknown', invoke: 'outcome unknown' };
  return `${showWrite(operation)} (${where}, ${outcomes[completion?.type ?? 'info']})`;
}

function showResult(result: unknown): string {
  if (result === null) return 'NoSuchKey';
  return Array.isArray(result) ? `[${result.join(' ')}]` : JSON.stringify(result);
}

function showWrite({ invoke }: Operation): string {
  const value = Number(writtenValue(invoke));
  if (invoke.f === 'delete') return invoke.value === null ? 'delete' : `delete of ${value}`;
  if (invoke.f === 'add') return `write of ${value}`;
  const written = `write of ${value} as a ${shapeOf(value).name}`;
  if (invoke.f === 'write') return written;
  const from = conditionOf({ invoke });
  return `${written}, ${from === null ? 'if absent' : `if it matches ${from}`}`;
}

/** The value that a conditional write expects, or null if it expects no object. */
export function conditionOf({ invoke }: Pick<Operation, 'invoke'>): number | null {
  return (invoke.value as readonly [number | null, number])[0];
}
