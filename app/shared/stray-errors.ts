import { AsyncLocalStorage } from 'node:async_hooks';

/** Receives the unhandled errors of the code that runs in its scope, such as `error` events without a listener. */
export const strayErrors = new AsyncLocalStorage<{ onStrayError(error: unknown): void }>();

/** For `uncaughtException` listeners: passes the error to its scope, and returns whether there is one. */
export function handleStrayError(error: unknown): boolean {
  const scope = strayErrors.getStore();
  scope?.onStrayError(error);
  return scope !== undefined;
}
