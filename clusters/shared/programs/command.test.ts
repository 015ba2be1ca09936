import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runCommand } from './command.js';
import { signalProcess } from './process-table.js';

const cwd = mkdtempSync(join(tmpdir(), 'fl-command-'));
const options = { cwd, env: { PATH: process.env['PATH'] ?? '' }, timeoutMs: 20_000 };
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

describe.skipIf(process.platform !== 'linux')('a command', () => {
  it('completes on exit, even if a daemon it started holds its output open', async () => {
    const script =
      "setsid sh -c 'echo $$ > daemon; exec sleep 60' & until [ -s daemon ]; do sleep 0.01; done; echo started; exit 3";
    try {
      expect(await runCommand(['sh', '-c', script], options)).toEqual({ exitCode: 3, stdout: 'started', stderr: '' });
    } finally {
      signalProcess(Number(readFileSync(join(cwd, 'daemon'), 'utf8')), 'SIGKILL');
    }
  });

  it('returns all of a large output', async () => {
    const { stdout } = await runCommand(['sh', '-c', 'yes | head -c 5000000'], options);
    expect(stdout.length).toBe(4_999_999);
  });

  it('is killed on timeout', async () => {
    await expect(runCommand(['sleep', '60'], { ...options, timeoutMs: 50 })).rejects.toMatchObject({
      code: 'exec-timeout',
    });
  });
});
