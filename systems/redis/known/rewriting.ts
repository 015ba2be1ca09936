import { waitUntil, type ClusterControls } from '../../../src/internal.js';
import { ask, infoOf } from './servers.js';
import type { Settings } from './settings.js';

const POLL_MS = 20;
const SIGNS_OF_REWRITE = ['aof_rewrite_in_progress', 'aof_rewrite_scheduled'];

/** Compacts a server by rewriting its append-only file. That leaves the backlog for its replicas as it is. */
export function rewritingOf({ sentinels }: Settings): ClusterControls {
  return {
    compactKeepsLog: true,
    compact: async (node, { clock }, signal) => {
      if (sentinels.includes(node.name)) return;
      const isIdle = async (): Promise<boolean> => {
        const info = await infoOf(node, signal);
        return SIGNS_OF_REWRITE.every((field) => info.get(field) !== '1');
      };
      if (await isIdle()) await ask(node, ['BGREWRITEAOF'], signal);
      await waitUntil('the end of the rewrite', isIdle, { clock, timeoutMs: Infinity, intervalMs: POLL_MS, signal });
    },
  };
}
