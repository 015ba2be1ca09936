import { describe, expect, it } from 'vitest';
import {
  Random,
  realClock,
  type Cluster,
  type Exchange,
  type ProvisionRequest,
  type TraceEvent,
} from '../../src/internal.js';
import type { SimClock } from './clock.js';
import { testClock } from './testing/clock.js';
import { simProvider } from './index.js';
import { CALM } from './setting.js';
import { programs, SPEC, type Program } from './testing/machines.js';

const never = new AbortController().signal;
/** The round-trip time between a client and a node. */
const WAY_MS = 2;

type SimCluster = Cluster & Required<Pick<Cluster, 'exchange' | 'lost'>>;
const provisionSim = (asked: ProvisionRequest) => simProvider.provision(asked) as Promise<SimCluster>;

function request(program: Program, over: Partial<ProvisionRequest> = {}): ProvisionRequest {
  return {
    runId: 'test',
    nodeCount: 2,
    ports: ['client'],
    peerPorts: [],
    runDir: '/run',
    clock: testClock(),
    random: Random.fromSeed(1),
    needs: [],
    log: () => undefined,
    signal: never,
    simulation: {
      programs: programs(program),
      clockErrorRate: 0.01,
      setting: { ...CALM, startMs: [5, 5], network: { ...CALM.network, clientMs: [WAY_MS, WAY_MS] } },
    },
    ...over,
  };
}

interface Served {
  readonly cluster: SimCluster;
  readonly clock: SimClock;
  readonly trace: readonly TraceEvent[];
  /** A request to n1. */
  readonly ask: (body: unknown, timeoutMs?: number, signal?: AbortSignal) => Promise<Exchange>;
}

/** Starts two nodes with the program and waits until they serve. */
async function served(program: Program): Promise<Served> {
  const clock = testClock();
  const trace: TraceEvent[] = [];
  const asked = request(program, { clock });
  const simulation = asked.simulation && { ...asked.simulation, trace: (event: TraceEvent) => void trace.push(event) };
  const cluster = await provisionSim({ ...asked, ...(simulation === undefined ? {} : { simulation }) });
  for (const node of cluster.nodes) await node.start(SPEC);
  await clock.sleep(5);
  const endpoint = cluster.nodes[0]?.endpoint('client') ?? { host: '', port: 0 };
  return {
    cluster,
    clock,
    trace,
    ask: (body, timeoutMs = 1000, aborted) =>
      cluster.exchange({
        from: '7',
        endpoint,
        method: 'POST',
        path: '/op',
        body,
        timeoutMs,
        ...(aborted === undefined ? {} : { signal: aborted }),
      }),
  };
}

/** A program that answers after `afterMs`. */
function answers(afterMs: number, heard: unknown[] = []): Program {
  return (machine) =>
    machine.serve((request, answer) => {
      heard.push(request.body);
      machine.after(afterMs, () => answer({ status: 200, body: { was: request.body } }));
    });
}

describe('a request to a simulated node', () => {
  it('is answered after the round trip plus the processing time', async () => {
    const { ask, clock, trace } = await served(answers(50));
    const startMs = clock.nowMs;
    expect(await ask('x')).toEqual({ kind: 'answer', status: 200, body: { was: 'x' } });
    expect(clock.nowMs - startMs).toBe(50 + 2 * WAY_MS);
    expect(trace.filter(({ kind }) => kind === 'message')).toEqual([
      { kind: 'message', from: '7', to: 'n1', sentNs: 5e6, arrivedNs: 7e6, sort: 'request', detail: '/op "x"' },
      { kind: 'message', from: 'n1', to: '7', sentNs: 57e6, arrivedNs: 59e6, sort: 'answer', detail: '{"was":"x"}' },
    ]);
  });

  it('is refused by a node that is down, or does not serve yet', async () => {
    const { ask, cluster, clock, trace } = await served(answers(0));
    await cluster.nodes[0]?.signal('SIGKILL');
    expect(await ask('x')).toEqual({ kind: 'not-sent', message: 'connection refused: n1 is down' });
    await cluster.nodes[0]?.restart();
    expect(await ask('x')).toMatchObject({ kind: 'not-sent' });
    await clock.sleep(5);
    expect(await ask('x')).toMatchObject({ kind: 'answer' });
    expect(
      trace.flatMap((event) => (event.kind === 'message' && event.lost !== undefined ? [event.lost] : [])),
    ).toEqual(['down', 'down']);
  });

  it('is lost when the node is killed before it has answered', async () => {
    const heard: unknown[] = [];
    const { ask, cluster, clock } = await served(answers(50, heard));
    clock.in(20, () => void cluster.nodes[0]?.signal('SIGKILL'));
    expect(await ask('x')).toEqual({ kind: 'lost', code: 'connection-lost', message: 'the connection was closed' });
    expect(heard).toEqual(['x']);
    expect(clock.nowMs).toBe(5 + 20 + WAY_MS);
  });

  it('is answered if the node is killed while the answer is in flight', async () => {
    const { ask, cluster, clock } = await served(answers(50));
    clock.in(53, () => void cluster.nodes[0]?.signal('SIGKILL'));
    expect(await ask('x')).toMatchObject({ kind: 'answer' });
  });

  it('is lost on timeout or abort, while the node keeps working', async () => {
    const heard: unknown[] = [];
    const { ask, clock, trace } = await served(answers(50, heard));
    expect(await ask('late', 10)).toEqual({ kind: 'lost', code: 'timeout', message: 'no answer in time' });
    expect(clock.nowMs).toBe(15);
    const stop = new AbortController();
    clock.in(1, () => stop.abort());
    expect(await ask('left', 1000, stop.signal)).toMatchObject({ kind: 'lost', code: 'timeout' });
    expect(clock.nowMs).toBe(16);
    expect(await ask('never sent', 1000, stop.signal)).toMatchObject({ kind: 'lost' });
    await clock.sleep(100);
    expect(heard).toEqual(['late', 'left']);
    expect(trace.filter((event) => event.kind === 'message' && event.lost === 'late').length).toBe(2);
  });

  it('is answered when a paused node resumes', async () => {
    const { ask, cluster, clock } = await served(answers(0));
    await cluster.nodes[0]?.signal('SIGSTOP');
    clock.in(200, () => void cluster.nodes[0]?.signal('SIGCONT'));
    expect(await ask('x')).toMatchObject({ kind: 'answer' });
    expect(clock.nowMs).toBe(205 + WAY_MS);
    await cluster.nodes[0]?.signal('SIGSTOP');
    expect(await ask('x', 100)).toMatchObject({ kind: 'lost', code: 'timeout' });
  });

  it('requires an existing node', async () => {
    const { cluster } = await served(answers(0));
    expect(() =>
      cluster.exchange({ endpoint: { host: 'n9', port: 1 }, method: 'GET', path: '/', body: null, timeoutMs: 1 }),
    ).toThrow('there is no node "n9"');
  });
});

describe('a simulated cluster', () => {
  it('carries messages, which a cut holds and a crash loses', async () => {
    const got: string[] = [];
    const { cluster, clock } = await served((machine) => {
      machine.receive((from, message) => got.push(`${from} to ${machine.node}: ${String(message)}`));
      if (machine.node === 'n1') machine.every(100, () => machine.send('n2', 'hello'));
    });
    await clock.sleep(250);
    expect(new Set(got)).toEqual(new Set(['n1 to n2: hello']));
    const before = got.length;
    await cluster.net.apply('cut', [{ from: 'n1', to: 'n2', drop: 'stall' }]);
    await clock.sleep(500);
    expect(got.length).toBe(before);
    await cluster.nodes[1]?.signal('SIGKILL');
    await cluster.nodes[1]?.restart();
    await clock.sleep(20);
    await cluster.net.heal();
    await clock.sleep(20);
    expect(got.length, 'what was held for the life before').toBe(before);
    await clock.sleep(150);
    expect(got.length).toBeGreaterThan(before);
  });

  it('records unexpected exits, but none during shutdown', async () => {
    const { cluster, clock } = await served((machine) => {
      if (machine.node === 'n2') machine.after(10, () => machine.exit(3));
    });
    await clock.sleep(20);
    expect(cluster.unexpectedExits()).toEqual([{ node: 'n2', code: 3, signal: null, tail: '' }]);
    expect(cluster.supports('power-loss')).toBe(true);
    await cluster[Symbol.asyncDispose]();
    await cluster[Symbol.asyncDispose]();
    expect(cluster.unexpectedExits().length).toBe(1);
    expect(await cluster.nodes[0]?.state()).toBe('stopped');
  });

  it('has clocks that drift independently, within the limits of the setting and the system', async () => {
    const rates = async (drift: number): Promise<readonly number[]> => {
      const clock = testClock();
      const shown: (() => number)[] = [];
      const program: Program = (machine) => void shown.push(() => machine.monotonicMs());
      const cluster = await provisionSim(
        request(program, {
          clock,
          nodeCount: 5,
          simulation: { programs: programs(program), clockErrorRate: 0.1, setting: { ...CALM, clocks: { drift } } },
        }),
      );
      for (const node of cluster.nodes) await node.start(SPEC);
      await clock.sleep(100);
      const before = shown.map((read) => read());
      await clock.sleep(1e6);
      return shown.map((read, i) => (read() - (before[i] ?? 0)) / 1e6);
    };
    expect((await rates(0)).map((rate) => rate.toFixed(9))).toEqual(Array.from({ length: 5 }, () => '1.000000000'));
    const wrong = await rates(1);
    expect(new Set(wrong).size).toBe(5);
    for (const rate of wrong) expect(Math.abs(rate - 1)).toBeLessThanOrEqual(0.1);
  });

  it('requires a simulated system, virtual time and a valid setting', async () => {
    const { simulation: _, ...without } = request(answers(0));
    await expect(provisionSim(without)).rejects.toMatchObject({
      code: 'not-simulated',
      exitCode: 254,
      hint: expect.stringContaining('--cluster local') as unknown,
    });
    await expect(provisionSim(request(answers(0), { clock: realClock() }))).rejects.toMatchObject({
      code: 'not-simulated',
    });
    await expect(
      provisionSim(
        request(answers(0), {
          simulation: { programs: programs(answers(0)), clockErrorRate: 0, setting: { network: { order: 'none' } } },
        }),
      ),
    ).rejects.toThrow(/order/);
  });
});

it('a message storm fails the simulated cluster without stopping time', async () => {
  const { cluster, clock } = await served((machine) => {
    const other = machine.node === 'n1' ? 'n2' : 'n1';
    machine.receive(() => {
      machine.send(other, 'again');
      machine.send(other, 'and again');
    });
    machine.serve(() => machine.send(other, 'first'));
  });
  expect(cluster.lost.aborted).toBe(false);
  void cluster.exchange({
    endpoint: cluster.nodes[0]?.endpoint('client') ?? { host: '', port: 0 },
    method: 'POST',
    path: '/op',
    body: null,
    timeoutMs: 100,
  });
  await clock.sleep(5000);
  expect(cluster.lost.aborted).toBe(true);
  expect(cluster.lost.reason).toMatchObject({
    code: 'storm',
    message: expect.stringMatching(/more than 500000 events occurred within second 0 of virtual time/) as unknown,
  });
});
