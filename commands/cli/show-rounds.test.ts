import { expect, it } from 'vitest';
import type { When } from '../../runner/store/rounds.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { roundsLines } from './show-rounds.js';

it.each<[When, string]>([
  [{}, 'healed at once'],
  [{ plus: 1 }, 'for 1 election'],
  [{ plus: 1.3 }, 'for 1.3 elections'],
  [{ after: 'replaced', plus: 0.3 }, 'until another node leads, plus 0.3 elections'],
  [{ plus: 1.3, leastMs: 22_000 }, 'for 22 s or 1.3 elections, whichever is longer'],
  [{ plus: 2, mostMs: 5000 }, 'for 2 elections, but at most 5 s'],
  [{ plus: 2, leastMs: 1000, mostMs: 5000 }, 'for 1 s to 5 s'],
  [{ plus: 2, leastMs: 5000, mostMs: 5000 }, 'for 5 s'],
  [{ leastMs: 5000 }, 'for 5 s'],
  [{ plus: 2, ms: 2500 }, 'for 2.5 s'],
])('describes the length %j as "%s"', (to, words) => {
  const round = { sequence: 'single', calm: 0, steps: [{ fault: 'pause/one', at: 'any' as const, to }] };
  expect(roundsLines({ rounds: [round] } as StoredPlan, Infinity).at(-1)).toBe(`    1. pause/one, ${words}`);
});
