import { describe, expect, it } from 'vitest';
import { parseFlags } from '../shared/load-options.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { itemsOf } from './batch-item.js';

const items = (flags: Record<string, unknown>) =>
  itemsOf({ name: 'paxos-register', options: parseFlags(TEST_OPTIONS, flags), seeds: [1], expected: 'valid' });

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
    const all = itemsOf({ name: 'a', options: parseFlags(TEST_OPTIONS, {}), seeds: [1, 2], expected: 'invalid' });
    expect(all.map(({ planned }) => planned(0).workload)).toEqual(['register', 'register']);
  });
});
