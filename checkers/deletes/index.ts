import {
  DELETE_KEY,
  groupBy,
  isDoomed,
  KEY_CAME_BACK,
  plural,
  type Checker,
  type CheckResult,
  type History,
} from '../../src/internal.js';
import { isOkAt, nameAt } from '../shared/rows.js';
import { findingOf } from './finding.js';

const EXAMPLES = 5;

/** Judges the doomed keys of a run whose reads must not lag. */
export const deletes: Checker = {
  name: 'deletes',
  description: 'A key keeps its value until it is deleted, and no read finds it after the delete was acknowledged.',
  judges: 'safety',
  // The other findings are proven too, but the usual keys will soon give a better example of a stale read.
  stands: ({ kind }) => kind === KEY_CAME_BACK,
  independentKeys: true,
  check: async (history) => check(history),
};

function check({ table, clients, clientsByKey }: History): CheckResult {
  const doomed = [...clientsByKey].filter(([key]) => isDoomed(key));
  const findings = doomed.flatMap(([, operations]) => findingOf([...operations]) ?? []);
  if (findings.length === 0) {
    const { length } = clients.where((row) => isOkAt(table, row) && nameAt(table, row) === DELETE_KEY);
    const summary = length === 0 ? 'no key was deleted' : `${plural(length, 'key')} stayed deleted`;
    return { valid: true, summary, anomalies: [], extent: { unit: 'key', remarks: [summary] } };
  }
  const anomalies = [...groupBy(findings, ({ kind }) => kind).values()].flatMap((alike) =>
    alike.slice(0, EXAMPLES).map((finding) => ({ ...finding, tally: plural(alike.length, 'key') })),
  );
  return {
    valid: false,
    summary: `${findings.length} of ${plural(doomed.length, 'key')} that were to be deleted had a wrong read`,
    anomalies,
    extent: { unit: 'key', total: doomed.length, affected: findings.length },
  };
}
