/**
 * Returns a signal that aborts after `timeoutMs`, or as soon as one of `signals` does.
 *
 * This avoids AbortSignal.timeout because in Node 20 a timeout signal passed to AbortSignal.any can be garbage
 * collected and never fire. Here the timer keeps its controller alive. AbortSignal.any is still used, because it leaves
 * no listeners on long-lived signals.
 */
export function within(timeoutMs: number, ...signals: readonly AbortSignal[]): AbortSignal {
  const deadline = new AbortController();
  const timer = setTimeout(() => deadline.abort(timeoutError(timeoutMs)), timeoutMs);
  timer.unref();
  return AbortSignal.any([...signals, deadline.signal]);
}

/** The reason of a signal from `within` whose time is up. */
export function timeoutError(timeoutMs: number): DOMException {
  return new DOMException(`The operation was aborted: not done within ${timeoutMs} ms`, 'TimeoutError');
}

let notNeeded: DOMException | undefined;

/** Aborts work that is no longer needed. Unlike `controller.abort()`, it takes no stack trace for the reason. */
export function callOff(controller: AbortController): void {
  controller.abort((notNeeded ??= new DOMException('This operation was aborted', 'AbortError')));
}

/** Waits for `work`, but rejects as soon as the signal aborts, even if the work ignores the signal. */
export async function heeding<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  work.catch(() => undefined);
  signal.throwIfAborted();
  let stop = (): void => undefined;
  const aborted = new Promise<never>((_, reject) => {
    stop = () => reject(signal.reason as Error);
    signal.addEventListener('abort', stop, { once: true });
  });
  try {
    return await Promise.race([work, aborted]);
  } finally {
    signal.removeEventListener('abort', stop);
  }
}
