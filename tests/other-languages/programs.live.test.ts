// One table of what a client must do in each language. Its clients are in tests/fixtures/programs/ and
// examples/programs/.
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { EXIT } from '../../src/internal.js';
import { Failed } from '../../src/plugin/client-errors.js';
import type { Exports } from '../../targets/client-file/members.js';
import { LANGUAGES } from '../../targets/client-file/program/languages.js';
import { launchOf } from '../../targets/client-file/program/launch.js';
import { Program } from '../../targets/client-file/program/program.js';
import { standInsFor } from '../../targets/client-file/program/stand-ins.js';
import { BIN, scratchFolder } from '../support/command.js';
import { processesIn, startStore } from '../fixtures/programs/setting.js';
import { longIf } from '../support/long-runs.js';

const TOOLS = {
  go: ['go', 'gofmt'],
  java: ['mvn'],
  python: ['python3', 'black', 'flake8', 'mypy'],
  rust: ['cargo', 'cargo-clippy', 'rustfmt'],
};
const CHECKS = {
  go: ['test -z "$(gofmt -l .)"', 'go vet'],
  java: ['mvn -q -B -Dmaven.compiler.failOnWarning compile com.spotify.fmt:fmt-maven-plugin:2.29:check'],
  python: ['black -q --check -l 120 .', 'flake8 --isolated --max-line-length=120', 'mypy --strict --cache-dir=.mypy .'],
  rust: ['cargo fmt --check', 'cargo clippy -q -- -D warnings'],
};
const NODE = {
  name: 'n1',
  service: 'db',
  host: '127.0.0.1',
  port: 7001,
  env: { USER: 'ünï' },
  argv: [],
  seeds: [{ host: '127.0.0.2', port: 7002 }],
  options: { reads: 'local' },
};
const NEVER = new AbortController().signal;
const { folder } = scratchFolder();

// Maven starts a dozen times, and never runs long enough to repay Java's optimizing compiler.
process.env['MAVEN_OPTS'] = `${process.env['MAVEN_OPTS'] ?? ''} -XX:TieredStopAtLevel=1`;

describe.each(Object.keys(TOOLS) as (keyof typeof TOOLS)[])('a client in %s', { timeout: 600_000 }, (language) => {
  const missing = TOOLS[language].find((tool) => spawnSync('sh', ['-c', `command -v ${tool}`]).status !== 0);
  const obstacle = missing && `missing: ${missing}`;
  const cwd = join(folder, `a ${language} project`);
  const project = join(cwd, 'faultline-client');
  const file = LANGUAGES[language]!.client;
  const faultline = (...words: string[]) => execa(process.execPath, [BIN, ...words], { cwd, reject: false, all: true });
  const client = ['--client', `faultline-client/${file}`];

  async function passChecks(): Promise<void> {
    for (const check of CHECKS[language]) {
      const { exitCode, all } = await execa('sh', ['-c', check], { cwd: project, reject: false, all: true });
      expect(exitCode, `${check}: ${all}`).toBe(0);
    }
  }

  describe.skipIf(obstacle)(titled('as init writes it', obstacle), () => {
    beforeAll(async () => {
      mkdirSync(cwd);
      const { all } = await faultline('init', 'compose', '--language', language);
      expect(all).toContain(` test --at HOST:PORT ${client.join(' ')}`);
    });

    it("passes its language's formatter, linter and type checker", passChecks);

    it('is refused if the file is not the one that would run', longIf(language === 'java'), async () => {
      const other = join(project, `other${extname(file)}`);
      writeFileSync(other, 'this is no program');
      const { exitCode, all } = await faultline('plan', '--client', other);
      rmSync(other);
      expect(all).toMatch(/the program ended with exit code|main file of no binary/);
      expect(exitCode, all).toBe(EXIT.usage);
    });

    async function expectVerdict(env: Record<string, string>, verdict: number): Promise<void> {
      using store = await startStore(env);
      const { exitCode, all } = await faultline('test', '--at', store.address, ...client, '--time', '3s');
      expect(exitCode, all).toBe(verdict);
      expect(await processesIn(cwd)).toEqual([]);
    }

    it('passes a correct store, and leaves nothing running', () => expectVerdict({}, EXIT.valid));
    it('finds a store that loses writes, and leaves nothing running', longIf(language !== 'python'), () =>
      expectVerdict({ STALE: '1' }, EXIT.invalid),
    );
  });

  describe.skipIf(obstacle)(titled('with its helper', obstacle), () => {
    const logged: string[] = [];
    let program: Program;
    let held: AsyncDisposable;
    let exports: Exports;
    const functionOf = (f: string, group = exports) => group[f] as (...args: unknown[]) => Promise<unknown>;
    const connect = (node = NODE) => functionOf('connect')(node, NEVER) as Promise<{ close(): Promise<void> }>;
    const call = async (f: string, ...args: unknown[]) => functionOf(f)(await connect(), ...args, NEVER);
    const errorOf = (f: string) => call(f).catch((error: unknown) => error);

    beforeAll(async () => {
      copyFileSync(join(import.meta.dirname, '../fixtures/programs', file), join(project, file));
      program = new Program(launchOf(join(project, file))!);
      exports = standInsFor(program, await program.describe());
      held = program.hold({ isOnTrial: false, log: (line) => logged.push(line) });
    }, 600_000);
    afterAll(() => held[Symbol.asyncDispose]());

    it('is checked like the template', longIf(language === 'java'), passChecks);

    it('exports settings, groups and the number of parameters', async () => {
      expect(exports['detectionMs']).toBe(2000);
      expect(['connect', 'add', 'closed'].map((f) => functionOf(f).length)).toEqual([1, 3, 0]);
      expect(await functionOf('list', exports['members'] as Exports)(NODE, NEVER)).toEqual([
        'n1',
        'ünï',
        '127.0.0.2',
        'local',
      ]);
    });

    it('keeps connections apart, and closes them', async () => {
      const first = await connect();
      const second = await connect({ ...NODE, port: 7003 });
      expect([await functionOf('portOf')(first, NEVER), await functionOf('portOf')(second, NEVER)]).toEqual([
        7001, 7003,
      ]);
      const before = await functionOf('closed')(NEVER);
      await first.close();
      expect(await functionOf('closed')(NEVER)).toBe(Number(before) + 1);
    });

    it.each([[0], [false], [''], ['a "b"\n\u2028é😀'], [[['append', 'k', 5]]], [{ from: 1, to: [] }]])(
      'passes %j both ways',
      async (value) => expect(await call('echo', value)).toEqual(value),
    );

    it('keeps an integer above 2⁵³ exact', async () => {
      expect(await call('add', 2n ** 62n, 1)).toBe(2n ** 62n + 1n);
    });

    it('reports a definite failure only if asked to', async () => {
      const [refused, lost, slipped] = await Promise.all(['refuse', 'lose', 'slip'].map(errorOf));
      expect(refused).toMatchObject({ name: 'Failed', error: { code: 'not-leader' } });
      expect(String(lost)).toContain('the line is dead');
      expect(String(slipped)).toContain('missing');
      expect([lost, slipped].some((error) => error instanceof Failed)).toBe(false);
    });

    it('reports partial results with either outcome', async () => {
      const partial = [4, null, { p0: [[3, 7]] }];
      const breakOff = (isDefinite: boolean) => call('breakOff', isDefinite, partial).catch((error: unknown) => error);
      const [refused, lost] = [await breakOff(true), await breakOff(false)];
      expect(refused).toMatchObject({ name: 'Failed', error: { code: 'fenced' }, partial });
      expect(lost).toMatchObject({ name: 'Error', message: expect.stringContaining('no commit') as string, partial });
      expect(await errorOf('lose')).not.toHaveProperty('partial');
    });

    it('survives stray output', async () => {
      expect(await call('chatter')).toBe(1);
      expect(await call('chatter')).toBe(1);
      expect(await program.running()).toMatchObject({ hasEnded: false });
    });

    it('serves ten connections in the same process while their earlier calls hang', async () => {
      const process = await program.running();
      const timeout = new AbortController();
      const stuck = await Promise.all(Array.from({ length: 10 }, () => connect()));
      for (const db of stuck) functionOf('hang')(db, timeout.signal).catch(() => undefined);
      timeout.abort();
      await Promise.all(stuck.map((db) => db.close()));
      expect(await Promise.all(stuck.map((_, n) => call('add', n, 1)))).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
      expect(await program.running()).toBe(process);
    });

    it('leaves the outcome unknown if it crashes, and is started again', async () => {
      await expect(call('crash')).rejects.toMatchObject({ code: 'client-died' });
      expect(logged.join('\n')).toContain('and no end of line');
      expect(await call('add', 1, 2)).toBe(3);
    });

    it('stops although a call hangs', async () => {
      const hanging = call('hang').catch((error: Error) => error.message);
      await call('add', 1, 2);
      await (await program.running()).stop();
      expect(await hanging).toBe('the program was stopped');
      await expect.poll(() => processesIn(cwd)).toEqual([]);
    });
  });
});
