import { z } from 'zod';
import { hasDisposableData, type DeployedSystem, type Owned, type Run } from '../../src/internal.js';
import { refusal } from '../deployed.js';
import { forKinds, LOSSES } from '../shared/advice.js';
import { adviceOf, statementAdvice } from './advice.js';
import { inSql, isolationOption, mayFork, promiseOf, readsAtReplicas, readsOption } from './isolation.js';
import { hasTransactions, NAMED_WORKLOADS, type Setup } from './isolation.js';
import { weakestWaiting, type Waiting } from './waiting.js';

/** What one server says about its transactions. `isolation` is the default level of the account. */
export type TransactionFacts = Pick<Setup, 'product' | 'isolation' | 'snapshotIsolation'> & Waiting;

type Conditions = Pick<Run, 'workload' | 'systemOptions' | 'nemeses'>;

const OPTIONS = z.strictObject({
  isolation: isolationOption.optional(),
  reads: readsOption.optional(),
  asyncCommits: z.boolean().optional(),
});

const ASYNC_COMMITS = 'Half of the commits use synchronous_commit=off, which brings out long forks (-o asyncCommits).';
const FLUSHED = ' An ordinary commit follows each.';
export const RARE_FORKS =
  'Reads at a standby can show a long fork, but rarely. To provoke one, use --nemesis none -o asyncCommits=true.';
export const UNFLUSHED =
  'With -o asyncCommits=true, a crash or a failover may lose commits. Remove it to test durability.';
const TAKEN_BACK = 'A node can show a commit that a failover takes back. Read only at the primary (-o reads=primary).';

/**
 * Returns the setup of a run without options. `showsEarly` means that a node can show a commit that a failover takes
 * back although commits wait for a standby. Only reads at the primary can wait until that is ruled out.
 */
export function usualSetup(
  servers: readonly (TransactionFacts & { readonly isPrimary: boolean })[],
  showsEarly = false,
): Setup {
  const writers = servers.filter(({ isPrimary }) => isPrimary);
  // One node that does not check snapshots is enough to break the guarantee.
  const { snapshotIsolation } = writers.find((server) => server.snapshotIsolation !== true) ?? writers[0] ?? {};
  const { product, isolation } = (writers[0] ?? servers[0]) as TransactionFacts;
  return {
    product,
    isolation,
    reads: showsEarly && servers.length > 1 ? 'primary' : 'own',
    layout: layoutOf(servers.length, writers.length),
    ...weakestWaiting(servers),
    ...(snapshotIsolation === undefined ? {} : { snapshotIsolation }),
  };
}

function layoutOf(servers: number, writers: number): Setup['layout'] {
  if (writers > 1) return 'writers';
  return servers > 1 ? 'replicas' : 'single';
}

/** Applies the parsed `-o` options. Returns undefined for a workload without transactions. */
export function setupOf(usual: Setup | undefined, workload: string, options: unknown): Setup | undefined {
  if (usual === undefined || !hasTransactions(workload)) return undefined;
  const { isolation = usual.isolation, reads = usual.reads } = OPTIONS.parse(options ?? {});
  if (reads === 'primary' && usual.layout === 'writers')
    throw refusal('-o reads=primary: several nodes accept writes, so there is no primary', 'Remove the option.');
  return { ...usual, isolation, reads };
}

/** Whether some commits do not wait for the disk. Outside a private copy, that needs the option. */
export function hasAsyncCommits(setup: Setup | undefined, failover: boolean, run: Conditions, cluster: Owned) {
  if (setup === undefined) return false;
  const { asyncCommits } = OPTIONS.parse(run.systemOptions ?? {});
  return asyncCommits ?? (hasDisposableData(cluster) && usualAsyncCommits(setup, run, failover));
}

/** The default of `asyncCommits` for servers that faultline has started. No fault may lose such a commit. */
export function usualAsyncCommits(
  setup: Setup,
  { workload, nemeses }: Omit<Conditions, 'systemOptions'>,
  failover = false,
) {
  if (!mayFork(setup, workload)) return false;
  return nemeses.length > 0 || failover ? 'flushed' : true;
}

/**
 * The parts of a system that concern transactions, and its advice. The cures keep commits from being lost. `mayLagIn`
 * tells whether a workload of single statements reads at nodes that may lag behind.
 */
export function transactionParts(
  usual: Setup,
  { failover, lossCure, crashCure }: Readonly<{ failover: boolean; lossCure?: string; crashCure?: string }>,
  mayLagIn: (workload: string) => boolean = () => false,
): Pick<DeployedSystem, 'workloadsIfNamed' | 'options' | 'advice' | 'conditions'> {
  return {
    workloadsIfNamed: NAMED_WORKLOADS,
    options: usual.product === 'PostgreSQL' ? OPTIONS : OPTIONS.omit({ asyncCommits: true }),
    advice: (workload, options) => {
      const setup = setupOf(usual, workload, options);
      const cure = (failover ? lossCure : undefined) ?? crashCure;
      if (setup === undefined) return statementAdvice(usual, cure, mayLagIn(workload));
      const { asyncCommits = false } = OPTIONS.parse(options);
      const loss = asyncCommits ? UNFLUSHED : cure;
      return {
        ...adviceOf(setup, 'known', workload),
        ...(mayFork(setup, workload) && !asyncCommits && { valid: RARE_FORKS }),
        ...(usual.reads === 'primary' && readsAtReplicas(setup) && { 'incompatible-order': TAKEN_BACK }),
        ...forKinds(LOSSES, loss),
      };
    },
    conditions: (run) => {
      const setup = setupOf(usual, run.workload, run.systemOptions);
      const mode = hasAsyncCommits(setup, failover, run, { ownership: run.ownership });
      if (setup === undefined) return undefined;
      if (mode === false) return conditionsOf(setup, usual);
      return `${conditionsOf(setup, usual)}\n${ASYNC_COMMITS}${mode === 'flushed' ? FLUSHED : ''}`;
    },
  };
}

function conditionsOf(setup: Setup, usual: Setup): string {
  const { isolation, layout, snapshotIsolation } = setup;
  const origin = isolation === usual.isolation ? "the server's default" : `the default is ${inSql(usual.isolation)}`;
  const checks =
    snapshotIsolation === undefined ? '' : ` with innodb_snapshot_isolation=${snapshotIsolation ? 'ON' : 'OFF'}`;
  const where = {
    single: '',
    replicas: readsAtReplicas(setup) ? ', at replicas too if they only read' : ', all at the primary',
    writers: isolation === 'serializable' ? ', at nodes that do not share their locks' : ', at every node',
  }[layout];
  return `transactions: ${inSql(isolation)} (${origin})${checks}${where}. That promises ${promiseOf(setup)}.`;
}
