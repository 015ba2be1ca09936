import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { fuseObstacle } from '../../clusters/shared/power/testing/mounted.js';
import type { StoredPlan, StoredResults } from '../../runner/store/schema.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';

const BRITTLE = ['--plugin', join(import.meta.dirname, '../fixtures/checkpoints/adapter.mjs')];
const ONLY_POINTS = ['--schedule', 'crash-points'];
const ONLY_ERRORS = ['--nemesis', 'disk/file-error', ...ONLY_POINTS];
const PAXOS = ['--nodes', '1', '-o', 'snapshotEvery=25', ...ONLY_POINTS];
const IN_CHECKPOINT = /crashed right (before a write to|after the (truncation|creation) of) manifest/;
const obstacle = fuseObstacle();
const { folder } = scratchFolder();

async function run(name: string, ...words: string[]) {
  const { exitCode, stdout, stderr } = await faultline(...words, '--results', join(folder, name));
  const dir = realpathSync(join(folder, name, 'latest'));
  const read = (file: string): unknown => JSON.parse(readFileSync(join(dir, file), 'utf8'));
  const output = (stdout + stderr).replaceAll(/\s+/g, ' ');
  return {
    exitCode,
    output,
    dir,
    results: read('results.json') as StoredResults,
    plan: read('plan.json') as StoredPlan,
  };
}

function crashedIn({ crashPoints }: StoredResults): string[] {
  const crashed = crashPoints?.table.filter(({ crashes }) => crashes > 0) ?? [];
  return crashed.map(({ phase, side, step, path }) => `${phase} ${side} ${step} ${path}`);
}

describe.skipIf(obstacle).concurrent(titled('crash points', obstacle), { timeout: 400_000 }, () => {
  it('keep a brittle store from starting in a default run, and again in its replay', async () => {
    const found = await run('brittle', 'test', ...BRITTLE);
    expect(found.exitCode, found.output).toBe(EXIT.invalid);
    expect(found.results.headline).toBe('n1 failed to restart: "the manifest is empty".');
    expect(found.results.cause).toMatch(IN_CHECKPOINT);
    expect(found.results.cause).toContain('"reading the manifest"');
    // The first failed start counts, even if the store was about to be crashed again.
    expect(found.results.nodes[0]?.unexpectedExits).toHaveLength(1);

    const again = await run('replayed', 'replay', found.dir);
    expect(again.exitCode, again.output).toBe(EXIT.invalid);
    // A later crash can hide the failed start after an earlier one, so the replay may find it at an earlier point.
    expect(again.results.cause).toMatch(IN_CHECKPOINT);
    expect(crashedIn(found.results)).toEqual(expect.arrayContaining(crashedIn(again.results)));
  });

  it('are shrunk to the one that a finding needs', { tags: 'long' }, async () => {
    const found = await run('to-shrink', 'test', ...BRITTLE, ...ONLY_POINTS);
    const { plan, output } = await run('to-shrink', 'shrink', found.dir);
    expect(plan.rounds, output).toMatchObject([{ points: [{ path: 'manifest' }] }]);
  });

  it('do no harm to its careful twin', async () => {
    const { exitCode, output, results } = await run(
      'careful',
      'test',
      ...BRITTLE,
      ...ONLY_POINTS,
      '-o',
      'careful=true',
    );
    expect(exitCode, output).toBe(EXIT.valid);
    expect(output).toMatch(/crashed at \d+ of \d+ points/);
    const renames = results.crashPoints?.table.filter(({ step, crashes }) => step === 'rename' && crashes > 0);
    expect(renames?.map(({ side }) => side)).toEqual(['before', 'after']);
  });

  it('lose the writes of the bundled service if it compacts too early', { tags: 'long' }, async () => {
    const { exitCode, output } = await run('mutant', 'test', ...PAXOS, '--bug', 'compact-before-snapshot-durable');
    expect(exitCode, output).toBe(EXIT.invalid);
    expect(output).toMatch(/n1 was crashed right (before|after) /);
  });

  it('do no harm to the correct service', { tags: 'long' }, async () => {
    const { exitCode, output } = await run('correct', 'test', ...PAXOS);
    expect(exitCode, output).toBe(EXIT.valid);
  });
});

describe.skipIf(obstacle).concurrent(titled('errors at points', obstacle), { timeout: 200_000 }, () => {
  const FAILED_WRITE =
    /n1 had a disk error: a write to (log|manifest) failed with ENOSPC[a-z ]*\. It exited, and was restarted/;

  it('harm a store that does not clean up after a failed write', async () => {
    const { exitCode, output, results } = await run('torn', 'test', ...BRITTLE, ...ONLY_ERRORS);
    expect(exitCode, output).toBe(EXIT.invalid);
    expect(results.cause).toMatch(FAILED_WRITE);
  });

  it('do no harm to its careful twin, which exits with a stack trace', { tags: 'long' }, async () => {
    const { exitCode, output } = await run('tidy', 'test', ...BRITTLE, ...ONLY_ERRORS, '-o', 'careful=true');
    expect(exitCode, output).toBe(EXIT.valid);
    expect(output).toMatch(/disk errors at \d+ of \d+ points/);
  });

  it.for(['replay', 'shrink'])('are repeated by %s', { tags: 'long' }, async (command) => {
    const found = await run(command, 'test', ...BRITTLE, ...ONLY_ERRORS);
    const { output, results } = await run(command, command, found.dir);
    expect(results.cause, output).toMatch(FAILED_WRITE);
  });
});
