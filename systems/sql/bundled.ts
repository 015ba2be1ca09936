import type { Run, SystemDraft } from '../../src/index.js';
import { TRANSACTION_WORKLOADS } from '../shared/databases.js';
import { adviceOf } from './advice.js';
import { sqlClients, type Servers } from './client.js';
import { NAMED_WORKLOADS, promiseOf, type Setup } from './isolation.js';

interface Bundled<Options> {
  readonly operations: readonly string[];
  setup(options: Options, nodes: number): Setup;
  /** What a workload without transactions promises, if it is less than linearizability. */
  promise?(setup: Setup, workload: string): string | undefined;
  /** The cures for findings about transactions that `Setup` does not explain. */
  advice(options: Options, setup: Setup, workload: string): Readonly<Record<string, string>> | undefined;
  servers(setup: Setup, run: Run<Options>): Servers;
}

export function hasTransactions(workload: string): boolean {
  return TRANSACTION_WORKLOADS.includes(workload);
}

/** The parts of a bundled SQL system that depend on its options and on the number of its nodes. */
export function bundledSql<Options>(
  system: Bundled<Options>,
): Pick<SystemDraft<Options>, 'workloadsIfNamed' | 'promise' | 'advice' | 'client'> {
  const clientsOf = (run: Run<Options>) =>
    sqlClients(system.servers(system.setup(run.systemOptions, run.cluster.nodes.length), run));
  return {
    workloadsIfNamed: NAMED_WORKLOADS,
    promise: (options, workload = '', nodes = 1) => {
      const setup = system.setup(options as Options, nodes);
      return hasTransactions(workload) ? promiseOf(setup) : system.promise?.(setup, workload);
    },
    advice: (options, workload, nodes = 1) => {
      if (!hasTransactions(workload)) return undefined;
      const setup = system.setup(options as Options, nodes);
      return { ...adviceOf(setup, 'bundled'), ...system.advice(options as Options, setup, workload) };
    },
    client: {
      operations: system.operations,
      pauses: (run) => clientsOf(run).pauses?.(run) === true,
      setup: async (run, signal) => clientsOf(run).setup?.(run, signal),
      open: (context, run, signal) => clientsOf(run).open(context, run, signal),
    },
  };
}
