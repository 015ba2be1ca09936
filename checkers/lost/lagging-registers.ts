/** Finds the lost writes of registers whose promise ignores real time, so that any node may lag. */
import { canonical, groupBy, writtenValue, type History, type Key, type Operation } from '../../src/internal.js';
import { finalPhaseOf, type FinalPhase } from '../shared/final-phase.js';
import type { LostElement } from './lost-element.js';
import { registerEnds, type RegisterEnd } from './registers.js';

/** The writes that no node shows in the end, at most one for each key. */
export interface MissingWrites {
  readonly lost: readonly LostElement[];
  /** The keys whose missing writes may only be late. */
  readonly behind: readonly (Key | undefined)[];
}

/** A write is lost if every node still returns a value that it has replaced, after `boundMs` of the final phase. */
export function missingInRegisters(history: History, initial: unknown, boundMs = Infinity): MissingWrites {
  const final = finalPhaseOf(history);
  const missing = Array.from(registerEnds(history, final), (end) => missingOf(end, initial, final) ?? []).flat();
  const isOverdue = ({ read }: LostElement): boolean => final.beginsAfter(read, boundMs);
  return { lost: missing.filter(isOverdue), behind: missing.filter((one) => !isOverdue(one)).map(({ key }) => key) };
}

function missingOf(end: RegisterEnd, initial: unknown, final: FinalPhase): LostElement | undefined {
  const { key, operations, reads, finalReads } = end;
  const read = finalReads.at(-1);
  if (read === undefined) return undefined;

  const byValue = groupBy(operations, valueOf);
  const replacesShown = [...new Set(finalReads.map(valueOf))].map((value) =>
    replacementTest(value, byValue.get(value) ?? [], initial),
  );
  const write = operations.findLast(
    (one) => isWrite(one) && final.follows(one) && replacesShown.every((replaces) => replaces(one)),
  );
  if (write === undefined) return undefined;
  const wasRead = reads.some((one) => valueOf(one) === valueOf(write));
  return { add: write, key, read, wasRead, register: { value: writtenValue(write.invoke) } };
}

/**
 * Returns a test for whether a write came after `value`, given the operations that wrote or read that value. Real time
 * does not decide that, because a store may acknowledge writes before it orders them. But a value has its place once
 * another client has read it, and a client's own writes keep their order.
 */
function replacementTest(value: string, uses: readonly Operation[], initial: unknown): (write: Operation) => boolean {
  const writers = uses.filter((one) => isWrite(one) && one.completion?.type !== 'fail');
  const isInitial = value === canonical(initial ?? null);
  const [writer] = writers;
  if (writer === undefined) return () => isInitial;
  if (isInitial || writers.length > 1) return () => false;

  const { process } = writer.invoke;
  const othersReads = uses.filter((one) => !isWrite(one) && one.invoke.process !== process);
  const publicFrom = othersReads.reduce((first, one) => Math.min(first, succeededAt(one)), Infinity);
  return ({ invoke }) =>
    invoke.index > publicFrom ||
    (invoke.process === process && invoke.index > succeededAt(writer)) ||
    (invoke.f === 'cas' && invoke !== writer.invoke && canonical((invoke.value as readonly unknown[])[0]) === value);
}

function isWrite({ invoke }: Operation): boolean {
  return invoke.f !== 'read';
}

/** The value that an operation wrote or read, in canonical form. */
function valueOf(operation: Operation): string {
  return canonical((isWrite(operation) ? writtenValue(operation.invoke) : operation.completion?.value) ?? null);
}

function succeededAt({ completion }: Operation): number {
  return completion?.type === 'ok' ? completion.index : Infinity;
}
