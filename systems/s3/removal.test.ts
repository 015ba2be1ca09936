import { expect, it } from 'vitest';
import { BORROWED_NODES } from '../../src/control/ownership.js';
import { testClock } from '../../clusters/sim/testing/clock.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { removeObjects } from './removal.js';
import type { Session } from './session.js';

it("names the store's refusal, even if the time limit cuts a later attempt short", async () => {
  const clock = testClock();
  let attempts = 0;
  const abort = async (_upload: unknown, signal: AbortSignal): Promise<void> => {
    if (++attempts === 1) throw new Error('403 AccessDenied');
    await clock.sleep(3_600_000, signal);
  };
  const bucket = { abort, list: async () => [] };
  const session = {
    mayHaveWritten: true,
    hasLogin: true,
    bucketName: 'photos',
    prefix: 'run/',
    options: { bucket: 'photos' },
    written: new Set(),
    uploads: new Set([{ key: 'run/k1' }]),
    bucketAt: () => bucket,
  };
  const run = { clock, cluster: { provider: 'attach', ownership: BORROWED_NODES, nodes: [{}] } };

  const removal = removeObjects(session as unknown as Session, testRun(run));
  await expect(removal).rejects.toThrow('cannot remove photos/run/: 403 AccessDenied');
  expect(attempts).toBe(2);
});
