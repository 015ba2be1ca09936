import { hasDisposableData } from '../../src/control/ownership.js';
import { messageOf, hintOf } from '../../src/errors.js';
import type { Run } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { partsOf } from '../../runner/run/plan/parts.js';
import { buildRun, provision } from '../../runner/run/record/provision.js';
import { setUp, startNodes } from '../../runner/run/record/run-nodes.js';
import type { Target } from '../../runner/run/target.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { tearDownClient } from '../../runner/shared/client-hooks.js';
import { checkAnswers, checkClosing, checkErrors, checkOperations } from './checks.js';
import { checkControl, controlsOf } from './controls.js';
import { examinationOf } from './examine-system.js';
import { failure, isFailure, ok, type DoctorFinding } from './finding.js';
import { checkLeader, hasLeader } from './leaders.js';
import { DoctorTrial } from './trial.js';
import { admitClients, unlessBreached } from '../../runner/shared/breach.js';

interface Listeners {
  readonly waiting: (what: string) => void;
  /** Tells the user what will be written to a system that is not a copy. */
  readonly announce: (text: string) => void;
}

/**
 * Checks the client of a deployment with one plan per workload, until one fails. The plans share the nodes, which are
 * slow to start. No fault is injected, because the nodes may be in use.
 */
export async function* examineDeployment(
  target: Target,
  plans: readonly StoredPlan[],
  runDir: string,
  signal: AbortSignal,
  { waiting, announce }: Listeners,
): AsyncGenerator<DoctorFinding> {
  const { plan: first, runId } = examinationOf(plans[0] as StoredPlan, runDir);
  if (first.ownership.data === 'users') announce(footprintText(target, first, runId, plans.length));
  const shared = await provision(first, partsOf(target, first), { runId, runDir, waiting }, signal);
  await using _cluster = shared.cluster;
  const files = plans.flatMap((plan) => partsOf(target, plan).files ?? []);
  using clients = admitClients(shared.cluster, shared.system.ports, target.provider, files);
  for (const [index, plan] of plans.entries()) {
    const parts = partsOf(target, plan);
    const run = buildRun(examinationOf(plan, runDir).plan, parts, { ...shared, id: `${runId}-${index}` });
    Object.assign(run, { preparesForFaults: plan.ownership.processes !== 'out-of-reach' } satisfies Partial<Run>);
    const findings = await unlessBreached(run.cluster, signal, (limit) =>
      clients.run(() =>
        plan.app === undefined ? examineRun(target, run, parts.workload, limit) : tryApplication(run, limit),
      ),
    );
    signal.throwIfAborted();
    yield* findings.map((finding) => ({ workload: plan.workload, ...finding }));
    if (findings.some(isFailure)) return;
  }
}

function footprintText(target: Target, plan: StoredPlan, runId: string, workloads: number): string {
  if (plan.app !== undefined) return 'The trial writes data to the server, and that data stays behind.';
  const others = workloads > 1 ? ' Each further workload does the same, with the next number in place of the 0.' : '';
  return `The check writes ${target.footprint(plan, `${runId}-0`)}.${others}`;
}

/** The setup of an application's client is the trial of its tests. */
async function tryApplication(run: Run, signal: AbortSignal): Promise<readonly DoctorFinding[]> {
  let check = 'starts';
  try {
    await startNodes(run, signal);
    check = 'trial';
    await setUp(run, signal);
    return [ok(check, 'every test passed with one client and no faults')];
  } catch (error) {
    return [failure(check, messageOf(error), hintOf(error))];
  } finally {
    await tearDownClient(run.system.client, run);
  }
}

async function examineRun(
  { traits }: Target,
  run: Run,
  workload: Workload,
  signal: AbortSignal,
): Promise<readonly DoctorFinding[]> {
  const findings: DoctorFinding[] = [];
  const perform = async (check: string, work: () => Promise<DoctorFinding>): Promise<void> => {
    findings.push(await work().catch((error: unknown) => failure(check, messageOf(error), hintOf(error))));
  };
  const trial = new DoctorTrial(run, workload, traits.remedies, signal);
  await perform('starts', async () => {
    await startNodes(run, signal);
    return ok('starts', 'every node answers');
  });
  if (!findings.some(isFailure)) {
    await perform('operations', async () => {
      await setUp(run, signal);
      const wrongAnswer = run.system.client.wrongAnswerInTrial?.(run);
      if (wrongAnswer !== undefined) throw new Error(wrongAnswer);
      run.waiting?.('the checks of the client');
      return checkOperations(trial, workload);
    });
  }
  if (!findings.some(isFailure)) {
    if (run.system.client.isUntried?.(run) === true) await perform('answers', () => checkAnswers(trial));
    if (hasLeader(run.system, trial.nodes.length)) await perform('leader', () => checkLeader(run, signal));
    await perform('closing', () => checkClosing(trial, signal));
    const mayControl = traits.hasUsersDriver && hasDisposableData(run.cluster);
    const controls = mayControl ? controlsOf(run.system, trial.nodes.length) : [];
    for (const control of controls) await perform(control, () => checkControl(control, trial, signal));
    if (run.system.client.examine !== undefined) await perform('errors', () => checkErrors(trial, signal));
  }
  await trial.close();
  await perform('removal', async () => {
    await tearDownClient(run.system.client, run);
    return ok('removal', 'the client ended without an error');
  });
  return findings;
}
