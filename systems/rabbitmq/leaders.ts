import {
  hasDisposableData,
  messageOf,
  type ClientAdapter,
  type DeployedSystem,
  type Node,
  type Run,
} from '../../src/internal.js';
import { Listeners } from './listeners.js';
import { describeQueue } from './management.js';
import { isMirrored } from './rabbitmq-options.js';

/** Whether the management API may wait for silent nodes. That of 4.2 does and that of 3.10 does not. */
export function hasSlowManagement(version: string): boolean {
  return !/^3\.(\d|1[0-2])\./.test(version);
}

/**
 * The parts of a system that find the queue's leader, which AMQP does not tell. A listener is foreign code in the
 * broker, so only steered runs open one, and private copies whose management API is too slow.
 */
export function leaderParts(
  client: ClientAdapter,
  { isSteered, hasManagement, isSlow }: Readonly<Record<'isSteered' | 'hasManagement' | 'isSlow', boolean>>,
): Pick<DeployedSystem, 'client' | 'primaries' | 'status' | 'oneLeaderPerTerm'> {
  const listeners = new WeakMap<Run['cluster'], Listeners>();
  const listen = async (run: Run, signal: AbortSignal): Promise<void> => {
    const opened = new Listeners(run);
    await opened.open(signal);
    listeners.set(run.cluster, opened);
  };
  const status = async (node: Node, run: Run, signal: AbortSignal) => listeners.get(run.cluster)?.status(node, signal);
  const viewOf = async (node: Node, run: Run, signal: AbortSignal) => {
    const { role, leader } = (await status(node, run, signal)) ?? {};
    // A listener reads the broker's internals, which may change with any version.
    return role === undefined && leader === undefined ? managedLeader(node, run, signal) : leader;
  };
  const rank = leaderRanking();
  const primaries = async (run: Run, signal: AbortSignal) =>
    rank(await Promise.all(run.cluster.nodes.map((node) => viewOf(node, run, signal).catch(() => undefined))));
  return {
    ...(hasManagement && { primaries }),
    ...(isSteered && { status, oneLeaderPerTerm: (options) => !isMirrored(options) }),
    client: {
      ...client,
      open: (...args) => client.open(...args),
      setup: async (run, signal) => {
        await client.setup?.(run, signal);
        if (isSteered) await listen(run, signal);
        else if (hasManagement && isSlow && hasDisposableData(run.cluster) && run.nemeses.length > 0)
          await listen(run, signal).catch((error: unknown) => run.log(messageOf(error)));
      },
    },
  };
}

/**
 * Returns a function that sorts the leaders that the nodes name, by their votes. Both sides of a partition lead a
 * mirrored queue. If they are of equal size, the leader on which they last agreed comes second.
 */
export function leaderRanking(): (views: readonly (string | undefined)[]) => readonly string[] {
  let agreed: string | undefined;
  return (views) => {
    const votes = (name: string): number => views.filter((each) => each === name).length;
    const leaders = [...new Set(views)].filter((name) => name !== undefined);
    if (leaders.length === 1 && votes(leaders[0] ?? '') > 1) [agreed] = leaders;
    return leaders.sort((a, b) => votes(b) - votes(a) || Number(a === agreed) - Number(b === agreed));
  };
}

async function managedLeader(node: Node, run: Run, signal: AbortSignal): Promise<string | undefined> {
  const queue = await describeQueue(node, run, signal);
  const host = queue && String(queue['leader'] ?? queue['node']).split('@')[1];
  return run.cluster.nodes.find(({ instance }) => host !== undefined && instance?.hosts().includes(host) === true)
    ?.name;
}
