import { expect, it } from 'vitest';
import { testClock } from '../../../../clusters/sim/testing/clock.js';
import type { Run } from '../../../../src/plugin/system.js';
import { NS_PER_MS } from '../../../../src/time/clock.js';
import { Recorder } from '../recorder.js';
import { awaitAftermath } from './aftermath.js';

it.each([
  { writeMs: 100, compactMs: undefined, endMs: 2000 },
  { writeMs: 100, compactMs: 100, endMs: 2000 },
  { writeMs: 2990, compactMs: 100, endMs: 3000 },
  { writeMs: 100, compactMs: 3990, endMs: 4000 },
  { writeMs: Infinity, compactMs: 100, endMs: 7000 },
])('ends at $endMs ms after a write at $writeMs and a compact of $compactMs', async ({ writeMs, compactMs, endMs }) => {
  const clock = testClock();
  const system = compactMs === undefined ? {} : { compact: () => clock.sleep(compactMs) };
  const nodes = [{ name: 'n1', state: async () => 'running' }];
  const run = { clock, system, cluster: { nodes } } as unknown as Run;
  const progress = { wroteSince: () => (clock.now() >= writeMs * NS_PER_MS ? ['n1'] : []) };
  const recording = { run, recorder: new Recorder(clock, () => undefined) };
  await awaitAftermath({ recording, progress }, new AbortController().signal);
  expect(clock.now()).toBe(endMs * NS_PER_MS);
});
