// @module-tag long
import { cpSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import type { ReportedRun } from '../../runner/report/batch.js';
import { keptFailures } from '../../runner/store/kept-failures.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { indexRows } from '../../runner/store/run-index.js';
import { BIN, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const at = (name: string): string => join(folder, name);
const ENTRY = {
  ...{
    name: 'a',
    plugin: join(import.meta.dirname, '../fixtures/campaign/fragile.mjs'),
    system: 'fragile',
    cluster: 'sim',
  },
  ...{ nodes: 1, nemesis: 'pause', time: '1s', rate: 15, concurrency: 2, runs: 512, keepGoing: true, jobs: 1 },
};
for (const [name, careless] of [['broken', true] as const, ['fixed', false] as const])
  file(`${name}.json`, JSON.stringify({ name: 'n', entries: [{ ...ENTRY, option: { careless } }] }));

async function faultline(line: string) {
  const options = { cwd: folder, reject: false, extendEnv: false, env: { COLUMNS: '200', BUILD_NUMBER: '1' } };
  const { exitCode, stdout, stderr } = await execa(process.execPath, [BIN, ...line.split(' '), '--json'], options);
  const { runs = [] } = JSON.parse(stdout.split('\n').at(-1) || '{}') as { runs?: ReportedRun[] };
  return { code: exitCode, text: stderr.replace(/\s+/g, ' '), runs };
}

/** What must not depend on the machines. */
function sumsOf({ search }: ReportedRun) {
  const groups = search?.groups.map((group) => ({ ...group, kept: group.kept.map(({ seed }) => seed) }));
  return { ...search, cpuMs: 0, groups };
}

describe('a search in two shards', () => {
  let alone: Awaited<ReturnType<typeof faultline>>;
  let collected: typeof alone;
  beforeAll(async () => {
    const test = 'test --suite broken.json --seed 0 --revision aaa --results';
    [alone] = await Promise.all([
      faultline(`${test} alone`),
      faultline(`${test} red/1 --shard 1/2`),
      faultline(`${test} red/2 --shard 2/2`),
    ]);
    collected = await faultline('collect red --results all --junit all.xml');
  });

  it('adds up to the result of one machine, as one line, one JUnit case and one row', async () => {
    expect([alone.code, collected.code], collected.text).toEqual([1, 1]);
    expect(collected.runs.map(sumsOf)).toEqual(alone.runs.map(sumsOf));
    const groups = [{ anomaly: 'stale-read' }, { anomaly: 'phantom-value' }];
    expect(collected.runs).toMatchObject([{ verdict: 'invalid', search: { runs: 512, groups } }]);
    expect(readFileSync(at('all.xml'), 'utf8').match(/<testcase/g)).toHaveLength(1);
    for (const root of ['alone', 'all'])
      expect(indexRows(at(root)).filter(({ entry }) => entry === 'a')).toMatchObject([{ verdict: 'invalid' }]);

    const index = readFileSync(at('all/index.ndjson'), 'utf8');
    await faultline('collect red --results all');
    expect(readFileSync(at('all/index.ndjson'), 'utf8')).toBe(index);
  });

  it('reports each group by a shrunk run, without calling it one bug', () => {
    for (const { anomaly, kept } of collected.runs[0]?.search?.groups ?? []) {
      const results = RunFolder.open(at(kept[0]?.dir ?? '')).results();
      expect(results.checkers.flatMap(({ anomalies }) => anomalies)[0]?.kind).toBe(anomaly);
      expect(kept[0]?.shrunk?.operations).toBeLessThanOrEqual(3);
      for (const { dir = '' } of kept) expect(existsSync(at(`${dir}/report.html`))).toBe(true);
    }
    expect(collected.text).toMatch(/group 2 .*: \d+ runs\. \d are stored, as they may show different bugs\. Shrunk/);
  });

  it('begins the next night with its failures, even if the new seeds find nothing', async () => {
    const kept =
      keptFailures(at('all'), 'n')
        .get('a')
        ?.flatMap((group) => group.kept).length ?? 0;
    mkdirSync(at('next'));
    cpSync(at('all/index.ndjson'), at('next/index.ndjson'));
    const night = (suite: string, revision: string) =>
      faultline(`test --suite ${suite}.json --seed 20 --runs 30 --revision ${revision} --results next`);

    const same = await night('broken', 'bbb');
    expect(same.code, same.text).toBe(1);
    expect(same.text).toContain('Found by an earlier search, and still there');
    expect(same.text).not.toMatch(/✓ VALID|Shrinking/);
    expect(same.runs[0]?.search?.earlier).toEqual({ repeated: kept, passed: 0, changed: 0 });

    const fixed = await night('fixed', 'ccc');
    expect(fixed.code, fixed.text).toBe(0);
    expect(fixed.text).toContain(`a: ${kept} failing runs of the last search no longer fail since ccc.`);
    expect(keptFailures(at('next'), 'n').get('a')).toEqual([]);
  });
});

it('does not pass a search of which a share is missing or was planned differently', async () => {
  const test = 'test --suite fixed.json --seed 0 --runs 300 --results';
  await Promise.all([
    faultline(`${test} green/1 --shard 1/2`),
    faultline(`${test} green/2 --shard 2/2`),
    faultline(`${test} slower --shard 2/2 --rate 14`),
  ]);
  const [whole, half, mixed] = await Promise.all(
    ['green', 'green/1', 'green/1 slower'].map((parts, i) => faultline(`collect ${parts} --results green-${i}`)),
  );
  expect(whole).toMatchObject({ code: 0, runs: [{ verdict: 'valid', search: { runs: 300 } }] });
  expect(indexRows(at('green-0'))).toMatchObject([
    { verdict: 'valid', operations: whole?.runs[0]?.search?.operations },
  ]);
  expect(half).toMatchObject({ code: 255, runs: [{ verdict: 'unknown', search: { runs: 256, planned: 300 } }] });
  expect(indexRows(at('green-1'))).toEqual([]);
  expect(mixed).toMatchObject({ code: 255, runs: [{ verdict: 'unknown' }] });
  expect(mixed?.text).toContain('The shards ran this search with different options.');
});
