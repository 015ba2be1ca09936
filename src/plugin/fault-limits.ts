/** Which tiers a fault must spare, and how many replicas it may take at once. */
import type { Capability } from '../control/capability.js';
import { minoritySize } from '../control/grudges.js';
import type { Tier } from '../control/tiers.js';
import { knownGroups } from './known-groups.js';
import type { Hits } from './nemesis.js';
import type { Run } from './system.js';

/** The capabilities of the faults that can end a program. Many databases exit after a disk error. */
const ENDING: readonly Capability[] = ['kill', 'terminate', 'out-of-memory', 'power-loss', 'full-disk', 'slow-disk'];

/** What a kind of fault does to its targets. `needs` includes those of its nemesis. */
export interface Demands {
  readonly needs: readonly Capability[];
  readonly hits?: Hits | undefined;
  /** Whether `--nemesis` names the kind. It may then damage the files of one of two replicas. */
  readonly isNamed?: boolean;
}

/** Explains why a kind of fault does not hit the nodes of a tier, if it does not. */
export function whySpared(tier: Tier, demands: Demands, damage: Run['damage'] | undefined): string | undefined {
  const { needs, hits, isNamed = false } = demands;
  if (hits !== undefined && !tier.keepsData) return `${tier.name} keeps no data`;
  if (tier.whyNotStopped !== undefined && needs.some((need) => ENDING.includes(need))) return tier.whyNotStopped;
  if (tier.isOutside && needs.includes('pause')) return `${tier.name} is an outside service`;
  const isAskedFor = damage === 'majority' || (isNamed && tier.nodes.length === 2);
  if (isAskedFor && needs.includes('disk-damage')) return undefined;
  if (hits !== 'replicas' || minoritySize(tier.nodes.length) > 0) return undefined;
  return `${tier.name} has too few nodes to keep a majority without one`;
}

/** How many nodes a fault wants, and how many the system can do without. */
export interface Losses {
  readonly count: number;
  /** Returns how many nodes a set of this size can lose. Defaults to a minority. */
  readonly limit?: (size: number) => number;
  /** The nodes that count as lost already. */
  readonly lost?: readonly string[];
}

/** Drops nodes from an order, so that losing any `count` of the rest is within the limit of each tier and group. */
export function bearable(run: Run, order: readonly string[], losses: Losses): readonly string[] {
  const { count, limit = minoritySize } = losses;
  const lost = new Set(losses.lost);
  const whole = run.cluster.nodes.map(({ name }) => name);
  const parts = [...(run.tiers ?? []), ...knownGroups(run)].map(({ nodes }) => nodes);
  const setsOf = (node: string) => [whole, ...parts.filter((nodes) => nodes.includes(node))];
  const roomIn = (nodes: readonly string[]): number => limit(nodes.length) - nodes.filter((n) => lost.has(n)).length;
  if (order.flatMap(setsOf).every((nodes) => roomIn(nodes) >= count)) return order;
  for (const node of order) if (setsOf(node).every((nodes) => roomIn(nodes) > 0)) lost.add(node);
  return order.filter((node) => lost.has(node));
}
