import type { Node } from '../../../src/control/cluster.js';
import { messageOf } from '../../../src/errors.js';
import { releaseNode, reserveNode } from '../../../src/plugin/fault-targets.js';
import type { Run } from '../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { Recording } from './recording.js';

const POLL_MS = 250;
/** The pause after a restart doubles up to this length, until the program has lived for a while. */
const LONGEST_PAUSE_MS = 4000;
const STABLE_MS = 30_000;

/** Restarts the programs that exit by themselves, as a service manager would. */
export async function restartExitedDuring<T>(work: Promise<T>, run: Run): Promise<T> {
  const over = new AbortController();
  const supervising = run.cluster.nodes.map((node) => supervise(node, run, over.signal));
  const [result] = await Promise.all([work.finally(() => over.abort()), ...supervising]);
  return result;
}

/** Does so in a run that judges exits. Any other run has no nodes to start, or must keep the history of its seed. */
export function supervised<T>(work: Promise<T>, { plan, run }: Pick<Recording, 'plan' | 'run'>): Promise<T> {
  return plan.checksCrashes === true ? restartExitedDuring(work, run) : work;
}

/** Waits for a nemesis to end its fault. Restoring the members needs a majority, so crashed nodes are restarted. */
export function awaitHealing<T>(
  healing: Promise<T>,
  nemesis: string,
  recording: Pick<Recording, 'run' | 'changesMembersOfCopy'>,
): Promise<T> {
  return recording.changesMembersOfCopy(nemesis) ? restartExitedDuring(healing, recording.run) : healing;
}

/** It never gives up, because a correct program may exit at each start for as long as it lacks something. */
async function supervise(node: Node, run: Run, signal: AbortSignal): Promise<void> {
  const { clock, cluster } = run;
  const sleep = (ms: number): Promise<void> => clock.sleep(ms, signal).catch(() => undefined);
  let handled = 0;
  let pauseMs = POLL_MS;
  let startedNs = -Infinity;
  for (; !signal.aborted; await sleep(POLL_MS)) {
    const exits = cluster.unexpectedExits().filter((exit) => exit.node === node.name).length;
    if (exits === handled || !(await restartUnlessHeld(node, run))) continue;
    handled = exits;
    pauseMs = clock.now() - startedNs > STABLE_MS * NS_PER_MS ? POLL_MS : Math.min(2 * pauseMs, LONGEST_PAUSE_MS);
    startedNs = clock.now();
    await sleep(pauseMs - POLL_MS);
  }
}

/** Returns false if a fault is keeping the node down. */
async function restartUnlessHeld(node: Node, run: Run): Promise<boolean> {
  const holder = {};
  if (reserveNode(node, 'restart', holder) !== undefined) return false;
  try {
    if ((await node.state()) === 'stopped') await node.restart();
  } catch (error) {
    run.log(`${node.name} was not restarted: ${messageOf(error)}`);
  }
  releaseNode(node, holder);
  return true;
}
