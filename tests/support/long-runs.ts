import { describe } from 'vitest';

const isLongRun = process.env['LONG_RUNS'] === '1';

/** The options of random tests that both `npm run test:live` and `npm run test:long` run, each with its own `cases`. */
export const BOTH_TIERS = { tags: isLongRun ? ['long'] : [] };

/** How many cases a test with `BOTH_TIERS` tries: all of them in `npm run test:long`, and otherwise a share. */
export function cases(all: number, share = 1 / 4): number {
  return isLongRun ? all : Math.ceil(all * share);
}

/** The options of a test in a table of which only some rows are long. */
export const longIf = (isLong: boolean) => ({ tags: isLong ? ['long'] : [] });

/**
 * Declares tests that only `npm run test:long` runs. `obstacle` says what they lack on this machine. To mark a single
 * test or an existing group instead, give it the option `{ tags: 'long' }`.
 */
export function longerRuns(obstacle: string | undefined, tests: () => void): void {
  const title = obstacle === undefined ? 'longer runs' : `longer runs (skipped: ${obstacle})`;
  describe.skipIf(obstacle !== undefined)(title, { tags: 'long', timeout: 600_000 }, tests);
}
