import { describe, expect, it } from 'vitest';
import { gen } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { finalPhase } from './final-phase.js';

const RUN = testRun({ concurrency: 3, cluster: { nodes: [{}, {}, {}] } });

describe('the final phase', () => {
  it('retries with pauses until a service that fails fast has recovered', () => {
    const plan = { probe: (value: number) => ({ f: 'write', value }) };
    const model = ({ time }: gen.SimulatedCall): gen.SimulatedOutcome => ({
      type: time < 90e9 ? 'fail' : 'ok',
      latencyMs: 1,
    });
    const { ops, end } = gen.simulate(gen.clients(finalPhase(RUN, ['k0'], plan)), { threads: 3, seed: 1, model });
    expect(end).toBe('done');
    expect(
      new Set(ops.flatMap(({ f, type, process }) => (f === 'write' && type === 'ok' ? [Number(process) % 3] : []))),
    ).toEqual(new Set([0, 1, 2]));
    expect(ops.filter(({ type }) => type === 'invoke').length).toBeLessThan(3 * 1000);
  });

  it.each([
    { concurrency: 12, rereads: false, readers: 3 },
    { concurrency: 12, rereads: true, readers: 12 },
    { concurrency: 8, rereads: true, readers: 6 },
    { concurrency: 3, rereads: true, readers: 3 },
    { concurrency: 12, rereads: false, readers: 12, length: 201 },
  ])('reads every key once at every node: %j', ({ readers, length = 7, ...run }) => {
    const keys = Array.from({ length }, (_, i) => `k${i}`).sort();
    const phase = finalPhase({ ...RUN, ...run }, keys, { probe: (value) => ({ f: 'write', value }) });
    const { ops } = gen.simulate(gen.clients(phase), { threads: run.concurrency, seed: 1 });
    const reads = ops.filter(({ f, type }) => f === 'read' && type === 'ok');
    for (const node of [0, 1, 2])
      expect(reads.flatMap(({ process, key }) => (Number(process) % 3 === node ? key : [])).sort()).toEqual(keys);
    expect(new Set(reads.map(({ process }) => process)).size).toBe(readers);
  });

  it('writes negative values that are unique across rounds', () => {
    const written = [0, 1].flatMap((round) => {
      const model = ({ time }: gen.SimulatedCall): gen.SimulatedOutcome => ({
        type: time < 1e9 ? 'info' : 'ok',
        latencyMs: 1,
      });
      const { ops } = gen.simulate(
        gen.clients(finalPhase(RUN, ['k0'], { probe: (value) => ({ f: 'write', value }) }, round)),
        { threads: 3, seed: 1, model },
      );
      return ops.flatMap(({ f, type, value }) => (f === 'write' && type === 'invoke' ? [Number(value)] : []));
    });
    expect(written.length).toBeGreaterThan(100);
    expect(new Set(written).size).toBe(written.length);
    expect(Math.max(...written)).toBeLessThan(0);
  });
});
