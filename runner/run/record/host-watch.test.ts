import { expect, it } from 'vitest';
import { NS_PER_MS } from '../../../src/time/clock.js';
import { HostWatch } from './host-watch.js';

const OWN_BOOT = 1_800_000_000;

const statOf = (bootS: number, busy: number, idle: number): string =>
  `cpu  ${busy} 0 0 ${idle} 0 0 0 0 0 0\ncpu0 1 0 0 1\ncpu1 1 0 0 1\nbtime ${bootS}\n`;

/** Watches for 14 s, and returns the overloads and the number of commands. One of the two nodes is down. */
async function watched(bootS: number, idleShare: number) {
  const overloads: number[] = [];
  const over = Promise.withResolvers<void>();
  let [nowMs, commands] = [0, 0];
  const sleep = async (ms: number): Promise<void> => {
    if ((nowMs += ms) > 14_000) throw new Error('the recovery is over');
  };
  const exec = async () => {
    commands++;
    const ticks = nowMs / 5;
    return { exitCode: 0, stderr: '', stdout: statOf(bootS, (1 - idleShare) * ticks, idleShare * ticks) };
  };
  const nodes = [{ exec: () => Promise.reject(new Error('not running')) }, { exec }];
  const clock = { now: () => nowMs * NS_PER_MS, sleep };
  using _watch = new HostWatch(
    nodes,
    clock,
    (ms) => overloads.push(ms),
    async () => statOf(OWN_BOOT, 0, 0),
  );
  // All its steps are promises, so it has ended by the next turn of the event loop.
  setImmediate(over.resolve);
  await over.promise;
  return { overloads, commands };
}

it.each([
  ['another machine without spare time', 5, 0.05, [3000, 3000, 3000], 4],
  ['another machine with an idle processor', 5, 0.5, [], 4],
  ['this machine, which is measured directly', OWN_BOOT + 1, 0, [], 1],
])('judges %s', async (_, bootS, idleShare, overloads, commands) => {
  expect(await watched(bootS, idleShare)).toEqual({ overloads, commands });
});
