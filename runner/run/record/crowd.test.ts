import { expect, it } from 'vitest';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { Crowd } from './crowd.js';

type Answer = Pick<Op, 'type' | 'error'> & { readonly ms?: number };

/** Lets the admitted clients call in turn, and returns the crowd with all answers. */
function play(answer: (thread: number, size: number) => Answer) {
  const crowd = new Crowd({ regular: 4, most: 10, threads: 64, callTimeoutMs: 2000 });
  const answers: Answer[] = [];
  for (let index = 0; index < 3000; index++) {
    const thread = index % crowd.size;
    const { ms = 1, ...outcome } = answer(thread, crowd.size);
    const call = { index, process: thread + 64, f: 'read', value: null };
    crowd.observe({ ...call, type: 'invoke', time: 0 });
    crowd.observe({ ...call, ...outcome, time: ms * NS_PER_MS });
    answers.push({ ...outcome, ms });
  }
  return { crowd, answers };
}

it('grows to its limit in a quick system', () => {
  const { crowd } = play(() => ({ type: 'ok' }));
  expect([crowd.size, crowd.served.size, crowd.hasGrown]).toEqual([10, 10, true]);
});

it('does not grow in a system that is slow already', () => {
  const { crowd } = play(() => ({ type: 'ok', ms: 600 }));
  expect([crowd.size, crowd.hasGrown]).toEqual([4, false]);
});

it('stays far from the timeout of a system that serves one call at a time', () => {
  const { answers } = play((_thread, size) => ({ type: 'ok', ms: 100 * size }));
  expect(Math.max(...answers.map(({ ms = 0 }) => ms))).toBe(600);
});

it.each<Answer>([
  { type: 'fail', error: { code: 'open-failed' } },
  { type: 'fail', error: { code: 'too-many-clients' } },
  { type: 'info', error: { code: 'timeout' } },
])('rarely tries a client beyond a limit of connections, which ends with %j', (refusal) => {
  const { crowd, answers } = play((thread) => (thread < 6 ? { type: 'ok' } : refusal));
  expect(crowd.served.size).toBe(6);
  expect(answers.filter(({ type }) => type !== 'ok').length).toBeLessThanOrEqual(20);
});
