import { existsSync, mkdtempSync, readFileSync, rmSync, statfsSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { execa } from 'execa';
import { afterAll } from 'vitest';
import { main } from '../../commands/cli/main.js';
import type { CliContext } from '../../runner/shared/context.js';

/** Runs a command line in this process. */
export async function run(
  argv: readonly string[],
  stdin: string | Buffer = '',
  environment: Record<string, string> = {},
  more: Partial<CliContext> = {},
) {
  let [out, err] = ['', ''];
  const code = await main(argv, {
    out: (text) => void (out += text),
    err: (text) => void (err += text),
    environment: { FAULTLINE_LIVES: '1', ...environment },
    signal: new AbortController().signal,
    terminal: false,
    columns: Number(environment['COLUMNS'] ?? 100),
    stdin: Readable.from([Buffer.from(stdin)]),
    ...more,
  });
  return { code, out, err };
}

export const BIN = join(import.meta.dirname, '../../bin/faultline.js');

/** Runs the built command in a new process. */
export const faultline = (...argv: string[]) => execa(process.execPath, [BIN, ...argv], { reject: false });

/** A place for thousands of files, which a disk is slow to remove: memory, if it has room and can hold programs. */
export function bulkTmpdir(): string {
  const mounts = existsSync('/proc/mounts') ? readFileSync('/proc/mounts', 'utf8') : '';
  if (!mounts.includes(' /dev/shm tmpfs rw') || / \/dev\/shm .*noexec/.test(mounts)) return tmpdir();
  const { bavail, bsize } = statfsSync('/dev/shm');
  return bavail * bsize > 2e9 ? '/dev/shm' : tmpdir();
}

/** A folder that is removed after the tests, and a function that writes a file into it and returns its path. */
export function scratchFolder(parent = tmpdir()) {
  const folder = mkdtempSync(join(parent, 'faultline-test-'));
  // Removing installed packages can take minutes on a busy disk.
  afterAll(() => rmSync(folder, { recursive: true }), 600_000);
  const file = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  return { folder, file };
}

export function lines(...all: readonly string[]): string {
  return `${all.join('\n')}\n`;
}
