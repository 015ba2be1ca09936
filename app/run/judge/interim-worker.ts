/** The program of an `InterimThread`. It collects the history, and checks it on request. */
import { parentPort, workerData } from 'node:worker_threads';
import { parseJson } from '../../../src/history/json.js';
import type { Op } from '../../../src/history/op.js';
import { usePlugins } from '../../registry/registered.js';
import type { InterimRequest, InterimSetup } from './interim-thread.js';
import { judgeInterim } from './interim.js';

const { plan, plugins } = workerData as InterimSetup;
const ready = usePlugins(plugins);
const ops: Op[] = [];

async function answer(history: readonly Op[], isAudited: boolean): Promise<void> {
  await ready;
  parentPort?.postMessage(await judgeInterim(plan, history, isAudited));
}

parentPort?.on('message', ({ events, isAudited }: InterimRequest) => {
  for (const text of events) ops.push(parseJson(text) as Op);
  if (isAudited !== undefined) void answer([...ops], isAudited);
});
