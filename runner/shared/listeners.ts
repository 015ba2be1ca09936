import { setMaxListeners } from 'node:events';

/** More listeners than this are a leak. */
const MAX_LISTENERS = 1000;

/**
 * The calls to all nodes often share one signal, and Node.js would print a warning for an eleventh node. Each thread
 * has its own limit.
 */
export function allowListenersForAllNodes(): void {
  setMaxListeners(MAX_LISTENERS);
}
