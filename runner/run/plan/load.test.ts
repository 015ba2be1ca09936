import { expect, it } from 'vitest';
import { planRun } from '../../../tests/support/implied-target.js';
import { adapter } from './testing/adapter.js';

it.each([
  ['independent', undefined, undefined],
  ['independent', 6, 6],
  ['mixed', undefined, 2],
  ['mixed', 1, 2],
  ['mixed', 6, 6],
])('with the schedule %s and minKeys %s, the plan has %s keys', (schedule, minKeys, keys) => {
  expect(planRun({ ...adapter({ minKeys }), schedule: [schedule] }, 1, 0).keys).toBe(keys);
});
