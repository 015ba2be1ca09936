import { describe, expect, it } from 'vitest';
import { changesData, gen, isLongReader, stepsOf, type Op } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { listAppendWorkload } from '../list-append/index.js';

const NODES = 3;
const seconds = ({ time }: Op): number => time / 1e9;

/** Returns the invocations of a load, in which every long reader takes as long as it pauses. */
function invocations({ timeMs = 60_000, concurrency = 6, pauses = true } = {}): readonly Op[] {
  const cluster = { nodes: Array.from({ length: NODES }, () => ({})) };
  const run = testRun({ timeMs, concurrency, cluster, system: { client: { pauses: () => pauses } } });
  const { ops } = gen.simulate(gen.clients(gen.timeLimit(timeMs, gen.stagger(10, listAppendWorkload.generator(run)))), {
    threads: concurrency,
    seed: 1,
    model: ({ pauseMs = 0 }) => ({ type: 'ok', latencyMs: 2 + pauseMs }),
  });
  return ops.filter(({ type }) => type === 'invoke');
}

describe('long readers', () => {
  const all = invocations();
  const readers = all.filter(isLongReader);
  const endOf = (reader: Op): number => seconds(reader) + (reader.pauseMs ?? 0) / 1000;

  it('begin early, and come one at a time', () => {
    expect(readers.length).toBeGreaterThan(3);
    expect(seconds(readers[0] as Op)).toBeLessThan(1.5);
    for (const [i, reader] of readers.slice(1).entries())
      expect(seconds(reader)).toBeGreaterThan(endOf(readers[i] as Op));
  });

  it('only read, and their keys are overwritten during the pause', () => {
    for (const reader of readers) {
      const during = all.filter(
        (op) => op.key === reader.key && op.index > reader.index && seconds(op) < endOf(reader),
      );
      const written = during.flatMap((op) => stepsOf(op) ?? []).flatMap(([f, name]) => (f === 'append' ? name : []));
      expect(changesData(reader)).toBe(false);
      expect(new Set(written)).toEqual(new Set(['a', 'b', 'c']));
    }
  });

  it('leave each node a client', () => {
    expect(readers.filter(({ process }) => Number(process) < NODES)).toEqual([]);
    expect(invocations({ timeMs: 10_000, concurrency: NODES }).some(isLongReader)).toBe(false);
  });

  it('end before the load does', () => {
    const [reader, ...others] = invocations({ timeMs: 4000 }).filter(isLongReader);
    expect(others).toEqual([]);
    expect(endOf(reader as Op)).toBeLessThan(3.1);
    expect(invocations({ timeMs: 2000 }).some(isLongReader)).toBe(false);
  });

  it('need a client that pauses', () => {
    expect(invocations({ timeMs: 10_000, pauses: false }).some(isLongReader)).toBe(false);
  });
});
