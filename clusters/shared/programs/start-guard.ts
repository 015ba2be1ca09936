import { join } from 'node:path';
import { spawn, withTimeoutFactor } from '../../../src/internal.js';
import { bundleFolder } from './bundle-files.js';

/**
 * Starts a process that runs a program of the bundle if the controller is killed, which closes its standard input.
 * Until then it is only a shell. Returns a function that dismisses it.
 */
export function startGuard(program: string, args: readonly string[], onFailure: (why: string) => void): () => void {
  const argv = [process.execPath, join(bundleFolder(), program), ...args];
  const guard = spawn('sh', ['-c', 'read -r _; exec "$@"', 'faultline-guard', ...argv], {
    env: withTimeoutFactor(process.env),
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  guard.on('error', ({ message }) => onFailure(message)).unref();
  return () => void guard.kill('SIGKILL');
}
