// @module-tag long
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { checkIsolation } from '../../checkers/library.js';
import { EXIT, type BugInfo } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';
import { countFinds, firstSeeds } from '../support/finds.js';
import { repeatIfUnknown } from '../support/repeat.js';
import { World } from '../support/sharded-world.js';

const { folder } = scratchFolder();
const SHARDED = ['--plugin', join(import.meta.dirname, '../fixtures/sharded/adapter.mjs'), '--system', 'sharded'];
const BUGS_MODULE = '../fixtures/sharded/bugs.mjs';
const { BUGS } = (await import(BUGS_MODULE)) as { readonly BUGS: readonly BugInfo[] };
/** A run has only a few failovers of each shard, and most bugs need a transaction to be under way at one. */
const SEEDS = [1, 2, 3, 4, 5];
/** Most default runs must find these bugs. The rates of the others on real processes have not been measured. */
const COMMON = [
  'ack-before-replication',
  'decision-before-replication',
  'disconnect-means-abort',
  'gc-ignores-readers',
];
/** A default run that finds nothing takes about five minutes. */
const RUN_MS = 420_000;
/** It needs a read between two prepares, and a failover so quick that the second is the new leader's first request. */
const OUT_OF_REACH = ['read-timestamps-lost-at-failover'];
/**
 * Default runs find these only by chance, because they play each of the longest faults once, and hold few requests.
 * Five runs would often miss them.
 */
const RARE = ['late-commit', 'decision-expires', 'late-prepare'];
const VIRTUAL_SEEDS = firstSeeds(200);
/** How many of the first 20 virtual seeds must find a bug: half the measured count. Rarer bugs get all the seeds. */
const LEAST_VIRTUAL_FINDS: Readonly<Record<string, number>> = {
  'ack-before-replication': 10,
  'locks-lost-at-failover': 9,
  'decisions-lost-at-failover': 7,
  'reads-before-catching-up': 2,
  'timeout-means-abort': 10,
  'deposed-leader-reads': 1,
  'vote-before-replication': 3,
  'move-ignores-locks': 6,
  'former-owner-reads': 10,
  'read-timestamps-lost-at-failover': 1,
  'abort-not-recorded': 2,
  'late-prepare': 2,
  'move-loses-data-at-failover': 2,
  'move-repeated': 4,
  'decision-before-replication': 7,
  'disconnect-means-abort': 4,
  'gc-ignores-readers': 9,
};
let runs = 0;

async function test(...argv: string[]) {
  const results = join(folder, `${++runs}`);
  const { command, exitCode, stdout, stderr } = await faultline('test', ...SHARDED, '--results', results, ...argv);
  const all = `${stderr}\n${stdout}`;
  expect([EXIT.valid, EXIT.invalid, EXIT.unknown], all).toContain(exitCode);
  const { verdict, kind } = JSON.parse(readFileSync(join(results, 'latest/results.json'), 'utf8')) as StoredResults;
  return { command, exitCode, verdict, kind, all };
}

const asArguments = (options: string): string[] => options.split(' ').flatMap((option) => ['-o', option]);

async function runVirtually(seed: number, bugs: readonly string[]) {
  const world = new World(seed, bugs);
  const finalReads = await world.run();
  return { valid: checkIsolation(world.history).valid, recovered: finalReads.every(({ result }) => result) };
}

describe('a sharded store', { timeout: 600_000 }, () => {
  it('loses writes in a default run if only its last shard replicates too late', async () => {
    const ran = await test('--bug', 'ack-before-replication', '-o', 'buggy=s3', '--seed', '1');
    expect(ran, ran.all).toMatchObject({ verdict: 'invalid', kind: 'safety' });
  });

  it('is valid if every shard replicates in time', async () => {
    const ran = await repeatIfUnknown(20, (time) => test('--seed', '1', '--time', time));
    expect(ran.verdict, ran.all).toBe('valid');
  });

  it('shows without faults that versions are discarded too early, and names the pause', async () => {
    const ran = await test('--bug', 'gc-ignores-readers', '--nemesis', 'none', '--seed', '1');
    expect(ran, ran.all).toMatchObject({ verdict: 'invalid', kind: 'safety' });
    expect(ran.all).toMatch(/pausing for \d\.\d s/);
  });

  const bugs = BUGS.filter(({ part }) => part !== 'narrow window');
  // Without groups, a cut rarely separates a leader from exactly its own followers.
  const findable = bugs.filter(({ part }) => part !== 'cut within a group');
  // Nor does the short budget for unreported shards reach the round that cuts a leader off right after a commit.
  const withoutGroups = findable.filter(({ name }) => name !== 'reads-before-catching-up');
  const unlikely = [...OUT_OF_REACH, ...RARE];
  const windowBugs = BUGS.filter(({ name, part }) => part === 'narrow window' && !unlikely.includes(name));
  const cases = [
    ...windowBugs.map(({ name }) => [name, 'buggy=all']),
    ...bugs.map(({ name }) => [name, 'buggy=s3']),
    ...withoutGroups.map(({ name }) => [name, 'buggy=s2 groups=false']),
  ];

  it.each(cases)('shows %s with %s in default runs', { timeout: SEEDS.length * RUN_MS }, async (bug, options) => {
    const finds = async (seed: number): Promise<boolean> =>
      (await test('--bug', bug, '--seed', `${seed}`, ...asArguments(options))).kind === 'safety';
    expect(await countFinds(SEEDS, finds)).toBeGreaterThanOrEqual(COMMON.includes(bug) ? 3 : 1);
  });

  it.each([
    ['late-commit', 'longest-pause'],
    ['decision-expires', 'longest-cut'],
  ])('shows %s in simulations that repeat %s', async (bug, sequence) => {
    const options = ['--cluster', 'sim', '--bug', bug, '--schedule', sequence, '--time', '120s'];
    const finds = async (seed: number) => (await test(...options, '--seed', `${seed}`)).kind === 'safety';
    expect(await countFinds(firstSeeds(3), finds)).toBeGreaterThanOrEqual(2);
  });

  it.each([
    ['list-append', 'groups=true'],
    ['list-append', 'groups=false'],
    ['bank', 'groups=false naive=nothing'],
    ['bank', 'gateways=2'],
    ['register', 'shards=5'],
  ])('is valid without bugs, for %s with %s', async (workload, options) => {
    const ran = await test('--workload', workload, '--seed', '1', ...asArguments(options));
    expect(ran.verdict, ran.all).toBe('valid');
  });

  it.each(BUGS)('shows $name in virtual time', async ({ name }) => {
    const finds = async (seed: number): Promise<boolean> => (await runVirtually(seed, [name])).valid === false;
    const least = LEAST_VIRTUAL_FINDS[name];
    const seeds = least === undefined ? VIRTUAL_SEEDS : firstSeeds(20);
    expect(await countFinds(seeds, finds)).toBeGreaterThanOrEqual(least ?? 1);
  });

  it('is correct in virtual time with each of those seeds', async () => {
    for (const seed of VIRTUAL_SEEDS)
      expect(await runVirtually(seed, []), `seed ${seed}`).toEqual({ valid: true, recovered: true });
  });
});
