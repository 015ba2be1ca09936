/** EDN has sets, which are read as sorted lists. Such a list is marked, because its order is not the client's. */
import { isRecord } from './is-record.js';

const UNORDERED = new WeakSet<object>();

/** An event whose value is a set, or has one where a step of a transaction has its result. */
export interface SetUse {
  readonly event: number;
  readonly f: string;
  readonly place: 'value' | 'step';
}

/** Marks a list as a set. Fewer than two elements have only one order. */
export function asUnordered<T extends readonly unknown[]>(list: T): T {
  if (list.length > 1) UNORDERED.add(list);
  return list;
}

export function isUnordered(value: unknown): boolean {
  return Array.isArray(value) && UNORDERED.has(value);
}

/** Where the value of an event has a set, if anywhere. */
export function placeOfSet(value: unknown): SetUse['place'] | undefined {
  if (!Array.isArray(value)) return undefined;
  if (isUnordered(value)) return 'value';
  return Array.isArray(value[0]) && value.some(returnsSet) ? 'step' : undefined;
}

/** `[:r key #{...}]` or `[:poll {partition #{...}}]` */
function returnsSet(step: unknown): boolean {
  if (!Array.isArray(step)) return false;
  const [f, polled, read] = step as readonly unknown[];
  return f === 'poll' && isRecord(polled) ? Object.values(polled).some(isUnordered) : isUnordered(read);
}
