/** Relays in front of the nodes. They have a thread of their own, because a client may block the main one. */
import { once } from 'node:events';
import type { AddressInfo, Socket } from 'node:net';
import { Worker } from 'node:worker_threads';
import type { OutageKind } from '../../src/control/client-place.js';
import type { Endpoint, Node } from '../../src/control/cluster.js';
import type { Run } from '../../src/plugin/system.js';
import { patienceMs } from './hidden-errors.js';
import type { Outage } from './outage.js';

export interface Relays extends Omit<Outage, 'open'> {
  /** The run, with nodes whose addresses are those of their relays. */
  readonly run: Run;
  /** The node of that run which stands for a real one. */
  moved(node: Node): Node;
  /** Whether anything has connected to a relay. */
  wereUsed(): boolean;
}

interface Task {
  readonly targets: readonly Endpoint[];
  /** After this time, a silent relay hangs up, which frees a client that blocks its thread. */
  readonly silenceMs: number;
  readonly connections: Int32Array;
}

const HOST = '127.0.0.1';

/** Puts a relay in front of each port at which clients reach a node. */
export async function openRelays(run: Run): Promise<Relays> {
  const { cluster, system } = run;
  const ports = cluster.nodes.flatMap((node) => system.ports.flatMap((name) => portOf(node, name) ?? []));
  const task: Task = {
    targets: ports.map(({ target }) => target),
    silenceMs: 2 * patienceMs(run),
    connections: new Int32Array(new SharedArrayBuffer(4)),
  };
  const thread = new Worker(`(${serve.toString()})()`, { eval: true, workerData: task, execArgv: [] });
  const [numbers] = (await once(thread, 'message')) as [readonly number[]];
  const nodes = cluster.nodes.map((node) => {
    const endpoint: Node['endpoint'] = (name) => {
      const port = numbers[ports.findIndex((each) => each.node === node && each.name === name)];
      return port === undefined ? node.endpoint(name) : { host: HOST, port };
    };
    return overriding(node, { endpoint });
  });
  return {
    run: { ...run, cluster: overriding(cluster, { nodes }) },
    moved: (node) => nodes[cluster.nodes.indexOf(node)] ?? node,
    wereUsed: () => Atomics.load(task.connections, 0) > 0,
    kinds: ['hanging-up', 'silent', 'refusing'],
    async begin(kind) {
      thread.postMessage(kind);
      await once(thread, 'message');
    },
    [Symbol.asyncDispose]: async () => void (await thread.terminate()),
  };
}

/** Returns undefined for a port that has no address outside the cluster. */
function portOf(node: Node, name: string) {
  try {
    const { host, port } = node.endpoint(name);
    return { node, name, target: { host, port } };
  } catch {
    return undefined;
  }
}

/** A view of an object with some other members. The object may be an instance of a class with private fields. */
function overriding<T extends object>(original: T, members: Partial<T>): T {
  return new Proxy(original, {
    get(_, name) {
      if (name in members) return Reflect.get(members, name);
      const member: unknown = Reflect.get(original, name);
      return typeof member === 'function' ? (member.bind(original) as unknown) : member;
    },
  });
}

/** The thread runs the source of this function, so it can use nothing else from this file. */
async function serve(): Promise<void> {
  const net = process.getBuiltinModule('node:net');
  const threads = process.getBuiltinModule('node:worker_threads');
  const { parentPort } = threads;
  const { targets, silenceMs, connections } = threads.workerData as Task;
  const sockets = new Set<Socket>();
  let outage: OutageKind | undefined;

  const relay = (near: Socket, target: Endpoint): void => {
    Atomics.add(connections, 0, 1);
    sockets.add(near);
    const far = outage === undefined ? net.connect({ ...target, noDelay: true }) : undefined;
    // A server may speak first, so a new connection does not wait for a request.
    if (outage === 'hanging-up') near.end();
    if (outage === 'silent') near.setTimeout(silenceMs);
    near.on('data', (data) => {
      if (outage === undefined) far?.write(data);
      else if (outage === 'silent') near.setTimeout(silenceMs);
      else near.destroy();
    });
    near.on('timeout', () => near.destroy());
    near.on('error', () => undefined).on('close', () => far?.end());
    far?.on('error', () => near.destroy()).pipe(near);
  };

  const servers = targets.map((target) => net.createServer({ noDelay: true }, (near) => relay(near, target)));
  await Promise.all(servers.map((server) => new Promise<void>((done) => server.listen(0, '127.0.0.1', done))));
  parentPort?.on('message', (kind: OutageKind) => {
    outage = kind;
    if (kind === 'refusing') for (const server of servers) server.close();
    if (kind === 'refusing') for (const socket of sockets) socket.destroy();
    parentPort.postMessage(kind);
  });
  parentPort?.postMessage(servers.map((server) => (server.address() as AddressInfo).port));
}
