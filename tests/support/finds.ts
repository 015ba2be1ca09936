import { expect } from 'vitest';

/** The seeds from 1 to `count`. */
export const firstSeeds = (count: number): number[] => Array.from({ length: count }, (_, i) => i + 1);

/**
 * Tries every seed, and returns how many have found the bug. A test that stopped at the first find would not notice a
 * falling rate. The count is also printed, as a basis for the test's bound.
 */
export async function countFinds(
  seeds: readonly number[],
  finds: (seed: number) => boolean | Promise<boolean>,
): Promise<number> {
  let count = 0;
  for (const seed of seeds) if (await finds(seed)) count++;
  process.stderr.write(`Found with ${count} of ${seeds.length} seeds: ${expect.getState().currentTestName}\n`);
  return count;
}
