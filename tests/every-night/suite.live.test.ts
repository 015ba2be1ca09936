import { execa } from 'execa';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

/** The command as a user runs it, in a folder of its own; `npm run test:live` builds it first. */
const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'faultline-suites-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function faultline(argv: readonly string[], env: Readonly<Record<string, string>> = {}) {
  return execa(process.execPath, [BIN, ...argv], {
    cwd: folder,
    reject: false,
    timeout: 100_000,
    killSignal: 'SIGKILL',
    env: { FAULTLINE_DEBUG: '', GITHUB_ACTIONS: '', GITLAB_CI: '', GITHUB_SHA: '', CI_COMMIT_SHA: '', ...env },
  });
}

function write(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return name;
}

function read(name: string): string {
  return readFileSync(join(folder, name), 'utf8');
}

interface Closing {
  readonly suite: string;
  readonly exitCode: number;
  readonly runs: readonly {
    readonly name: string;
    readonly outcome: string;
    readonly verdict: string;
    readonly dir: string;
  }[];
  readonly leftOut: readonly string[];
  readonly flaky: readonly { readonly entry: string; readonly verdicts: readonly string[] }[];
}

const QUICK = 'defaults: { cluster: sim, time: 6s, nodes: 3, rate: 60 }\n';

describe('faultline test --suite', () => {
  let closing: Closing;
  let ran: Awaited<ReturnType<typeof faultline>>;
  let documents: readonly { readonly entry?: string; readonly dir?: string }[];

  beforeAll(async () => {
    write(
      's.yaml',
      `name: nightly\n${QUICK}entries:\n  - { name: fine, seeds: [1, 2] }\n  - { name: known, bug: ` +
        'local-read, seeds: [5], expect: invalid }\n',
    );
    write('summary.md', 'before\n');
    await faultline([
      'test',
      '--suite',
      's.yaml',
      '--results',
      'r',
      '--revision',
      'abc',
      '--bug',
      'local-read',
      '--shard',
      '1/3',
    ]);
    ran = await faultline(['test', '--suite', 's.yaml', '--results', 'r', '--json', '--junit', 'out/junit.xml'], {
      GITHUB_ACTIONS: 'true',
      GITHUB_SHA: 'abc',
      GITHUB_STEP_SUMMARY: join(folder, 'summary.md'),
    });
    documents = ran.stdout
      .split('\n')
      .map((line) => JSON.parse(line) as Closing & { readonly entry?: string; readonly dir?: string });
    closing = documents.at(-1) as unknown as Closing;
  }, 100_000);

  it('executes every run and finds the expected bug', () => {
    expect(closing, ran.stderr).toMatchObject({ suite: 'nightly', exitCode: 0, leftOut: [] });
    expect(closing.runs.map(({ name, verdict, outcome }) => [name, verdict, outcome])).toEqual([
      ['fine #1', 'valid', 'passed'],
      ['fine #2', 'valid', 'passed'],
      ['known', 'invalid', 'passed'],
    ]);
    expect(ran.exitCode).toBe(0);
  });

  it('prints one document per run and a final one for the suite', () => {
    expect(documents.map(({ entry }) => entry)).toEqual(['fine', 'fine', 'known', undefined]);
  });

  it('stores each run with its origin', () => {
    const runs = documents
      .slice(0, 3)
      .map(
        ({ dir }) => JSON.parse(readFileSync(join(dir ?? '', 'run.json'), 'utf8')) as Readonly<Record<string, string>>,
      );
    expect(runs.map(({ entry, revision }) => [entry, revision])).toEqual([
      ['fine', 'abc'],
      ['fine', 'abc'],
      ['known', 'abc'],
    ]);
    expect(new Set(runs.map(({ batch }) => batch)).size).toBe(1);
  });

  it('marks an entry as flaky if it had another verdict at the same revision', () => {
    expect(closing.flaky).toEqual([{ entry: 'fine', revision: 'abc', verdicts: ['invalid', 'valid', 'valid'] }]);
    expect(ran.stderr).toMatch(/✓ valid in 2 of 3 runs.*fine: invalid in 1 of 3 runs/s);
  });

  it('reports to GitHub and writes JUnit XML', () => {
    expect(ran.stderr.match(/^::group::/gm)).toHaveLength(3);
    expect(read('summary.md')).toMatch(/^before\n## nightly: 3 runs: 3 passed\n/);
    expect(read('out/junit.xml')).toContain('<testsuite name="nightly" tests="3" failures="0" errors="0" skipped="0"');
  });

  it('fails if an expected bug is missed, and starts no run once the budget is spent', async () => {
    write(
      'missed.yaml',
      'name: missed\ndefaults: { nodes: 1, nemesis: none, time: 1s }\nentries:\n' +
        '  - { name: known, seeds: [1], expect: invalid }\n  - { name: late }\n',
    );
    const { exitCode, stderr } = await faultline([
      'test',
      '--suite',
      'missed.yaml',
      '--results',
      'r',
      '--budget',
      '1s',
    ]);
    expect(stderr).toMatch(/Expected invalid, but was valid/);
    expect(stderr).toMatch(/Left out because the budget of 1 s was used up: late/);
    expect(exitCode).toBe(1);
  }, 100_000);

  it('combines simulated runs into one search, and indexes it if it finds nothing', { tags: 'long' }, async () => {
    write(
      'search.yaml',
      `name: searching\n${QUICK}entries:\n  - { name: search, runs: 6 }\n  - { name: find, runs: 100, bug: ` +
        'local-read, expect: invalid }\n',
    );
    const { exitCode, stdout, stderr } = await faultline([
      'test',
      '--suite',
      'search.yaml',
      '--results',
      'r',
      '--seed',
      '1',
      '--json',
    ]);
    const last = JSON.parse(stdout.split('\n').at(-1) ?? '') as Closing;
    expect(
      last.runs.map(({ name, verdict, dir }) => [name, verdict, dir === undefined]),
      stderr,
    ).toEqual([
      ['search', 'valid', true],
      ['find', 'invalid', false],
    ]);
    expect(exitCode).toBe(0);
    expect(read('r/index.ndjson')).toMatch(/"suite":"searching".*"verdict":"valid".*"entry":"search"/);
  });

  it('reports all mistakes at once, including names and values, and runs nothing', async () => {
    write(
      'wrong.yaml',
      [
        'name: wrong',
        'entries:',
        '  - name: a',
        '    workload: regster',
        '    nemesis: [kill, meteor]',
        '  - name: b',
        '    time: soon',
        '  - name: b',
        '    workload: [register, append]',
        '  - name: c',
        '    option: { q3: 1 }',
        '    budget: 5m',
        '',
      ].join('\n'),
    );
    const { exitCode, stderr, stdout } = await faultline(['test', '--suite', 'wrong.yaml', '--results', 'none']);
    expect([exitCode, stdout, existsSync(join(folder, 'none'))]).toEqual([254, '', false]);
    expect(stderr.split('\n').filter((line) => line.includes('wrong.yaml'))).toEqual([
      'faultline: 7 mistakes in wrong.yaml; nothing was run',
      '  wrong.yaml:4: entry "a": workload: unknown workload "regster". Did you mean register?',
      '  wrong.yaml:5: entry "a": nemesis: unknown nemesis "meteor".',
      '  wrong.yaml:7: entry "b": time: "soon" is not a duration',
      '  wrong.yaml:8: entry "b": name: there is another entry "b"',
      '  wrong.yaml:9: entry "b": workload: 2 workloads take turns, but there is only one run',
      expect.stringMatching(
        /^ {2}wrong\.yaml:11: entry "c": option: -o q3: paxos has no such option\. Did you mean q[12]\?$/,
      ),
      '  wrong.yaml:12: entry "c": budget: applies only to a search',
    ]);
  });

  it('applies command-line options to all entries, and divides the runs among shards', { tags: 'long' }, async () => {
    write(
      'matrix.yaml',
      'name: m\nentries:\n  - { name: a, matrix: { workload: [register, append], nodes: [3, 5] }, time: 60s }\n' +
        '  - { name: b, seeds: [7, 8] }\n',
    );
    const plans = async (...more: readonly string[]): Promise<readonly string[]> => {
      const { stdout } = await faultline([
        'plan',
        '--suite',
        'matrix.yaml',
        '--json',
        '--time',
        '2s',
        '--seed',
        '9',
        ...more,
      ]);
      return stdout
        .split('\n')
        .filter((line) => line !== '')
        .map((line) => JSON.parse(line) as { workload: string; nodes: number; timeMs: number; seed: number })
        .map(({ workload, nodes, timeMs, seed }) => `${workload} ${nodes} ${timeMs} ${seed}`);
    };
    const all = [
      'register 3 2000 9',
      'register 5 2000 9',
      'append 3 2000 9',
      'append 5 2000 9',
      'register 5 2000 7',
      'append 5 2000 8',
    ];
    expect(await plans()).toEqual(all);
    expect(await plans('--shard', '2/4')).toEqual([all[1], all[5]]);
    expect(await plans('--workload', 'append')).toEqual([
      'append 3 2000 9',
      'append 5 2000 9',
      'append 5 2000 7',
      'append 5 2000 8',
    ]);
  });

  it(
    'names the folder of a run whose node does not start, and starts with another run next time',
    { tags: 'long' },
    async () => {
      await faultline(['init', 'adapter', 'store']);
      write('store/server.mjs', 'throw new Error("no start");');
      write('broken.yaml', 'name: broken\nentries: [{ name: a, system: store, nemesis: none, seeds: 2 }]');
      const line = 'test --plugin store/adapter.mjs --suite broken.yaml --budget 1h --fail-fast --json';
      for (const left of ['a #2', 'a #1']) {
        const { stdout, stderr } = await faultline(line.split(' '), {
          GITHUB_ACTIONS: 'true',
          GITHUB_STEP_SUMMARY: '',
        });
        const { runs } = JSON.parse(stdout.split('\n').at(-1) ?? '') as Closing;
        expect(read(`${runs[0]?.dir}/runner.log`)).toContain('no start');
        expect(stderr).toMatch(new RegExp(`^::warning.*Left out.*${left}`, 'm'));
      }
    },
  );

  it('may be written in TypeScript', { tags: 'long' }, async () => {
    write(
      's.ts',
      "import { defineSuite } from 'faultline';\nenum Size { small = 3 }\nexport default defineSuite({ name: " +
        "'typed' as string, entries: [{ name: 'a', nodes: Size.small }] });",
    );
    const { exitCode, stdout } = await faultline(['plan', '--suite', 's.ts', '--json']);
    expect(exitCode).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ suite: 'typed', nodes: 3 });
  });
});
