import { describe, expect, it } from 'vitest';
import { changesData, gen, type Op } from '../../../src/internal.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { nemeses, workloads } from '../../registry/built-ins.js';
import { lookUp } from '../../shared/suggest.js';
import { DisruptionWatch } from './disruption-watch.js';

const THREADS = 4;
const CRASHES = 12;
const PERIOD_MS = 2000;
/** The times within each period. The node is down well before the nemesis reports it. */
const AT = { start: 900, crash: 1000, reported: 1100, back: 1800 };

type Outage = (leftMs: number) => gen.SimulatedOutcome;
const refusing: Outage = () => ({ type: 'fail', latencyMs: 0.01 });
const holdingBack: Outage = (leftMs) => ({ type: 'ok', latencyMs: leftMs });

/** Simulates a load on a node that crashes once in each period. */
function simulate(name: string, outage: Outage, isWatched = true) {
  const watch = new DisruptionWatch([lookUp('nemesis', 'kill', nemeses)]);
  const disruptions = isWatched ? () => watch.current : undefined;
  const setup = { concurrency: THREADS, keys: 2, cluster: { nodes: [{}] }, system: { client: {} } };
  const run = testRun({ ...setup, disruptions });
  const workload = lookUp('workload', name, workloads);
  const kills = gen.concat(gen.sleep(AT.start), gen.delay(PERIOD_MS, gen.repeat({ f: 'start', value: null })));
  const all = gen.any(gen.clients(gen.stagger(25, workload.generator(run))), gen.onNemesis('kill', kills));
  const watched = gen.onUpdate(all, (rest, event) => {
    watch.observe(event);
    return rest;
  });
  const model = ({ f, time }: gen.SimulatedCall): gen.SimulatedOutcome => {
    if (f === 'start') return { type: 'info', latencyMs: AT.reported - AT.start };
    const ms = (time / 1e6) % PERIOD_MS;
    return ms >= AT.crash && ms < AT.back ? outage(AT.back - ms) : { type: 'ok', latencyMs: 0.01 };
  };
  const maxMs = CRASHES * PERIOD_MS + AT.start;
  const { ops } = gen.simulate(watched, { threads: THREADS, nemeses: ['kill'], seed: 1, model, maxMs });
  return { successes: ops.filter(({ type }) => type === 'ok'), run, workload };
}

/** Splits the operations at each crash. */
function aroundCrashes(ops: readonly Op[]) {
  return Array.from({ length: CRASHES }, (_, i) => {
    const crashNs = (i * PERIOD_MS + AT.crash) * 1e6;
    const writes = ops.filter((op) => op.time < crashNs && changesData(op));
    return { writes, later: ops.filter(({ time }) => time >= crashNs) };
  });
}

/** Counts the crashes after which the first success on the key of the last write is a read. */
function readBacks(successes: readonly Op[]): number {
  const firsts = aroundCrashes(successes).map(({ writes, later }) =>
    later.find(({ key }) => key === writes.at(-1)?.key),
  );
  return firsts.filter((op) => op?.f === 'read').length;
}

describe('the last write before a crash', () => {
  it.each([
    ['calls fail during the outage', refusing],
    ['clients hold their calls back until the node returns', holdingBack],
  ])('is read before it is overwritten if %s', (_, outage) => {
    expect(readBacks(simulate('register', outage).successes)).toBe(CRASHES);
    expect(readBacks(simulate('register', outage, false).successes)).toBeLessThan(CRASHES);
  });

  it('is read in an object store too', () => {
    const { successes } = simulate('plain-objects', refusing);
    expect(readBacks(successes.filter(({ key }) => String(key).startsWith('overwrite/')))).toBe(CRASHES);
  });

  it('leaves other keys in use, on which a deposed leader would fall behind', () => {
    const continued = aroundCrashes(simulate('register', holdingBack).successes).filter(({ writes, later }) => {
      const keys = new Set(writes.map(({ key }) => key));
      return later.slice(THREADS).some((op) => changesData(op) && keys.has(op.key));
    });
    expect(continued.length).toBeGreaterThan(0.75 * CRASHES);
  });

  it('is not overwritten in the final phase', () => {
    const { successes, run, workload } = simulate('register', refusing);
    const key = aroundCrashes(successes).at(-1)?.writes.at(-1)?.key ?? '';
    const { ops } = gen.simulate(workload.final(run, ['other', key]), { threads: THREADS, seed: 1 });
    expect(new Set(ops.filter((op) => op.key === key).map(({ f }) => f))).toEqual(new Set(['read']));
  });
});

it('leaves the keys that were in use alone once a nemesis wants their writes kept', () => {
  const watch = new DisruptionWatch([]);
  const setup = { concurrency: THREADS, cluster: { nodes: [{}] }, system: { client: {} } };
  const run = testRun({ ...setup, disruptions: () => watch.current });
  let calls = 0;
  const load = gen.onUpdate(gen.limit(100, lookUp('workload', 'register', workloads).generator(run)), (rest, event) => {
    if (event.type === 'invoke' && ++calls === 50) watch.keepWrites();
    return rest;
  });
  const invoked = gen
    .simulate(gen.clients(load), { threads: THREADS, seed: 1 })
    .ops.filter(({ type }) => type === 'invoke');
  const keysOf = (ops: readonly Op[]) => new Set(ops.map(({ key }) => key));
  expect(keysOf(invoked.slice(0, 50))).toEqual(new Set(['k0', 'k1', 'k2', 'k3']));
  expect(keysOf(invoked.slice(50))).toEqual(new Set(['k4', 'k5', 'k6', 'k7']));
});
