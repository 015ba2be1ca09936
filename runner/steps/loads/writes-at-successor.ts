import { MOST, WRITES_POLL_MS } from '../stage.js';
import { allowOnlyReads, type StepLoad } from './load.js';

/** The writes after which most keys in use have changed at a shard's new leader, which gets only some of them. */
const FIRST_WRITES = 12;

export const writesAtSuccessor: StepLoad = {
  description: 'The clients pause until the leader is replaced. Those of its successor write, and only reads follow.',
  holds: 'all',
  async duringFault(stage) {
    const { timer, progress, clients, successor } = stage;
    const goal = progress.writes + FIRST_WRITES;
    clients.release();
    // The writes of other clients may go to the old leader.
    if (successor !== undefined) clients.favor([successor]);
    await timer.until(() => progress.writes >= goal, MOST * timer.unitMs, WRITES_POLL_MS);
    allowOnlyReads(stage);
  },
};
