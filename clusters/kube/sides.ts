import type { LinkName } from '../../src/internal.js';

/**
 * Returns the nodes that a partition also cuts off from the rest of the Kubernetes cluster. The API server and the
 * operator stay with the majority. If there is none, they stay with a largest side, and `turn` says with which.
 */
export function cutOffNodes(nodes: readonly string[], cuts: readonly LinkName[], turn: number): readonly string[] {
  const isCut = (a: string, b: string): boolean => cuts.some(({ from, to }) => from === a && to === b);
  const sides = nodes.map((node) => nodes.filter((other) => !isCut(node, other) && !isCut(other, node)));
  const minority = nodes.filter((_, i) => 2 * (sides[i]?.length ?? 0) <= nodes.length);
  if (minority.length < nodes.length) return minority;
  const largest = sides.filter((side) => sides.every((other) => other.length <= side.length));
  return nodes.filter((node) => !largest[turn % largest.length]?.includes(node));
}
