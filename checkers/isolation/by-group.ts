import type { Anomaly, OpTable } from '../../src/internal.js';
import type { KeyFinding } from '../linearizable/judge.js';
import { countBelow } from '../shared/sorted.js';

/**
 * The details that a check of linearizability reports, which programs may expect of transactions too. Their keys are
 * the groups, and `findings` has those with an example.
 */
export function detailsByGroup(table: OpTable, anomalies: readonly Anomaly[]): Readonly<Record<string, unknown>> {
  const { size, invoked } = table;
  const sizes = new Int32Array(table.keys.length);
  for (let row = 0; row < size; row++) sizes[table.key[row]!]!++;
  const firsts = anomalies.filter(({ key }, i) => anomalies.findIndex((other) => other.key === key) === i);
  const findings = firsts.map(({ key, ops }): KeyFinding => {
    const counterexample = ops.flatMap((event) => {
      const row = countBelow(invoked.subarray(0, size), event);
      return row < size && invoked[row] === event ? table.operation(row) : [];
    });
    const operations = sizes[table.keys.indexOf(key)] ?? size;
    return { ...(key !== undefined && { key }), valid: false, algorithm: 'quick', operations, counterexample };
  });
  const keys = sizes.filter((count) => count > 0).length;
  return { keys, unique: 0, quick: keys, searched: 0, findings };
}
