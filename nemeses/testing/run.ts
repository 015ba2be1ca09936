import { mkdtemp, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import {
  Random,
  realClock,
  waitUntil,
  type Capability,
  type Cluster,
  type FaultEnd,
  type FaultValue,
  type LinkStats,
  type Nemesis,
  type Node,
  type Run,
  type RunningNemesis,
  type System,
} from '../../src/internal.js';
import { localProvider } from '../../clusters/local/index.js';

const GOSSIP = fileURLToPath(new URL('gossip.mjs', import.meta.url));

let runs = 0;

/** A real local cluster of gossiping nodes, with a system that tests can modify. */
export class TestRun implements AsyncDisposable {
  /** The system's response when asked for its leaders. */
  primaries: (signal: AbortSignal) => Promise<readonly string[]> = async () => [];
  readonly run: Run;
  readonly #folder: string;

  private constructor(folder: string, cluster: Cluster, runId: string) {
    this.#folder = folder;
    this.run = {
      id: runId,
      seed: 1,
      random: Random.fromSeed(1),
      clock: realClock(),
      cluster,
      system: gossipSystem((signal) => this.primaries(signal)),
      workload: 'register',
      concurrency: 1,
      nemeses: [],
      needs: [],
      timeMs: 30_000,
      rate: 1,
      damage: 'minority',
      systemOptions: {},
      log: () => undefined,
    };
  }

  /** Starts the nodes and waits until every link carries bytes. */
  static async start(nodeCount: number, needs: readonly Capability[] = []): Promise<TestRun> {
    const folder = await mkdtemp(join(tmpdir(), 'faultline-nemeses-'));
    const runId = `nemeses-${process.pid}-${++runs}`;
    const cluster = await localProvider.provision({
      runId,
      nodeCount,
      ports: ['peer'],
      peerPorts: ['peer'],
      runDir: folder,
      clock: realClock(),
      random: Random.fromSeed(runId),
      needs,
      log: () => undefined,
      signal: new AbortController().signal,
    });
    const test = new TestRun(folder, cluster, runId);
    for (const node of cluster.nodes) await test.run.system.start(node, test.run);
    await test.eventually('gossip on every link', async () =>
      (await cluster.net.stats()).every((link) => link.deliveredBytes > 0),
    );
    return test;
  }

  node(name: string): Node {
    const node = this.run.cluster.nodes.find((other) => other.name === name);
    if (node === undefined) throw new Error(`no node ${name}`);
    return node;
  }

  async states(): Promise<readonly string[]> {
    return Promise.all(this.run.cluster.nodes.map((node) => node.state()));
  }

  async eventually(what: string, condition: () => Promise<boolean> | boolean): Promise<void> {
    await waitUntil(what, condition, { clock: this.run.clock, timeoutMs: 60_000, intervalMs: 5 });
  }

  /** Waits until every cut link has blocked some traffic. */
  async bitten(): Promise<void> {
    const before = new Map(
      (await this.run.cluster.net.stats()).map((link) => [`${link.from}>${link.to}`, link.stalledChunks + link.resets]),
    );
    const met = (link: LinkStats): boolean =>
      link.stalledChunks + link.resets > (before.get(`${link.from}>${link.to}`) ?? 0);
    await this.eventually('something on every cut link', async () =>
      (await this.run.cluster.net.stats()).every((link) => !link.cut || met(link)),
    );
  }

  /** Waits until each of the given links has delivered more bytes. */
  async carried(pairs: readonly string[]): Promise<void> {
    const before = await this.delivered();
    const grown = async (): Promise<boolean> => {
      const now = await this.delivered();
      return pairs.every((pair) => (now.get(pair) ?? 0) > (before.get(pair) ?? 0));
    };
    await this.eventually('bytes on whole links', grown);
  }

  /** Returns the bytes delivered on each link. The key `n1n2` is the link from n1 to n2. */
  async delivered(): Promise<ReadonlyMap<string, number>> {
    return new Map((await this.run.cluster.net.stats()).map((link) => [`${link.from}${link.to}`, link.deliveredBytes]));
  }

  /** Waits for data that is still in flight to arrive. Each hop takes a turn of the event loop. */
  async quiet(): Promise<void> {
    for (let turn = 0; turn < 8; turn++) await this.run.clock.sleep(10);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.run.cluster[Symbol.asyncDispose]();
    await rm(this.#folder, { recursive: true, force: true });
  }
}

function gossipSystem(primaries: TestRun['primaries']): System {
  return {
    name: 'gossip',
    description: 'Nodes that chat.',
    ports: ['peer'],
    peerPorts: ['peer'],
    options: z.object({}),
    workloads: [],
    start: (node, run) =>
      node.start({
        argv: [
          process.execPath,
          GOSSIP,
          ...run.cluster.nodes
            .map((peer) => String(node.peer(peer.name, 'peer').port))
            .sort((a, b) => Number(b === listenPort(node)) - Number(a === listenPort(node))),
        ],
        logFile: 'node.log',
      }),
    ready: (node, run, signal) =>
      waitUntil(`${node.name} listens`, () => listens(node), {
        clock: run.clock,
        timeoutMs: 60_000,
        intervalMs: 10,
        signal,
      }).then(() => undefined),
    primaries: (_run, signal) => primaries(signal),
    client: { open: () => Promise.reject(new Error('no clients')) },
  };
}

function listenPort(node: Node): string {
  return String(node.listen('peer').port);
}

async function listens(node: Node): Promise<boolean> {
  const { host, port } = node.listen('peer');
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    socket.once('error', () => resolve(false));
    socket.once('connect', () => {
      socket.destroy();
      resolve(true);
    });
  });
}

/** Wraps a running nemesis so that tests can call its operations as methods. */
export class AtWork {
  readonly running: RunningNemesis;

  constructor(nemesis: Nemesis, run: Run) {
    this.running = nemesis.create(run);
  }

  async start(value: unknown): Promise<FaultValue> {
    return this.running.invoke({ f: 'start', value }, AbortSignal.timeout(60_000));
  }

  async stop(): Promise<FaultEnd> {
    return asEnd(await this.running.invoke({ f: 'stop', value: null }, AbortSignal.timeout(60_000)));
  }

  async heal(): Promise<readonly FaultEnd[]> {
    return this.running.heal(AbortSignal.timeout(60_000));
  }
}

function asEnd(value: FaultValue | FaultEnd): FaultEnd {
  if (!('effect' in value && 'healed' in value)) throw new Error(`not the end of a fault: ${JSON.stringify(value)}`);
  return value as FaultEnd;
}
