import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { main } from '../../commands/cli/main.js';
import type { ReportedBatch } from '../../runner/report/batch.js';
import { readRecord, recordFiles, writeRecord, type BatchRecord } from '../../runner/store/batch-record.js';
import { indexRows, runFolders } from '../../runner/store/run-index.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-collect-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const at = (name: string): string => join(folder, name);
const read = (name: string): string => readFileSync(at(name), 'utf8');
const copy = (from: string, to: string): void => cpSync(at(from), at(to), { recursive: true, verbatimSymlinks: true });

function write(name: string, text: string, flag = 'w'): void {
  mkdirSync(dirname(at(name)), { recursive: true });
  writeFileSync(at(name), text, { flag });
}

interface Setting {
  readonly environment?: Readonly<Record<string, string>>;
  /** Called when the n-th run starts. */
  readonly onRun?: (number: number, interrupt: () => void) => void;
}

/** Runs a command line in which `@name` stands for a path in the test's folder. */
async function faultline(line: string, { environment = {}, onRun }: Setting = {}) {
  const abort = new AbortController();
  const order: string[] = [];
  let [last, log] = ['{}', ''];
  const argv = `${line} --json`.split(' ').map((word) => (word.startsWith('@') ? at(word.slice(1)) : word));
  const code = await main(argv, {
    environment: { BUILD_NUMBER: '1', ...environment },
    ...{ signal: abort.signal, terminal: false, columns: 100, stdin: Readable.from([]) },
    out: (text) => void (last = text),
    err: (text) => {
      log += text;
      const name = /run \d+ of \d+: (.*)/.exec(text)?.[1];
      if (name === undefined) return;
      order.push(name);
      onRun?.(order.length, () => abort.abort());
    },
  });
  return { ...(JSON.parse(last) as ReportedBatch), code, log, order };
}

const SUITE = 'test --suite @suite.yaml --seed 1';
let collected = 0;
const collect = (parts: string, setting?: Setting) =>
  faultline(`collect ${parts} --results @all-${collected++}`, setting);

/** Copies the records of a part, with changes. */
function variant(from: string, to: string, changes: Partial<BatchRecord>): void {
  for (const record of recordFiles(at(from)).flatMap((file) => readRecord(file) ?? []))
    writeRecord(at(to), { ...record, ...changes });
}

beforeAll(async () => {
  write('suite.yaml', 'name: nightly\nentries: [{ name: a, cluster: sim, time: 10s, rate: 40, seeds: [1, 5, 2] }]');
  await faultline(`${SUITE} --shard 1/2 --revision old --results @one`, {
    environment: {
      GITHUB_ACTIONS: 'true',
      GITHUB_STEP_SUMMARY: at('one/summary.md'),
      FAULTLINE_JUNIT: at('one/j.xml'),
    },
    onRun: (number) => {
      copy('one', `killed-${number}`);
      write('one/summary.md', `note ${number}\n`, 'a');
    },
  });
  await faultline(`${SUITE} --shard 2/2 --revision old --results @two`);
}, 100_000);

describe('a shard', { timeout: 100_000 }, () => {
  it('has files that say they are incomplete until it ends', () => {
    for (const part of ['killed-1', 'killed-2']) {
      expect(read(`${part}/summary.md`)).toContain('did not finish');
      expect(read(`${part}/j.xml`)).toContain('errors="1"');
    }
    expect(read('killed-2/summary.md')).toContain('1 passed');
    expect(read('one/j.xml')).toContain('tests="2" failures="0" errors="0" skipped="0"');
  });

  it('replaces only its section of the summary', () => {
    expect(read('one/summary.md').match(/^## |^note \d|did not finish/gm)).toEqual(['## ', 'note 1', 'note 2']);
  });

  it('starts with the run that has waited longest, and is not blocked by one that never ends', async () => {
    const night = (last: number) =>
      faultline(`${SUITE} --budget 1h --results @turns`, {
        onRun: (number, interrupt) => (number === last ? interrupt() : undefined),
      });
    expect(await night(2)).toMatchObject({ order: ['a #1', 'a #2'], leftOut: ['a #3'], code: 130 });
    expect(await night(1)).toMatchObject({ order: ['a #2'], runs: [{ seed: 5 }] });
    expect((await night(1)).order).toEqual(['a #3']);
    expect((await night(1)).order).toEqual(['a #1']);
    expect(await collect('@turns')).toMatchObject({ code: 130, problems: [{ name: 'nightly' }] });
  });
});

describe('faultline collect', { timeout: 100_000 }, () => {
  it('merges parts in the order of the suite, and adds nothing the second time', async () => {
    copy('two', 'nested/results');
    write('merged/index.ndjson', '{"dir":"torn');
    const { code, runs, log } = await faultline('collect @nested @one --results @merged --junit @all.xml');
    expect([code, ...runs.map(({ name }) => name)], log).toEqual([0, 'a #1', 'a #2', 'a #3']);
    for (const { dir = '' } of runs)
      expect(dir.startsWith(at('merged')) && existsSync(`${dir}/report.html`)).toBe(true);
    expect(read('all.xml')).toContain('tests="3" failures="0" errors="0"');
    expect(indexRows(at('merged'))).toHaveLength(3);
    const state = () => [read('merged/index.ndjson'), readdirSync(at('merged'), { recursive: true })];
    const before = state();
    for (const parts of ['@one @two', '@merged'])
      expect(await faultline(`collect ${parts} --results @merged`)).toMatchObject({ code: 0, runs });
    expect(state()).toEqual(before);
  });

  it('compares a night with the one before, across shards', async () => {
    for (const part of ['next/1', 'next/2']) await faultline(`collect @one @two --results @${part}`);
    await faultline(`${SUITE} --shard 1/2 --revision new --results @next/1`);
    expect((await collect('@next')).problems).toHaveLength(2);
    const shard = await faultline(`${SUITE} --shard 2/2 --revision new --results @next/2 --bug local-read --rate 200`);
    const { code, runs, flaky } = await faultline('collect @next --results @second');
    expect(code).toBe(1);
    expect(runs.map(({ since }) => since)).toEqual([undefined, 'valid until old, invalid since new', undefined]);
    expect(runs[1]?.found).toContain('stale read');
    expect(shard.log).toMatch(/\n1 distinct finding\n.*found +stale read.*seen +in 1 run of .a.; valid until old/s);
    expect(shard.runs[0]?.since).toBe(runs[1]?.since);
    expect(flaky).toMatchObject([{ verdicts: ['valid', 'valid', 'invalid'] }]);
    expect([indexRows(at('second')).length, runFolders(at('second')).length]).toEqual([6, 6]);
  });

  it('keeps a different run in a folder of the same name', async () => {
    const [dir = ''] = runFolders(at('two'));
    write(`taken/${dir}/history.ndjson`, 'another history');
    for (const parts of ['@one @two', '@two @one'])
      expect((await faultline(`collect ${parts} --results @taken`)).runs[1]?.dir).toBe(at(`taken/${dir}-1`));
    expect(read(`taken/${dir}/history.ndjson`)).toBe('another history');
    expect(indexRows(at('taken')).filter(({ seed }) => seed === 5)).toMatchObject([{ dir: `${dir}-1` }]);
  });

  it('takes the latest attempt of a shard', async () => {
    const again = { id: 'again', started: new Date().toISOString() };
    copy('killed-2', 'rerun');
    variant('one', 'rerun', again);
    variant('one', 'attempt-2', { ...again, attempt: 2 });
    for (const parts of ['@rerun @two', '@killed-2 @attempt-2 @two'])
      expect(await collect(parts)).toMatchObject({ code: 0, problems: [], runs: { length: 3 } });
  });

  describe('is never green', () => {
    beforeAll(() => {
      mkdirSync(at('empty'));
      write('damaged/batches/x.json', '{"format":2}');
      copy('two', 'twin');
      variant('two', 'suite', { suite: 'weekly' });
      variant('two', 'revision', { revision: 'other' });
      const again = { id: 'again', started: new Date().toISOString(), attempt: 2 };
      variant('two', 'edited', { ...again, planned: ['other'] });
      variant('two', 'retried', again);
      const violation = { verdict: 'invalid', expected: 'valid', outcome: 'failed', headline: 'Stale.' } as const;
      variant('two', 'failed', { runs: [{ ...violation, name: 'a #2', seed: 1, durationMs: 1, command: '' }] });
      variant('two', 'overlap', { planned: ['a #1'] });
    });

    it.each([
      ['@one', /shard 2\/2: .*missing/],
      ['@killed-2 @two', /shard 1\/2: .*killed.*1 of 2 runs and started "a #3"/],
      ['@one @two @empty', /empty: .*no results/],
      ['@one @two @damaged', /x\.json: .*damaged/],
      ['@one @two @edited', /two: An earlier attempt .* planned "a #2"/],
      ['@one @failed @retried', /failed: An earlier attempt .* failed at the same revision/],
      ['@one @two @twin', /twin: .*duplicate/],
      ['@one @two @suite', /suite: .*"weekly"/],
      ['@one @two @revision', /revision: .*revision other/],
      ['@one @overlap', /overlap: .*same suite file/],
      ['@one @two @parts/*', /parts\/\*: No folder matches/],
    ])('for %s', async (parts, problem) => {
      const { code, problems } = await collect(`${parts} --junit @red.xml`);
      expect(problems?.map(({ name, message }) => `${name}: ${message}`).join('\n')).toMatch(problem);
      expect(code).toBe(255);
      expect(read('red.xml')).toContain('<error');
    });

    it('if all parts are from another pipeline', async () => {
      for (const part of ['one', 'two']) variant(part, 'pipeline', { pipeline: '7' });
      expect((await collect('@pipeline', { environment: { CI_PIPELINE_ID: '7' } })).code).toBe(0);
      expect((await collect('@pipeline', { environment: { CI_PIPELINE_ID: '8' } })).code).toBe(254);
    });

    it('if no shard ran, but keeps the index of earlier nights', async () => {
      copy('one/index.ndjson', 'early/index.ndjson');
      expect((await faultline('collect @early --results @kept')).code).toBe(254);
      expect(read('kept/index.ndjson')).toBe(read('one/index.ndjson'));
    });
  });
});

describe('without a pipeline that names the night', () => {
  const OUTSIDE = { environment: { BUILD_NUMBER: '' } };
  let cases = 0;

  /** Each step stores a shard's record, such as `2` or `1-killed`, or collects. Returns the exit codes. */
  async function play(steps: string): Promise<number[]> {
    const name = `nights-${cases++}`;
    const codes: number[] = [];
    for (const [minute, step] of steps.split(' ').entries()) {
      const [what = '', how] = step.split('-');
      if (what === 'collect') {
        if (how === 'copies') copy(`${name}/parts`, `${name}/copies`);
        const parts = `@${name}/${how === 'copies' ? 'copies' : 'parts'}`;
        const results = `@${name}/all${how === 'elsewhere' ? minute : ''}`;
        codes.push((await faultline(`collect ${parts} --results ${results}`, OUTSIDE)).code);
        continue;
      }
      const [file = ''] = recordFiles(at(what === '1' ? 'one' : 'two'));
      const { pipeline: _, collected: __, exitCode = 0, ...record } = readRecord(file) as BatchRecord;
      if (how === 'anew') rmSync(at(`${name}/parts/${what}`), { recursive: true });
      writeRecord(at(`${name}/parts/${what}`), {
        ...record,
        id: `batch-${minute}`,
        started: new Date(Date.UTC(2020, 0, how === 'yesterday' ? 1 : 2, 0, minute)).toISOString(),
        ...(how !== 'killed' && { exitCode }),
        ...(how === 'array' && { pipeline: 'array 7' }),
      });
    }
    return codes;
  }

  it.each([
    ['1 2 collect 2 1 collect', [0, 0]],
    ['1 2 2 1 collect', [0]],
    ['1 collect 2 collect', [255, 0]],
    ['1-killed 2 collect 1 collect', [255, 0]],
    ['1 2 1 collect 2 collect', [255, 0]],
    ['2 1 1 collect', [255]],
    ['1 2-yesterday collect', [255]],
    ['1 2 collect collect', [0, 255]],
    ['1 2 collect 1-anew collect-elsewhere', [0, 255]],
    ['1 2 collect-copies 1-anew collect-copies', [0, 255]],
    ['1-array 2-array collect 1-array collect collect', [0, 0, 255]],
  ])('%s gives %j', async (steps, codes) => expect(await play(steps)).toEqual(codes));
});
