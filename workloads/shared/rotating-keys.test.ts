import { describe, expect, it } from 'vitest';
import { gen } from '../../src/internal.js';
import { widened } from '../../src/generator/context.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { registerWorkload } from '../register/index.js';
import { readsAndChanges, rotatingKeys } from './rotating-keys.js';

const NODES = 3;
const CUT_OFF = 1;

/** Simulates a load in which one node is partitioned, so that its writes hang while its reads return at once. */
function load(concurrency: number, nodes = NODES): readonly gen.SimulatedCall[] {
  const calls: gen.SimulatedCall[] = [];
  const model = (call: gen.SimulatedCall): gen.SimulatedOutcome => {
    calls.push(call);
    const hangs = call.f !== 'read' && Number(call.process) % nodes === CUT_OFF;
    return hangs ? { type: 'info', latencyMs: 5000 } : { type: 'ok', value: call.value, latencyMs: 1 };
  };
  const run = testRun({
    concurrency,
    cluster: { nodes: Array.from({ length: nodes }, () => ({})) },
  });
  gen.simulate(gen.clients(gen.timeLimit(3000, gen.stagger(10, registerWorkload.generator(run)))), {
    threads: concurrency,
    seed: 1,
    model,
  });
  return calls;
}

describe('a load on rotating keys', () => {
  it('keeps reading from a node whose writes hang', () => {
    const there = load(2 * NODES).filter(({ process }) => Number(process) % NODES === CUT_OFF);
    expect(there.filter(({ f }) => f === 'read').length).toBeGreaterThan(20);
    expect(there.filter(({ f }) => f !== 'read').length).toBe(1);
  });

  it('with rereads, retires keys early and reads them again later', () => {
    const calls = (rereads: boolean) => {
      const keys = rotatingKeys({ width: 1, opsPerKey: 30, rereads, choose: () => ({ f: 'write', value: 1 }) });
      const { ops } = gen.simulate(gen.clients(gen.limit(120, keys)), { threads: 1, seed: 1 });
      return ops.filter(({ type }) => type === 'invoke').map(({ f, key }) => `${f} ${key}`);
    };
    expect([...new Set(calls(false))]).toEqual(['write k0', 'write k1', 'write k2', 'write k3']);
    const all = calls(true);
    expect(all.filter((call) => call === 'write k0')).toHaveLength(10);
    expect(all.filter((call) => call.startsWith('read'))).toHaveLength(20);
    expect(all.slice(all.indexOf('write k5')).join()).toMatch(/read k[0-3]\b/);
  });

  it('keeps its keys during the outage of a system that fails over slowly', () => {
    const keysOf = (system: object): number => {
      const run = testRun({ rereads: true, keys: 2, cluster: { nodes: [{}] }, system });
      const work = gen.clients(
        gen.limit(
          500,
          readsAndChanges(run, () => ({ f: 'append', value: 1 })),
        ),
      );
      const model = (): gen.SimulatedOutcome => ({ type: 'fail', latencyMs: 1 });
      return new Set(gen.simulate(work, { threads: 1, seed: 1, model }).ops.map(({ key }) => key)).size;
    };
    expect(keysOf({ detectionMs: 20_000 })).toBe(2);
    expect(keysOf({})).toBeGreaterThan(5);
  });

  it('still writes if each node has only one client', () => {
    const changed = new Set(
      load(NODES)
        .filter(({ f }) => f !== 'read')
        .map(({ process }) => Number(process) % NODES),
    );
    expect(changed).toEqual(new Set([0, 1, 2]));
  });

  it('lets all clients write on a single-node cluster', () => {
    expect(
      new Set(
        load(2, 1)
          .filter(({ f }) => f !== 'read')
          .map(({ process }) => process),
      ),
    ).toEqual(new Set([0, 1]));
  });
});

describe('a wide load', () => {
  /** Returns 3 s of calls, of which the second is wide. Writes with a value in `unknown` have no outcome. */
  function calls(plan: object, unknown: (value: unknown) => boolean = () => false) {
    const wideAtTimes = (inner: gen.Generator): gen.Generator => ({
      next: (context) => {
        const next = inner.next(Math.floor(context.time / 1e9) === 1 ? widened(context) : context);
        return next.kind === 'done' ? next : { ...next, rest: wideAtTimes(next.rest) };
      },
      update: (context, event) => wideAtTimes(inner.update?.(context, event) ?? inner),
    });
    const keys = rotatingKeys({
      width: 2,
      opsPerKey: Infinity,
      choose: ({ serial }) => ({ f: 'write', value: serial }),
      ...plan,
    });
    const { ops } = gen.simulate(gen.clients(gen.timeLimit(3000, gen.delay(2, wideAtTimes(keys)))), {
      threads: 4,
      seed: 1,
      model: ({ f, value }) => ({ type: f === 'write' && unknown(value) ? 'info' : 'ok', value, latencyMs: 1 }),
    });
    return ops.filter(({ type }) => type !== 'invoke');
  }
  const keysBySecond = (ops: ReturnType<typeof calls>): number[] =>
    [0, 1, 2].map((s) => new Set(ops.filter(({ time }) => Math.floor(time / 1e9) === s).map(({ key }) => key)).size);

  it('has dozens of keys while it is asked for, unless the workload stays narrow', () => {
    expect(keysBySecond(calls({}))).toEqual([2, 34, 2]);
    expect(keysBySecond(calls({ staysNarrow: true }))).toEqual([2, 2, 2]);
  });

  it('reads the key of an interrupted write, and often writes to it no more', () => {
    const ops = calls({}, (value) => Number(value) % 21 === 0);
    const interrupted = ops.filter(({ type, time }) => type === 'info' && time > 1.01e9 && time < 1.7e9);
    const following = interrupted.map(({ key, index }) => ops.filter((op) => op.key === key && op.index > index));
    expect(interrupted.length).toBeGreaterThan(10);
    for (const later of following) expect(later.some(({ f }) => f === 'read')).toBe(true);
    const lastOfTheirKey = following.filter((later) => later.every(({ f }) => f === 'read')).length;
    expect(lastOfTheirKey).toBeGreaterThan(interrupted.length / 4);
    expect(lastOfTheirKey).toBeLessThan(interrupted.length);
    expect(ops.filter(({ f, time }) => f === 'read' && time < 1e9)).toEqual([]);
  });

  it('reads those keys again once it is narrow, because the writes may take effect late', () => {
    const ops = calls({}, (value) => Number(value) % 21 === 0);
    const interrupted = ops.filter(({ type, time }) => type === 'info' && time > 1.01e9 && time < 1.99e9);
    const readLater = ops.filter(({ f, time }) => f === 'read' && time > 2e9).map(({ key }) => key);
    expect(readLater).toEqual(expect.arrayContaining(interrupted.map(({ key }) => key)));
  });
});
