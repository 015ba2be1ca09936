/** Sorts the steps of transactions by the list or register that they touch. */
import { canonical, isReadStep, stepsOf, type Operation } from '../../src/internal.js';

export interface Write {
  readonly operation: Operation;
  readonly value: unknown;
  /** For a register, the value that it replaced, in canonical form, if its transaction knew that. */
  readonly replaced: string | undefined;
}

export interface Read {
  readonly operation: Operation;
  readonly value: unknown;
}

/** What happened to one list or register. */
export interface Item {
  readonly name: unknown;
  isList: boolean;
  /** Set if the elements are the names of changes to rows. */
  readonly isTable?: true;
  readonly writes: Write[];
  /** The successful reads, except those that follow a write of their own transaction. */
  readonly reads: Read[];
}

/** The values of a register or the elements of a list that some reads show, in canonical form. */
export function valuesIn(reads: readonly Read[], { isList }: Item): ReadonlySet<string> {
  return new Set(reads.flatMap(({ value }) => (isList ? value : [value])).map((value) => canonical(value)));
}

export function itemsOf(operations: readonly Operation[]): readonly Item[] {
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
  return [...items.values()];
}
