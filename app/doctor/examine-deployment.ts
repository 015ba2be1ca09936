import { messageOf, hintOf } from '../../src/errors.js';
import type { Run } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { partsOf } from '../run/plan/target.js';
import { buildRun, provision } from '../run/record/provision.js';
import { setUp, startNodes } from '../run/record/run-nodes.js';
import type { StoredPlan } from '../store/schema.js';
import { checkClosing, checkLeader, checkOperations } from './checks.js';
import { examinationOf, hasLeader } from './examine-system.js';
import { failure, ok, type DoctorFinding } from './finding.js';
import { DoctorTrial } from './trial.js';

/**
 * Checks the client of a deployment with one plan per workload, until one fails. The plans share the nodes, which are
 * slow to start. No fault is injected, because the nodes may be in use.
 */
export async function* examineDeployment(
  plans: readonly StoredPlan[],
  runDir: string,
  signal: AbortSignal,
  waiting: (what: string) => void,
): AsyncGenerator<DoctorFinding> {
  const { plan: first, runId } = examinationOf(plans[0] as StoredPlan, runDir);
  const shared = await provision(first, partsOf(first), { runId, runDir, waiting }, signal);
  await using _cluster = shared.cluster;
  for (const [index, plan] of plans.entries()) {
    const parts = partsOf(plan);
    const run = buildRun(examinationOf(plan, runDir).plan, parts, { ...shared, id: `${runId}-${index}` });
    const findings = await examineRun(run, parts.workload, signal);
    signal.throwIfAborted();
    yield* findings.map((finding) => ({ workload: plan.workload, ...finding }));
    if (findings.some(({ status }) => status === 'failed')) return;
  }
}

async function examineRun(run: Run, workload: Workload, signal: AbortSignal): Promise<readonly DoctorFinding[]> {
  const findings: DoctorFinding[] = [];
  const passes = async (check: string, work: () => Promise<DoctorFinding>): Promise<boolean> => {
    const finding = await work().catch((error: unknown) => failure(check, messageOf(error), hintOf(error)));
    findings.push(finding);
    return finding.status !== 'failed';
  };
  const trial = new DoctorTrial(run, workload, signal);
  const works =
    (await passes('starts', () => startNodes(run, signal).then(() => ok('starts', 'every node answers')))) &&
    (await passes('operations', () =>
      setUp(run, signal).then(() => (run.waiting?.('the checks of the client'), checkOperations(trial, workload))),
    ));
  if (works && hasLeader(run.system, trial.nodes.length)) await passes('leader', () => checkLeader(run, signal));
  if (works) await passes('closing', () => checkClosing(trial, signal));
  await trial.close();
  await passes('removal', async () => {
    await run.system.client.teardown?.(run);
    return ok('removal', 'the client ended without an error');
  });
  return findings;
}
