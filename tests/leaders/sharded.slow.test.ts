import { describe, expect, it } from 'vitest';
import { checkIsolation } from '../../checkers/library.js';
import { World } from '../support/sharded-world.js';

describe('the sharded store in virtual time', () => {
  it.each([1, 2, 3])('is strictly serializable under faults and moves, and recovers, with seed %i', async (seed) => {
    const world = new World(seed, []);
    const finalReads = await world.run();
    const { valid, coverage } = checkIsolation(world.history);
    expect(valid).toBe(true);
    expect(coverage.readsOfOthers).toBeGreaterThan(100);
    expect(world.moves).toBeGreaterThan(3);
    expect(finalReads.filter(({ result }) => result === undefined)).toEqual([]);
  });

  it.each([
    ['s2', false],
    ['s4', true],
  ])('has a bug only in the chosen shard: with %s of three, valid is %s', async (shard, isValid) => {
    const world = new World(1, ['former-owner-reads'], shard);
    await world.run();
    expect(checkIsolation(world.history).valid).toBe(isValid);
  });
});
