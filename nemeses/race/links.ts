/* Sets of directed links between nodes. A link is written as `n1>n2`. */

export type Nodes = readonly string[];
export type Links = readonly string[];

export const from = (node: string, others: Nodes): Links => others.map((other) => `${node}>${other}`);
export const to = (node: string, others: Nodes): Links => others.map((other) => `${other}>${node}`);
/** Both directions between one node and each of the others. */
export const star = (node: string, others: Nodes): Links => [...from(node, others), ...to(node, others)];
/** All links within a group. */
export const among = (nodes: Nodes): Links => nodes.flatMap((node) => from(node, without(nodes, [node])));

export function without(nodes: Nodes, others: Nodes): Nodes {
  return nodes.filter((node) => !others.includes(node));
}

/** "n1, n2 and n3" */
export function named(nodes: Nodes): string {
  return nodes
    .toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .join(', ')
    .replace(/, (?!.*,)/, ' and ');
}
