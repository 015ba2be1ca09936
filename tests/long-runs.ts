import { describe } from 'vitest';

/** Declares tests that only `npm run test:long` runs. `obstacle` says what else they lack on this machine. */
export function longerRuns(obstacle: string | undefined, tests: () => void): void {
  const why = obstacle ?? (process.env['LONG_RUNS'] === '1' ? undefined : 'needs npm run test:long');
  const title = `longer runs${why === undefined ? '' : ` (skipped: ${why})`}`;
  describe.skipIf(why !== undefined)(title, { timeout: 600_000 }, tests);
}
