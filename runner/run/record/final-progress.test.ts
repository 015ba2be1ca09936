import { describe, expect, it } from 'vitest';
import * as gen from '../../../src/generator/index.js';
import { FinalProgress } from './final-progress.js';

const KEYS = Array.from({ length: 10 }, (_, i) => `k${i}`);

/** Reads each key until that succeeds, 100 ms for an attempt. Returns what was left, and when the reads ended. */
function play(mostMs: number, failing?: string, longMs = mostMs) {
  const progress = new FinalProgress(KEYS);
  const reads = gen.concat(...KEYS.map((key) => gen.untilOk(gen.repeat({ f: 'read', key, value: null }))));
  const limited = progress.limit(reads, { leastMs: () => 350, stallMs: 150, longMs, mostMs });
  const model = ({ key }: gen.SimulatedCall): gen.SimulatedOutcome => ({
    type: key === failing ? 'fail' : 'ok',
    latencyMs: 100,
  });
  const { ops } = gen.simulate(gen.clients(limited), { threads: 1, seed: 1, model });
  return { unread: progress.unread.length, isCutShort: progress.isCutShort, endMs: (ops.at(-1)?.time ?? 0) / 1e6 };
}

describe('a final phase', () => {
  it('goes on while it reaches new keys', () => {
    expect(play(5000)).toEqual({ unread: 0, isCutShort: false, endMs: 1000 });
  });

  it('ends at its upper limit', () => {
    expect(play(550)).toEqual({ unread: 4, isCutShort: true, endMs: 600 });
  });

  it('ends soon after it stalls', () => {
    expect(play(5000, 'k5')).toEqual({ unread: 5, isCutShort: true, endMs: 700 });
  });

  it('may stall for its usual time once it has gone on for long', () => {
    expect(play(5000, 'k5', 400)).toEqual({ unread: 5, isCutShort: true, endMs: 900 });
  });

  it('has its usual time even if nothing succeeds', () => {
    expect(play(5000, 'k0')).toEqual({ unread: 10, isCutShort: true, endMs: 400 });
  });
});

describe('a final phase that is cut short', () => {
  const read = (key: string) => ({ f: 'read', key, value: null });
  const untilOk = (key: string) => gen.untilOk(gen.repeat(read(key)));

  it.each<[string, boolean, gen.Generator]>([
    ['reads one key for ever', true, gen.repeat(read('k0'))],
    ['reads a key of its own for ever', true, gen.repeat(read('probe'))],
    ['retries a refused key', false, gen.concat(untilOk('k0'), untilOk('probe'), untilOk('refused'))],
    ['still reaches new keys', false, gen.concat(...KEYS.flatMap((key) => [untilOk(key), untilOk(key)]))],
  ])('and %s is repeating: %s', (_, isRepeating, reads) => {
    const progress = new FinalProgress(KEYS);
    const limited = progress.limit(reads, { leastMs: () => 350, stallMs: 250, longMs: 750, mostMs: 750 });
    const model = ({ key }: gen.SimulatedCall): gen.SimulatedOutcome => ({
      type: key === 'refused' ? 'fail' : 'ok',
      latencyMs: 40,
    });
    gen.simulate(gen.clients(limited), { threads: 1, seed: 1, model });
    expect(progress).toMatchObject({ isCutShort: true, isRepeating });
  });
});

it.each<[string, number, (offset: number) => readonly number[]]>([
  ['goes on while it gets further records', 1000, (offset) => [offset]],
  ['ends if it gets none', 400, () => []],
  ['ends if it gets the same ones', 400, () => [0]],
])('the final phase of a log %s', (_, endMs, recordsAt) => {
  const polls = Array.from({ length: 10 }, (_poll, value) => ({ f: 'read', key: 'k0', value }));
  const limits = { leastMs: () => 350, stallMs: 150, longMs: 5000, mostMs: 5000 };
  const limited = new FinalProgress(['k0'], true).limit(gen.fromArray(polls), limits);
  const model = ({ value }: gen.SimulatedCall): gen.SimulatedOutcome => ({
    type: 'ok',
    value: recordsAt(Number(value)),
    latencyMs: 100,
  });
  const { ops } = gen.simulate(gen.clients(limited), { threads: 1, seed: 1, model });
  expect(ops.at(-1)?.time).toBe(endMs * 1e6);
});
