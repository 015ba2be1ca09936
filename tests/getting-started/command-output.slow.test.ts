import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { fileText } from '../../commands/check/text.js';
import { COMMANDS } from '../../commands/cli/commands.js';
import { doctorText } from '../../commands/cli/doctor-text.js';
import { systems } from '../../runner/registry/built-ins.js';
import { lookUp } from '../../runner/shared/suggest.js';
import type { HostReport } from '../../src/control/host-report.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { BIN, lines, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const linesOf = (text: string): string[] => text.trimEnd().split('\n');
const words = (text: string): string => text.replaceAll('\\\n', '').replaceAll(',', ', ').replace(/\s+/g, ' ');
const runAt = (columns: number, argv: readonly string[]) => run(argv, '', { COLUMNS: String(columns) });

/** Each of 22 keys is written and then read; the first `stale` reads miss the write. */
function history(stale: number): string {
  const events = Array.from({ length: 22 }, (_, i) =>
    [
      { type: 'invoke', f: 'write', value: 7 },
      { type: 'ok', f: 'write', value: 7 },
      { type: 'invoke', f: 'read', value: null },
      { type: 'ok', f: 'read', value: i < stale ? null : 7 },
    ].map((event) => JSON.stringify({ process: 0, key: `k${i}`, ...event })),
  );
  return lines(...events.flat());
}

const invalid = file('invalid.ndjson', history(16));
const valid = file('valid.ndjson', history(0));
const unknown = file('unknown.ndjson', lines(...linesOf(history(0)).slice(0, 2)));
const CHECK = ['check', '--model', 'register'];

describe.each([60, 80])('at %i columns', (columns) => {
  it.each(
    [
      [],
      ...COMMANDS.map(({ name }) => [name, '--help']),
      ['image', 'build', '--help'],
      ['test', '-h'],
      ['bugs', '--verbose'],
      ['doctor', '--cluster', 'local,sim'],
      ['doctor', '--cluster', 'sim', '--verbose'],
      ['explore'],
      ['plan', '--cluster', 'sim', '--seed', '7', '--time', '5s'],
      ['list', 'one', 'two'],
      ['test', '--bug', 'nothing-like-it'],
      [...CHECK, invalid],
      [...CHECK, invalid, '--verbose'],
      [...CHECK, unknown],
    ].map((argv) => [argv]),
  )('%j wraps between words and loses none', async (argv) => {
    const textAt = async (width: number): Promise<string> => {
      const { out, err } = await runAt(width, argv);
      return (out + err.replace(/^\d+ killed run[^]*/m, '')).replace(/in\s+[\d,]+\s+ms/, '');
    };
    const text = await textAt(columns);
    expect(linesOf(text).filter((line) => line.length > columns && line.trim().includes(' '))).toEqual([]);
    expect(words(text)).toBe(words(await textAt(110)));
  });

  it('bugs takes one line for each bug', async () => {
    const all = JSON.parse((await run(['bugs', '--json'])).out) as { name: string }[];
    const rows = linesOf((await runAt(columns, ['bugs'])).out).filter((line) => line.startsWith('  '));
    expect(rows.map((row) => row.split(' ')[2]).sort()).toEqual(all.map(({ name }) => name).sort());
    expect(rows.filter((row) => row.length > columns)).toEqual([]);
  });
});

describe('an unknown name', () => {
  it('gets only the suggestion if there is one', async () => {
    expect((await run(['test', '--bug', 'local-red'])).err).toMatch(/Did you mean local-read\?\n$/);
    expect((await run(['bugs', 'local-red'])).err).toMatch(/Did you mean local-read\?\n$/);
  });

  it('otherwise gets the known names, on one line unless a width is known', async () => {
    const argv = ['test', '--bug', 'nothing-like-it'];
    expect((await run(argv)).err).toMatch(/^faultline: .*\n {2}Choose from: .*local-read.*\n$/);
    expect((await runAt(60, argv)).err).toMatch(/^faultline: .*\n( {2}\S.*\n){10,}$/);
  });
});

it('bugs NAME shows that bug in each system that has it', async () => {
  expect((await run(['bugs', 'no-backoff'])).out.match(/faultline test .*/g)).toEqual([
    'faultline test --system paxos --bug no-backoff',
    'faultline test --system synod --bug no-backoff',
  ]);
});

it('list fits a run into 80 columns and keeps its folder usable', async () => {
  const cwd = join(folder, 'project');
  mkdirSync(cwd);
  const test = 'test --cluster sim --time 1s --nemesis none --seed 2000000000 --bug own-value-after-prepare';
  await run([...test.split(' '), '--results', join(cwd, 'results')]);
  const { stdout } = await execa(process.execPath, [BIN, 'list'], { cwd, env: { COLUMNS: '80' } });
  expect(stdout).toMatch(/^VERDICT +BUGS +FOLDER\n(?=.{1,80}$)\w+ +own-value\S*… +\S+$/);
  expect(existsSync(join(cwd, stdout.split(' ').at(-1) ?? '', 'plan.json'))).toBe(true);
});

it('doctor starts with what is ready, and lists only what is missing', () => {
  const local: HostReport = {
    provider: 'local',
    facts: [{ what: 'platform', ok: true, detail: 'linux' }],
    capabilities: new Map([['slow-disk', { ok: false, why: 'no strace', remedy: 'apt-get install strace' }]]),
  };
  const facts = [{ what: 'node image', ok: false, detail: 'not built', remedy: 'faultline image build' }];
  const docker = { ...local, provider: 'docker', facts };
  const text = (...reports: HostReport[]) => doctorText(reports, lookUp('system', 'paxos', systems), 80, false);
  expect(text(local)).toMatch(/^Ready[^]*no strace\n +fix: apt-get install strace\n/);
  expect(text(local)).not.toContain('platform');
  expect(text(docker)).toMatch(/^Not ready[^]*not built\n +fix: faultline image build\n/);
  expect(text(local, docker)).toMatch(/^Ready .* local\. Not ready .* docker\.\n\ndocker/);
});

describe('check of a file', () => {
  const textOf = (result: CheckResult): string =>
    fileText(
      { name: 'h.edn', operations: 9, unknownOutcomes: 0, ms: 1, result },
      { columns: 80, color: false, verbose: false },
    );

  it('groups the findings and ends with the answer', async () => {
    const { out } = await run([...CHECK, invalid]);
    expect(words(out)).toMatch(/stale read: 16 keys .* ✗ INVALID .*null for k0.* 16 of 22 keys affected .*--explain/);
    expect(out).not.toContain('k15');
    expect((await run([...CHECK, invalid, '--verbose'])).out).toContain('key k15: ');
  });

  it('names the explanation only if it was written', async () => {
    const page = join(folder, 'why.html');
    expect((await run([...CHECK, valid, '--explain', page])).out).not.toContain(page);
    expect(linesOf((await run([...CHECK, invalid, '--explain', page])).out).at(-1)).toBe(`  why      ${page}`);
  });

  it('leads with the simplest of many long findings, within 30 lines', () => {
    const long = 'many \u001b words '.repeat(100);
    const anomalies = Array.from({ length: 50 }, (_, i) => ({
      kind: `kind-${i}`,
      key: `${i}${long}`,
      message: `Finding ${i} ${'many words '.repeat(100)}`,
      ops: Array.from({ length: 99 - i }, (_, op) => 1e6 + op),
    }));
    const text = textOf({ valid: false, summary: long, anomalies });
    expect(text).toContain('✗ INVALID  Finding 49 ');
    expect(text).not.toContain('\u001b');
    expect(linesOf(text).length).toBeLessThanOrEqual(30);
  });

  it.each(['time', 'memory'] as const)('names the %s limit as the cause, and the flag that raises it', (limit) => {
    const reason = { kind: `${limit}-limit`, message: 'key 1: too many orders' } as const;
    const extent = { unit: 'key', total: 3, undecided: 1 };
    expect(words(textOf({ valid: 'unknown', summary: '', anomalies: [], reason, extent }))).toContain(
      `ran out of ${limit}. 1 of 3 keys undecided · 9 operations cause key 1: too many orders next Run faultline ` +
        `check with a higher --${limit}-limit`,
    );
  });

  it('answers for the worst of several files', async () => {
    const { code, out } = await run([...CHECK, ...Array<string>(40).fill(valid), invalid, unknown]);
    expect([code, linesOf(out).at(-1)]).toEqual([1, `  file     ${invalid}`]);
    expect(out).toContain('1 of 42 files invalid');
    expect(linesOf(out).length).toBeLessThanOrEqual(30);
    const json = await run([...CHECK, valid, unknown, '--json']);
    expect([json.code, JSON.parse(json.out)]).toMatchObject([2, [{ valid: true }, { source: unknown }]]);
    expect((await run([...CHECK, valid, invalid, '--explain', join(folder, 'both.html')])).code).toBe(254);
  });
});
