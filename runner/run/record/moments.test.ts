import { describe, expect, it } from 'vitest';
import type { Moment } from '../../../src/control/cluster.js';
import { Random } from '../../../src/random/random.js';
import { aiming, atMoment, momentOf, withFirst } from './moments.js';
import type { FaultValue, NemesisCall, RunningNemesis } from '../../../src/plugin/nemesis.js';
import type { Run } from '../../../src/plugin/system.js';
import { testRun } from '../../../src/plugin/testing/run.js';

const never = new AbortController().signal;
const MOMENT: Moment = { sort: 'promise', was: 'sent', from: 'n2', to: 'n3', laterMs: 0.3 };

/** A stub run whose cluster reports this moment after 40 ms, and a nemesis that echoes its call. */
function scene(moment: Moment | undefined | 'nobody can tell'): {
  readonly run: Run;
  readonly nemesis: RunningNemesis;
  readonly calls: NemesisCall[];
} {
  let nowNs = 0;
  const calls: NemesisCall[] = [];
  const invoke = async (call: NemesisCall): Promise<FaultValue> => {
    calls.push(call);
    return { kind: 'one' };
  };
  const cluster =
    moment === 'nobody can tell'
      ? {}
      : {
          moment: async () => {
            nowNs += 40e6;
            return moment;
          },
        };
  return {
    run: testRun({ clock: { now: () => nowNs }, cluster }),
    nemesis: { invoke } as unknown as RunningNemesis,
    calls,
  };
}

const START: NemesisCall = { f: 'start', value: { kind: 'one', order: ['n1', 'n2', 'n3'] } };

describe('a fault that waits for a moment', () => {
  it('records the moment and the wait, and often targets a node involved in the message', async () => {
    const firsts = new Set<string | undefined>();
    for (let seed = 0; seed < 50; seed++) {
      const { run, nemesis, calls } = scene(MOMENT);
      const value = await atMoment(run, nemesis, START, { share: 1, onDisk: 0 }, Random.fromSeed(seed), never);
      const { first, ...rest } = momentOf(value) ?? {};
      expect(rest).toEqual({ ...MOMENT, waitedMs: 40 });
      expect(calls).toEqual([{ f: 'start', value: first === undefined ? START.value : withFirst(START.value, first) }]);
      firsts.add(first);
    }
    expect(firsts).toEqual(new Set([undefined, 'n2', 'n3']));
  });

  it('targets the node of a disk event, and waits for one if it can lose unsynced data', async () => {
    for (let seed = 0; seed < 20; seed++) {
      const { run, nemesis } = scene({ sort: 'write', was: 'begun', from: 'n2', to: 'n2', laterMs: 0.001 });
      expect(
        momentOf(await atMoment(run, nemesis, START, { share: 1, onDisk: 1 }, Random.fromSeed(seed), never)),
      ).toMatchObject({ first: 'n2' });
    }
    expect(aiming(0.5, ['links'])).toEqual({ share: 0.5, onDisk: 0 });
    expect(aiming(0.5, ['kill', 'power-loss']).onDisk).toBeGreaterThan(aiming(0.5, ['kill']).onDisk);
  });

  it('records the wait if no message arrived', async () => {
    const { run, nemesis, calls } = scene(undefined);
    expect(await atMoment(run, nemesis, START, { share: 1, onDisk: 0 }, Random.fromSeed(1), never)).toEqual({
      kind: 'one',
      moment: { waitedMs: 40 },
    });
    expect(calls).toEqual([START]);
  });

  it('occurs at the requested rate, and starts immediately if the cluster reports no moments', async () => {
    let waited = 0;
    for (let seed = 0; seed < 400; seed++) {
      const { run, nemesis } = scene(MOMENT);
      if (
        momentOf(await atMoment(run, nemesis, START, { share: 0.25, onDisk: 0 }, Random.fromSeed(seed), never)) !==
        undefined
      )
        waited++;
    }
    expect(waited).toBeGreaterThan(65);
    expect(waited).toBeLessThan(135);
    const { run, nemesis } = scene('nobody can tell');
    expect(await atMoment(run, nemesis, START, { share: 1, onDisk: 0 }, Random.fromSeed(1), never)).toEqual({
      kind: 'one',
    });
  });

  it('keeps the other nodes in order, and leaves a value without an order unchanged', () => {
    expect(withFirst({ kind: 'one', order: ['n1', 'n2', 'n3'] }, 'n3')).toEqual({
      kind: 'one',
      order: ['n3', 'n1', 'n2'],
    });
    expect(withFirst({ kind: 'one', order: ['n1'] }, 'n3')).toEqual({ kind: 'one', order: ['n1'] });
    expect(withFirst(null, 'n3')).toBe(null);
  });
});
