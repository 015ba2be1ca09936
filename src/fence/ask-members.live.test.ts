import { spawn, spawnSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { freePort } from '../../clusters/host/sockets.js';
import { scratchFolder } from '../../tests/support/command.js';
import { isNamedByNodes } from './ask-members.js';

const isMissing = spawnSync('redis-server', ['--version']).status !== 0;
const { folder: cwd, file } = scratchFolder();

it.skipIf(isMissing)(
  `learns a master from Sentinel${isMissing ? ' (skipped: missing: redis-server)' : ''}`,
  async () => {
    const [port, master] = [await freePort(), await freePort()];
    const settings = file(
      'sentinel.conf',
      `bind 127.0.0.1\nport ${port}\nsentinel monitor main 127.0.0.1 ${master} 1\n`,
    );
    const sentinel = spawn('redis-server', [settings, '--sentinel'], { cwd, stdio: 'ignore' });
    onTestFinished(() => void sentinel.kill('SIGKILL'));
    const isNamed = (other: number) =>
      isNamedByNodes({ kind: 'tcp', host: '127.0.0.1', port: other }, [{ host: '127.0.0.1', port }]);
    await expect.poll(() => isNamed(master)).toBe(true);
    expect(await isNamed(master + 1)).toBe(false);
  },
);
