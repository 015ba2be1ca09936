/** Describes the faults of a run with `--app` by the names of the application's services. */
import { andList, nemesisOfFault, type FaultTable, type Plan } from '../../runner/index.js';
import { groupBy } from '../../src/history/group-by.js';

const WORDS: Readonly<Record<string, string>> = {
  abandon: 'clients that hang up',
  request: 'cut and held requests between services',
  partition: 'network cuts',
  pause: 'pauses',
  kill: 'kills',
  terminate: 'shutdowns',
};

export interface AvailableFaults {
  readonly planned: string;
  /** Each with its reason. */
  readonly missing: readonly string[];
}

/** What a default run does, and what this machine or the project rules out. */
export function availableFaults({ rounds = [] }: Plan, table: FaultTable): AvailableFaults {
  const steps = rounds.flatMap(({ steps, between }) => steps.map((step) => ({ ...step, between })));
  const stepsByNemesis = groupBy(steps, ({ fault }) => nemesisOfFault(fault));
  const available: string[] = [];
  const missing: string[] = [];
  for (const [name, words] of Object.entries(WORDS)) {
    const planned = stepsByNemesis.get(name) ?? [];
    const places = planned.flatMap(({ tier, between }) => tier ?? between?.join(' from ') ?? []);
    const row = table.row(name);
    if (planned.length > 0)
      available.push(places.length === 0 ? words : `${words} of ${andList([...new Set(places)])}`);
    else if (row.use !== 'default') {
      const remedy = row.remedy === undefined ? '' : `. ${row.remedy}`;
      missing.push(`${words}: ${row.why}${remedy}`);
    }
  }
  return { planned: available.join('; ') || 'none', missing };
}
