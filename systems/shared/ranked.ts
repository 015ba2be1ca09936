import type { Node, Run } from '../../src/internal.js';

/** Asks all nodes at once. Returns the names of those that have a rank, highest first. */
export async function rankedNodes(run: Run, rankOf: (node: Node) => Promise<number | undefined>): Promise<string[]> {
  const answers = await Promise.all(run.cluster.nodes.map(async (node) => ({ node, rank: await rankOf(node) })));
  return answers
    .flatMap(({ node, rank }) => (rank === undefined ? [] : { name: node.name, rank }))
    .sort((a, b) => b.rank - a.rank)
    .map(({ name }) => name);
}
