import { describe, expect, it } from 'vitest';
import { checkerOf } from '../../runner/registry/built-ins.js';
import { cut, nemesis } from '../../checkers/testing/run-events.js';
import { CONTEXT, history } from '../../checkers/testing/script.js';
import { changesData, gen, History, stepsOf, type CheckResult, type Op, type Workload } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { listAppendWorkload } from '../list-append/index.js';
import { multiRegisterWorkload } from '../multi-register/index.js';

const NODES = 2;
const RUN = testRun({ concurrency: 4, cluster: { nodes: [{}, {}] } });
const LOAD = 900;

type State = ReadonlyMap<string, unknown>;

interface Trouble {
  /** How many milliseconds the transactions that only read lag behind at each node. */
  readonly lagMs?: readonly number[];
  /** At this call, the store goes back by 300 calls. */
  readonly forgetsAt?: number;
  /** A node that serves nothing in the final phase. */
  readonly silent?: number;
  /** The share of the load's writing transactions that abort. */
  readonly aborts?: number;
}

/** A run against a store that keeps one log of states. */
function runOf(workload: Workload, { lagMs = [], forgetsAt, silent, aborts = 0 }: Trouble): History {
  const log: { readonly time: number; readonly state: State }[] = [{ time: -Infinity, state: new Map() }];
  const keys = new Set<string>();
  let calls = 0;
  const model = (call: gen.SimulatedCall): gen.SimulatedOutcome => {
    const [node, isLoad, isWrite] = [Number(call.thread) % NODES, ++calls <= LOAD, changesData(call)];
    if (isLoad ? isWrite && call.draw(0) < aborts : node === silent)
      return { type: 'fail', error: { code: 'aborted' }, latencyMs: 1 };
    keys.add(String(call.key));
    if (calls === forgetsAt) log.splice(-300);
    const asOf = call.time - (isWrite ? 0 : (lagMs[node] ?? 0) * 1e6);
    const state = new Map(log.findLast(({ time }) => time <= asOf)?.state);
    const value = stepsOf(call)?.map(([f, name, written]) => {
      const key = `${call.key}/${name}`;
      if (f !== 'r') state.set(key, f === 'w' ? written : [...((state.get(key) ?? []) as number[]), written]);
      return [f, name, f === 'r' ? (state.get(key) ?? null) : written];
    });
    log.push({ time: call.time, state: isWrite ? state : (log.at(-1)?.state ?? state) });
    return { type: 'ok', value, latencyMs: 1 };
  };
  const final = gen.fromIterable(
    (function* () {
      yield gen.timeLimit(15_000, workload.final(RUN, [...keys]));
    })(),
  );
  const phases = gen.phases(gen.clients(gen.limit(LOAD, workload.generator(RUN))), gen.clients(final));
  const ops = gen.simulate(phases, { threads: RUN.concurrency, seed: 1, model }).ops;
  const note = { process: 'runner', type: 'info', f: 'phase', value: 'final', time: ops[2 * LOAD]?.time };
  const events = ops.map((op) => ({ ...op, node: `n${(Number(op.process) % NODES) + 1}` })) as readonly object[];
  return History.from(events.toSpliced(2 * LOAD, 0, note).map((op, index) => ({ ...op, index }) as Op));
}

const judged = (checker: string, run: History, options = {}): Promise<CheckResult> =>
  checkerOf({ checker, options }).check(run, CONTEXT);

describe.each([listAppendWorkload, multiRegisterWorkload])('$name', (workload) => {
  it.each<[string, Trouble]>([
    ['a correct store', {}],
    ['a replica that never catches up', { lagMs: [0, 1e6] }],
    ['reads that lag at every node', { lagMs: [2000, 2000] }],
  ])('finds no lost write with %s', async (_, trouble) => {
    expect(await judged('lost', runOf(workload, trouble))).toMatchObject({ valid: true });
  });

  it('cannot tell whether writes are lost with a silent primary and a replica that lags', async () => {
    const history = runOf(workload, { lagMs: [0, 1e6], silent: 0 });
    expect(await judged('lost', history)).toMatchObject({ valid: 'unknown', anomalies: [] });
  });

  it.each<[string, Trouble]>([
    ['in the middle of the load', { forgetsAt: 500 }],
    ['at its end', { forgetsAt: LOAD }],
    ['while a replica lags', { forgetsAt: 500, lagMs: [0, 1e6] }],
  ])('finds the commits that a store forgets %s, as one loss', async (_, trouble) => {
    const { anomalies } = await judged('lost', runOf(workload, trouble));
    expect(anomalies.map(({ brief }) => brief)).toEqual([
      expect.stringMatching(
        /committed the (append|write) of \d+ to [abc] in k\d+ and \d+ more writes, but they are lost/,
      ),
    ]);
  });

  it('does not tell a loss again as a stale read or a wrong order', async () => {
    const result = await judged('isolation', runOf(workload, { forgetsAt: 500 }), { model: workload.name });
    expect(result.valid).toBe(false);
    expect(result.anomalies.map(({ kind }) => kind).join()).not.toMatch(/stale-read|incompatible-order/);
    expect(result.extent?.remarks?.join()).not.toContain('lack');
  });

  it.each([
    [0.7, true],
    [0.995, 'unknown'],
    [1, 'unknown'],
  ])('if %d of the writing transactions abort, the evidence is %s', async (aborts, valid) => {
    expect(await judged('stats', runOf(workload, { aborts }))).toMatchObject({ valid });
  });

  it.each([
    ['ECONNREFUSED', true],
    ['40001', 'unknown'],
  ])('under a fault, if nearly all end with %s, the evidence is %s', async (code, valid) => {
    const ops = runOf(workload, { aborts: 0.995 }).ops.map((op) => (op.error ? { ...op, error: { code } } : op));
    expect(await judged('stats', history(...nemesis(0, 'start', cut), ...ops))).toMatchObject({ valid });
  });

  it('reads every group at every node in time, although 40 clients have filled them', () => {
    const run = { ...RUN, concurrency: 40 };
    const keys = Array.from({ length: 1000 }, (_, i) => `k${i}`);
    const final = gen.clients(gen.timeLimit(15_000, workload.final(run, keys)));
    const model = ({ value }: gen.SimulatedCall): gen.SimulatedOutcome => ({ type: 'ok', value, latencyMs: 20 });
    const { ops } = gen.simulate(final, { threads: run.concurrency, seed: 1, model });
    expect(new Set(ops.map(({ key, process }) => `${key} ${Number(process) % NODES}`)).size).toBe(NODES * keys.length);
  });

  it('keeps a group while its transactions fail', () => {
    expect(runOf(workload, { aborts: 1 }).byKey().size).toBeLessThan(runOf(workload, {}).byKey().size / 2);
  });

  it('has 1 to 4 steps, writes unique values in the order of the keys, and only reads a third of the time', () => {
    const load = runOf(workload, { aborts: 0.5 }).clientOperations().slice(0, LOAD);
    const written = load.flatMap(({ invoke }) => {
      const steps = stepsOf(invoke) ?? [];
      const writes = steps.filter(([f]) => f !== 'r');
      expect([1, 2, 3, 4]).toContain(steps.length);
      expect(writes.map(([, name]) => name)).toEqual(writes.map(([, name]) => name).sort());
      if (workload === multiRegisterWorkload)
        for (const [, name] of writes) expect(steps.find((step) => step[1] === name)?.[0]).toBe('r');
      return writes.map(([, name, value]) => `${invoke.key} ${name} ${String(value)}`);
    });
    expect(new Set(written).size).toBe(written.length);
    expect(load.filter(({ invoke }) => !changesData(invoke)).length / LOAD).toBeCloseTo(1 / 3, 1);
  });
});
