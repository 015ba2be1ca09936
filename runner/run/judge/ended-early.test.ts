import { expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import type { CheckContext, Checker } from '../../../src/plugin/checker.js';
import { unlessEndedEarly } from './ended-early.js';

it.each([
  ['not-recovered', true, 'unknown'],
  ['never-ready', true, 'unknown'],
  ['not-recovered', false, false],
  ['round', true, true],
])('after the note %s, turns the result %s into %s', async (f, valid, expected) => {
  const note: Op = { index: 0, time: 0, process: 'runner', type: 'info', f, value: null };
  const liveness = { check: async () => ({ valid }) } as unknown as Checker;
  const result = await unlessEndedEarly(liveness).check(History.from([note]), {} as CheckContext);
  expect(result.valid).toBe(expected);
});
