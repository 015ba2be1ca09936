import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished, vi } from 'vitest';
import { RunFolder } from '../../runner/store/run-folder.js';
import { liveNodes } from '../../clusters/index.js';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import { BIN, run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
const cwd = realpathSync(folder);
const SHORT = ['--nodes', '3', '--time', '1s', '--nemesis', 'none', '--keep-running'];
const latest = () => RunFolder.open(realpathSync(join(cwd, 'results/latest')));

/** Starts the command in its own process group. */
function start(...argv: string[]) {
  const child = execa(process.execPath, [BIN, ...argv], { cwd, reject: false, all: true, detached: true });
  onTestFinished(() => void child.kill('SIGKILL'));
  let output = '';
  child.all.on('data', (chunk) => (output += String(chunk)));
  const printed = async (text: string): Promise<string> => {
    await vi.waitUntil(() => output.includes(text) || child.all.readableEnded, { timeout: 100_000 });
    expect(output).toContain(text);
    return output;
  };
  return { child, printed, signalGroup: (signal: NodeJS.Signals) => process.kill(-Number(child.pid), signal) };
}

it('enters the nodes that --keep-running keeps up', { timeout: 180_000 }, async ({ skip }) => {
  const support = namespaces.support();
  if (!support.ok) skip(support.why);
  const test = start('test', ...SHORT, '--links', 'packets');
  expect(await test.printed('enter --run')).toMatch(/report\.html[^]*n2 +client 10\.77\.1\.2:\d+/);
  const { id } = latest().run();
  expect((await run(['clean', '--dry-run', '--cluster', 'local', '--run', id])).out).toBe('Nothing was left behind.\n');

  // The PID in /proc is the shell's own only if both belong to the run's PID namespace.
  const script = 'hostname; pwd; cat /proc/$$/comm -; echo "[$FAULTLINE_NODE]" "$@"; exit 7';
  const shell = start('enter', 'n2', 'sh', '-c', script, 'sh', '--help', '-V', '--plugin', '$x y', '--', '--run').child;
  shell.stdin.end('input\n');
  expect(await shell).toMatchObject({ exitCode: 7, all: `n2\n${cwd}\nsh\ninput\n[] --help -V --plugin $x y -- --run` });
  expect(await start('enter', '--run', id, 'n1', 'no-such').child).toMatchObject({
    exitCode: 127,
    stderr: 'faultline: no-such: no such program on n1',
  });
  const inside = await start('enter', 'n1', process.execPath, BIN, 'clean', '--cluster', 'local', '--dry-run').child;
  expect(inside.stderr).toContain('runs inside a node');

  const traps = 'trap "echo caught" INT; trap "exit 9" TERM; echo ready; while :; do sleep 0.1; done';
  const patient = start('enter', 'n1', 'sh', '-c', traps);
  await patient.printed('ready');
  patient.signalGroup('SIGINT');
  await patient.printed('caught');
  patient.child.kill('SIGTERM');
  expect((await patient.child).exitCode).toBe(9);

  const stopped = start('enter', 'n3', 'sh', '-c', traps);
  await stopped.printed('ready');
  stopped.signalGroup('SIGSTOP');
  test.child.kill('SIGINT');
  const { exitCode } = await test.child;
  stopped.signalGroup('SIGCONT');
  expect(exitCode).toBe({ valid: 0, invalid: 1, unknown: 2 }[latest().results().verdict]);
  expect((await stopped.child).exitCode).toBe(137);
  await stopped.printed('the run has ended');
  expect(liveNodes().filter(({ runId }) => runId === id)).toEqual([]);
  expect((await run(['enter', '--run', latest().dir, 'n1'])).err).toContain('the run has ended');
});

it('ends a suite at the run that fails, and keeps its nodes', { tags: 'long', timeout: 180_000 }, async () => {
  const entries = [{ name: 'a', expect: 'invalid' }, { name: 'b' }];
  const suite = file('suite.json', JSON.stringify({ name: 's', entries }));
  const test = start('test', ...SHORT, '--links', 'relays', '--suite', suite, '--junit', 'junit.xml');
  const [, address] = /n1 +client (127\.0\.0\.1:\d+)/.exec(await test.printed('until you press Ctrl-C')) ?? [];
  expect(readFileSync(join(cwd, 'junit.xml'), 'utf8')).toContain('did not end as expected (--keep-running)');
  await expect(fetch(`http://${address}/status`)).resolves.toBeDefined();
  expect(existsSync(join(String(latest().run().privateDir), 'nodes/n1/data'))).toBe(true);
  expect((await start('enter', 'n1').child).stderr).toContain('it uses relays');
  test.child.kill('SIGTERM');
  expect((await test.child).exitCode).toBe(1);
  await expect(fetch(`http://${address}/status`)).rejects.toThrow();
});

it('keeps nothing in simulation, and says so', { timeout: 60_000 }, async () => {
  const { err } = await run(['test', ...SHORT, '--cluster', 'sim', '--seed', '1', '--results', join(cwd, 'sim')]);
  expect(err).toContain('--keep-running has no effect in simulation');
});
