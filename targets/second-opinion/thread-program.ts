/** The program of `succeedsInThread`. It loads the client anew, and repeats some calls. */
import { parentPort, workerData } from 'node:worker_threads';
import type { Node } from '../../src/control/cluster.js';
import type { Run } from '../../src/plugin/system.js';
import { Random } from '../../src/random/random.js';
import { realClock } from '../../src/time/clock.js';
import { useTimeoutFactor } from '../../src/time/timeout-factor.js';
import { systems, workloads } from '../../runner/registry/built-ins.js';
import { traitsOfCluster } from '../../runner/registry/cluster-facts.js';
import { usePlugins } from '../../runner/registry/registered.js';
import { admitClients } from '../../runner/shared/breach.js';
import { withUsersRules } from '../client-file/adapter.js';
import { loadClientFile } from '../client-file/load.js';
import { openerOf, unanswered } from './stuck-client.js';
import type { NodeData, ThreadTask } from './thread.js';

const task = workerData as ThreadTask;

async function succeeds(): Promise<boolean> {
  useTimeoutFactor(task.timeoutFactor);
  await usePlugins(task.plugins);
  const adapter = systems[task.system.name];
  const source =
    task.path === undefined ? adapter && withUsersRules(adapter) : (await loadClientFile(task.path)).system;
  if (source === undefined) return false;
  const nodes = task.cluster.nodes.map(nodeOf);
  const run = {
    ...task.run,
    operations: workloads[task.run.workload]?.operations,
    system: { ...source, ...task.system },
    cluster: { ...task.cluster, nodes },
    clock: realClock(),
    random: Random.fromSeed(task.run.seed),
    log: () => undefined,
  } as unknown as Run;
  const calls = task.calls.map(({ call, home }) => ({ call, home: nodes.find(({ name }) => name === home) as Node }));
  using clients = admitClients(run.cluster, task.system.ports, traitsOfCluster(task.cluster.provider), undefined);
  const failing = await clients.run(() => unanswered(calls, openerOf(source.client, run), run, task.limitMs));
  return failing.length === 0;
}

function nodeOf({ endpoints, instance, ...data }: NodeData): Node {
  const live = instance && { instance: { ...instance, hosts: () => instance.hosts } };
  return { ...data, ...live, endpoint: (port: string) => endpoints[port] } as unknown as Node;
}

// An error that a driver emits shows in the calls, if it matters.
process.on('uncaughtException', () => undefined);
// Time limits do not keep the thread alive.
setInterval(() => undefined, 60_000);
parentPort?.postMessage(await succeeds().catch(() => false));
