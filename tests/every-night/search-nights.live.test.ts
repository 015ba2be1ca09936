// @module-tag long
import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it, vi } from 'vitest';
import { optionsDigest } from '../../commands/batch/kept-runs.js';
import type { ReportedBatch } from '../../runner/report/batch.js';
import { symptomText } from '../../runner/report/search-notes.js';
import { loadOptions } from '../../runner/shared/load-options.js';
import { readRecord, recordFiles, writeRecord, type BatchRecord } from '../../runner/store/batch-record.js';
import { keptFailures } from '../../runner/store/kept-failures.js';
import { indexRows, runFolders } from '../../runner/store/run-index.js';
import type { FailureGroup } from '../../runner/store/searches.js';
import { EXIT } from '../../src/internal.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { faultline, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const at = (name: string): string => join(folder, name);
const FRAGILE = join(import.meta.dirname, '../fixtures/campaign/fragile.mjs');

/** The first chunk fails at seed 7. The second one is short, and passes. */
const SUITE = file(
  'suite.json',
  JSON.stringify({
    name: 'nightly',
    defaults: { plugin: FRAGILE, system: 'fragile', cluster: 'sim' },
    entries: [
      {
        ...{ name: 'search', nodes: 1, nemesis: 'pause', time: '1s', rate: 15, concurrency: 2 },
        ...{ runs: 288, jobs: 1, shrinkLimit: '0s', option: { careless: true } },
      },
    ],
  }),
);
const test = (results: string) => ['test', '--suite', SUITE, '--seed', '1', '--results', at(results)];

/** It lets the same parts be collected again. */
const NIGHT = { BUILD_NUMBER: '1' };

async function collect(results: string, ...parts: string[]) {
  const { code, out, err } = await run(['collect', ...parts.map(at), '--results', at(results), '--json'], '', NIGHT);
  const verdicts = indexRows(at(results)).flatMap(({ entry, verdict }) => (entry === undefined ? [] : verdict));
  return { ...(JSON.parse(out) as ReportedBatch), code, err, verdicts };
}

/** Copies a part, with changes to its record. */
function variant(from: string, to: string, change: (record: BatchRecord) => Partial<BatchRecord>): string {
  for (const record of recordFiles(at(from)).flatMap((path) => readRecord(path) ?? []))
    writeRecord(at(to), { ...record, ...change(record) });
  for (const dir of runFolders(at(from))) cpSync(join(at(from), dir), join(at(to), dir), { recursive: true });
  return to;
}

const keptSeeds = (results: string) =>
  (keptFailures(at(results), 'nightly').get('search') ?? []).flatMap(({ kept }) => kept.map(({ seed }) => seed));

beforeAll(async () => {
  expect((await run([...test('failing'), '--shard', '1/2'], '', NIGHT)).code).toBe(EXIT.invalid);
  expect((await run([...test('passing'), '--shard', '2/2'], '', NIGHT)).code).toBe(EXIT.valid);
}, 120_000);

describe('collect, for a divided search', () => {
  it('reports the failure of a later shard of which only the second group was shrunk', async () => {
    const first = variant('passing', 'first', () => ({ shard: { part: 1, of: 2 } }));
    const second = variant('failing', 'second', ({ runs }) => ({
      shard: { part: 2, of: 2 },
      runs: runs.map(({ search, ...rest }) => {
        const [group] = search!.groups as [FailureGroup];
        const kept = group.kept.map((each) => ({ ...each, seed: 9, shrunk: { operations: 2, faults: 0 } }));
        return { ...rest, ...(search && { search: { ...search, groups: [group, { ...group, anomaly: 'b', kept }] } }) };
      }),
    }));
    const { runs, verdicts } = await collect('two-groups', first, second);
    expect(runs).toMatchObject([{ verdict: 'invalid', seed: 7 }]);
    expect(runs[0]?.search?.groups.map(({ kept }) => kept[0]?.seed)).toEqual([7, 9]);
    expect(verdicts).toEqual(['invalid']);
  });

  it('gives no pass if a shard was interrupted before its share', async () => {
    const interrupted = variant('failing', 'interrupted', () => ({ runs: [], exitCode: EXIT.interrupted }));
    expect(await collect('cut-off', interrupted, 'passing')).toMatchObject({
      ...{ code: EXIT.interrupted, verdicts: [] },
      runs: [{ verdict: 'unknown', headline: 'The results are incomplete: 32 of 288 runs found nothing.' }],
    });
  });

  it('counts it as left out if the budget ended before its known failures were repeated', async () => {
    const late = variant('failing', 'late', () => ({ runs: [], exitCode: 0, stopped: 'the budget was used up' }));
    expect(await collect('unaware', late, 'passing')).toMatchObject({ runs: [{ verdict: 'valid' }], leftOut: [] });

    await collect('aware', 'failing', 'passing');
    const night = await collect('aware', late, 'passing');
    expect(night).toMatchObject({ code: 0, runs: [], leftOut: ['search'], verdicts: ['invalid'] });
    expect(night.err).toContain('the budget was used up');
    expect(keptSeeds('aware')).toEqual([7]);
  });

  it('forgets only the failures that the shards have repeated', async () => {
    const repeating = (name: string, id: string) =>
      variant('failing', name, ({ runs, durationMs }) => ({
        ...{ exitCode: 0, durationMs: durationMs + 3_600_000 },
        runs: runs.map(({ search, ...rest }) => {
          const passed = { groups: [], earlier: { repeated: 1, passed: 1, changed: 0 }, repeatedIds: [id] };
          return { ...rest, verdict: 'valid', outcome: 'passed', ...(search && { search: { ...search, ...passed } }) };
        }),
      }));
    await collect('nights', 'failing', 'passing');
    await collect('nights', repeating('another', '500,3'), 'passing');
    expect(keptSeeds('nights')).toEqual([7]);
    await collect('nights', repeating('the-same', '1,6'), 'passing');
    expect(keptSeeds('nights')).toEqual([]);
  });
});

describe('a search', () => {
  it('reports and keeps its failure if it is interrupted while storing it', { timeout: 120_000 }, async () => {
    const abort = new AbortController();
    // The interrupt arrives as soon as anyone looks for one after the run has got its folder.
    vi.spyOn(abort.signal, 'aborted', 'get').mockImplementation(() => {
      if (runFolders(at('storing')).length > 0) abort.abort();
      return abort.signal.reason !== undefined;
    });
    const { out } = await run([...test('storing'), '--json'], '', {}, { signal: abort.signal });
    expect(JSON.parse(out.trim().split('\n').at(-1) ?? '')).toMatchObject({ runs: [{ verdict: 'invalid' }] });
    expect(keptSeeds('storing')).toEqual([7]);
  });

  it('reports the failure that it had found when a thread dies', { timeout: 120_000 }, async () => {
    const plugin = file(
      'dying.mjs',
      readFileSync(FRAGILE, 'utf8')
        .replace(/^import { passCheckpoint }.*/m, 'const passCheckpoint = (seed) => seed === 8 && process.exit(3);')
        .replace("name: 'fragile'", "name: 'dying'"),
    );
    const options = '--system dying --cluster sim --nemesis pause --time 1s --rate 15 --concurrency 2 -o careless=true';
    const search = '--seed 7 --runs 2 --jobs 1 --keep-going --shrink-limit 0 --json';
    const argv = ['--plugin', plugin, '--results', at('dying'), ...`${options} ${search}`.split(' ')];
    const { exitCode, stdout } = await faultline('test', ...argv);
    expect(exitCode).toBe(EXIT.crash);
    expect(JSON.parse(stdout)).toMatchObject({ failures: [{ seed: 7 }], error: 'the thread running seed 8 exited' });
    expect(runFolders(at('dying'))).toHaveLength(1);
  });

  it('has the same options wherever its plug-in lies', () => {
    const digest = (path: string): string =>
      optionsDigest(loadOptions(TEST_OPTIONS, { flags: { plugin: path }, environment: {} }));
    expect(digest('/builds/1/tests/store.mjs')).toBe(digest('/builds/2/tests/store.mjs'));
    expect(digest('/builds/1/tests/store.mjs')).not.toBe(digest('/builds/1/tests/other.mjs'));
  });

  it('calls a stuck run stuck only once', () => {
    expect(symptomText({ verdict: 'invalid', kind: 'liveness', checker: 'liveness', anomaly: 'stuck' })).toBe('stuck');
  });
});
