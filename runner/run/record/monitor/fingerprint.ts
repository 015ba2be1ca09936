import { compareTerms } from '../../../../src/history/terms.js';
import type { NodeStatus } from '../../../../src/plugin/system.js';
import { hashString } from '../../../../src/random/random.js';

/**
 * Hashes the cluster's abstract state: each node's role, whether it knows a leader, and the ranks of its term and
 * gauges among all nodes. Node identities are ignored, and an undefined status means that the node did not respond. A
 * search continues from states it has not seen before (after Mallory, CCS 2023, and ModelFuzz, OOPSLA 2025).
 */
export function fingerprintOf(statuses: readonly (NodeStatus | undefined)[]): number {
  const present = statuses.filter((status) => status !== undefined);
  const names: string[] = [];
  for (const { gauges = {} } of present)
    for (const name of Object.keys(gauges)) if (!names.includes(name)) names.push(name);
  const terms = ranks(
    present.map(({ term = '' }) => term),
    (a, b) => compareTerms(a, b) || (a < b ? -1 : 1),
  );
  const gauged = names.sort().map((name) =>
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

/** Returns the rank of each value among the distinct values. */
function ranks<T>(values: readonly T[], compare: (a: T, b: T) => number): readonly number[] {
  if (values.every((value) => value === values[0])) return values.map(() => 0);
  const order = [...new Set(values)].sort(compare);
  return values.map((value) => order.indexOf(value));
}
