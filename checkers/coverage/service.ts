/** Finds the runs in which the service was not observed under faults. */
import {
  inForce,
  NS_PER_S,
  phaseStart,
  plural,
  type Anomaly,
  type CheckContext,
  type History,
  type RecordedFault,
  type Tier,
} from '../../src/internal.js';
import { isDivided, type Layout } from '../shared/layout.js';
import { isAnsweredAt } from '../shared/rows.js';
import { countBelow } from '../shared/sorted.js';
import { listOf } from '../shared/words.js';
import { isBetweenNamed } from './fault-aim.js';
import { name, tookEffect } from './fault-words.js';

/** How long a service may take to recover from a fault, in nanoseconds. Shorter faults only test what follows them. */
const RECOVERY_NS = NS_PER_S;

const UNSERVED = 'No operation succeeded under the faults, so the run tested too little.';

/**
 * Reports a run in which nothing succeeded during any long fault that spared a majority. Such a run never tested the
 * service under faults.
 */
export function idle(faults: readonly RecordedFault[], history: History, layout: Layout): readonly Anomaly[] {
  const isLong = ({ from, to }: RecordedFault): boolean => to - from >= RECOVERY_NS;
  const bearable = faults.filter((fault) => tookEffect(fault) && isLong(fault) && sparesMajority(fault, layout));
  const during = inForce(bearable);
  const tried = history.clients.where((row) => during.any(history.invokedAt(row)));
  const wasServed = tried.rows.some((row) => isAnsweredAt(history.table, row) && during.any(history.completedAt(row)));
  if (tried.length === 0 || wasServed) return [];
  const message =
    `none of ${plural(tried.length, 'operation')} succeeded during the faults that spared a majority ` +
    `and lasted at least a second (${listOf([...new Set(bearable.map(name))], 3)})`;
  return [{ kind: 'idle-under-faults', message, brief: UNSERVED, ops: bearable.map(({ startIndex }) => startIndex) }];
}

/** Whether a fault leaves a majority of each group and each tier with data, and one node of each other tier. */
function sparesMajority(fault: RecordedFault, layout: Layout): boolean {
  const { targets } = fault;
  if (targets.length === 0) return false;
  const lostOf = (nodes: readonly string[]): number => nodes.filter((node) => targets.includes(node)).length;
  const keepsMajority = ({ nodes }: Pick<Layout, 'nodes'>): boolean => 2 * lostOf(nodes) < nodes.length;
  if (!isDivided(layout)) return keepsMajority(layout);
  // Its targets are only the smaller side, and the system may need every link between the two.
  if (isBetweenNamed(fault)) return false;
  const { tiers, groups } = layout;
  const isServing = (tier: Tier): boolean =>
    tier.keepsData ? keepsMajority(tier) : lostOf(tier.nodes) < tier.nodes.length;
  return groups.every(keepsMajority) && tiers.every(isServing);
}

/** Many rounds stop the service on purpose. What they test is the answers between the first fault and the last. */
export function servedAmid(faults: readonly RecordedFault[], history: History): boolean {
  const from = faults[0]?.from ?? Infinity;
  const to = faults.at(-1)?.to ?? 0;
  return history.clients.rows.some(
    (row) => history.invokedAt(row) > from && history.completedAt(row) < to && isAnsweredAt(history.table, row),
  );
}

/** Reports a run in which nothing succeeded before the final healing, so behavior under faults was not observed. */
export function unserved(history: History, { nemeses }: CheckContext): readonly Anomaly[] {
  const heal = phaseStart(history.notes, 'heal')?.index;
  if (heal === undefined || nemeses.length === 0) return [];
  const { table, clients } = history;
  const load = clients.slice(0, countBelow(table.invoked, heal));
  if (load.length === 0 || load.rows.some((row) => isAnsweredAt(table, row))) return [];
  return [
    {
      kind: 'never-served',
      brief: UNSERVED,
      message: `none of ${plural(load.length, 'operation')} succeeded before everything was healed`,
      ops: [...load.slice(0, 3)].map(({ invoke }) => invoke.index),
    },
  ];
}
