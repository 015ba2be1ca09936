import { expect, it } from 'vitest';
import type { Op } from '../../../src/history/op.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { FollowerSilences } from './follower-silences.js';

type Step = readonly [process: number, f: string, value: unknown, type?: Op['type']] | 'restart';

const EMPTY: Step = [2, 'poll', []];
const SEND: Step = [0, 'send', 7];
const BEHIND = [EMPTY, SEND, EMPTY];

/** Plays one step a second on two nodes. The wait begins after `before`, and lasts a second. */
function silent(before: readonly Step[], during: readonly Step[] = [SEND, EMPTY]) {
  const silences = new FollowerSilences(2);
  for (const [second, step] of [...before, ...during].entries()) {
    if (step === 'restart') {
      silences.noteRestart('n1');
      continue;
    }
    const [process, f, value, type = 'ok'] = step;
    const op = { index: 0, time: second * NS_PER_S, process, f, value, node: `n${1 + (process % 2)}` };
    silences.observe({ ...op, type: 'invoke' });
    silences.observe({ ...op, type });
  }
  return silences.silentFor(1000, before.length * NS_PER_S);
}

it('a follower is silent if its polls stay empty while its node confirms records', () => {
  expect(silent(BEHIND)).toEqual([{ node: 'n1', silentMs: 4000, records: 2 }]);
});

it.each<[string, readonly Step[], (readonly Step[])?]>([
  ['it catches up', BEHIND, [SEND, [2, 'poll', [[7, 1]]], EMPTY]],
  ['it gets an error', BEHIND, [SEND, [2, 'poll', null, 'fail'], EMPTY]],
  ['its node no longer confirms records', BEHIND, [[0, 'send', null, 'info'], EMPTY]],
  ['only another node confirms records', [EMPTY, [1, 'send', 7]], [[1, 'send', 8], EMPTY]],
  ['its node has restarted meanwhile', [EMPTY, 'restart', SEND, EMPTY]],
  ['it has not polled since the wait ran out', BEHIND, [EMPTY, SEND]],
])('a follower is not silent if %s', (_, before, during) => {
  expect(silent(before, during)).toEqual([]);
});
