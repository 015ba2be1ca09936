import { FaultlineError } from '../../../src/index.js';
import { orTimeout } from '../../shared/async.js';

/** What is done on a host, or FaultlineError `ssh-timeout` that names it. */
export async function inTime<T>(what: string, work: Promise<T>, ms: number): Promise<T> {
  const hint = 'Is the host, or the way to it, overloaded?';
  return orTimeout(
    work,
    ms,
    () => new FaultlineError('ssh-timeout', `${what}: not done within ${ms / 1000} s`, { hint }),
  );
}
