import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { BIN, scratchFolder } from '../support/command.js';
import { longerRuns } from '../support/long-runs.js';

const { folder, file } = scratchFolder();
const works = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;
const PRIVATE = process.getuid?.() === 0 ? '-m' : '-rm';
const noMounts = works('unshare', PRIVATE, 'mount', '-t', 'tmpfs', 'tmpfs', folder)
  ? undefined
  : 'cannot mount a tmpfs';
const noTerminal = works('python3', '-c', 'import pty') ? undefined : 'needs Python for a terminal';
const titled = (title: string, obstacle?: string): string => (obstacle ? `${title} (skipped: ${obstacle})` : title);

const DISK = join(folder, 'disk');
mkdirSync(DISK);
const SIMULATION = 'test --cluster sim --time 20s --seed 1 --results "$0/r"';
const REAL = 'test --nodes 3 --nemesis none --time 600s --results "$0/r"';

/** Runs a command with a small disk at `$0`, and expects that this disk is named once. */
async function expectNamed(options: string, command: string): Promise<void> {
  const script = `mount -t tmpfs -o ${options} tmpfs "$0" && "$1" "$2" ${command}`;
  const args = [PRIVATE, 'sh', '-c', script, DISK, process.execPath, BIN];
  const { stderr, exitCode } = await execa('unshare', args, { reject: false, cwd: folder });
  expect(stderr.match(/The disk is (full|read-only)/g), stderr).toHaveLength(1);
  expect(stderr).not.toMatch(/bug in|interrupted|INVALID/);
  expect([254, 255]).toContain(exitCode);
}

describe.skipIf(noMounts)(titled('a disk that cannot be written', noMounts), () => {
  const event = (type: string): string => `${JSON.stringify({ process: 0, type, f: 'write', value: 1 })}\n`;
  file('history.ndjson', (event('invoke') + event('ok')).repeat(100));

  it.each([
    ['size=100k', SIMULATION],
    ['nr_inodes=12', SIMULATION],
    ['ro', SIMULATION],
    ['size=160k', REAL],
    ['size=4k', 'convert history.ndjson > "$0/out"'],
  ])('is named once: %s, %s', expectNamed, 120_000);
});

longerRuns(noMounts, () => {
  const sizes = [4, 12, 20, 40, 70, 140, 216, 280].map((size) => `size=${size}k`);
  const inodes = [1, 3, 5, 7, 9, 11, 14, 17, 20].map((count) => `nr_inodes=${count}`);
  for (const command of [SIMULATION, REAL])
    it.each([...sizes, ...inodes])(`${command} names a disk with %s`, (options) => expectNamed(options, command));
});

/** Starts a command on a terminal, closes that after the first operation, and prints the exit code. */
const WINDOW = `
import contextlib, os, pty, select, signal, sys
history, argv = sys.argv[1], sys.argv[2:]
pid, terminal = pty.fork()
if pid == 0: os.execvp(argv[0], argv)
while not (os.path.exists(history) and '"type":"ok"' in open(history).read()):
    assert os.waitpid(pid, os.WNOHANG)[0] == 0, 'it ended too early'
    with contextlib.suppress(OSError):
        if select.select([terminal], [], [], 0.02)[0]: os.read(terminal, 65536)
os.close(terminal)
while True:
    ended, status = os.waitpid(pid, os.WNOHANG)
    if ended: break
    if not os.path.exists(os.path.dirname(history) + '/results.json'): os.kill(pid, signal.SIGHUP)
    select.select([], [], [], 0.05)
print(os.WEXITSTATUS(status) if os.WIFEXITED(status) else -os.WTERMSIG(status))`;

describe.skipIf(noTerminal)(titled('a closed terminal', noTerminal), () => {
  it.each([
    ['interrupts a run', [], '600s', true],
    ['does not disturb a run under nohup', ['nohup'], '1s', false],
  ])(
    '%s, which keeps its verdict',
    async (_name, wrapper, time, interrupted) => {
      const latest = join(folder, time, 'latest');
      const test = ['test', '--nodes', '3', '--nemesis', 'none', '--time', time, '--results', time];
      const args = ['-c', WINDOW, join(latest, 'history.ndjson'), ...wrapper, process.execPath, BIN, ...test];
      // As a shell would set it.
      const { stdout } = await execa('python3', args, { cwd: folder, env: { _: wrapper[0] ?? 'node' } });
      expect(stdout).toMatch(interrupted ? /^130$/ : /^[02]$/);
      expect(JSON.parse(readFileSync(join(latest, 'results.json'), 'utf8'))).toMatchObject({ interrupted });
      expect(existsSync(join(latest, 'report.html'))).toBe(true);
    },
    120_000,
  );
});
