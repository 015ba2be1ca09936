import { expect, it } from 'vitest';
import { neverChecked, notChecked, ok } from './finding.js';

it('calls a check skipped only if no workload has made it', () => {
  const kill = notChecked('kill', 'no data');
  expect(neverChecked([notChecked('retries', 'a register'), kill, ok('retries', 'at most once')])).toEqual([kill]);
});
