import { messageOf } from '../../src/errors.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { clusters } from '../registry/built-ins.js';
import { traitsOfCluster } from '../registry/cluster-facts.js';
import { columns } from '../shared/columns.js';
import { notice, type CliContext } from '../shared/context.js';
import { shellWord } from '../shared/text.js';
import type { StoredPlan } from '../store/schema.js';
import { record } from './controller/record-task.js';
import type { KeptNode, KeptRun, RecordSinks, RunOutcome } from './record/record.js';
import type { Target } from './target.js';

/** The cluster of a finished run, which stays up until `remove` is called or the run's signal aborts. */
export interface KeptCluster {
  readonly nodes: readonly KeptNode[];
  /** Resolves when the cluster is gone, with whatever went wrong since the run finished. */
  readonly gone: Promise<readonly string[]>;
  remove(): void;
}

/** `kept` is absent if the cluster is gone, as it always is after an interrupt. */
export interface Recorded {
  readonly outcome: RunOutcome;
  readonly kept?: KeptCluster;
}

/** Like `record`, but resolves as soon as the history is complete, while the nodes are still up. */
export function recordAndKeep(
  target: Target,
  plan: StoredPlan,
  sinks: RecordSinks,
  signal: AbortSignal,
): Promise<Recorded> {
  const removal = new AbortController();
  return new Promise((resolve, reject) => {
    const kept = ({ outcome, nodes }: KeptRun): void => {
      const gone = recorded.then(
        ({ troubles }) => troubles.slice(outcome.troubles.length),
        (error: unknown) => [`the nodes were lost after the run: ${messageOf(error)}\n  The verdict is not affected.`],
      );
      resolve({ outcome, kept: { nodes, gone, remove: () => removal.abort() } });
    };
    const recorded = record(target, plan, { ...sinks, kept }, removal.signal);
    const interrupt = (): void => removal.abort(signal.reason);
    if (signal.aborted) interrupt();
    signal.addEventListener('abort', interrupt);
    void recorded
      .then((outcome) => resolve({ outcome }), reject)
      .then(() => signal.removeEventListener('abort', interrupt));
  });
}

/** Tells the user how to reach the nodes. From now on, Ctrl-C is the normal end of the command. */
export function announceKept(plan: StoredPlan, runId: string, nodes: readonly KeptNode[], context: CliContext): void {
  if (context.signal.aborted) return;
  context.expectSignal?.();
  const rows = nodes.map(({ name, endpoints, state }) => [
    name,
    ...Object.entries(endpoints).map(([use, { host, port }]) => {
      return `${use} ${host.includes(':') ? `[${host}]` : host}:${port}`;
    }),
    state === 'running' ? '' : `(${state})`,
  ]);
  const shell = shellAdvice(plan, runId, nodes[0]?.name ?? 'n1');
  const how =
    plan.links === 'packets'
      ? 'These addresses exist only inside the run. Open a shell there, or append a program to run:'
      : 'To open a shell on a node:';
  const lines = [
    '\nThe nodes stay up until you press Ctrl-C:',
    ...columns(rows).map((row) => `    ${row}`),
    ...(shell === undefined ? [] : [how, `    ${shell}`]),
  ];
  notice(context, lines.join('\n'));
}

/** The command that opens a shell on a node, if the cluster has one. */
export function shellAdvice({ links, cluster, access }: StoredPlan, runId: string, node: string): string | undefined {
  if (links === 'packets') return `faultline enter --run ${runId} ${node}`;
  return traitsOfCluster(cluster).shellCommand?.({ runId, name: node, access })?.map(shellWord).join(' ');
}

/** Says so if --keep-running is set for a simulation. It is no error, because a suite may mix clusters. */
export function noteUnkept(
  runs: readonly Partial<Pick<TestOptions, 'keepRunning' | 'cluster'>>[],
  context: CliContext,
): void {
  if (
    runs.some(({ keepRunning, cluster = 'local' }) => keepRunning === true && clusters[cluster]?.virtual !== undefined)
  )
    notice(context, 'faultline: --keep-running has no effect in simulation, which has no nodes to connect to');
}
