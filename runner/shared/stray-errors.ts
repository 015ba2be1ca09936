import { AsyncLocalStorage } from 'node:async_hooks';
import { isBlock } from './stalls/protocol.js';
import { reportBlock } from './stalls/thread-watch.js';

/** Receives the unhandled errors of the code that runs in its scope, such as `error` events without a listener. */
export const strayErrors = new AsyncLocalStorage<{ readonly onStrayError: ((error: unknown) => void) | undefined }>();

/** For `uncaughtException` listeners: passes the error to its scope, and returns whether that took it. */
export function handleStrayError(error: unknown): boolean {
  if (isBlock(error)) {
    reportBlock(error.blockedBy);
    return true;
  }
  const scope = strayErrors.getStore();
  scope?.onStrayError?.(error);
  return scope?.onStrayError !== undefined;
}
