import { expect, it } from 'vitest';
import { testClock } from '../../../clusters/sim/testing/clock.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { ProgramState } from '../../../src/internal.js';
import { testRun } from '../../../src/plugin/testing/run.js';
import { RestartDelay } from './restart-delay.js';

/** When a node is started again that ends at once with this code, if a fault wants to start it after `downMs`. */
async function restartMs(code: number | null, downMs: number, state: ProgramState = 'stopped'): Promise<number> {
  const clock = testClock();
  const node = {
    name: 'n1',
    state: async () => state,
    lastEnd: async () => ({ code }),
    restart: async () => undefined,
  };
  const run = testRun({ clock, cluster: { nodes: [node] } });
  using _delay = new RestartDelay(run, 18_000, new AbortController().signal);
  await clock.sleep(downMs);
  await node.restart();
  return clock.now() / NS_PER_MS;
}

it('keeps a killed node down until its delay has passed since its end', async () => {
  expect(await restartMs(null, 4000)).toBe(18_000);
  expect(await restartMs(null, 25_000)).toBe(25_000);
});

it('delays neither a node that has shut down nor one that runs', async () => {
  expect(await restartMs(143, 4000)).toBe(4000);
  expect(await restartMs(null, 4000, 'running')).toBe(4000);
});
