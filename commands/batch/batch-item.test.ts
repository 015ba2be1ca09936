import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { targetOf } from '../../tests/support/implied-target.js';
import { parseFlags } from '../../runner/shared/load-options.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { itemsOf, shardOf, type BatchItem, type ItemsRequest } from './batch-item.js';

const itemsFor = (request: Omit<ItemsRequest, 'target'>) => itemsOf({ ...request, target: targetOf(request.options) });
const items = (flags: Record<string, unknown>) =>
  itemsFor({ name: 'paxos-register', options: parseFlags(TEST_OPTIONS, flags), seeds: [1], expected: 'valid' });

describe('runs of one command', () => {
  it('are named after their workloads unless a name is set', () => {
    expect(items({ workload: 'register,append', runs: '3' }).map(({ name }) => name)).toEqual([
      'paxos-register #1',
      'paxos-append #2',
      'paxos-register #3',
    ]);
    expect(items({ runs: '2' }).map(({ name }) => name)).toEqual(['paxos-register #1', 'paxos-append #2']);
    expect(items({ runs: '2', name: 'mine' }).map(({ name }) => name)).toEqual(['mine #1', 'mine #2']);
  });

  it('keep the first workload if each must find a bug', () => {
    const all = itemsFor({ name: 'a', options: parseFlags(TEST_OPTIONS, {}), seeds: [1, 2], expected: 'invalid' });
    expect(all.map(({ planned }) => planned(0).workload)).toEqual(['register', 'register']);
  });
});

describe('shards', () => {
  const search = (runs: number, expected: 'valid' | 'invalid' = 'valid', name = 'a') =>
    itemsFor({ name, entry: name, options: parseFlags(TEST_OPTIONS, { cluster: 'sim', runs }), seeds: [1], expected });
  const unitsOf = (all: readonly BatchItem[]) =>
    all.flatMap(({ name, search }) => search?.chunks.map(({ number }) => `${name} ${number}`) ?? name);
  const shares = (all: readonly BatchItem[], of: number) =>
    Array.from({ length: of }, (_, part) => unitsOf(shardOf(all, { part: part + 1, of })));

  it('take each run and chunk once, and differ in length by at most one', () => {
    const sizes = fc.array(fc.constantFrom(1, 1, 100, 256, 1000, 2560));
    fc.assert(
      fc.property(sizes, fc.integer({ min: 1, max: 12 }), (runs, of) => {
        const all = runs.flatMap((count, index) => search(count, 'valid', `e${index}`));
        const parts = shares(all, of);
        expect(parts.flat().sort()).toEqual(unitsOf(all).sort());
        const lengths = parts.map(({ length }) => length);
        expect(Math.max(...lengths) - Math.min(...lengths)).toBeLessThanOrEqual(1);
      }),
    );
  });

  it('do not divide a search for a known bug, nor split off a few runs', () => {
    expect(shares(search(512, 'invalid'), 2)).toEqual([['a 0', 'a 1'], []]);
    expect(shares(search(513), 3)).toEqual([['a 0'], ['a 1', 'a 2'], []]);
  });

  it('plan a chunk as the search that starts at its seed', () => {
    const [whole] = search(600);
    expect(whole?.planned(257)).toEqual(whole?.search?.planned(257, 1));
    expect(whole?.planned(257).seed).toBe(258);
  });
});
