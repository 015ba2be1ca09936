import fc from 'fast-check';
import { expect, it } from 'vitest';
import { interleaved } from './interleaved.js';

it('orders items by the share of their session that precedes them, and then by session', () => {
  fc.assert(
    fc.property(fc.array(fc.nat({ max: 60 })), (lengths) => {
      const sessions = lengths.map((length, session) => Array.from({ length }, (_, i) => 100 * session + i));
      const shareOf = (item: number): number => (item % 100) / (lengths[Math.floor(item / 100)] as number);
      expect([...interleaved(sessions)]).toEqual(sessions.flat().sort((a, b) => shareOf(a) - shareOf(b)));
    }),
    { seed: 1 },
  );
});
