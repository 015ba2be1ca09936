/** Tells when a container has come back. A health check cannot do that, because it may need a quorum. */
import type { Cluster, Node } from '../src/control/cluster.js';
import { getsClients } from '../src/control/tiers.js';
import { startLimitMs } from '../src/plugin/limits.js';
import { whyUnreachable } from '../src/plugin/reach.js';
import type { Run } from '../src/plugin/system.js';
import { keepTrying } from './recognize/complete.js';

/** The share of the time for a start after which a node without clients counts as ready anyway. */
const PATIENCE = 0.8;
/** An attempt to connect is cheap, and the next step of a round may be waiting for it. */
const PAUSE_MS = 50;

/** The nodes without clients that accepted connections before the first fault. Others, such as workers, never do. */
const listeners = new WeakSet<Node>();

/** Finds out for which nodes without clients `untilListening` can wait. Call it while all nodes are up. */
export async function notePorts({ nodes }: Pick<Cluster, 'nodes'>): Promise<void> {
  const note = (node: Node): Promise<unknown> => assertListening(node).then(() => listeners.add(node));
  await Promise.allSettled(nodes.filter((node) => !getsClients(node)).map(note));
}

/** Resolves once a node accepts connections. If it has clients, rejects when the signal aborts first. */
export async function untilListening(node: Node, { clock, system }: Run, signal: AbortSignal): Promise<void> {
  const tryUntil = (limit: AbortSignal): Promise<void> =>
    keepTrying(() => assertListening(node), clock, limit, undefined, PAUSE_MS);
  if (getsClients(node)) return tryUntil(signal);
  if (!listeners.has(node)) return;
  // It may open its port only once it reaches another tier, which a second fault may be keeping down.
  const patience = clock.within(PATIENCE * startLimitMs(system), signal);
  await tryUntil(patience).catch(() => signal.throwIfAborted());
}

async function assertListening(node: Node): Promise<void> {
  const why = await whyUnreachable(node.endpoint('client'));
  if (why !== undefined) throw new Error(why);
}
