import type { Run, SystemDraft } from '../../src/internal.js';
import { adviceOf } from './advice.js';
import { sqlClients, type Dialect, type Servers } from './client.js';
import { hasTransactions, NAMED_WORKLOADS, promiseOf, sqlBeginOf, type Setup } from './isolation.js';

interface Bundled<Options> {
  readonly dialect: Dialect;
  setup(options: Options, nodes: number): Setup;
  /** What a workload without transactions promises, if it is less than linearizability. */
  promise?(setup: Setup, workload: string): string | undefined;
  /** The cures for findings about transactions that `Setup` does not explain. */
  advice(options: Options, setup: Setup, workload: string): Readonly<Record<string, string>> | undefined;
  servers(setup: Setup, run: Run<Options>): Servers;
}

/** The parts of a bundled SQL system that depend on its options and on the number of its nodes. */
export function bundledSql<Options>(
  system: Bundled<Options>,
): Pick<SystemDraft<Options>, 'workloadsIfNamed' | 'promise' | 'advice' | 'sqlBegin' | 'client'> {
  const clientsOf = (run: Run<Options>) =>
    sqlClients(system.servers(system.setup(run.systemOptions, run.cluster.nodes.length), run));
  return {
    workloadsIfNamed: NAMED_WORKLOADS,
    promise: (options, workload = '', nodes = 1) => {
      const setup = system.setup(options, nodes);
      return hasTransactions(workload) ? promiseOf(setup) : system.promise?.(setup, workload);
    },
    advice: (options, workload, nodes = 1) => {
      if (!hasTransactions(workload)) return undefined;
      const setup = system.setup(options, nodes);
      return { ...adviceOf(setup, 'bundled', workload), ...system.advice(options, setup, workload) };
    },
    sqlBegin: (options, workload, nodes = 1) => sqlBeginOf(system.dialect, workload, system.setup(options, nodes)),
    client: {
      operations: system.dialect.operations,
      takesLongKeys: () => true,
      pauses: (run) => clientsOf(run).pauses?.(run) === true,
      setup: async (run, signal) => clientsOf(run).setup?.(run, signal),
      open: (context, run, signal) => clientsOf(run).open(context, run, signal),
    },
  };
}
