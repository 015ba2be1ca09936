import { describe, expect, it } from 'vitest';
import { deadlineIn, GRACE_MS, ifTimeAllows, until } from './deadline.js';

function forever(): never {
  for (;;);
}

describe('until', () => {
  it('returns what the work returns, and throws what it throws', () => {
    expect(until(deadlineIn(Infinity), () => 7)).toBe(7);
    expect(() => until(deadlineIn(60_000), () => JSON.parse('{') as unknown)).toThrow(SyntaxError);
  });

  it('interrupts an endless loop, and begins nothing more for that deadline', () => {
    const deadline = deadlineIn(20 - GRACE_MS);
    expect(until(deadline, forever)).toBeUndefined();
    expect(until(deadline, () => 7)).toBeUndefined();
    expect(ifTimeAllows(() => 7)).toBe(7);
  });

  it('goes on with the outer work when nested work is interrupted', () => {
    expect(until(deadlineIn(60_000), () => until(deadlineIn(20 - GRACE_MS), forever) ?? 'plain')).toBe('plain');
  });
});
