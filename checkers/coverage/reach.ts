import {
  groupBy,
  talksNote,
  type FaultCounts,
  type History,
  type PairReach,
  type Reach,
  type RecordedFault,
  type Tier,
} from '../../src/internal.js';
import { isDivided, type Layout } from '../shared/layout.js';
import { isCut, type Leadership } from './failovers.js';
import { hits } from './fault-aim.js';
import { tookEffect } from './fault-words.js';

/** Derives what each tier, each pair of tiers that talk, and each group got. Undefined if the system has none. */
export function reachOf(
  history: History,
  all: readonly RecordedFault[],
  layout: Layout,
  leadership: Leadership,
): Reach | undefined {
  const { tiers, groups } = layout;
  if (!isDivided(layout)) return undefined;
  const faults = all.filter(tookEffect);
  const faultsAt = (nodes: readonly string[]): FaultCounts => countsOf(faults.filter((fault) => hits(fault, nodes)));
  const failovers = groupBy(leadership.failovers, ({ group }) => group);
  return {
    tiers: tiers.map(({ name, nodes }) => ({ name, faults: faultsAt(nodes) })),
    pairs: talkingPairs(history, tiers).map(([a, b]) => pairReach(a, b, faults)),
    groups: groups.map((group) => ({
      ...group,
      faults: faultsAt(group.nodes),
      failovers: failovers.get(group.name)?.length ?? 0,
    })),
  };
}

function countsOf(faults: readonly RecordedFault[]): FaultCounts {
  const byNemesis = groupBy(faults, ({ nemesis }) => nemesis);
  return Object.fromEntries([...byNemesis].map(([nemesis, { length }]) => [nemesis, length]));
}

function talkingPairs({ notes }: History, tiers: readonly Tier[]): readonly (readonly [Tier, Tier])[] {
  const latest = notes.map(talksNote).findLast((note) => note !== undefined) ?? [];
  return latest.flatMap((names) => {
    const [a, b] = names.map((name) => tiers.find((tier) => tier.name === name));
    return a === undefined || b === undefined || a === b ? [] : [[a, b] as const];
  });
}

function pairReach(a: Tier, b: Tier, faults: readonly RecordedFault[]): PairReach {
  const between = faults.filter((fault) => separates(fault, a, b) || separates(fault, b, a));
  return { tiers: [a.name, b.name], faults: countsOf(between), cuts: between.filter(isCut).length };
}

/** Whether a fault cuts or disturbs the links from a node of one tier to every node of another. */
function separates(fault: RecordedFault, from: Tier, to: Tier): boolean {
  const { grudge, harm, details } = fault;
  if (grudge === undefined) return harm.part === 'links' && details['inside'] !== true && hits(fault, from.nodes);
  const isBlocked = (a: string, b: string): boolean => [grudge[a]?.includes(b), grudge[b]?.includes(a)].includes(true);
  return from.nodes.some((node) => to.nodes.every((other) => isBlocked(node, other)));
}
