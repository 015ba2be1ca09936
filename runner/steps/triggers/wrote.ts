import { WRITES_POLL_MS } from '../stage.js';
import { defineTrigger } from './trigger.js';

/**
 * A new leader has acknowledged its first write. Until its election, only the clients of the fault's targets work. That
 * lets the log of the old leader grow, and keeps that of the new one as short as possible.
 */
export const wrote = defineTrigger({
  fields: {},
  words: () => 'a new leader has acknowledged a write',
  usualWait: 1.2,
  async wait({ most }, stage) {
    const { timer, progress, clients } = stage;
    if (stage.leader !== undefined) clients.favor(stage.targets);
    await stage.awaitSuccessor(most);
    const { writes } = progress;
    if (stage.successor !== undefined) {
      clients.favor([stage.successor]);
      await timer.until(() => progress.writes > writes, 2 * timer.unitMs, WRITES_POLL_MS);
    }
    clients.release();
  },
});
