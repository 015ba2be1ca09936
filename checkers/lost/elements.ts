/** Finds the acknowledged additions that the last reads of a grow-only set or list lack. */
import { identity, isAddition, type History, type Key, type Operation } from '../../src/internal.js';
import { finalPhaseOf, type FinalPhase } from '../shared/final-phase.js';
import { isLongAfter, type LostElement } from './lost-element.js';

/** The last read of a node. */
interface LastRead {
  readonly read: Operation;
  readonly elements: ReadonlySet<unknown>;
  /** The event at which the latest addition that it shows began. */
  readonly latestShown: number;
}

/** Linear in the number of operations and the size of the reads. */
export function lostElements(history: History): readonly LostElement[] {
  const final = finalPhaseOf(history);
  return [...history.clientsByKey].flatMap(([key, operations]) => lostOf(key, [...operations], final));
}

function lostOf(key: Key | undefined, operations: readonly Operation[], final: FinalPhase): readonly LostElement[] {
  const additions = operations.filter(({ invoke }) => isAddition(invoke));
  const reads = operations.filter(({ invoke, completion }) => invoke.f === 'read' && completion?.type === 'ok');
  // A read that misses an element may just be stale. The element is lost only if every node's final read misses it.
  const last = [...new Map(reads.map((read) => [read.invoke.node, read])).values()].map((read) =>
    lastRead(read, additions),
  );
  let everRead: ReadonlySet<unknown> | undefined;
  return additions.flatMap((add): readonly LostElement[] => {
    if (add.completion?.type !== 'ok') return [];
    const element = identity(add.invoke.value);
    const acknowledged = add.completion.index;
    const later = last.filter(({ read }) => read.invoke.index > acknowledged);
    const [first] = later;
    if (first === undefined || later.some(({ elements }) => elements.has(element))) return [];

    everRead ??= new Set(reads.flatMap((read) => [...elementsOf(read)]));
    const wasRead = everRead.has(element);
    const isEveryNode = later.length === last.length && final.isEveryNode(later.map(({ read }) => read));
    const isOverdue = later.every(({ read, latestShown }) => latestShown > acknowledged || isLongAfter(read, add));
    const isForGood = isEveryNode && (wasRead || isOverdue);
    return [{ add, key, read: first.read, wasRead, mayBeLate: !isForGood }];
  });
}

function lastRead(read: Operation, additions: readonly Operation[]): LastRead {
  const elements = elementsOf(read);
  const latest = additions.findLast(({ invoke }) => elements.has(identity(invoke.value)));
  return { read, elements, latestShown: latest?.invoke.index ?? -1 };
}

function elementsOf({ completion }: Operation): ReadonlySet<unknown> {
  return new Set(Array.isArray(completion?.value) ? (completion.value as readonly unknown[]).map(identity) : []);
}
