// @module-tag own-process
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { run, scratchFolder } from '../../tests/support/command.js';
import { planRun } from '../../tests/support/implied-target.js';
import { runAndStore } from '../../runner/run/run.js';
import { addTurn, nextTurn } from '../../runner/store/turns.js';

// Only the plans matter here, and a run that crashes has had its turn too.
vi.mock('../../runner/run/run.js', async (original) => ({
  ...(await original<object>()),
  runAndStore: vi.fn(() => Promise.reject(new Error('no nodes'))),
}));

const { folder, file } = scratchFolder();
const COMMON = { workload: ['register'], nemesis: ['partition', 'kill', 'pause'] };
const entries = (...numbers: number[]) => numbers.map((number) => planRun(COMMON, 1, number).schedule);
const suite = (entry: string) => `--suite ${file('suite.yaml', `name: n\nentries: [{ name: a, ${entry} }]`)}`;
const assignedIn = ({ command }: { command: string }) => /--schedule (\S+(?: --part \S+)?)/.exec(command)?.[1];
let results = folder;
beforeEach(({ task }) => void (results = join(folder, task.id)));

async function night(flags: string) {
  const { mock } = vi.mocked(runAndStore).mockClear();
  const common = `--links relays --workload register --nemesis ${COMMON.nemesis.join()} --results ${results}`;
  const { err } = await run(`test ${common} ${flags}`.trim().split(' '), '', { COLUMNS: '1000' });
  const plans = mock.calls.map(([, plan]) => plan);
  return { plans, schedules: plans.map(({ schedule }) => schedule), again: /run again .* test (.*)/.exec(err)?.[1] };
}

it.each(['--runs', 'a suite'])('continues %s where it ended, and repeats it without moving on', async (what) => {
  const flags = `${what === '--runs' ? '--runs 2' : suite('seeds: 2')} --schedule portfolio`;
  expect((await night(flags)).schedules).toEqual(entries(0, 1));
  await night(`${flags} --dry-run`);
  const second = await night(flags);
  expect(second.schedules).toEqual(entries(2, 3));
  expect((await night(second.again ?? '')).plans).toEqual(second.plans);
  expect((await night(`${flags} --seed 1`)).schedules).toEqual(entries(0, 1));
  expect((await night(flags)).schedules).toEqual(entries(4, 5));
});

it('starts over for a single run and for other options', async () => {
  for (const flags of ['', '', '--runs 2', '--runs 2 --nodes 3'])
    expect((await night(flags)).schedules[0]).toEqual(['mixed']);
});

it('moves each shard on by itself', async () => {
  const plans = [];
  for (const part of [1, 2, 1, 2]) plans.push(...(await night(`${suite('seeds: 2')} --shard ${part}/2`)).plans);
  expect(plans.map(assignedIn)).toEqual(['mixed --part 1/2', 'mixed --part 2/2', 'quorums', 'leaders']);
});

it('lets two runs divide a default run, and moves on in the next turns', async () => {
  const nights = [];
  for (let turn = 1; turn <= 4; turn++) nights.push((await night('--runs 2')).plans.map(assignedIn).join());
  expect(nights).toEqual([
    'mixed --part 1/2,mixed --part 2/2',
    'quorums,leaders',
    'restarts,independent',
    'mixed --part 2/2,mixed --part 1/2',
  ]);
});

it.each([
  ['seeds: [7]', 'mixed'],
  ['seed: 7', 'mixed'],
  ['pinned: true', 'mixed'],
  ['expect: invalid', 'independent'],
])('keeps an entry with %s at %s', async (entry, schedule) => {
  expect((await night(`${suite(entry)} --turn 2`)).schedules).toEqual([[schedule]]);
});

it('starts a pinned entry first, even if others have waited longer', async () => {
  const path = file('pinned.yaml', 'name: n\nentries: [{ name: a, nodes: 3 }, { name: b, nodes: 5, pinned: true }]');
  addTurn(results, 'n', 'b', new Date(1));
  const { plans } = await night(`--suite ${path} --budget 1h`);
  expect(plans.map(({ nodes }) => nodes)).toEqual([5, 3]);
});

it('waits for a run that was left out, whatever the order of the index', () => {
  addTurn(results, 'n', 'a', new Date(3), 3);
  addTurn(results, 'n', 'b', new Date(2), 2);
  addTurn(results, 'n', 'b', new Date(1), 1);
  addTurn(results, 'other', 'b', new Date(4), 9);
  expect(nextTurn(results, 'n', ['a', 'b', 'new'])).toBe(3);
});
