/** A fresh copy of a client in JavaScript. A thread loads all modules again, including those of the driver. */
import { once } from 'node:events';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { Endpoint, Node } from '../../src/control/cluster.js';
import type { LiveInstance } from '../../src/control/deployment.js';
import { ownershipOf, type Owned } from '../../src/control/ownership.js';
import { ownCall } from '../../src/fence/own-work.js';
import type { Call } from '../../src/plugin/client.js';
import type { Run } from '../../src/plugin/system.js';
import { timeoutFactor } from '../../src/time/timeout-factor.js';
import { pluginsInUse } from '../../runner/registry/registered.js';
import { packageFolder } from '../../runner/shared/package-folder.js';
import { addressOf } from '../client-file/nodes.js';
import type { UnservedCall } from './unserved.js';

/** What a client can learn about a node without acting on it. */
export interface NodeData extends Pick<Node, 'name' | 'index' | 'tier' | 'dataDir' | 'logDir'> {
  readonly endpoints: Readonly<Record<string, Endpoint>>;
  readonly instance?: Pick<LiveInstance, 'service' | 'label' | 'hasClients' | 'env' | 'argv'> & {
    readonly hosts: readonly string[];
  };
}

export interface ThreadTask {
  readonly plugins: readonly string[];
  /** Without a client file, the client is that of the system. */
  readonly path: string | undefined;
  readonly system: Pick<Run['system'], 'name' | 'ports'>;
  readonly cluster: Owned & { readonly provider: string; readonly nodes: readonly NodeData[] };
  readonly run: Pick<Run, (typeof PLAIN_FIELDS)[number]>;
  readonly calls: readonly { readonly call: Call; readonly home: string }[];
  readonly limitMs: number;
  readonly timeoutFactor: number;
}

const PLAIN_FIELDS = ['id', 'seed', 'workload', 'promise', 'concurrency', 'nemeses', 'needs', 'systemOptions'] as const;
const LOAD_MS = 60_000;

/** Whether the client gets an answer to each call in a new thread. Rejects if the thread fails. */
export async function succeedsInThread(
  run: Run,
  path: string | undefined,
  calls: readonly UnservedCall[],
  limitMs: number,
): Promise<boolean> {
  const { cluster, system } = run;
  const nodes = cluster.nodes.map((node) => dataOf(node, system.ports));
  const workerData: ThreadTask = {
    plugins: pluginsInUse(),
    path,
    system: { name: system.name, ports: system.ports },
    cluster: { provider: cluster.provider, ownership: ownershipOf(cluster), nodes },
    run: Object.fromEntries(PLAIN_FIELDS.map((name) => [name, run[name]])) as ThreadTask['run'],
    calls: calls.map(({ call, home }) => ({ call, home: home.name })),
    limitMs,
    timeoutFactor: timeoutFactor(),
  };
  const thread = ownCall(() => new Worker(join(packageFolder(), 'dist/bundle/client-worker.js'), { workerData }));
  try {
    const [succeeds] = (await once(thread, 'message', { signal: run.clock.within(LOAD_MS + limitMs) })) as [boolean];
    return succeeds;
  } finally {
    // The client may be blocking the thread.
    thread.on('error', () => undefined).unref();
    void thread.terminate();
  }
}

function dataOf(node: Node, ports: readonly string[]): NodeData {
  const { name, index, tier, dataDir, logDir, instance } = node;
  const endpoints = Object.fromEntries(ports.flatMap((port) => entryOf(node, port)));
  const data = { name, index, dataDir, logDir, endpoints, ...(tier && { tier }) };
  if (instance === undefined) return data;
  const { service, label, hasClients, env, argv } = instance;
  return { ...data, instance: { service, label, hasClients, env: { ...env }, argv, hosts: instance.hosts() } };
}

function entryOf(node: Node, port: string): readonly (readonly [string, Endpoint])[] {
  const address = addressOf(node, port);
  return address === undefined ? [] : [[port, address]];
}
