import { expect, it } from 'vitest';
import type { Op, Operation } from '../../src/history/op.js';
import { unserved } from './unserved.js';

function write(home: string, end: Partial<Op>): Operation {
  const invoke: Op = { index: 0, time: 0, process: 0, type: 'invoke', f: 'write', value: 1, node: home };
  return { invoke, completion: { ...invoke, ...end } };
}

const NO_LEADER = { type: 'fail', error: { code: 'no-primary', message: 'no node leads' } } as const;
const AT_LEADER = { type: 'ok', node: 'n3' } as const;

it('counts a client as served once the leader has answered it', () => {
  expect(unserved([write('n1', NO_LEADER), write('n1', AT_LEADER)])).toBeUndefined();
});

it("does not credit the leader's client with the successes of others", () => {
  expect(unserved([write('n1', AT_LEADER), write('n3', NO_LEADER)])).toBe(
    'write at n3 never succeeded, in 1 attempt: no node leads',
  );
});
