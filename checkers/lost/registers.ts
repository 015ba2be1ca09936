/** Finds the registers of a run that end with an older value than their last acknowledged write. */
import { canonical, type History, type Key, type Operation } from '../../src/index.js';
import { groupBy, writtenValue } from '../../src/internal.js';
import { finalPhaseOf, type FinalPhase } from '../shared/final-phase.js';
import { isLongAfter, type LostElement } from './losses.js';

const OPERATIONS: readonly string[] = ['read', 'write', 'cas'];

/** Returns at most one write for each key, because the earlier ones were overwritten anyway. */
export function lostInRegisters(history: History, initial: unknown): readonly LostElement[] {
  const final = finalPhaseOf(history);
  return [...history.byKey()].flatMap(([key, operations]) => lostOf(key, operations, initial, final) ?? []);
}

function lostOf(
  key: Key | undefined,
  operations: readonly Operation[],
  initial: unknown,
  final: FinalPhase,
): LostElement | undefined {
  // A delete may explain an empty register.
  if (!operations.every(({ invoke }) => OPERATIONS.includes(invoke.f))) return undefined;
  const reads = operations.filter(({ invoke, completion }) => invoke.f === 'read' && completion?.type === 'ok');
  const writes = operations.filter(({ invoke, completion }) => invoke.f !== 'read' && completion?.type !== 'fail');
  const finalReads = reads.filter(final.includes);
  const [read] = finalReads;
  const write = writes.findLast(final.follows);
  if (read === undefined || write === undefined || !final.isEveryNode(finalReads)) return undefined;

  const writersOf = groupBy(writes, (one) => canonical(writtenValue(one.invoke)));
  const returnsOlderValue = ({ completion }: Operation): boolean => {
    const value = canonical(completion?.value ?? null);
    const writers = writersOf.get(value);
    if (writers === undefined) return value === canonical(initial ?? null);
    // A write with an unknown outcome may have taken effect at any later time.
    return writers.every((one) => one.completion?.type === 'ok' && one.completion.index < write.invoke.index);
  };
  if (!finalReads.every(returnsOlderValue)) return undefined;

  const value = writtenValue(write.invoke);
  const wasRead = reads.some(({ completion }) => canonical(completion?.value ?? null) === canonical(value));
  const isForGood = wasRead || finalReads.every((one) => isLongAfter(one, write));
  return isForGood ? { add: write, key, read, wasRead, register: { value } } : undefined;
}
