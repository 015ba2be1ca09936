import { MOST, WRITES_POLL_MS } from '../stage.js';
import { allowOnlyReads, type StepLoad } from './load.js';

/** The writes before the fault. They are too few to wait long for each other. */
const LAST_WRITES = 3;

export const onlyReads: StepLoad = {
  description: 'The clients pause until the step is due. Its fault follows a few writes at once, and they only read.',
  holds: 'all',
  async beforeFault(stage) {
    const { timer, progress, clients } = stage;
    const goal = progress.begunWrites + LAST_WRITES;
    clients.allowOnly(() => progress.begunWrites < goal);
    const haveEnded = (): boolean => progress.begunWrites >= goal && !progress.isWriting;
    await timer.until(haveEnded, MOST * timer.unitMs, WRITES_POLL_MS);
    allowOnlyReads(stage);
  },
};
