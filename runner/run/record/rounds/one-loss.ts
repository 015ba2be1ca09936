import { messageOf } from '../../../../src/errors.js';
import { NEVER_READY } from '../../../../src/history/notes.js';
import { unstretched } from '../../../../src/time/timeout-factor.js';
import { formatDuration } from '../../../shared/text.js';
import { stopsNode, type Round } from '../../../store/rounds.js';
import { COPIES_UNSEEN } from '../../../store/wait-notes.js';
import { untilSettled } from '../heal-phase.js';
import type { Recording } from '../recording.js';
import { untilCopiesAgree } from '../replicas.js';
import { reviveNodes } from '../run-nodes.js';
import type { RoundTimer } from './round-timer.js';

/**
 * Waits until a system that survives only one loss at a time says that it could bear the next. Returns false if it
 * never does, because any further fault would then go beyond its promise. `played` is the round that has just ended.
 */
export async function awaitRedundancy(recording: Recording, timer: RoundTimer, played?: Round): Promise<boolean> {
  const { run, livenessBoundMs } = recording;
  if (run.system.survivesOneLoss !== true) return true;
  const wasLoss = played?.steps.some(({ fault }) => stopsNode(fault)) === true;
  const startNs = run.clock.now();
  const limit = run.clock.within(unstretched(livenessBoundMs), timer.signal);
  try {
    // A node that has crashed is a loss too.
    const [failure] = await reviveNodes(run, limit);
    if (failure !== undefined) throw new Error(failure);
    await untilSettled(run, limit);
    if (wasLoss) await confirmCopies(recording, limit);
  } catch (error) {
    timer.signal.throwIfAborted();
    const waited = formatDuration(timer.msSince(startNs));
    recording.recorder.note('runner', NEVER_READY, null);
    recording.trouble(`the load ended early, because the system was not ready after ${waited}: ${messageOf(error)}`);
    return false;
  }
  if (wasLoss) timer.rejoinMs = timer.msSince(startNs);
  return true;
}

/** A system may say too early that it is ready, so its word alone cannot convict it of the next loss. */
async function confirmCopies(recording: Recording, signal: AbortSignal): Promise<void> {
  if (recording.plan.comparesReplicas === true) await untilCopiesAgree(recording, signal);
  else recording.recorder.note('runner', COPIES_UNSEEN, null);
}
