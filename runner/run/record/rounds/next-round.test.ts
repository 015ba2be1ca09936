import { expect, it } from 'vitest';
import { nextRound, type Candidate } from './next-round.js';

const USUAL: Candidate = { priority: 4, share: 10, spentMs: 5000, roundMs: 2000, isOwed: false, isNew: false };
const OVERSERVED = { spentMs: 500_000 };

it.each([
  ['an owed round to a new one', { ...OVERSERVED, isOwed: true }, { isNew: true, priority: 0 }],
  ['the higher priority among owed rounds', { ...OVERSERVED, isOwed: true, priority: 1 }, { isOwed: true }],
  ['an owed round even if it cannot end in time', { isOwed: true, roundMs: 90_000 }, {}],
  ['the owed round that can end in time', { ...OVERSERVED, isOwed: true }, { isOwed: true, roundMs: 90_000 }],
  ['a new sequence to a repeat', { ...OVERSERVED, isNew: true }, { priority: 0 }],
  ['a repeat that can end in time to a new sequence that cannot', OVERSERVED, { isNew: true, roundMs: 90_000 }],
  ['the family that has had less time', { spentMs: 4000 }, {}],
  ['the family with the greater share', { share: 20, spentMs: 9000 }, {}],
  ['a short round to a long one', { isOwed: true }, { isOwed: true, spentMs: 0, roundMs: 22_000 }],
])('prefers %s', (_, better, worse) => {
  const candidates = [worse, better].map((fields) => ({ ...USUAL, ...fields }));
  expect(nextRound(candidates, 60_000)).toBe(candidates[1]);
  expect(nextRound(candidates.toReversed(), 60_000)).toBe(candidates[1]);
});

it('picks nothing if no family has a round', () => {
  expect(nextRound([], 60_000)).toBeUndefined();
});
