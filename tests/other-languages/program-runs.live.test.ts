// @module-tag waiting
// Whole runs with programs that misbehave, or that have hooks. tests/other-languages/programs.live.test.ts compares the
// languages.
import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { EXIT } from '../../src/internal.js';
import { BIN, scratchFolder } from '../support/command.js';
import { processesIn, startStore, STORE } from '../fixtures/programs/setting.js';

const obstacle = spawnSync('python3', ['--version']).status === 0 ? undefined : 'missing: python3';
const { folder } = scratchFolder();
let projects = 0;

const PREAMBLE = `
import os, signal, subprocess, time
import client, faultline
from client import connect, read, write
from troubles import after, once, reads, serve, serve_with_hooks
`;

/** A program that changes the template in Python. */
function projectWith(code: string) {
  const cwd = join(folder, `project-${projects++}-`);
  cpSync(join(import.meta.dirname, '../../examples/programs/python'), cwd, { recursive: true });
  cpSync(join(import.meta.dirname, '../fixtures/python-clients/troubles.py'), join(cwd, 'troubles.py'));
  writeFileSync(join(cwd, 'main.py'), `${PREAMBLE}\n${code}\n`);
  const start = (...words: string[]) => execa(process.execPath, [BIN, ...words], { cwd, reject: false, all: true });
  async function faultline(...words: string[]) {
    const { exitCode, all } = await start(...words);
    expect(await processesIn(cwd)).toEqual([]);
    return { exitCode, output: all.replaceAll(/\s+/g, ' ') };
  }
  const stored = (name: string): string => readFileSync(join(cwd, 'results/latest', name), 'utf8');
  return { cwd, start, faultline, stored };
}

async function testWith(code: string, time = '3s', ...flags: string[]) {
  using store = await startStore();
  const project = projectWith(code.replaceAll('PORT', String(store.port)));
  const target = ['--at', store.address, '--client', 'main.py'];
  const outcome = await project.faultline('test', ...target, '--time', time, ...flags);
  return { ...project, ...outcome };
}

describe.skipIf(obstacle).concurrent(titled('a program', obstacle), () => {
  it.each([
    ['has a syntax error', 'def (', /ended with exit code 1 .*SyntaxError/],
    ['never serves', '', /ended with exit code 0/],
    ['misspells an export', 'serve(conect=connect, connect=None)', /unknown export "conect"|connect is null/],
    ['has a bad setting', 'serve(detection_ms=5)', /detectionMs cannot be 5/],
    ['forgets a parameter', 'serve(write=lambda db, key: None)', /write has too few parameters/],
    [
      'ignores the address',
      'serve(connect=lambda node: client.HTTPConnection("127.0.0.1", PORT))',
      /read ignores the address of the node/,
    ],
    [
      'hides errors',
      'def quiet(db, key):\n  try: return client.read(db, key)\n  except OSError: return None\nserve(read=quiet)',
      /read hides errors/,
    ],
    [
      'hides the errors of a connection that cannot be closed',
      `import contextlib
def quiet(db, key, value):
  with contextlib.suppress(Exception): client.write(db, key, value)
serve(write=quiet, close=lambda db: None)`,
      /write hides errors/,
    ],
    [
      'forgets connect',
      'faultline.serve(read=lambda db, key: read(db, key), write=write)',
      /no attribute 'request' \(main\.py:\d+\).* exports no connect/,
    ],
    ['keeps crashing', 'serve(read=after(30, lambda: os._exit(7)))', /broke down 3 times\. .* exit code 7/],
    [
      'answers a call that was never made',
      `out = os.dup(1)\nserve(read=after(30, lambda: os.write(out, b'\\n{"answer":999999,"value":1}\\n')))`,
      /which answers no open call/,
    ],
    [
      'misspells a field of an answer',
      `out = os.dup(1)\nserve(read=after(30, lambda: os.write(out, b'\\n{"answer":1,"eror":"x"}\\n')))`,
      /which is malformed/,
    ],
  ])('gets a clear error if it %s', async (_, code, message) => {
    const { exitCode, output } = await testWith(code, '30s');
    expect(output).toMatch(message);
    expect(exitCode, output).toBe(EXIT.usage);
  });

  it('is started again after a crash, and its children do not outlive it', async () => {
    const crash = 'lambda: subprocess.Popen(["sleep", "600"]) and os._exit(7)';
    const { exitCode, output, stored } = await testWith(`serve(read=after(30, once(${crash})))`, '5s');
    expect(exitCode, output).toBe(EXIT.valid);
    expect(output).toContain('main.py ended with exit code 7, and is started again');
    expect(stored('runner.log')).toContain('the program ended with exit code 7');
  });

  it('is replaced if it stops answering', async () => {
    const freeze = 'lambda: os.kill(os.getpid(), signal.SIGSTOP)';
    const { exitCode, output } = await testWith(`serve(read=after(30, once(${freeze})))`, '15s');
    expect(output).toMatch(/main\.py did not answer within \d+ s, and is started again/);
    expect(exitCode, output).toBe(EXIT.valid);
  });

  it('keeps its process if a call hangs, or if it floods its output', async () => {
    const noise = 'b"noise\\n" * 200_000 + b"x" * 9_000_000';
    const flood = `lambda: [os.write(fd, ${noise}) for fd in (out, 2)] and time.sleep(600)`;
    const { exitCode, output, stored } = await testWith(`out = os.dup(1)\nserve(read=after(30, ${flood}))`, '8s');
    expect(exitCode, output).toBe(EXIT.valid);
    expect(output).not.toContain('started again');
    expect(stored('runner.log')).toContain('its further output is not logged');
    expect(stored('runner.log').length).toBeLessThan(500_000);
  });

  async function expectBlame(trouble: string): Promise<void> {
    const code = `serve(read=lambda db, key: ${trouble} if next(reads) > 60 else read(db, key))`;
    const { exitCode, output } = await testWith(code, '4s', '--liveness-bound', '3s');
    expect(output).toContain('The client got stuck');
    expect(output).toMatch(/main\.py no longer completes read at \S+, but a fresh copy of it does/);
    expect(exitCode, output).toBe(EXIT.unknown);
  }

  it('is blamed instead of the server if each call fails from some point on', () =>
    expectBlame('int("no connection is free")'));
  it('is blamed instead of the server if each call hangs from some point on', { tags: 'long' }, () =>
    expectBlame('time.sleep(600)'),
  );

  it('is not blamed if a new process gets no answer either', async () => {
    const silence = 'lambda db, key: time.sleep(600) if os.path.exists("done") else troubled(db, key)';
    const code = `troubled = after(60, once(lambda: None))\nserve(read=${silence})`;
    const { exitCode, output } = await testWith(code, '4s', '--liveness-bound', '3s');
    expect(output).toContain('Stuck:');
    expect(exitCode, output).toBe(EXIT.invalid);
  });

  it('may be a script that starts the real program', { tags: 'long' }, async () => {
    using store = await startStore();
    const { cwd, faultline } = projectWith('serve()');
    writeFileSync(join(cwd, 'start'), '#!/bin/sh\necho building\nexec python3 main.py\n', { mode: 0o755 });
    const { exitCode, output } = await faultline('test', '--at', store.address, '--client', 'start', '--time', '3s');
    expect(exitCode, output).toBe(EXIT.valid);
  });

  it('ends when faultline is killed', async () => {
    using store = await startStore();
    const { cwd, start } = projectWith('serve(read=after(30, once(lambda: time.sleep(600))))');
    const running = start('test', '--at', store.address, '--client', 'main.py', '--time', '60s');
    await expect.poll(() => readFileSync(join(cwd, 'done'), 'utf8')).toBe('');
    running.kill('SIGKILL');
    await running;
    await expect.poll(() => processesIn(cwd)).toEqual([]);
  });

  it('ends when faultline is interrupted before it has answered', async () => {
    const { cwd, start } = projectWith('once(lambda: time.sleep(600))()');
    const running = start('test', '--client', 'main.py');
    await expect.poll(() => readFileSync(join(cwd, 'done'), 'utf8')).toBe('');
    running.kill('SIGINT');
    await running;
    await expect.poll(() => processesIn(cwd)).toEqual([]);
  });

  it('is stored with the modules that it imports, for a bundle', async () => {
    const { stored } = await testWith('serve()');
    expect(stored('run.json')).toContain('"faultline.py"');
  });

  async function runWithHooks() {
    const { faultline, stored } = projectWith(`serve_with_hooks(*${JSON.stringify([process.execPath, STORE])})`);
    const run = await faultline('test', '--client', 'main.py', '--nemesis', 'pause,admin', '--time', '10s');
    expect(run.exitCode, run.output).toBe(EXIT.valid);
    expect(stored('runner.log')).toContain('main.py: the tables are there');
    expect(stored('history.ndjson')).toContain('tidied n1');
    return faultline;
  }

  it('can start its own nodes and supply hooks', { timeout: 300_000 }, async () => void (await runWithHooks()));

  it('can do so in doctor and in a replay too', { tags: 'long', timeout: 300_000 }, async () => {
    const faultline = await runWithHooks();
    const doctor = await faultline('doctor', '--client', 'main.py');
    expect(doctor.exitCode, doctor.output).toBe(EXIT.valid);
    const again = await faultline('replay', 'results/latest');
    expect(again.exitCode, again.output).toBe(EXIT.valid);
  });
});
