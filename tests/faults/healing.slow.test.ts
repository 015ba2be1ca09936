import { expect, it, vi } from 'vitest';
import {
  faultsOf,
  gen,
  History,
  NS_PER_MS,
  type FaultEnd,
  type Nemesis,
  type Op,
  type Run,
  type System,
} from '../../src/internal.js';
import { recordRun } from '../../runner/run/record/record.js';
import { partsOf, planRun } from '../support/implied-target.js';

it('heals a fault again once a crashed node is back, and then expects that node to stay up', async () => {
  const plan = planRun({ cluster: 'sim', nodes: 3, time: 3000, nemesis: ['none'] }, 1, 0);
  const seen: Op[] = [];
  const leave: boolean[] = [];
  /** This fault can be healed only while all nodes run, just as adding a member needs a majority. */
  const needy: Nemesis = {
    name: 'needy',
    description: 'test',
    needs: [],
    kinds: { crash: 'test' },
    create: ({ cluster: { nodes } }) => ({
      generator: () => gen.op({ f: 'start' }),
      invoke: async () => {
        if (nodes[0] !== undefined)
          vi.spyOn(nodes[0], 'expectEnd').mockImplementation((expected) => void leave.push(expected));
        await nodes[0]?.signal('SIGKILL');
        return { kind: 'crash' };
      },
      heal: async (): Promise<readonly FaultEnd[]> => {
        const states = await Promise.all(nodes.map((node) => node.state()));
        return [
          {
            kind: 'crash',
            effect: { observed: true, evidence: '' },
            healed: { observed: states.every((state) => state === 'running'), evidence: states.join() },
          },
        ];
      },
    }),
  };
  const { troubles } = await recordRun(
    { ...plan, nemeses: ['needy'] },
    { ...partsOf(plan), nemeses: [needy] },
    { runId: 'run', runDir: '/run', event: (op) => seen.push(op) },
    new AbortController().signal,
  );
  expect(troubles).toEqual([]);
  expect(leave.at(-1)).toBe(false);
  const ends = seen.flatMap(({ process, type, f, value }) =>
    process === 'nemesis/needy' && type === 'info' && f === 'stop' ? [(value as FaultEnd).healed] : [],
  );
  expect(ends).toEqual([
    { observed: false, evidence: 'stopped,running,running' },
    { observed: true, evidence: 'running,running,running' },
  ]);
});

it.each([
  [3000, []],
  [Infinity, ['not complete after healing: two primaries']],
])('starts the final reads once the system has settled, which takes %d ms', async (settlingMs, expected) => {
  const plan = planRun({ cluster: 'sim', nodes: 3, time: 3000, nemesis: ['pause'], schedule: ['independent'] }, 1, 0);
  const parts = partsOf(plan);
  const seen: Op[] = [];
  let firstNs: number | undefined;
  const settled = async ({ clock }: Run): Promise<void> => {
    firstNs ??= clock.now();
    if (clock.now() - firstNs < settlingMs * NS_PER_MS) throw new Error('two primaries');
  };
  const { troubles } = await recordRun(
    plan,
    { ...parts, system: { ...parts.system, settled } },
    { runId: 'run', runDir: '/run', event: (op) => seen.push(op) },
    new AbortController().signal,
  );
  expect(troubles).toEqual(expected);
  const timeOf = (match: (op: Op) => boolean): number => (seen.find(match)?.time ?? NaN) / NS_PER_MS;
  const waitedMs = timeOf(({ value }) => value === 'final') - timeOf(({ f }) => f === 'await-complete');
  expect(waitedMs).toBeGreaterThanOrEqual(Math.min(settlingMs, plan.livenessBoundMs));
});

it.each([
  ['ends when every node has exited again after its restart', 3, 3000],
  ['goes on while a node is left', 2, 20_000],
])('the wait for a complete cluster %s', async (_, exiting, expectedMs) => {
  const options = { nemesis: ['pause'], schedule: ['independent'], time: 1000, livenessBound: 20_000 };
  const plan = { ...planRun({ cluster: 'sim', nodes: 3, rate: 10, ...options }, 1, 0), core: false };
  const interrupt = new AbortController();
  let waitedMs = NaN;
  const complete = async ({ cluster, clock }: Run, limit: AbortSignal): Promise<void> => {
    const startNs = clock.now();
    vi.spyOn(cluster, 'unexpectedExits').mockReturnValue([{ node: 'n1', code: 1, signal: null, tail: '' }]);
    await clock.sleep(3000);
    for (const node of cluster.nodes.slice(0, exiting)) await node.signal('SIGKILL');
    await clock.sleep(1e9, limit).catch(() => undefined);
    waitedMs = (clock.now() - startNs) / NS_PER_MS;
    interrupt.abort();
  };
  await recordRun(plan, { ...partsOf(plan), complete }, { runId: 'run', runDir: '/run' }, interrupt.signal);
  expect(waitedMs).toBeCloseTo(expectedMs, -3);
});

it('waits after a failover for the cluster to be complete, but plays on if it never is', async () => {
  const plan = planRun(
    { cluster: 'sim', nodes: 3, time: 20_000, rate: 10, schedule: ['depose'], faultLength: 1000 },
    1,
    0,
  );
  const pauseMsWith = async (completingMs: number): Promise<number> => {
    const seen: Op[] = [];
    await recordRun(
      plan,
      { ...partsOf(plan), rejoined: ({ clock }, limit) => clock.sleep(completingMs, limit) },
      { runId: 'run', runDir: '/run', event: (op) => seen.push(op) },
      new AbortController().signal,
    );
    const [, end = NaN, next = NaN] = seen.filter(({ f }) => f.startsWith('round')).map(({ time }) => time);
    return (next - end) / NS_PER_MS;
  };
  const usualMs = await pauseMsWith(0);
  expect((await pauseMsWith(1000)) - usualMs).toBeCloseTo(1000, -2);
  expect((await pauseMsWith(1e6)) - usualMs).toBeCloseTo(plan.timeMs / 10, -2);
});

it('records the effect of a fault if the run is interrupted while its node is still starting', async () => {
  const plan = planRun({ cluster: 'sim', nodes: 3, time: 30_000, nemesis: ['kill'], schedule: ['independent'] }, 1, 0);
  const parts = partsOf(plan);
  const seen: Op[] = [];
  const isStopping = (): boolean => seen.some(({ f }) => f === 'stop');
  const ready: System['ready'] = async (node, run, signal) => {
    if (isStopping()) await run.clock.sleep(2000, signal);
    return parts.system.ready(node, run, signal);
  };
  const interrupt = new AbortController();
  const event = (op: Op): void => {
    seen.push(op);
    if (typeof op.process === 'number' && isStopping()) queueMicrotask(() => interrupt.abort());
  };
  const sinks = { runId: 'run', runDir: '/run', event };
  await recordRun(plan, { ...parts, system: { ...parts.system, ready } }, sinks, interrupt.signal);
  const { faults, failed } = faultsOf(History.from(seen));
  expect(failed).toHaveLength(1);
  expect(faults).toMatchObject([{ effect: { observed: true }, healed: undefined }]);
});

it.each([
  ['once', 1],
  ['until the load is over', Infinity],
])('ends a steered election whose links fail to clear %s', async (_, failures) => {
  const plan = planRun({ cluster: 'sim', nodes: 5, time: 7700, rate: 10, schedule: ['races'] }, 14, 0);
  const parts = partsOf(plan);
  const seen: Op[] = [];
  let failed = 0;
  const setup = async ({ cluster: { net } }: Run): Promise<void> => {
    const clear = net.clear.bind(net);
    vi.spyOn(net, 'clear').mockImplementation(async (owner) => {
      const isHealing = seen.some(({ value }) => value === 'heal');
      if (owner === 'nemesis/race' && !isHealing && failed++ < failures) throw new Error('no answer');
      return clear(owner);
    });
  };
  await recordRun(
    plan,
    { ...parts, system: { ...parts.system, client: { ...parts.system.client, setup } } },
    { runId: 'run', runDir: '/run', event: (op) => seen.push(op) },
    new AbortController().signal,
  );
  const history = faultsOf(History.from(seen));
  expect(history.failed[0]).toMatchObject({ nemesis: 'race', message: 'no answer' });
  expect(history.faults.filter(({ endIndex }) => endIndex === undefined)).toEqual([]);
});
