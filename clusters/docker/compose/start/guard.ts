import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { bundleFolder } from '../../../shared/programs/bundle-files.js';

/**
 * Starts a process that removes a copy if the controller is killed, which closes its standard input. Until then it is
 * only a shell. Returns a function that dismisses it.
 */
export function guardCopy(runId: string, log: (message: string) => void): () => void {
  const program = [process.execPath, join(bundleFolder(), 'guard.js'), runId, '--copy'];
  const guard = spawn('sh', ['-c', 'read -r _; exec "$@"', 'faultline-guard', ...program], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  guard.on('error', ({ message }) => log(`the copy will keep running if faultline is killed: ${message}`)).unref();
  return () => void guard.kill('SIGKILL');
}
