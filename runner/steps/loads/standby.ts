import { WRITES_POLL_MS } from '../stage.js';
import type { StepLoad } from './load.js';

/** The writes at a new leader after which most keys in use have changed. */
const FIRST_WRITES = 3;
const FAVOR_MS = 40;

export const standby: StepLoad = {
  description: 'Most clients wait during the election. Those at the targets wait until these have missed some writes.',
  holds: 'some',
  beforeFault({ clients, leader, targets }, awaitsElection) {
    clients.hold(awaitsElection && leader !== undefined ? undefined : targets.slice(0, 1));
  },
  /** The clients of the targets ask for the writes that these have missed, before anything else happens. */
  async duringFault({ timer, progress, clients, targets }) {
    const { writes } = progress;
    clients.hold(targets);
    await timer.until(() => progress.writes >= writes + FIRST_WRITES, timer.unitMs, WRITES_POLL_MS);
    clients.favor(targets);
    await timer.sleep(FAVOR_MS / timer.unitMs);
    clients.release();
  },
};
