import type { Blocks } from './blocks.js';
import { Digraph } from '../shared/digraph.js';
import { predecessors, type Steps, type Version } from './steps.js';

/** Edge labels, which say why one node must precede another. */
export const EDGE = {
  /** A session performed the first step, then the second. */
  session: 0,
  /** The first step wrote the value that the second read or replaced. */
  source: 1,
  /** The first step read the value that the second replaced. */
  replaced: 2,
  /** A step precedes the end of its block. */
  end: 3,
  /** The block of the initial value ends before any write. */
  initial: 4,
  /**
   * A step of one block precedes a step of another block of the same register. Blocks cannot overlap, so the first
   * block ends before the write that starts the second.
   */
  apart: 5,
} as const;

/**
 * Builds the graph of constraints ("demands") that every sequentially consistent order must satisfy. The first nodes
 * are the steps. The others are the ends of blocks: node `steps + b` follows all of block b. Registers with repeated
 * values are constrained only by session order.
 */
export function demandGraph({ steps, versions, registers }: Steps, { blocks, of }: Blocks): Digraph {
  const graph = new Digraph(steps.length + blocks.length);
  const all = steps.map((_, id) => id);
  predecessors(steps, all).forEach((earlier, id) => graph.edge(earlier, id, EDGE.session));
  for (const { register, writers, readers, consumers } of versions) {
    if (registers[register]?.repeated !== undefined) continue;
    const [cas] = consumers;
    for (const writer of writers) {
      for (const reader of readers) graph.edge(writer, reader, EDGE.source);
      if (cas !== undefined && readers.length === 0) graph.edge(writer, cas, EDGE.source);
    }
    if (cas !== undefined) for (const reader of readers) graph.edge(reader, cas, EDGE.replaced);
  }
  blocks.forEach(({ head, ends }, b) => {
    for (const id of ends) graph.edge(id, steps.length + b, EDGE.end);
    if (head >= 0) {
      const initial = initialBlock({ steps, versions, registers }, of, blocks[b]?.register as number);
      if (initial >= 0) graph.edge(steps.length + initial, head, EDGE.initial);
    }
  });
  registers.forEach(({ steps: stepIds, repeated }) => {
    if (repeated === undefined) keepSessionsApart(graph, steps, stepIds, of, blocks);
  });
  return graph;
}

/** Blocks of one register cannot overlap, so a session that moves from one block to another orders the two. */
function keepSessionsApart(
  graph: Digraph,
  steps: Steps['steps'],
  stepIds: readonly number[],
  of: Int32Array,
  blocks: Blocks['blocks'],
): void {
  predecessors(steps, stepIds).forEach((earlier, id) => {
    const head = blocks[of[id] as number]?.head ?? -1;
    if (of[earlier] !== of[id] && head >= 0) graph.edge(steps.length + (of[earlier] as number), head, EDGE.apart);
  });
}

/** Returns the block of a register's initial value, or -1 if no step saw that value. */
function initialBlock({ versions, registers }: Steps, of: Int32Array, register: number): number {
  const { readers, consumers } = versions[registers[register]?.versions[0] as number] as Version;
  const seen = readers[0] ?? consumers[0];
  return seen === undefined ? -1 : (of[seen] as number);
}
