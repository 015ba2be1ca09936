/** Finds the writes to registers that a single node no longer had after a restart, whatever was written later. */
import {
  canonical,
  expectedValue,
  faultsOf,
  groupBy,
  writtenValue,
  type CheckContext,
  type History,
  type Operation,
} from '../../src/internal.js';
import { countBelow } from '../shared/sorted.js';
import type { LostElement } from './lost-element.js';
import { isRegister, olderValueTest } from './registers.js';

/** Returns at most one write for each key and restart. */
export function lostInRestarts(history: History, initial: unknown, context: CheckContext): readonly LostElement[] {
  if (context.nodes.length !== 1) return [];
  const stops = faultsOf(history, context.nemesisTraits).faults.filter(({ harm }) => harm.state === 'killed');
  const times = stops.map(({ from }) => from).sort((a, b) => a - b);
  const misses = [...history.clientsByKey.values()].flatMap((ofKey) => missesIn([...ofKey], times, initial));
  // Such a node answers before it has recovered, so the writes that were overwritten first may have been there too.
  if (misses.some(({ isBack }) => isBack)) return [];
  return [...groupBy(misses, ({ add }) => add.invoke.index).values()].map(([first]) => first);
}

/** For each stop, the last write before it, if the first read after it returned an older value. */
function missesIn(operations: readonly Operation[], stops: readonly number[], initial: unknown) {
  if (!isRegister(operations)) return [];
  const succeeded = operations.filter(({ completion }) => completion?.type === 'ok');
  const isOlder = olderValueTest(operations, initial);
  return tellingStops(succeeded, stops).flatMap((time) => {
    const add = succeeded.findLast(({ invoke, completion = invoke }) => invoke.f !== 'read' && completion.time <= time);
    const read = succeeded.find(({ invoke }) => invoke.f === 'read' && invoke.time > time);
    if (add === undefined || read === undefined || !isOlder(read, add)) return [];
    const value = writtenValue(add.invoke);
    const readers = succeeded.filter((operation) => hasFound(operation, value));
    const isBack = readers.some(({ invoke, completion = invoke }) => completion.time > time);
    return {
      add,
      key: add.invoke.key,
      read,
      wasRead: readers.length > 0,
      register: { value, atRestart: true },
      isBack,
    };
  });
}

/** The first stop after each write has ended and each read has begun. The stops that follow it can show nothing new. */
function tellingStops(succeeded: readonly Operation[], stops: readonly number[]): readonly number[] {
  const turns = succeeded.map(({ invoke, completion = invoke }) => (invoke.f === 'read' ? invoke : completion).time);
  const positions = new Set(turns.map((time) => countBelow(stops, time)));
  return [...positions].sort((a, b) => a - b).flatMap((position) => stops[position] ?? []);
}

function hasFound({ invoke, completion }: Operation, value: unknown): boolean {
  const found = invoke.f === 'read' ? (completion?.value ?? null) : expectedValue(invoke);
  return found !== undefined && canonical(found) === canonical(value);
}
