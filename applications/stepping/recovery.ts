/** Makes sure that an application works again after an interruption, so that no later round suffers from it. */
import { clientNodes, labelOf, type Cluster, type Node } from '../../src/control/cluster.js';
import { messageOf } from '../../src/errors.js';
import type { Hold } from '../../src/history/holds.js';
import type { Operation } from '../../src/history/op.js';
import { startLimitMs } from '../../src/plugin/limits.js';
import { NS_PER_MS } from '../../src/time/clock.js';
import { stretched } from '../../src/time/timeout-factor.js';
import type { Test } from '../file.js';
import type { Caller } from '../play/caller.js';
import { isAnswered, statusOf, wasSkipped } from '../round.js';
import type { HeldNote } from './notes.js';
import type { Profile } from './points.js';
import type { Solo } from './solo.js';

/** A server that still fails after this time may never reconnect, or may have crashed under a program like nodemon. */
const PATIENCE_MS = 5000;
const MOST_MS = 30_000;
const PAUSE_MS = 200;

export type Restarts = Pick<HeldNote, 'crashed' | 'isStuck'>;

/** Whether a call got a 5xx, or no response. */
export function hasErred(call: Operation): boolean {
  const status = statusOf(call) ?? 0;
  return !isAnswered(call) && !wasSkipped(call) && (status < 400 || status >= 500);
}

/** Repeats the interrupted call on new data until it does as well as in its profile. */
export async function recover(solo: Solo, test: Test, { prefix, first }: Hold, profile: Profile): Promise<Restarts> {
  const { caller } = solo;
  const { clock, cluster } = caller.run;
  const usualErrors = profile.round.filter(hasErred).length;
  const works = async (): Promise<boolean> => {
    const round = await solo.serial(test, [...prefix, first]);
    return round !== undefined && round.filter(hasErred).length <= usualErrors;
  };
  const startNs = clock.now();
  const hasWaited = (ms: number): boolean => clock.now() - startNs > stretched(ms) * NS_PER_MS;
  const restarted = new Set<Node>();
  let isStuck = false;
  for (;;) {
    const stopped = await stoppedOf(cluster.nodes);
    const isDue = stopped.length + restarted.size === 0 && hasWaited(PATIENCE_MS);
    isStuck ||= isDue;
    for (const node of isDue ? serversOf(cluster) : stopped) {
      restarted.add(node);
      await restart(node, caller);
    }
    if ((await works()) || hasWaited(MOST_MS)) break;
    await caller.sleep(PAUSE_MS);
  }
  return { ...(restarted.size > 0 && { crashed: [...restarted].map(labelOf) }), ...(isStuck && { isStuck: true }) };
}

/** The nodes that may have got the interrupted call. Behind a load balancer, that is any of its servers. */
function serversOf(cluster: Cluster): readonly Node[] {
  const balanced = cluster.nodes.filter(({ instance }) => instance?.isBehindProxy);
  return balanced.length > 0 ? balanced : clientNodes(cluster).slice(0, 1);
}

async function stoppedOf(nodes: readonly Node[]): Promise<readonly Node[]> {
  const states = await Promise.all(nodes.map((node) => node.state()));
  return nodes.filter((_, i) => states[i] === 'stopped');
}

async function restart(node: Node, { run, director }: Caller): Promise<void> {
  try {
    if (node.instance?.whyNotStopped === undefined) await node.signal('SIGKILL');
    await node.restart();
    await run.system.ready(node, run, run.clock.within(startLimitMs(run.system), director.signal));
  } catch (error) {
    director.signal.throwIfAborted();
    run.log(`${labelOf(node)} was not restarted: ${messageOf(error)}`);
  }
}
