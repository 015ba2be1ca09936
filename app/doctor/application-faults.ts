/** Describes the faults of a run with `--app` by the names of the application's services. */
import { groupBy } from '../../src/history/group-by.js';
import type { FaultTable } from '../run/plan/fault-table.js';
import { nemesisOfFault } from '../run/plan/names.js';
import { andList } from '../shared/text.js';
import type { StoredPlan } from '../store/schema.js';
import { notChecked, ok, type DoctorFinding } from './finding.js';

const WORDS: Readonly<Record<string, string>> = {
  abandon: 'clients that hang up',
  request: 'cut and held requests between services',
  partition: 'network cuts',
  pause: 'pauses',
  kill: 'kills',
  terminate: 'shutdowns',
};

/** What a default run does, and what this machine or the project rules out. */
export function applicationFaults({ rounds = [] }: StoredPlan, table: FaultTable): readonly DoctorFinding[] {
  const steps = rounds.flatMap(({ steps, between }) => steps.map((step) => ({ ...step, between })));
  const stepsByNemesis = groupBy(steps, ({ fault }) => nemesisOfFault(fault));
  const available: string[] = [];
  const missing: DoctorFinding[] = [];
  for (const [name, words] of Object.entries(WORDS)) {
    const planned = stepsByNemesis.get(name) ?? [];
    const places = planned.flatMap(({ tier, between }) => tier ?? between?.join(' from ') ?? []);
    const row = table.row(name);
    if (planned.length > 0)
      available.push(places.length === 0 ? words : `${words} of ${andList([...new Set(places)])}`);
    else if (row.use !== 'default') {
      const remedy = row.remedy === undefined ? '' : `. ${row.remedy}`;
      missing.push(notChecked('missing-faults', `${words}: ${row.why}${remedy}`));
    }
  }
  return [ok('faults', available.join('; ') || 'none'), ...missing];
}
