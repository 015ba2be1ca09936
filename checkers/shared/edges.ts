/** Builds the edges of findings. */
import type { AnomalyEdge, Operation } from '../../src/internal.js';
import { showValue } from './words.js';

/** Says that one operation must precede another. `reason` gets their names, such as `#12`. */
export function edge(from: Operation, to: Operation, reason: (from: string, to: string) => string): AnomalyEdge {
  const a = from.invoke.index;
  const b = to.invoke.index;
  return { from: a, to: b, reason: reason(`#${a}`, `#${b}`) };
}

/** The edges of a cycle in which each cas replaced the value of the one before it. */
export function casEdges(cycle: readonly Operation[]): readonly AnomalyEdge[] {
  return cycle.map((cas, i) =>
    edge(cas, cycle[(i + 1) % cycle.length] ?? cas, (a, b) => `${b} replaced the value that ${a} wrote`),
  );
}

/** An operation and the value that it read or wrote. */
export interface Use {
  readonly operation: Operation;
  readonly value: unknown;
}

/** Why the first of two uses came before the second. */
export const IN_SESSION = (a: string, b: string): string => `the same client ran ${a} and then ${b}`;
export const IN_TIME = (a: string, b: string): string => `${a} ended before ${b} began`;

/**
 * The cycle of an operation that comes after another but has an older value. `premises` are the pairs that show which
 * value is older.
 */
export function olderValueEdges(
  [earlier, later]: readonly [Use, Use],
  premises: readonly (readonly [Use, Use])[],
  order: typeof IN_SESSION,
  isInitial = false,
): readonly AnomalyEdge[] {
  const initial = isInitial ? 'the initial value ' : '';
  const older = (a: string, b: string): string =>
    `${initial}${showValue(later.value)} (${a}) is older than ${showValue(earlier.value)} (${b})`;
  return [
    edge(earlier.operation, later.operation, order),
    edge(later.operation, earlier.operation, older),
    ...premises.map(([a, b]) =>
      edge(
        a.operation,
        b.operation,
        (x, y) => `${order(x, y)}, so ${showValue(a.value)} is older than ${showValue(b.value)}`,
      ),
    ),
  ];
}
