import { describe, expect, it } from 'vitest';
import type { Op } from '../../../../src/history/op.js';
import { ClientProgress } from './client-progress.js';

it.each<[Pick<Op, 'f' | 'value' | 'readOnly'>, boolean]>([
  [{ f: 'txn', value: [['r', 'x', null]] }, false],
  [{ f: 'txn', value: [['append', 'x', 1]] }, true],
  [{ f: 'balance', value: null, readOnly: true }, false],
  [{ f: 'transfer', value: 1 }, true],
])('takes the success of %j as a sign that writes work: %s', (call, isWrite) => {
  const progress = new ClientProgress();
  for (const [index, type] of (['invoke', 'ok'] as const).entries())
    progress.observe({ ...call, index, time: index, process: 0, node: 'n1', type });
  expect([progress.wroteSince(0), progress.readSince(0)]).toEqual(isWrite ? [['n1'], []] : [[], ['n1']]);
});

it.each([
  ['er-lock-deadlock', 'continued'],
  ['abandoned', 'continued'],
  ['timeout', 'stopped'],
])('judges writes that end unknown with %s, as they did before the fault, to have %s', (code, writes) => {
  const progress = new ClientProgress();
  const write = (type: Op['type']): void =>
    progress.observe({ f: 'write', value: 1, index: 0, time: 1, process: 0, node: 'n1', type, error: { code } });
  write('ok');
  write('info');
  using outage = progress.follow({ timeNs: 0, targets: ['n2'] });
  for (let i = 0; i < 10; i++) write('info');
  expect(outage.reaction(2).writes).toBe(writes);
});

it.each([
  ['before', 1, 'continued'],
  ['after', 3, 'resumed'],
])('judges writes around a timeout of one that began %s the last healing', (_, beganS, writes) => {
  const progress = new ClientProgress();
  const event = (s: number, process: Op['process'], type: Op['type'], f = 'write'): void =>
    progress.observe({ f, value: 1, index: 0, time: s * 1e9, process, node: 'n1', type });
  event(beganS, 0, 'invoke');
  event(2, 'nemesis/partition', 'info', 'stop');
  using outage = progress.follow({ timeNs: 3e9, targets: ['n2'] });
  event(3.5, 0, 'info');
  event(4, 1, 'invoke');
  event(4.01, 1, 'ok');
  expect(outage.reaction(4.02e9).writes).toBe(writes);
});

it('counts only the successes that began after the count started over', () => {
  const progress = new ClientProgress();
  const event = (time: number, process: number, type: Op['type']): void =>
    progress.observe({ f: 'write', value: 1, index: 0, time, process, node: `n${process}`, type });
  event(1, 1, 'invoke');
  event(2, 1, 'ok');
  event(3, 1, 'invoke');
  progress.countFrom(4);
  event(5, 1, 'ok');
  event(5, 2, 'invoke');
  event(6, 2, 'ok');
  expect(progress.successes).toEqual([1]);
});

it('does not forget a success when an older call completes after it', () => {
  const progress = new ClientProgress();
  const event = (time: number, process: number, type: Op['type']): void =>
    progress.observe({ f: 'write', value: 1, index: 0, time, process, node: 'n1', type });
  event(1, 1, 'invoke');
  event(3, 2, 'invoke');
  event(4, 2, 'ok');
  event(5, 1, 'ok');
  expect([progress.servedSince(2), progress.wroteSince(2), progress.answeredSince(2)]).toEqual([
    ['n1'],
    ['n1'],
    ['n1'],
  ]);
});

describe('after a round that ended at time 10', () => {
  type Call = readonly [f: string, node: string, time: number, outcome?: Op['type'], code?: string];
  const BEFORE: readonly Call[] = [
    ['write', 'n1', 1, 'ok'],
    ['read', 'n2', 1, 'ok'],
  ];

  it.each<[string, readonly Call[], boolean]>([
    ['nothing has been tried', [], false],
    ['a call from before has failed', [['read', 'n2', 9, 'fail']], false],
    ['a call from before hangs', [['read', 'n2', 9]], true],
    [
      'one node only fails',
      [
        ['write', 'n1', 11, 'ok'],
        ['read', 'n2', 11, 'fail'],
      ],
      true,
    ],
    [
      'a node has answered once',
      [
        ['read', 'n2', 11, 'ok'],
        ['read', 'n2', 12, 'fail'],
      ],
      false,
    ],
    [
      'only reads succeed',
      [
        ['read', 'n1', 11, 'ok'],
        ['write', 'n1', 12, 'info'],
      ],
      true,
    ],
    [
      'a write is refused by its rules',
      [
        ['write', 'n1', 11, 'info'],
        ['cas', 'n1', 12, 'fail', 'cas-mismatch'],
      ],
      false,
    ],
    ['a node fails that has never served', [['read', 'n3', 11, 'fail']], false],
  ])('tells whether the clients keep failing if %s', (_, calls, isFailing) => {
    const progress = new ClientProgress();
    for (const [process, [f, node, time, outcome, code = 'down']] of [...BEFORE, ...calls].entries()) {
      const invoke: Op = { f, value: 1, index: 0, time, process, node, type: 'invoke' };
      progress.observe(invoke);
      if (outcome !== undefined) progress.observe({ ...invoke, type: outcome, error: { code } });
    }
    expect(progress.keepsFailingSince(10)).toBe(isFailing);
  });
});
