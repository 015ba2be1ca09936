import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { NS_PER_MS, type Clock } from '../../../src/index.js';
import type { Hello } from '../connections.js';
import { KeyCounts, statusFrom } from './status.js';

const ELECTED = { setName: 'east', electionId: '7fffffff000000000000001a' };

it.each<[Partial<Hello>, object]>([
  [
    { ...ELECTED, ismaster: true },
    { role: 'primary', leader: 'n3', term: '26' },
  ],
  // A winner has its ID before it accepts writes.
  [{ ...ELECTED, secondary: true }, { role: 'secondary' }],
  [{ setName: 'east', arbiterOnly: true }, { role: 'arbiter' }],
  [{ setName: 'east' }, { role: 'recovering' }],
])('a member that says %j reports its group', (hello, view) => {
  expect(statusFrom('n3', hello as Hello, undefined)).toEqual({ groups: { east: view } });
  expect(statusFrom('n3', hello as Hello, 0)).toEqual({ groups: { east: { ...view, gauges: { keys: 0 } } } });
});

it('a router has no role, although it says that it is a master', () => {
  expect(statusFrom('n3', { ismaster: true, msg: 'isdbgrid' } as Hello, undefined)).toEqual({});
});

it('counts keys at most once a second, and keeps the numbers while a router does not answer', async () => {
  let nowMs = 0;
  const clock = { now: () => nowMs * NS_PER_MS, within: () => new AbortController().signal };
  const count = vi
    .fn()
    .mockResolvedValueOnce(new Map([['s0', 7]]))
    .mockRejectedValue(new Error('closed'));
  const counts = new KeyCounts([{ name: 's0', set: 'east', copies: 3 }], count, clock as unknown as Clock);
  const seen = [];
  for (nowMs of [0, 500, 1000, 1500]) {
    seen.push([counts.inSet('east'), counts.inSet('config'), count.mock.calls.length]);
    await setImmediate();
  }
  expect(seen).toEqual([
    [undefined, undefined, 1],
    [7, undefined, 1],
    [7, undefined, 2],
    [7, undefined, 2],
  ]);
});
