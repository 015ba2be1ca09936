import { describe } from 'vitest';

/**
 * Declares tests that only `npm run test:long` runs. `obstacle` says what they lack on this machine. To mark a single
 * test or an existing group instead, give it the option `{ tags: 'long' }`.
 */
export function longerRuns(obstacle: string | undefined, tests: () => void): void {
  const title = obstacle === undefined ? 'longer runs' : `longer runs (skipped: ${obstacle})`;
  describe.skipIf(obstacle !== undefined)(title, { tags: 'long', timeout: 600_000 }, tests);
}
