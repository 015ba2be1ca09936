/** Finds the acknowledged writes of transactions that the final reads of a run lack. */
import { canonical, type History, type Key, type Operation } from '../../src/index.js';
import { groupBy, isReadStep, stepsOf } from '../../src/internal.js';
import { finalPhaseOf, type FinalPhase } from '../shared/final-phase.js';
import type { LostElement } from './losses.js';

interface Write {
  readonly operation: Operation;
  readonly value: unknown;
  /** For a register, the value that it replaced, in canonical form, if its transaction knew that. */
  readonly replaced: string | undefined;
}

/** What happened to one list or register. */
interface Item {
  readonly name: unknown;
  isList: boolean;
  readonly writes: Write[];
  /** The successful reads, except those that follow a write of their own transaction. */
  readonly reads: { readonly operation: Operation; readonly value: unknown }[];
}

/**
 * Returns the number of writes that were acknowledged before the final phase, and those of them that are lost. Any
 * level below the strong ones lets a node lag, so a write is lost only if every node was heard and none shows it.
 */
export function lostInTransactions(history: History): { acknowledged: number; elements: readonly LostElement[] } {
  const final = finalPhaseOf(history);
  const elements: LostElement[] = [];
  let acknowledged = 0;
  for (const [key, operations] of history.byKey()) {
    for (const item of itemsOf(operations)) {
      const due = item.writes.filter(({ operation }) => final.follows(operation));
      acknowledged += due.length;
      for (const element of lostOf(item, due, key, final)) elements.push(element);
    }
  }
  return { acknowledged, elements };
}

/** Those of the `due` writes to an item that its final reads lack. */
function lostOf(item: Item, due: readonly Write[], key: Key | undefined, final: FinalPhase): readonly LostElement[] {
  const finals = item.reads.filter(({ operation }) => final.includes(operation));
  const read = finals.at(-1)?.operation;
  if (read === undefined || !final.isEveryNode(finals.map(({ operation }) => operation))) return [];
  const shown = valuesIn(finals, item);
  const isLost = item.isList ? (value: string) => !shown.has(value) : undone(item, shown, final.includes);
  const lost = due.filter(({ value }) => isLost(canonical(value)));
  if (lost.length === 0) return [];
  const everRead = valuesIn(item.reads, item);
  return lost.map(({ operation, value }) => {
    const step = { name: item.name, value, isList: item.isList };
    return { add: operation, key, read, wasRead: everRead.has(canonical(value)), step };
  });
}

/** The values of a register or the elements of a list that some reads show, in canonical form. */
function valuesIn(reads: Item['reads'], { isList }: Item): ReadonlySet<string> {
  return new Set(reads.flatMap(({ value }) => (isList ? value : [value])).map((value) => canonical(value)));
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

function itemsOf(operations: readonly Operation[]): Iterable<Item> {
  const items = new Map<string, Item>();
  for (const operation of operations) {
    const { invoke, completion } = operation;
    if (completion?.type === 'fail') continue;
    const isOk = completion?.type === 'ok';
    const known = new Map<Item, unknown>();
    const written = new Set<Item>();
    for (const step of (isOk ? stepsOf(completion) : undefined) ?? stepsOf(invoke) ?? []) {
      const [f, name, value = null] = step;
      const id = typeof name === 'string' ? `"${name}` : canonical(name);
      const item: Item = items.get(id) ?? { name, isList: false, writes: [], reads: [] };
      items.set(id, item);
      if (isReadStep(step)) {
        if (!isOk) continue;
        if (!written.has(item)) item.reads.push({ operation, value });
      } else {
        item.isList ||= f === 'append';
        const replaced = item.isList || !known.has(item) ? undefined : canonical(known.get(item));
        item.writes.push({ operation, value, replaced });
        written.add(item);
      }
      known.set(item, value);
    }
  }
  return items.values();
}
