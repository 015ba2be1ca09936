import { expect, it } from 'vitest';
import { testClock } from '../../../clusters/sim/testing/clock.js';
import type { Run } from '../../../src/plugin/system.js';
import { restartExitedDuring } from './restart-exited.js';

/** Counts the restarts in a phase of a minute, for a node that is down and exits again after every start. */
async function restartsIn(countsOnRestarts: boolean, earlierExits: number): Promise<number> {
  let restarts = 0;
  const node = { name: 'n1', restart: async () => void restarts++ };
  const unexpectedExits = () => Array.from({ length: earlierExits + restarts }, () => ({ node: 'n1' }));
  const clock = testClock();
  const run = { clock, system: { countsOnRestarts }, cluster: { nodes: [node], unexpectedExits } } as unknown as Run;
  await restartExitedDuring(clock.sleep(60_000), run);
  return restarts;
}

it('gives up on a node after five exits in the whole run', async () => {
  expect(await restartsIn(false, 1)).toBe(5);
  expect(await restartsIn(false, 20)).toBe(0);
});

it('forgives the exits of earlier phases if the system counts on restarts, but still gives up', async () => {
  expect(await restartsIn(true, 20)).toBe(6);
});
