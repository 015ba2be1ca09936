import { describe, expect, it } from 'vitest';
import { grudgeRecord, type Run } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { cutOf, PARTITION_KINDS } from './kinds.js';

const names = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8'];
const tiers = [
  { name: 'gateway', nodes: ['n1'], hasClients: true, keepsData: false },
  { name: 'master', nodes: ['n2', 'n3', 'n4'], hasClients: false, keepsData: true },
  { name: 'volume', nodes: ['n5', 'n6', 'n7'], hasClients: false, keepsData: true },
  { name: 'filer', nodes: ['n8'], hasClients: false, keepsData: true },
];
const whole = testRun({ cluster: { nodes: names.map((name) => ({ name })) }, tiers });
const inGroup: Run = { ...whole, scope: { sort: 'group', name: 'a', nodes: ['n5', 'n6', 'n7'] } };
const start = { kind: 'one-node', order: ['n6', 'n5', 'n7'], drop: 'stall' } as const;

describe('a partition in a system with tiers or groups', () => {
  it('cuts a member of a group off from all nodes', () => {
    const { grudge } = cutOf(PARTITION_KINDS['one-node'], start, inGroup);
    expect(grudgeRecord(grudge)['n6']).toEqual(['n1', 'n2', 'n3', 'n4', 'n5', 'n7', 'n8']);
  });

  it('cuts only the links within the group if it stays inside', () => {
    const { grudge } = cutOf(PARTITION_KINDS['one-node'], { ...start, inside: true }, inGroup);
    expect(grudgeRecord(grudge)).toEqual({ n5: ['n6'], n6: ['n5', 'n7'], n7: ['n6'] });
  });

  it('takes a minority of each tier that keeps data', () => {
    const order = ['n2', 'n3', 'n1', 'n8', 'n7', 'n4', 'n5', 'n6'];
    expect(cutOf(PARTITION_KINDS['majority-minority'], { ...start, order }, whole).targets).toEqual(['n2', 'n7']);
  });
});
