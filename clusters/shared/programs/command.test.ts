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
  it('is over when it has ended, though a daemon that it started holds its output', async () => {
    const script =
      "setsid sh -c 'echo $$ > daemon; exec sleep 60' & until [ -s daemon ]; do sleep 0.01; done; echo started; exit 3";
    try {
      expect(await runCommand(['sh', '-c', script], options)).toEqual({ exitCode: 3, stdout: 'started', stderr: '' });
    } finally {
      signalProcess(Number(readFileSync(join(cwd, 'daemon'), 'utf8')), 'SIGKILL');
    }
  });

  it('gives all that it has said, also much', async () => {
    const { stdout } = await runCommand(['sh', '-c', 'yes | head -c 5000000'], options);
    expect(stdout.length).toBe(4_999_999);
  });

  it('is ended when its time is up', async () => {
    await expect(runCommand(['sleep', '60'], { ...options, timeoutMs: 50 })).rejects.toMatchObject({
      code: 'exec-timeout',
    });
  });
});
