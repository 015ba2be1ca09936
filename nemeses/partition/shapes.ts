/** The shapes of cuts, in a system that may have tiers and for a fault that may have a scope. */
import {
  bridge,
  completeGrudge,
  deafenFirst,
  halves,
  isolateFirst,
  majoritiesRing,
  minoritySize,
  muteFirst,
  nodesOutOfScope,
  oneWay,
  shareOfEachTier,
  tierOf,
  type Grudge,
  type Run,
} from '../../src/internal.js';

/** The nodes that take part in a cut. */
export interface Sides {
  /** The nodes that can be targets. The first is one. */
  readonly order: readonly string[];
  /** The same, followed by any others from which the targets are cut off. */
  readonly all: readonly string[];
  /** The first node, with as many further ones as make the largest minority of each tier that keeps data. */
  readonly minority: readonly string[];
  /** The first node and the others of its group or tier. */
  readonly peers: readonly string[];
}

/** With `inside`, a cut in a tier or group leaves the links to all other nodes intact. */
export function sidesOf(order: readonly string[], run: Run, inside = false): Sides {
  const tiers = run.scope === undefined ? run.tiers : undefined;
  const peers = tierOf(order[0] ?? '', tiers)?.nodes ?? order;
  const minority = shareOfEachTier(order, minoritySize, tiers);
  return {
    order,
    all: inside ? order : [...order, ...nodesOutOfScope(run)],
    // A scope of one or two nodes has no minority, but its first node can still be cut off.
    minority: minority.length === 0 && run.scope !== undefined ? order.slice(0, 1) : minority,
    peers: order.filter((node) => peers.includes(node)),
  };
}

function without(nodes: readonly string[], others: readonly string[]): readonly string[] {
  return nodes.filter((node) => !others.includes(node));
}

export const SHAPES = {
  alone: ({ all }) => isolateFirst(all),
  deaf: ({ all }) => deafenFirst(all),
  mute: ({ all }) => muteFirst(all),
  minority: ({ all, minority }) => completeGrudge([minority, without(all, minority)]),
  deafMinority: ({ all, minority }) => oneWay(minority, without(all, minority)),
  halves: ({ order }) => halves(order),
  bridge: ({ order }) => (order.length < 3 ? completeGrudge([order]) : bridge(order)),
  ring: ({ order }) => majoritiesRing(order),
  fromPeers: ({ peers }) => isolateFirst(peers),
  fromTwo: ({ order, peers }) => isolateFirst([...peers, ...without(order, peers)].slice(0, 3)),
} satisfies Record<string, (sides: Sides) => Grudge>;
