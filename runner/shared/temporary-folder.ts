import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { spawn } from '../../src/fence/own-work.js';

/** A folder that is removed even if this process is killed, because that closes the input of a waiting shell. */
export function temporaryFolder(prefix: string): Disposable & { readonly path: string } {
  const path = mkdtempSync(join(tmpdir(), prefix));
  const guard = spawn('sh', ['-c', 'read -r _; rm -rf -- "$1"', 'faultline-guard', path], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  // Windows has no such shell.
  guard.on('error', () => undefined).unref();
  return {
    path,
    [Symbol.dispose]() {
      guard.kill('SIGKILL');
      rmSync(path, { recursive: true, force: true });
    },
  };
}
