import { expect, it } from 'vitest';
import { NS_PER_S } from '../../../src/internal.js';
import { OwnLimit } from './own-limit.js';

const ENGINE = 8000;
const machine = (free: number, total = ENGINE) => ({ freemem: () => free, totalmem: () => total });

it.each([
  ['a limit of the project', 500, machine(4000), true],
  ['no limit', 0, machine(4000), false],
  ["the whole engine's memory as the limit", ENGINE, machine(ENGINE), false],
  ['a machine that had less than the limit to give', 500, machine(300), false],
  ['a remote engine, whatever this machine has', 500, machine(300, 2000), true],
])('blames the program for a kill with %s: %#', (_, bytes, memory, blames) => {
  expect(new OwnLimit(bytes, ENGINE, { now: () => 0 }, memory).explainsKill()).toBe(blames);
});

it('does not blame it during or just after a command of faultline in its container', async () => {
  let now = 0;
  const limit = new OwnLimit(500, ENGINE, { now: () => now }, machine(4000));
  expect(await limit.sharedWith(async () => limit.explainsKill())).toBe(false);
  expect(limit.explainsKill()).toBe(false);
  now += 10 * NS_PER_S;
  expect(limit.explainsKill()).toBe(true);
});
