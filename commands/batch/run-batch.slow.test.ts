// @module-tag own-process
import { once } from 'node:events';
import { mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { FaultlineError } from '../../src/errors.js';
import { run, scratchFolder } from '../../tests/support/command.js';
import { planRun, runAndStore } from '../../tests/support/implied-target.js';
import { readRecord, recordFiles } from '../../runner/store/batch-record.js';
import { runInProcess } from './parallel/run-process.js';

vi.mock('./parallel/run-process.js');

const { folder, file } = scratchFolder();
const SUITE = file('suite.yaml', 'name: s\nentries:\n  - { name: e, seeds: [1, 2, 3], nemesis: none }\n');

type Ending = 'valid' | 'invalid' | Error;

/** Starts the suite. A run waits until the test ends it, and then gets its verdict from a short simulation. */
function start(flags: readonly string[], environment: Record<string, string> = {}) {
  const results = mkdtempSync(join(folder, 'results-'));
  const waiting = new Map<number, (ending: Ending) => void>();
  vi.mocked(runInProcess).mockImplementation(async ({ seed }, store, context) => {
    context.err(`${seed} begins\n`);
    const ending = await Promise.race([
      new Promise<Ending>((resolve) => waiting.set(seed, resolve)),
      once(context.signal, 'abort').then(() => new Error('interrupted')),
    ]);
    context.err(`${seed} ends\n`);
    if (ending instanceof Error) throw ending;
    const options = ending === 'valid' ? { time: 1000, nemesis: ['none'] } : { time: 10_000, bug: ['local-read'] };
    const plan = { ...planRun({ ...options, cluster: 'sim' }, 12, 0), suite: 's' };
    const finished = await runAndStore(plan, { ...store, silent: true }, context);
    return { ...finished, plan: { ...plan, seed } };
  });
  const argv = ['test', '--suite', SUITE, '--parallel', '2', '--results', results, ...flags];
  const record = () => readRecord(recordFiles(results)[0] ?? '');
  const started = (seed: number): Promise<void> => expect.poll(() => waiting.has(seed)).toBe(true);
  const end = async (seed: number, ending: Ending = 'valid'): Promise<void> => {
    await started(seed);
    waiting.get(seed)?.(ending);
    await expect.poll(() => record()?.runs.map((each) => each.seed)).toContain(seed);
  };
  return { done: run(argv, '', environment), started, end, record };
}

describe('parallel runs', () => {
  it('are printed in one piece as they end, and reported in the order of the suite', async () => {
    const junit = join(folder, 'junit.xml');
    const { done, end, record } = start(['--json', '--junit', junit]);
    await end(2);
    await end(3, 'invalid');
    await end(1);
    const { code, out, err } = await done;
    expect(code).toBe(1);
    expect([...err.matchAll(/^run (\d) of 3: e #\1\n\1 begins\n\1 ends\n/gm)].map(([, n]) => n).join()).toBe('2,3,1');
    const documents = out.trim().split('\n');
    expect(documents.map((line) => JSON.parse(line) as unknown)).toMatchObject([
      { plan: { seed: 1 } },
      { plan: { seed: 2 } },
      { plan: { seed: 3 } },
      { exitCode: 1, runs: [{ verdict: 'valid' }, { verdict: 'valid' }, { verdict: 'invalid' }] },
    ]);
    expect(record()?.runs.map(({ seed }) => seed)).toEqual([1, 2, 3]);
    expect(readFileSync(junit, 'utf8').match(/(?<=<testcase [^>]*)e #\d/g)).toEqual(['e #1', 'e #2', 'e #3']);
  });

  it('are all named in the record while they are in progress, and each gets a group on GitHub', async () => {
    const { done, started, end, record } = start([], { GITHUB_ACTIONS: 'true' });
    await started(2);
    expect(record()).toMatchObject({ current: 'e #1', alsoCurrent: ['e #2'] });
    for (const seed of [2, 1, 3]) await end(seed);
    expect((await done).err.match(/^::(end)?group::/gm)?.join('')).toBe('::group::::endgroup::'.repeat(3));
    expect(record()).not.toHaveProperty('current');
  });

  it('are interrupted by --fail-fast, which keeps the exit code of the failure', async () => {
    const { done, end, record } = start(['--fail-fast']);
    await end(2, 'invalid');
    const { code, err } = await done;
    expect(code).toBe(1);
    expect(record()?.runs.map(({ outcome }) => outcome)).toEqual(['interrupted', 'failed']);
    expect(err).toContain('1 failed, 1 interrupted; 1 left out');
  });

  it('finish after one has found the disk full, but no further run starts', async () => {
    const { done, end, record } = start([]);
    await end(1, new FaultlineError('disk-full', 'cannot write'));
    await end(2);
    expect((await done).code).toBe(255);
    expect(record()?.stopped).toBe('the previous run could not be stored');
    expect(record()?.runs.map(({ outcome }) => outcome)).toEqual(['crashed', 'passed']);
  });
});
