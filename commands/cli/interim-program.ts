/** The program of an `InterimThread`. It collects the history, and checks it on request. */
import { parentPort, workerData } from 'node:worker_threads';
import { parseJson } from '../../src/history/json.js';
import type { Op } from '../../src/history/op.js';
import { usePlugins } from '../../runner/registry/registered.js';
import type { InterimRequest, InterimSetup } from '../../runner/run/judge/interim-thread.js';
import { RunningJudge } from '../../runner/run/judge/interim.js';
import { openOutline } from '../open/open-outline.js';

const { plan, plugins } = workerData as InterimSetup;

/** The port holds the messages back until it has a listener. */
async function serve(): Promise<void> {
  await usePlugins(plugins);
  const judge = new RunningJudge(await openOutline(plan), plan);
  parentPort?.on('message', ({ events, isAudited }: InterimRequest) => {
    for (const text of events) judge.observe(parseJson(text) as Op);
    if (isAudited !== undefined) void judge.check(isAudited).then((findings) => parentPort?.postMessage(findings));
  });
}

void serve();
