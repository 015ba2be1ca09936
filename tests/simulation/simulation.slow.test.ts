import { execa } from 'execa';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import { run } from '../support/command.js';

/** The command as a user runs it, in virtual time; `npm run test:live` builds it first. */
const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const results = mkdtempSync(join(tmpdir(), 'faultline-sim-'));
afterAll(() => rmSync(results, { recursive: true, force: true }));

function faultline(suite: string, ...argv: readonly string[]) {
  return execa(process.execPath, [BIN, 'test', '--cluster', 'sim', '--results', results, '--name', suite, ...argv], {
    reject: false,
    stripFinalNewline: false,
    timeout: 800_000,
    killSignal: 'SIGKILL',
    env: { FAULTLINE_DEBUG: '' },
  });
}

/** A refusal needs no process of its own. */
function refused(...argv: readonly string[]) {
  return run(['test', '--cluster', 'sim', '--results', results, '--name', 'usage', ...argv]);
}

function stored(suite: string, name: string): string {
  return readFileSync(join(results, suite, 'latest', name), 'utf8');
}

describe('faultline test --cluster sim', () => {
  it('finds the correct service valid, stores the run with its report, and gives the same history again', async () => {
    const argv = ['--nodes', '3', '--seed', '5', '--time', '5s', '--nemesis', 'partition,kill,pause', '--json'];
    const { exitCode, stdout, stderr } = await faultline('valid', ...argv);
    expect(stderr).toMatch(/VALID/);
    expect(exitCode, stderr).toBe(0);
    const {
      plan,
      results: { verdict },
    } = JSON.parse(stdout) as {
      readonly plan: { readonly world?: unknown; readonly command: string };
      readonly results: { readonly verdict: string };
    };
    expect(verdict).toBe('valid');
    expect(plan.world).toBeDefined();
    for (const name of ['run.json', 'plan.json', 'history.ndjson', 'results.json', 'report.html', 'latency.svg'])
      expect(stored('valid', name).length, name).toBeGreaterThan(0);
    expect(existsSync(join(results, 'valid', 'latest', 'messages.html')), 'there is nothing to explain').toBe(false);
    const history = stored('valid', 'history.ndjson');
    const [, , ...again] = plan.command.split(' ');
    await execa(process.execPath, [BIN, 'test', ...again, '--results', results, '--name', 'again'], {
      reject: false,
      timeout: 800_000,
    });
    expect(stored('again', 'history.ndjson')).toBe(history);
  });

  it('leaves zeros at the end of a log if asked to, which the correct service survives', async () => {
    const { exitCode, stderr } = await faultline(
      'zeros',
      '--seed',
      '1',
      '--time',
      '5s',
      '--nemesis',
      'power/zero-tail',
    );
    expect(exitCode, stderr).toBe(0);
    expect(stored('zeros', 'history.ndjson')).toMatch(/left \d+ zero bytes at the end of/);
  });

  it('transfers leadership to any node and to a named node', { tags: 'long' }, async () => {
    const { exitCode, stdout, stderr } = await faultline(
      'transfer',
      '--nodes',
      '3',
      '--seed',
      '5',
      '--time',
      '5s',
      '--nemesis',
      'transfer',
      '--json',
    );
    expect(exitCode, stderr).toBe(0);
    const {
      results: { faults, exercised },
    } = JSON.parse(stdout) as {
      readonly results: {
        readonly faults: readonly { readonly nemesis: string; readonly effect: { readonly observed: boolean } }[];
        readonly exercised: Readonly<Record<string, number>>;
      };
    };
    expect(faults.filter(({ effect }) => effect.observed).length).toBeGreaterThan(0.7 * faults.length);
    expect(faults.length).toBeGreaterThan(3);
    expect(exercised['transfers']).toBeGreaterThan(3);
  });

  it(
    'finds a switched-on bug, stores the run with the messages that explain it, and exits 1',
    { tags: 'long' },
    async () => {
      const { exitCode, stdout, stderr } = await faultline(
        'bug',
        '--bug',
        'local-read',
        '--runs',
        '50',
        '--seed',
        '1',
        '--jobs',
        '2',
        '--time',
        '4s',
        '--json',
      );
      expect(exitCode, stderr).toBe(1);
      expect(stderr).toMatch(/^seed 1: 50 simulated runs on 2 threads \(paxos, bugs: local-read\)$/m);
      expect(stderr).toMatch(/INVALID/);
      expect(stderr).not.toMatch(/deterministic/);
      const summary = JSON.parse(stdout.split('\n')[0] ?? '') as {
        readonly runs: number;
        readonly states: number;
        readonly failures: readonly { readonly verdict: string; readonly kind: string; readonly checker: string }[];
      };
      expect(summary.failures[0]).toMatchObject({ verdict: 'invalid', kind: 'safety', checker: 'linearizable' });
      expect(summary.runs).toBeLessThan(50);
      expect(summary.states).toBeGreaterThan(10);
      expect(stored('bug', 'messages.html')).toContain('<svg');
      expect(JSON.parse(stored('bug', 'results.json'))).toMatchObject({ verdict: 'invalid', kind: 'safety' });
      expect(JSON.parse(stored('bug', 'plan.json'))).toMatchObject({
        cluster: 'sim',
        bugs: ['local-read'],
        timeMs: 4000,
      });
    },
  );

  it('replays a failure byte for byte, and shrinks it', { tags: 'long' }, async () => {
    const again = (command: string, ...argv: readonly string[]) =>
      execa(process.execPath, [BIN, command, join(results, 'bug', 'latest'), '--results', results, ...argv], {
        reject: false,
        timeout: 800_000,
        killSignal: 'SIGKILL',
      });
    const shrunk = await again('shrink', '--time-limit', '30s', '--jobs', '2', '--json');
    expect(shrunk.exitCode, shrunk.stderr).toBe(1);
    const { before, after, dir } = JSON.parse(shrunk.stdout) as {
      readonly before: { readonly operations: number };
      readonly after: { readonly operations: number; readonly faults: number };
      readonly dir: string;
    };
    expect(before.operations).toBeGreaterThan(50);
    expect(after.operations).toBeLessThanOrEqual(12);
    expect(after.faults).toBeLessThanOrEqual(3);
    expect(existsSync(join(dir, 'messages.html'))).toBe(true);
    const replayed = await again('replay');
    expect(replayed.stderr).toMatch(/the same history, byte for byte: \d+ events/);
    expect(replayed.exitCode).toBe(1);
  });

  it('stores what it has found when it is interrupted', { tags: 'long' }, async () => {
    const search = faultline(
      'interrupted',
      '--bug',
      'local-read',
      '--runs',
      '100000',
      '--keep-going',
      '--seed',
      '1',
      '--jobs',
      '1',
      '--time',
      '2s',
    );
    let [messages, asked] = ['', false];
    search.stderr?.on('data', (text: Buffer) => {
      messages += text.toString();
      if (asked || !/[1-9]\d* failed/.test(messages)) return;
      asked = true;
      search.kill('SIGINT');
    });
    const { exitCode, stderr } = await search;
    expect(exitCode, stderr).toBe(130);
    expect(JSON.parse(stored('interrupted', 'results.json'))).toMatchObject({ verdict: 'invalid' });
    expect(stored('interrupted', 'report.html').length).toBeGreaterThan(0);
  });

  it('finds no failure in the correct service', { tags: 'long' }, async () => {
    const { exitCode, stdout, stderr } = await faultline(
      'search',
      '--runs',
      '6',
      '--seed',
      '40',
      '--time',
      '2s',
      '--json',
    );
    expect(exitCode, stderr).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ seed: 40, runs: 6, failures: [] });
    expect(stderr).toMatch(/6 runs in [\d.]+ s: /);
    expect(existsSync(join(results, 'search'))).toBe(false);
  });

  it('begins no run when the budget is spent', { tags: 'long' }, async () => {
    const { stdout, stderr } = await faultline(
      'budget',
      '--runs',
      '5000',
      '--seed',
      '40',
      '--time',
      '2s',
      '--budget',
      '1s',
      '--jobs',
      '2',
      '--json',
    );
    const { runs } = JSON.parse(stdout) as { readonly runs: number };
    // On a busy machine, the budget may be spent before the first run.
    expect(runs, stderr).toBeLessThan(500);
  });

  it('refuses search options if there is no search', async () => {
    const { code, err } = await refused('--jobs', '2', '--keep-going');
    expect([code, err]).toEqual([
      254,
      'faultline: --jobs, --keep-going: available only for multiple runs in simulation\n' +
        '  Add --cluster sim and --runs 2 or more, or remove the option.\n',
    ]);
  });

  it.each([
    ['an image', ['--image', 'debian'], /--image: the cluster sim does not run images/],
    ['a nemesis that nobody knows', ['--nemesis', 'earthquake'], /earthquake/],
    ['an option that the system does not have', ['-o', 'q9=1'], /q9/],
    ['a matter that nobody knows', ['--about', 'love'], /--about.*"love"/],
    [
      'a matter that the system does not have',
      ['--system', 'synod', '--about', 'members'],
      /--about members: synod does not support this theme\n.*duels/,
    ],
    [
      'a matter where runs are not drawn',
      ['--cluster', 'local', '--about', 'time'],
      /--about time works only in simulation/,
    ],
  ])('refuses %s before anything is run', async (_, argv, words) => {
    const { code, err } = await refused(...argv);
    expect(code, err).toBe(254);
    expect(err).toMatch(words);
    expect(err).not.toMatch(/\n\s+at .*:\d+:\d+/);
    expect(existsSync(join(results, 'usage'))).toBe(false);
  });
});
