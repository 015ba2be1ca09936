/** The worker thread of a search. It replies to each plan with the summary of its run. */
import { parentPort, workerData } from 'node:worker_threads';
import { usePlugins } from '../../runner/registry/registered.js';
import { allowListenersForAllNodes } from '../../runner/shared/listeners.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { summarize } from './summary.js';

allowListenersForAllNodes();

const never = new AbortController().signal;
const ready = usePlugins((workerData as { readonly plugins?: readonly string[] } | null)?.plugins ?? []);

parentPort?.on('message', (plan: StoredPlan) => {
  void ready.then(() => summarize(plan, never)).then((summary) => parentPort?.postMessage(summary));
});
