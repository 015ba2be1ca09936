/** Starts servers and faultline for the tests of systems that have a user's data. Both end with their test. */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa, type Options } from 'execa';
import { onTestFinished, vi } from 'vitest';
import { BIN } from '../../support/command.js';

export const HOST = '127.0.0.1';

export function eventually<T>(attempt: () => T | Promise<T>): Promise<T> {
  return vi.waitFor(attempt, { timeout: 120_000, interval: 50 });
}

export async function isInstalled(program: string): Promise<boolean> {
  return !(await execa('sh', ['-c', 'command -v "$0"', program], { reject: false })).failed;
}

/** A server may run as another user. */
export function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-in-use-'));
  chmodSync(folder, 0o777);
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

export function serve(command: string, options: Pick<Options, 'cwd' | 'uid' | 'killSignal'> = {}): void {
  const [program = '', ...args] = command.split(' ');
  const server = execa(program, args, {
    cwd: newFolder(),
    killSignal: 'SIGKILL',
    ...options,
    stdio: 'ignore',
    reject: false,
  });
  onTestFinished(async () => {
    server.kill();
    await server;
  });
}

/** Starts a command of faultline. */
export function launch(command: string, env: Readonly<Record<string, string>> = {}) {
  const running = execa(process.execPath, [BIN, ...command.split(' ')], {
    cwd: newFolder(),
    env,
    reject: false,
    all: true,
  });
  const ended = running.then(({ exitCode, all }) => ({ exitCode, text: all.replaceAll(/\s+/g, ' ') }));
  const interrupt = () => {
    running.kill('SIGINT');
    return ended;
  };
  onTestFinished(async () => void (await interrupt()));
  return { ended, interrupt };
}
