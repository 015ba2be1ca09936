/** Starts an application again that an interruption has crashed, as a service manager would. */
import { labelOf, type Node } from '../../../../src/control/cluster.js';
import { getsClients } from '../../../../src/control/tiers.js';
import { messageOf } from '../../../../src/errors.js';
import { startLimitMs } from '../../../../src/plugin/limits.js';
import { whyUnreachable } from '../../../../src/plugin/reach.js';
import type { Caller } from '../play/caller.js';

/** A server that refuses connections gets this long to come back by itself. */
const GRACE_MS = 1000;

/** Returns the names of the services that it has found dead. */
export async function revive(caller: Caller): Promise<readonly string[]> {
  const { run, director } = caller;
  const dead: string[] = [];
  for (const node of run.cluster.nodes) {
    if (!(await isDead(node, caller))) continue;
    dead.push(labelOf(node));
    try {
      await node.signal('SIGKILL');
      await node.restart();
      await run.system.ready(node, run, run.clock.within(startLimitMs(run.system), director.signal));
    } catch (error) {
      director.signal.throwIfAborted();
      run.log(`${labelOf(node)} was not restarted: ${messageOf(error)}`);
    }
  }
  return dead;
}

/** A program such as nodemon outlives the server that it has started. */
async function isDead(node: Node, caller: Caller): Promise<boolean> {
  const isClosed = async (): Promise<boolean> => (await whyUnreachable(node.endpoint('client'))) !== undefined;
  if ((await node.state()) === 'stopped') return true;
  if (!getsClients(node) || !(await isClosed())) return false;
  await caller.sleep(GRACE_MS);
  return await isClosed();
}
