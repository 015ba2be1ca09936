import { existsSync, mkdtempSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import type { StoredResults } from '../../runner/store/schema.js';
import { namespaceObstacle, titled } from '../../clusters/shared/links/testing/obstacle.js';
import { fuseObstacle } from '../../clusters/shared/power/testing/mounted.js';
import { EXIT } from '../../src/internal.js';
import { faultline, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';
import { repeatIfUnknown } from '../support/repeat.js';

const ADAPTER = join(import.meta.dirname, '../fixtures/keeper/adapter.mjs');
const obstacle = namespaceObstacle() ?? fuseObstacle();
const scratch = scratchFolder().folder;
const newFolder = (): string => mkdtempSync(join(scratch, 'run-'));

function start(way: string, nemesis: string, ...more: readonly string[]) {
  const folder = newFolder();
  const flags = ['--system', 'keeper', '-o', `way=${way}`, '--nemesis', nemesis, '--results', folder, '--json'];
  return { folder, child: faultline('test', '--plugin', ADAPTER, ...flags, ...more) };
}

function answerOf({ exitCode: code, stdout, stderr }: Awaited<ReturnType<typeof faultline>>) {
  expect(stdout, stderr).not.toBe('');
  const { headline, cause, advice } = (JSON.parse(stdout) as { results: StoredResults }).results;
  return { code, text: `${headline}\n${cause}\n${advice}` };
}

const test = async (...words: Parameters<typeof start>) => answerOf(await start(...words).child);

/** Short cuts follow each other closely, so even a short run has many chances to lose a write. */
const MANY_CUTS = ['--seed', '1', '--fault-length', '200ms'];

async function shortTest(way: string, nemesis = 'power') {
  return answerOf(await repeatIfUnknown(8, (time) => start(way, nemesis, ...MANY_CUTS, '--time', time).child));
}

const until = (condition: () => boolean) => vi.waitUntil(condition, { timeout: 200_000, interval: 100 });

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    // The process has ended.
    return '';
  }
}

/** The processes that have the folder in this file of theirs in /proc. */
function processesWith(folder: string, file: 'cmdline' | 'mountinfo'): readonly number[] {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger);
  return pids.filter((pid) => textOf(`/proc/${pid}/${file}`).includes(folder));
}

/** Starts a long run of the correct server, and waits until the power has been cut once. */
async function inMidRun() {
  const { folder, child } = start('careful', 'power', '--time', '5m');
  const stored = (file: string): string => {
    const parent = join(folder, 'keeper-set');
    const [run = ''] = existsSync(parent) ? readdirSync(parent) : [];
    return textOf(join(parent, run, file));
  };
  await until(() => stored('history.ndjson').includes('"unpowered"'));
  const { privateDir } = JSON.parse(stored('run.json')) as { readonly privateDir: string };
  expect(processesWith(privateDir, 'mountinfo')).not.toEqual([]);
  const leftovers = () =>
    [folder, privateDir].flatMap((path) => [...processesWith(path, 'cmdline'), ...processesWith(path, 'mountinfo')]);
  return { privateDir, child, leftovers };
}

async function loseLayer(signal: NodeJS.Signals): Promise<void> {
  const { privateDir, child, leftovers } = await inMidRun();
  const layers = processesWith(privateDir, 'cmdline').filter((pid) =>
    /power-layer/.test(textOf(`/proc/${pid}/cmdline`)),
  );
  expect(layers).toHaveLength(1);
  for (const pid of layers) process.kill(pid, signal);
  const { exitCode, stderr } = await child;
  expect(exitCode, stderr).toBe(EXIT.crash);
  expect(stderr).toMatch(/n1: the file system for power failures has failed.*\n.*says nothing about the system/);
  await until(() => leftovers().length === 0);
}

describe.skipIf(obstacle).concurrent(titled('power failures of a small server', obstacle), { timeout: 400_000 }, () => {
  it('catch one that rewrites its file in place, in one default run', { tags: 'long' }, async () => {
    const { code, text } = await test('in-place', 'power', '--seed', '1');
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toMatch(/truncat[^]*write a new file, sync it, rename it/);
  });

  it('catch one that does not sync between its data and its root', { tags: 'long' }, async () => {
    const { code, text } = await test('one-sync', 'power', '--seed', '1', '--fail-fast', '--time', '200s');
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toMatch(/during a sync of[^]*new data is synced before the record/);
  });

  it('catch one that never syncs', async () => {
    const { code, text } = await shortTest('never-syncs');
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toMatch(/was acknowledged at .*power cut at[^]*fsync/);
  });

  it('are needed for that, since a kill loses nothing', { tags: 'long' }, async () => {
    const { code, text } = await shortTest('never-syncs', 'kill');
    expect(code, text).toBe(EXIT.valid);
  });

  it('catch one that acknowledges just before its sync has finished', { tags: 'long' }, async () => {
    const { code, text } = await shortTest('syncs-late');
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toMatch(/was acknowledged at .*power cut at/);
  });

  it('do not ask for syncs of one that syncs, and drops a write in recovery', { tags: 'long' }, async () => {
    const { code, text } = await shortTest('forgets');
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toMatch(/likely cause is recovery|recovery lost the write/);
  });

  it('do not accuse one that writes a new file, syncs and renames it', async () => {
    const { code, text } = await shortTest('renames');
    expect(code, text).toBe(EXIT.valid);
  });

  it('do not accuse one that appends whole pages, and checks the size of its file', { tags: 'long' }, async () => {
    const { code, text } = await test('pages', 'power', '--seed', '1');
    expect(code, text).toBe(EXIT.valid);
  });

  it('keep that one from starting if they are asked to end a file at a sector', { tags: 'long' }, async () => {
    const { code, text } = await test('pages', 'power/sector-tail', '--seed', '1');
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toContain('no whole pages');
  });

  it('catch its missing sync of the folder if they are asked to', { tags: 'long' }, async () => {
    const { code, text } = await shortTest('renames', 'power/unsynced-rename');
    expect(code, text).toBe(EXIT.invalid);
    expect(text).toMatch(/rename[^]*folder/);
  });

  it('do not accuse one that also syncs the folder, even then', { tags: 'long' }, async () => {
    const { code, text } = await shortTest('careful', 'power/unsynced-rename');
    expect(code, text).toBe(EXIT.valid);
    expect(text).not.toContain('without syncing the folder');
  });

  it('say that they test nothing if its data is outside the data folder', { tags: 'long' }, async () => {
    const reason = 'n1 has written nothing to its data folder';
    const { code, text } = await test(
      'never-syncs',
      'power',
      ...MANY_CUTS,
      '--time',
      '8s',
      '-o',
      `folder=${newFolder()}`,
    );
    expect(code, text).toBe(EXIT.unknown);
    expect(text).toContain(reason);
  });

  it('do not blame it if the layer is killed', { tags: 'long' }, () => loseLayer('SIGKILL'));

  it('leave nothing mounted and nothing running if faultline is killed', async () => {
    const { child, leftovers } = await inMidRun();
    child.kill('SIGKILL');
    await until(() => leftovers().length === 0);
    await child;
  });
});

longerRuns(obstacle, () => {
  it('a layer that hangs ends the run', () => loseLayer('SIGSTOP'));

  it.concurrent.for(['2', '3', '4', '5', '6'])(
    'a default run with seed %s catches a rewrite in place',
    async (seed) => {
      expect((await test('in-place', 'power', '--seed', seed)).code).toBe(EXIT.invalid);
    },
  );

  it.concurrent.for([
    ['renames', 'power', true],
    ['careful', 'power', false],
    ['two-syncs', 'power', false],
    ['careful', 'power/unsynced-rename', false],
  ] as const)('a default run does not accuse the way %s under %s', async ([way, nemesis, isWarned]) => {
    const { code, text } = await test(way, nemesis);
    expect([code, text.includes('--nemesis power/unsynced-rename')], text).toEqual([EXIT.valid, isWarned]);
  });
});
