import { hashString } from '../../../src/random/random.js';
import type { NodeStatus } from '../../../src/plugin/system.js';
import { compareTerms } from '../../../src/plugin/terms.js';

/**
 * A hash of what the nodes' statuses have in common with others of the same sort: the role of each, whether it takes
 * itself for the leader, and the ranks of its term and its gauges among those of all nodes, whoever is who. Undefined:
 * a node that gave none. Two clusters in the same abstract state have the same hash; what was never seen before is
 * worth going on from (after Mallory, CCS 2023, and ModelFuzz, OOPSLA 2025).
 */
export function fingerprintOf(statuses: readonly (NodeStatus | undefined)[]): number {
  const present = statuses.filter((status) => status !== undefined);
  const names = [...new Set(present.flatMap(({ gauges = {} }) => Object.keys(gauges)))].sort();
  const terms = ranks(
    present.map(({ term = '' }) => term),
    (a, b) => compareTerms(a, b) || (a < b ? -1 : 1),
  );
  const gauged = names.map((name) =>
    ranks(
      present.map(({ gauges }) => gauges?.[name] ?? -1),
      (a, b) => a - b,
    ),
  );
  const words = present.map(
    ({ role = '', leader }, i) =>
      `${role} ${leader === undefined ? 'none' : 'some'} ${[terms, ...gauged].map((each) => each[i]).join(' ')}`,
  );
  for (let silent = present.length; silent < statuses.length; silent++) words.push('silent');
  return hashString(words.sort().join('|'));
}

/** The rank of each value among the different ones. */
function ranks<T>(values: readonly T[], compare: (a: T, b: T) => number): readonly number[] {
  const order = [...new Set(values)].sort(compare);
  return values.map((value) => order.indexOf(value));
}
