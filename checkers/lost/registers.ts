/** Finds the registers of a run that end with an older value than their last acknowledged write. */
import {
  canonical,
  groupBy,
  identity,
  writtenValue,
  type History,
  type Key,
  type Operation,
} from '../../src/internal.js';
import { finalPhaseOf, type FinalPhase } from '../shared/final-phase.js';
import { isLongAfter, type LostElement } from './lost-element.js';

const OPERATIONS: readonly string[] = ['read', 'write', 'cas'];

/** A register that every node has read in the final phase. */
export interface RegisterEnd {
  readonly key: Key | undefined;
  readonly operations: readonly Operation[];
  /** The successful reads, and those of them that the final phase made. */
  readonly reads: readonly Operation[];
  readonly finalReads: readonly Operation[];
}

/** Returns at most one write for each key, because the earlier ones were overwritten anyway. */
export function lostInRegisters(history: History, initial: unknown): readonly LostElement[] {
  const final = finalPhaseOf(history);
  return Array.from(registerEnds(history, final), (end) => lostOf(end, initial, final) ?? []).flat();
}

/** A key's operations are built only when its turn comes. */
export function* registerEnds(history: History, final: FinalPhase): Generator<RegisterEnd> {
  if (!final.hasBegun) return;
  for (const [key, list] of history.clientsByKey) {
    const operations = [...list];
    if (!isRegister(operations)) continue;
    const reads = operations.filter(({ invoke, completion }) => invoke.f === 'read' && completion?.type === 'ok');
    const finalReads = reads.filter(final.includes);
    if (final.isEveryNode(finalReads)) yield { key, operations, reads, finalReads };
  }
}

function lostOf(
  { key, operations, reads, finalReads }: RegisterEnd,
  initial: unknown,
  final: FinalPhase,
): LostElement | undefined {
  const [read] = finalReads;
  const write = operations.filter(mayHaveWritten).findLast(final.follows);
  if (read === undefined || write === undefined) return undefined;

  const isOlder = olderValueTest(operations, initial);
  if (!finalReads.every((one) => isOlder(one, write))) return undefined;

  const value = writtenValue(write.invoke);
  const wasRead = reads.some(({ completion }) => canonical(completion?.value ?? null) === canonical(value));
  const isForGood = wasRead || finalReads.every((one) => isLongAfter(one, write));
  return isForGood ? { add: write, key, read, wasRead, register: { value } } : undefined;
}

/** Whether a key is only read and written. A delete may explain an empty register. */
export function isRegister(operations: readonly Operation[]): boolean {
  return operations.every(({ invoke }) => OPERATIONS.includes(invoke.f));
}

/** Returns a test for whether a read of a register returned a value from before a write. */
export function olderValueTest(operations: readonly Operation[], initial: unknown) {
  let writersOf: ReadonlyMap<unknown, readonly Operation[]> | undefined;
  return (read: Operation, write: Operation): boolean => {
    writersOf ??= groupBy(operations.filter(mayHaveWritten), (one) => identity(writtenValue(one.invoke) ?? null));
    const value = identity(read.completion?.value ?? null);
    const writers = writersOf.get(value);
    if (writers === undefined) return value === identity(initial ?? null);
    // A write with an unknown outcome may have taken effect at any later time.
    return writers.every((one) => one.completion?.type === 'ok' && one.completion.index < write.invoke.index);
  };
}

function mayHaveWritten({ invoke, completion }: Operation): boolean {
  return invoke.f !== 'read' && completion?.type !== 'fail';
}
