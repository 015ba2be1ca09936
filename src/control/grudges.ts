import type { LinkFault } from './links.js';

/**
 * Partition shapes, as pure functions of a list of nodes. A node's position decides its role, so shuffle the list for a
 * random partition, or put a node first to target it. The shapes come from Jepsen (jepsen.nemesis: complete-grudge,
 * bridge, majorities-ring), except for the one-way shapes.
 */

/** The smallest number of nodes that is more than half of `n`. */
export function majoritySize(n: number): number {
  return Math.floor(n / 2) + 1;
}

/** The largest number of nodes whose complement is still a majority of `n`. */
export function minoritySize(n: number): number {
  return Math.max(0, n - majoritySize(n));
}

/** Cuts all links between different components, which are disjoint lists of nodes. */
export function completeGrudge(components: readonly (readonly string[])[]): Grudge {
  return new Map(
    components.flatMap((component) =>
      component.map(
        (node) => [node, new Set(components.flatMap((other) => (other === component ? [] : other)))] as const,
      ),
    ),
  );
}

/** Isolates the first node from all others. */
export function isolateFirst(nodes: readonly string[]): Grudge {
  return completeGrudge([nodes.slice(0, 1), nodes.slice(1)]);
}

/** Separates the largest possible minority, taken from the start of the list, from the other nodes. */
export function splitMinority(nodes: readonly string[]): Grudge {
  const size = minoritySize(nodes.length);
  return completeGrudge([nodes.slice(0, size), nodes.slice(size)]);
}

/** Separates the first half from the second. With an odd number of nodes, the second half is larger. */
export function halves(nodes: readonly string[]): Grudge {
  const middle = Math.floor(nodes.length / 2);
  return completeGrudge([nodes.slice(0, middle), nodes.slice(middle)]);
}

/** Separates two halves, both of which stay connected to the first node. */
export function bridge(nodes: readonly string[]): Grudge {
  return new Map([...halves(nodes.slice(1)), ...nodes.slice(0, 1).map((node) => [node, new Set<string>()] as const)]);
}

/** Cuts the links from `unheard` to `deaf`, and leaves the opposite direction intact. */
export function oneWay(deaf: readonly string[], unheard: readonly string[]): Grudge {
  return new Map(deaf.map((node) => [node, new Set(unheard.filter((other) => other !== node))]));
}

/** Cuts all links to the first node. It still sends heartbeats, but receives no replies. */
export function deafenFirst(nodes: readonly string[]): Grudge {
  return oneWay(nodes.slice(0, 1), nodes.slice(1));
}

/** Cuts all links from the first node. It sees itself being deposed, but cannot object. */
export function muteFirst(nodes: readonly string[]): Grudge {
  return oneWay(nodes.slice(1), nodes.slice(0, 1));
}

/**
 * Connects every node to a different majority that includes itself. Links are symmetric. The nodes form a ring and hear
 * their nearest neighbors on both sides, plus the opposite node if they need an odd number of peers. Each node hears
 * exactly a majority, except for n = 3, 7, 11 and so on: no graph has an odd number of nodes of odd degree, so one node
 * gets an extra peer. With fewer than 3 nodes, nothing is cut.
 */
export function majoritiesRing(nodes: readonly string[]): Grudge {
  const heard = ringNeighbours(nodes.length);
  return new Map(nodes.map((node, i) => [node, new Set(nodes.filter((_, j) => j !== i && heard[i]?.has(j) !== true))]));
}

/** Returns, for each position on the ring, the other positions that it hears. */
function ringNeighbours(n: number): readonly Set<number>[] {
  const heard = Array.from({ length: n }, () => new Set<number>());
  const connect = (i: number, j: number): void => {
    if (i === j) return;
    heard[i]?.add(j);
    heard[j]?.add(i);
  };
  const peers = majoritySize(n) - 1;
  for (let i = 0; i < n; i++) {
    for (let step = 1; step <= Math.floor(peers / 2); step++) connect(i, (i + step) % n);
  }
  if (peers % 2 === 1) {
    const opposite = Math.floor(n / 2);
    for (let i = 0; i < opposite; i++) connect(i, i + opposite);
    if (n % 2 === 1) connect(n - 1, opposite);
  }
  return heard;
}

/** The nodes that `node` hears under a grudge, itself included. */
export function hears(grudge: Grudge, nodes: readonly string[], node: string): readonly string[] {
  return nodes.filter((other) => other === node || grudge.get(node)?.has(other) !== true);
}

/** Converts a grudge to plain data for the history, omitting nodes that hear all others. */
export function grudgeRecord(grudge: Grudge): Readonly<Record<string, readonly string[]>> {
  return Object.fromEntries(
    [...grudge].flatMap(([node, senders]) => (senders.size === 0 ? [] : [[node, [...senders].sort()]])),
  );
}

/** A partition, as a map from each receiver to the senders whose messages it does not get. */
export type Grudge = ReadonlyMap<string, ReadonlySet<string>>;

/** Returns the link faults that implement a grudge. */
export function grudgeFaults(grudge: Grudge, drop: 'stall' | 'reset'): readonly LinkFault[] {
  return [...grudge].flatMap(([to, senders]) => [...senders].map((from) => ({ from, to, drop })));
}
