import { expect, it } from 'vitest';
import { testClock } from '../../../clusters/sim/testing/clock.js';
import { failureText } from '../../shared/failure.js';
import { Activity } from './activity.js';
import type { Recording } from './recording.js';
import { SpaceWatch } from './space-watch.js';

const MEBIBYTE = 2 ** 20;

function watched(freeBytes: number, fault?: { readonly name: string; readonly needs: readonly string[] }) {
  const space = { freeBytes, totalBytes: 256 * MEBIBYTE };
  const exits: unknown[] = [];
  const cluster = {
    nodes: [{ name: 'n1', disk: { space: async () => ({ ...space }) } }],
    unexpectedExits: () => exits,
  };
  const activity = new Activity();
  if (fault)
    activity.observe({ index: 0, time: 0, process: `nemesis/${fault.name}`, type: 'info', f: 'start', value: {} });
  const clock = testClock();
  const halted = new AbortController();
  const parts = { provider: { containers: true }, nemeses: fault ? [fault] : [] };
  const recording = { run: { clock, cluster }, parts, activity, halt: () => halted.abort() };
  return { watch: new SpaceWatch(recording as unknown as Recording), space, exits, clock, halted: halted.signal };
}

const outcomeOf = (watch: SpaceWatch): Promise<string> => watch.confirm().then(() => 'has room', failureText);

it.each([
  ['that is full', 4096, undefined, /n1 ran out of disk space.*256 MiB.*Lower --time/s],
  ['that fills up during a pause', 0, { name: 'pause', needs: ['pause'] }, /ran out/],
  ['with room', 20 * MEBIBYTE, undefined, /has room/],
  ['that a fault has filled', 0, { name: 'disk', needs: ['kill', 'full-disk'] }, /has room/],
  ['that a plug-in may have filled', 0, { name: 'hog', needs: [] }, /has room/],
])('judges a disk %s', async (_, freeBytes, fault, expected) => {
  using watch = watched(freeBytes, fault).watch;
  expect(await outcomeOf(watch)).toMatch(expected);
});

it.each([
  [[200, 200], ['n1']],
  [[30, 200], []],
  [[], []],
])('after measuring %j of 256 MiB as free, vouches for the room of %j', async (measurements, nodes) => {
  const { watch, space } = watched(0);
  using _watch = watch;
  for (const free of measurements) {
    space.freeBytes = free * MEBIBYTE;
    await watch.confirm();
  }
  expect(watch.roomyNodes).toEqual(nodes);
});

it('halts the run if the disk is full at an exit, even if the restart makes room', async () => {
  const { watch, space, exits, clock, halted } = watched(0);
  using _watch = watch;
  exits.push({ node: 'n1' });
  await clock.sleep(1000);
  space.freeBytes = 100 * MEBIBYTE;
  expect(halted.aborted).toBe(true);
  expect(await outcomeOf(watch)).toContain('ran out of disk space');
});
