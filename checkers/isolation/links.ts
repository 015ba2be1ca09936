import type { Graph } from './graph.js';

/** An order of two open chains of one key. */
export interface Pair {
  readonly earlier: number;
  readonly later: number;
  /** The cycle that the opposite order closes, if the order is certain and a single cycle shows that. */
  readonly because?: readonly Link[] | undefined;
}

/** An edge of a cycle. Unlike an edge's number, it stays valid when the graph changes. */
export interface Link {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  readonly step: number;
  /** The order on which the edge rests, unless it holds for any. */
  readonly pair?: Pair | undefined;
}

export function linkOf(graph: Graph, edge: number, pair?: Pair): Link {
  const to = graph.targetOf(edge);
  return { from: graph.from[edge]!, to, kind: graph.kindOf(edge), step: graph.stepOf(edge), pair };
}
