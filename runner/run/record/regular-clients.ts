import { onThreads, type Generator } from '../../../src/generator/index.js';
import type { Run } from '../../../src/plugin/system.js';
import type { Plan } from '../../store/schema.js';

type Clients = Pick<Plan, 'regularClients'>;

/** The run as a workload sees it: without the spare clients, which only join its load for moments. */
export function regularRun({ regularClients }: Clients, run: Run): Run {
  return regularClients === undefined ? run : { ...run, concurrency: regularClients };
}

/** Keeps the spare clients out of some work. Dozens of calls at once can make every call to a slow system time out. */
export function onRegularClients({ regularClients }: Clients, work: Generator): Generator {
  if (regularClients === undefined) return work;
  return onThreads((thread) => typeof thread === 'number' && thread < regularClients, work);
}
