import { NOT_RECOVERED, type CoreNote } from '../../../../src/history/notes.js';
import type { Recording } from '../recording.js';
import type { ClientProgress } from './client-progress.js';
import type { Hit } from './round-record.js';
import type { RoundTimer } from './round-timer.js';

interface QuorumContext {
  readonly recording: Pick<Recording, 'run' | 'recorder' | 'livenessBoundMs' | 'recoveryMs'>;
  readonly timer: RoundTimer;
  readonly progress: ClientProgress;
}

/**
 * Waits for a write while the targets of a kill are still down, and returns false if none comes within the liveness
 * bound. It then notes the healthy quorum and waits for another bound, which the liveness checker judges.
 */
export async function quorumMakesProgress({ recording, timer, progress }: QuorumContext, kill: Hit): Promise<boolean> {
  const { run, recorder } = recording;
  // Only nodes that have taken writes without the others are known to be a quorum.
  if (progress.wroteSince(kill.timeNs).length === 0) return true;
  const sinceNs = run.clock.now();
  if (await timer.until(() => progress.wroteSince(sinceNs).length > 0, recording.livenessBoundMs)) return true;

  const others = run.cluster.nodes.filter(({ name }) => !kill.targets.includes(name));
  const states = await Promise.all(others.map((node) => node.state()));
  // A node that has exited is judged as such.
  if (states.some((state) => state !== 'running')) return true;
  const note: CoreNote = {
    core: others.map(({ name }) => name),
    ailments: Object.fromEntries(kill.targets.map((name) => [name, 'killed'])),
  };
  recorder.note('runner', 'core', note);
  await run.clock.sleep(recording.recoveryMs, timer.signal);
  recorder.note('runner', NOT_RECOVERED, null);
  return false;
}
