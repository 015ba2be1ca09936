/** Finds the acknowledged writes of transactions that the final reads of a run lack. */
import {
  canonical,
  groupBy,
  isTransaction,
  type Call,
  type History,
  type Key,
  type Op,
  type Operation,
  type OperationList,
} from '../../src/internal.js';
import { finalPhaseOf, type FinalPhase } from '../shared/final-phase.js';
import { intactLists } from './intact-lists.js';
import { itemsOf, valuesIn, type Item, type Read, type Write } from './items.js';
import type { LostElement } from './lost-element.js';
import { caughtUp, isProbed, onlyReads } from './probes.js';
import { rowItemsOf } from './rows.js';

/** What became of the writes that were acknowledged before the final phase. */
export interface Survival {
  readonly acknowledged: number;
  /** The number of keys that have such writes. */
  readonly keys: number;
  readonly elements: LostElement[];
  /** Whether some of these count as lost only because the time to catch up is over. */
  readonly isOverdue: boolean;
  /** The keys whose writes may be at a node that was not read. */
  readonly unread: ReadonlySet<Key | undefined>;
  /** The keys with missing writes that may only be late. */
  readonly behind: ReadonlySet<Key | undefined>;
  /** The keys that the final phase wrote to. Empty if no write can be missing. */
  readonly probed: ReadonlySet<Key | undefined>;
}

type OfKey = readonly [key: Key | undefined, operations: OperationList];

interface KeyedItem {
  readonly key: Key | undefined;
  readonly item: Item;
}

/**
 * Any level below the strong ones lets a node lag. A write is therefore lost only if every node was heard and none
 * shows it, although one has caught up or has had `boundMs` to do so. If `only` is given, no other key is judged.
 */
export function lostInTransactions(
  history: History,
  boundMs = Infinity,
  only?: ReadonlySet<Key | undefined>,
): Survival {
  const final = finalPhaseOf(history);
  const keys = history.table.names.some(isTransaction) ? [...history.clientsByKey] : [];
  const intact = intactLists(history, final);
  const suspects = keys.filter(([key]) => !intact.has(key) && only?.has(key) !== false);
  const probed = suspects.length === 0 ? [] : probedKeys(keys, final);
  const isCaughtUp = caughtUp(itemsIn(probed), final);
  const written = new Set<Key | undefined>();
  const unread = new Set<Key | undefined>();
  const behind = new Set<Key | undefined>();
  const elements: LostElement[] = [];
  let acknowledged = 0;
  let isOverdue = false;
  for (const [key, count] of intact) {
    acknowledged += count;
    if (count > 0) written.add(key);
  }
  for (const { key, item } of itemsIn(suspects)) {
    const due = item.writes.filter(({ operation }) => final.follows(operation));
    acknowledged += due.length;
    if (due.length === 0 || !final.hasBegun) continue;
    written.add(key);
    const finals = item.reads.filter(({ operation }) => final.includes(operation));
    const missing = finals.length === 0 ? due : missingIn(finals, item, due, final);
    if (missing.length === 0) continue;
    const reads = finals.map(({ operation }) => operation);
    const read = reads.at(-1);
    const isProven = reads.some(isCaughtUp);
    if (read === undefined || !final.isEveryNode(reads)) unread.add(key);
    else if (!isProven && !final.beginsAfter(read, boundMs)) behind.add(key);
    else {
      isOverdue ||= !isProven;
      for (const element of asElements(missing, item, key, read)) elements.push(element);
    }
  }
  const probedNames = new Set(probed.map(([key]) => key));
  return { acknowledged, keys: written.size, elements, isOverdue, unread, behind, probed: probedNames };
}

/** The lists, registers and tables of each key. A key's operations are built only when its turn comes. */
function* itemsIn(keys: readonly OfKey[]): Iterable<KeyedItem> {
  for (const [key, list] of keys) {
    const operations = [...list];
    for (const item of [...itemsOf(operations), ...rowItemsOf(operations)]) yield { key, item };
  }
}

function probedKeys(keys: readonly OfKey[], final: FinalPhase): readonly OfKey[] {
  const written = new Set<Key | undefined>();
  for (const operation of final.operations) if (!onlyReads(operation)) written.add(operation.invoke.key);
  const hasProbe = (ofKey: OfKey): boolean => [...itemsIn([ofKey])].some(({ item }) => isProbed(item, final));
  return keys.filter((ofKey) => written.has(ofKey[0]) && hasProbe(ofKey));
}

/** Repeats the final read of each key whose missing writes may only be late, and of the keys with the probes. */
export function awaitedInTransactions(history: History): readonly Call[] {
  const { behind, probed } = lostInTransactions(history);
  if (behind.size === 0) return [];
  const byKey = new Map<Key | undefined, Op>();
  for (const read of finalPhaseOf(history).operations) if (onlyReads(read)) byKey.set(read.invoke.key, read.invoke);
  // The last keys are read most often.
  return [...[...behind].filter((key) => !probed.has(key)), ...probed]
    .flatMap((key) => byKey.get(key) ?? [])
    .map(({ f, value, key }) => ({ f, value, ...(key !== undefined && { key }) }));
}

/** Those of the `due` writes to an item that its final reads lack. */
function missingIn(finals: readonly Read[], item: Item, due: readonly Write[], final: FinalPhase): readonly Write[] {
  const shown = valuesIn(finals, item);
  const isLost = item.isList ? (value: string) => !shown.has(value) : undone(item, shown, final.includes);
  return due.filter(({ value }) => isLost(canonical(value)));
}

function asElements(lost: readonly Write[], item: Item, key: Key | undefined, read: Operation): LostElement[] {
  const everRead = valuesIn(item.reads, item);
  return lost.map(({ operation, value }) => {
    const step = { name: item.name, value, isList: item.isList, isTable: item.isTable === true };
    return { add: operation, key, read, wasRead: everRead.has(canonical(value)), step };
  });
}

/**
 * Which values of a register are lost, if it ends with those `shown`. A value may be gone because it was overwritten,
 * at weak levels even by a transaction that never saw it. It is lost only if the register went back to an earlier one.
 */
function undone({ writes }: Item, shown: ReadonlySet<string>, isFinal: (operation: Operation) => boolean) {
  const byValue = new Map(writes.map((write) => [canonical(write.value), write]));
  if (byValue.size < writes.length || byValue.has('null')) return () => false;
  const successors = groupBy(byValue.keys(), (value) => byValue.get(value)?.replaced);
  const laterThan = (value: string): ReadonlySet<string> => {
    const later = new Set(value === 'null' ? byValue.keys() : successors.get(value));
    for (const reached of later) {
      for (const next of successors.get(reached) ?? []) later.add(next);
    }
    later.delete(value);
    return later;
  };
  // For a write of the final phase, the value that it replaced is shown too, and says more.
  const later = [...shown]
    .filter((value) => {
      const write = byValue.get(value);
      return write?.replaced === undefined || !isFinal(write.operation);
    })
    .map(laterThan);
  return (value: string) => later.length > 0 && later.every((values) => values.has(value));
}
