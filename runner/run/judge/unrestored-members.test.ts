import { expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { CheckContext, Checker } from '../../../src/plugin/checker.js';
import { unlessMembersMissing } from './unrestored-members.js';

it.each([
  [false, [false, false], 'unknown'],
  [true, [false], 'unknown'],
  [false, [false, true], false],
  [true, [true], true],
])('turns the verdict %s after the healings %j into %s', async (valid, healings, expected) => {
  const call = (f: string, more = {}) => [
    { f, type: 'invoke', value: null },
    { f, type: 'info', value: { kind: 'remove-one', targets: ['n1'], ...more } },
  ];
  const stops = healings.flatMap((observed) => call('stop', { healed: { observed, evidence: '' } }));
  const ops = [...call('start'), ...stops].map((op, index) => ({
    ...op,
    process: 'nemesis/members',
    index,
    time: index,
  }));
  const liveness = { check: async () => ({ valid }) } as unknown as Checker;
  const result = await unlessMembersMissing(liveness).check(History.from(ops as Op[]), {} as CheckContext);
  expect(result.valid).toBe(expected);
});

it('does not pass a load that ended for a change that the healing completed', async () => {
  const note: Op = { index: 0, time: 0, process: 'runner', type: 'info', f: 'members-missing', value: null };
  const liveness = { check: async () => ({ valid: true }) } as unknown as Checker;
  const result = await unlessMembersMissing(liveness).check(History.from([note]), {} as CheckContext);
  expect(result.valid).toBe('unknown');
});
