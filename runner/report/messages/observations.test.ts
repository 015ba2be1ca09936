import { describe, expect, it } from 'vitest';
import type { TracedMessage, TracedState, TraceEvent } from '../../../src/history/trace.js';
import { fold } from './fold.js';
import { observations } from './observations.js';
import { sceneOf } from './scene.js';
import type { Story } from './story.js';
import { staleRead } from './testing/stale-read.js';
import { storyIn } from './testing/recorded.js';

const send = (from: string, to: string, sentNs: number): TracedMessage => ({
  kind: 'message',
  from,
  to,
  sentNs,
  arrivedNs: sentNs + 1,
  sort: 'm',
});
const role = (node: string, value: string, atNs = 0): TracedState => ({
  kind: 'state',
  aspect: 'role',
  node,
  value,
  atNs,
});
const stop = (node: string, atNs: number): TracedState => ({ ...role(node, 'stopped', atNs), aspect: 'process' });
const roundTrip = (node: string): readonly TracedMessage[] => [send('a', node, 20), send(node, 'a', 30)];
const MAJORITY = [...roundTrip('b'), ...roundTrip('c')];
const RETRIES = Array.from({ length: 40 }, (_, i) => send('0', 'a', 100 + i * 10));

/** One operation that client 0 sends to node a, with `events` around it. */
function storyWith(events: readonly TraceEvent[], f = 'read', type: 'ok' | 'fail' = 'ok', kind = 'wrong'): Story {
  const call = { process: 0, f, value: null };
  const ops = [
    { ...call, index: 0, time: 10, type: 'invoke' as const },
    { ...call, index: 1, time: 1000, type },
  ];
  const trace = [send('0', 'a', 10), ...events, send('a', '0', 999)];
  return storyIn({ trace, ops, anomalies: [], nodes: ['a', 'b', 'c', 'd', 'e'] }, { kind, message: '', ops: [0] });
}

describe('observations', () => {
  it('put the most informative first', () => {
    const input = staleRead({ seed: 1 });
    const facts = observations(storyIn(input, input.anomalies[0])).map(({ text }) => text);
    expect(facts[0]).toBe('n1 answered this read without asking anyone');
    expect(facts[1]).toMatch(/^n1 and n3 both acted as leader for at least /);
    expect(facts.at(-1)).toMatch(/did not arrive: \d+ cut/);
  });

  it.each([
    ['a answered this write without waiting for anyone', storyWith([send('a', 'b', 20)], 'write')],
    ['Of 5 nodes, only a and b had a say in this read', storyWith(roundTrip('b'))],
    ['a answered this read; b and c may have had a say', storyWith(MAJORITY.map((one) => ({ ...one, routine: true })))],
    ['a became leader during this read', storyWith([role('a', 'leader', 50)])],
    ['d went down after this read began', storyWith([...MAJORITY, stop('d', 50)])],
    ['The client made 41 attempts at this add', storyWith(RETRIES, 'add', 'ok', 'duplicate')],
    ['This read failed although b claimed to lead', storyWith([role('b', 'leader')], 'read', 'fail')],
    [
      'This read failed while no node was leader',
      storyWith([role('a', 'follower'), role('b', 'leader'), stop('b', 5)], 'read', 'fail'),
    ],
    [
      'This read failed while a and b competed to become leader',
      storyWith([role('a', 'candidate'), role('b', 'candidate')], 'read', 'fail'),
    ],
    ['This read failed', storyWith([], 'read', 'fail')],
  ])('lead with "%s"', (headline, story) => {
    expect(observations(story)[0]?.text).toBe(headline);
  });
});

describe('fold', () => {
  it('keeps the first and the last attempt, and counts those in between', () => {
    const { arrows, captions } = sceneOf(fold(storyWith(RETRIES), 364, 380), 364);
    expect(arrows.map(({ message }) => message.sentNs)).toEqual([10, 490, 999]);
    expect(captions[0]?.text).toMatch(/, 39 messages folded$/);
  });

  it('drops detail until the operation at fault fits', () => {
    const story = storyWith(Array.from({ length: 20 }, (_, i) => ({ ...send('a', 'b', 20 + i * 40), sort: `m${i}` })));
    const heightIn = (room: number): number =>
      Math.max(...sceneOf(fold(story, 364, room), 364).boxes.map(({ y1, y2 }) => y2 - y1));
    expect(heightIn(2000)).toBeGreaterThan(280);
    expect(heightIn(280)).toBeLessThanOrEqual(280);
  });
});
