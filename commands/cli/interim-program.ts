/** The program of an `InterimThread`. It collects the history of one run after another, and checks it on request. */
import { on } from 'node:events';
import { parentPort, workerData, type MessagePort } from 'node:worker_threads';
import { parseJson } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import { usePlugins } from '../../runner/registry/registered.js';
import type { InterimRequest, InterimSetup } from '../../runner/run/judge/interim-thread.js';
import { RunningJudge } from '../../runner/run/judge/interim.js';
import { openOutline } from '../open/open-outline.js';

const { plugins } = workerData as InterimSetup;

/** The port holds the messages back until it has a listener. */
async function serve(port: MessagePort): Promise<void> {
  await usePlugins(plugins);
  let judge: RunningJudge | undefined;
  for await (const [request] of on(port, 'message')) {
    const { plan, events, isAudited } = request as InterimRequest;
    if (plan !== undefined) judge = plan === null ? undefined : new RunningJudge(await openOutline(plan), plan);
    for (const text of events) judge?.observe(parseJson(text) as Op);
    if (isAudited !== undefined) port.postMessage(await judge?.check(isAudited));
  }
}

if (parentPort !== null) void serve(parentPort);
