import { expect, it } from 'vitest';
import type { Op } from '../../../src/history/op.js';
import { planRun, targetOf } from '../../../tests/support/implied-target.js';
import { RunningJudge } from './interim.js';

/** A judge of registers, with ways to give it an event or a whole call. */
function judged(promise?: string) {
  const plan = planRun({ cluster: 'sim', workload: ['register'] }, 1, 0);
  const judge = new RunningJudge(targetOf(plan), promise === undefined ? plan : { ...plan, promise });
  let index = 0;
  const record = (event: Omit<Op, 'index' | 'time'>): void => judge.observe({ ...event, index, time: index++ });
  const call = (f: string, key: string, value: number | null): void => {
    record({ process: 0, type: 'invoke', f, key, value: f === 'read' ? null : value });
    record({ process: 0, type: 'ok', f, key, value });
  };
  return { judge, record, call };
}

it('finds a stale read of a key that was written many checks ago', async () => {
  const { judge, call } = judged();
  for (let key = 0; key < 5; key++) {
    call('write', `k${key}`, 1);
    call('write', `k${key}`, 2);
    expect(await judge.check(false)).toEqual([]);
  }
  call('read', 'k0', 2);
  expect(await judge.check(false)).toEqual([]);
  call('read', 'k1', 1);
  expect(await judge.check(false)).toMatchObject([{ stands: true, proof: { finding: { key: 'k1' } } }]);
});

it('counts a write that was already open at the previous check', async () => {
  const { judge, record, call } = judged();
  record({ process: 1, type: 'invoke', f: 'write', key: 'k0', value: 7 });
  await judge.check(false);
  call('read', 'k0', 7);
  expect(await judge.check(false)).toEqual([]);
});

it('looks at a key without new results only after an audit', async () => {
  const { judge, call } = judged();
  call('write', 'k0', 1);
  call('read', 'k0', null);
  expect(await judge.check(false)).toHaveLength(1);
  call('write', 'k1', 1);
  expect(await judge.check(false)).toEqual([]);
  expect(await judge.check(true)).toHaveLength(1);
});

it('checks all keys for a promise that spans them', async () => {
  const { judge, record, call } = judged('sequential');
  const other = (type: Op['type'], f: string, key: string, value: number | null): void =>
    record({ process: 1, type, f, key, value });
  call('write', 'x', 1);
  call('read', 'y', null);
  other('invoke', 'write', 'y', 1);
  other('ok', 'write', 'y', 1);
  expect(await judge.check(false)).toEqual([]);
  other('invoke', 'read', 'x', null);
  other('ok', 'read', 'x', null);
  expect(await judge.check(false)).toHaveLength(1);
});
