/** Decides who needs a majority, and which cuts took it away. */
import type { RecordedFault } from '../../src/internal.js';
import { peersOf, replicasOf, type Layout } from '../shared/layout.js';
import { reignAt, successionsOf, type Reign } from './failovers.js';
import { isBetweenNamed } from './fault-aim.js';

/** The sets of nodes that elect a leader. If none is known, every replicated tier may do so. */
export function electoratesOf(layout: Layout, reigns: readonly Reign[]): readonly (readonly string[])[] {
  const voters = reigns.length > 0 ? reigns : replicasOf(layout).map((node) => ({ node, group: undefined }));
  return [...new Set(voters.map(({ node, group }) => peersOf(layout, node, group)))];
}

/** Whether a cut leaves a node with at most half of its peers. A plug-in's fault may name only its targets. */
export function isolates(cut: RecordedFault, { node, group }: Pick<Reign, 'node' | 'group'>, layout: Layout): boolean {
  const { targets, grudge } = cut;
  const isCutFrom = (other: string): boolean =>
    grudge === undefined
      ? targets.includes(node) && !targets.includes(other)
      : grudge[node]?.includes(other) === true && grudge[other]?.includes(node) === true;
  const losesHalfOf = (nodes: readonly string[]): boolean => 2 * nodes.filter(isCutFrom).length >= nodes.length;
  if (losesHalfOf(peersOf(layout, node, group))) return true;
  // Other tiers may vote too, so the smaller side of a split of the whole system counts as cut off.
  return group === undefined && !isBetweenNamed(cut) && losesHalfOf(layout.nodes);
}

/** The cuts that isolated the leader of the system, or of any group. */
export function leaderCuts(
  cuts: readonly RecordedFault[],
  reigns: readonly Reign[],
  layout: Layout,
): readonly RecordedFault[] {
  const successions = successionsOf(reigns);
  // The monitor may note the first leader only after the first fault has begun.
  const leadersAt = (ns: number): readonly Reign[] =>
    successions.flatMap((succession) => reignAt(succession, ns) ?? succession.slice(0, 1));
  return cuts.filter((cut) => leadersAt(cut.from).some((leader) => isolates(cut, leader, layout)));
}
