import { spawn } from 'node:child_process';
import { LABEL } from '../labels.js';
import { composeEnvironment } from './resolve.js';

/** Compose may still be creating or starting containers, so this looks again until it has found none three times. */
const SCRIPT = `
read -r _
quiet=0 rounds=0
while [ $((quiet += 1)) -le 3 ] && [ $((rounds += 1)) -le 60 ]; do
  ids=$(docker ps --quiet --filter "label=$1" --filter "name=$2")
  [ -z "$ids" ] || { quiet=0; docker rm --force --volumes $ids; }
  sleep 1
done`;

/**
 * Starts a process that removes a copy's running containers if the controller is killed, which closes its standard
 * input. Returns a function that dismisses it.
 */
export function guardCopy(runId: string, log: (message: string) => void): () => void {
  const guard = spawn('sh', ['-c', SCRIPT, 'faultline-guard', `${LABEL.run}=${runId}`, `faultline-${runId}-`], {
    env: composeEnvironment(process.env),
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  guard.on('error', ({ message }) => log(`the copy will keep running if faultline is killed: ${message}`)).unref();
  return () => void guard.kill('SIGKILL');
}
