/** The restarts of a system that survives only the loss of one node at a time. */
import { messageOf } from '../../src/errors.js';
import { recoveryLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/system.js';
import { untilSettled } from '../../runner/run/record/heal-phase.js';
import { reviveNodes } from '../../runner/run/record/run-nodes.js';
import { failure, ok, type DoctorFinding } from './finding.js';
import type { DoctorTrial } from './trial.js';

const VERBS = { SIGTERM: 'stopping', SIGKILL: 'killing' } as const;

/** Checks that acknowledged data survives if each node in turn gets the signal, and rejoins. */
export async function checkLosses(
  trial: DoctorTrial,
  check: string,
  how: keyof typeof VERBS,
  signal: AbortSignal,
): Promise<DoctorFinding> {
  const event = `${VERBS[how]} one node at a time`;
  const trouble = await loseEachNode(trial.run, how, signal).catch(messageOf);
  signal.throwIfAborted();
  if (trouble !== undefined) {
    const hint = 'A node that starts again without its data must rejoin by itself, and ready must then hold.';
    return failure(check, `the system did not recover from ${event}: ${trouble}`, hint);
  }
  await trial.perform({ count: 4 * trial.run.concurrency });
  const refusal = await trial.settle();
  if (refusal !== undefined)
    return failure(check, `after ${event}, ${refusal}`, 'Clients must reconnect after losing their connection.');
  const complaint = await trial.complaint().catch(messageOf);
  if (complaint === undefined) return ok(check, `acknowledged data is intact after ${event}`);
  return failure(
    check,
    `data is lost after ${event}: ${complaint}`,
    'Check that ready holds only once all data has its copies again. If the system keeps no copies, replace ' +
      'survivesOneLoss with durable = false.',
  );
}

async function loseEachNode(run: Run, how: keyof typeof VERBS, signal: AbortSignal): Promise<undefined> {
  // An earlier check may have left a node down.
  await recover(run, signal);
  for (const node of run.cluster.nodes) {
    await node.signal(how);
    await recover(run, signal);
  }
}

async function recover(run: Run, signal: AbortSignal): Promise<void> {
  const [trouble] = await reviveNodes(run, signal);
  if (trouble !== undefined) throw new Error(trouble);
  await untilSettled(run, run.clock.within(recoveryLimitMs(run.system), signal));
}
