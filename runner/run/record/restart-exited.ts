import type { Node } from '../../../src/control/cluster.js';
import { messageOf } from '../../../src/errors.js';
import { releaseNode, reserveNode } from '../../../src/plugin/fault-targets.js';
import type { Run } from '../../../src/plugin/system.js';
import type { Recording } from './recording.js';

const POLL_MS = 250;
/** A node that keeps exiting stays down. If its system counts on restarts, each phase has this allowance. */
const MAX_EXITS = 5;

/** Restarts the programs that exit by themselves, as a service manager would. */
export async function restartExitedDuring<T>(work: Promise<T>, run: Run): Promise<T> {
  const over = new AbortController();
  const [result] = await Promise.all([work.finally(() => over.abort()), restartExited(run, over.signal)]);
  return result;
}

/** Waits for a nemesis to end its fault. Restoring the members needs a majority, so crashed nodes are restarted. */
export function awaitHealing<T>(
  healing: Promise<T>,
  nemesis: string,
  recording: Pick<Recording, 'run' | 'changesMembersOfCopy'>,
): Promise<T> {
  return recording.changesMembersOfCopy(nemesis) ? restartExitedDuring(healing, recording.run) : healing;
}

async function restartExited(run: Run, signal: AbortSignal): Promise<void> {
  const handled = new Map<Node, number>();
  const exitsOf = (node: Node): number =>
    run.cluster.unexpectedExits().filter((exit) => exit.node === node.name).length;
  const forgiven = new Map(run.system.countsOnRestarts ? run.cluster.nodes.map((node) => [node, exitsOf(node)]) : []);
  while (!signal.aborted) {
    for (const node of run.cluster.nodes) {
      const exits = exitsOf(node);
      const isHopeless = exits - (forgiven.get(node) ?? 0) > MAX_EXITS;
      const isDue = exits > (handled.get(node) ?? 0) && !isHopeless;
      if (isDue && (await restartUnlessHeld(node, run))) handled.set(node, exits);
    }
    await run.clock.sleep(POLL_MS, signal).catch(() => undefined);
  }
}

/** Returns false if a fault is keeping the node down. */
async function restartUnlessHeld(node: Node, run: Run): Promise<boolean> {
  const holder = {};
  if (reserveNode(node, 'restart', holder) !== undefined) return false;
  await node.restart().catch((error: unknown) => run.log(`${node.name} was not restarted: ${messageOf(error)}`));
  releaseNode(node, holder);
  return true;
}
