import { expect, it } from 'vitest';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { StallWatch } from './stall-watch.js';

it.each([
  ['is on time', 250, 0, 0],
  ['is a little late', 1500, 0, 0],
  ['is late because the process was computing', 10_250, 9500, 0],
  ['is late because the process was stopped', 20_250, 100, 20_000],
])('measures the stall when its timer %s', (_, passedMs, busyMs, stalledMs) => {
  const reported: number[] = [];
  let [nowMs, computedMs] = [0, 0];
  let fire = (): void => undefined;
  const after = (_ms: number, run: () => void) => {
    fire = run;
    return () => undefined;
  };
  using watch = new StallWatch(
    { now: () => nowMs * NS_PER_MS, after },
    ({ ms }) => reported.push(ms),
    () => computedMs,
  );
  [nowMs, computedMs] = [passedMs, busyMs];
  expect(watch.unreportedMs).toBe(stalledMs);
  fire();
  expect([reported, watch.unreportedMs]).toEqual([stalledMs === 0 ? [] : [stalledMs], 0]);
});
