import { startGuard } from '../../../shared/programs/start-guard.js';

/** Starts a process that removes a copy if the controller is killed. Returns a function that dismisses it. */
export function guardCopy(runId: string, log: (message: string) => void): () => void {
  const onFailure = (why: string): void => log(`the copy will keep running if faultline is killed: ${why}`);
  return startGuard('guard.js', [runId, '--copy'], onFailure);
}
