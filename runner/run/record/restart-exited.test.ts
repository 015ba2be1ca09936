import { expect, it } from 'vitest';
import { testClock } from '../../../clusters/sim/testing/clock.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { restartExitedDuring } from './restart-exited.js';

it('keeps restarting a node that exits at each start, with pauses that grow to a limit', async () => {
  const clock = testClock();
  const startsMs: number[] = [];
  const node = {
    name: 'n1',
    state: async () => 'stopped' as const,
    restart: async () => void startsMs.push(clock.now() / NS_PER_MS),
  };
  const unexpectedExits = () => Array.from({ length: 20 + startsMs.length }, () => ({ node: 'n1' }));
  await restartExitedDuring(
    clock.sleep(20_000),
    testRun({
      clock,
      cluster: { nodes: [node], unexpectedExits },
    }),
  );
  expect(startsMs).toEqual([0, 250, 750, 1750, 3750, 7750, 11_750, 15_750, 19_750]);
});
