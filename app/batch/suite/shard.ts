import type { Shard } from '../../../src/options/test-options.js';

/**
 * The part of a list that one of several machines takes: every n-th item. The parts are disjoint, together they are the
 * list, and their lengths differ by one at most.
 */
export function shardOf<T>(items: readonly T[], shard: Shard | undefined): readonly T[] {
  return shard === undefined ? items : items.filter((_, index) => index % shard.of === shard.part - 1);
}
