/**
 * A signal that is aborted as soon as one of these is, or when so many milliseconds have passed. Not AbortSignal.any
 * with AbortSignal.timeout: nothing holds on to a timeout signal that was given to `any` (Node 20), so that the garbage
 * collector takes it away, and the deadline with it. Here the timer holds on to what it is to abort; the signals are
 * given to `any`, which leaves no listeners behind at those that live for long.
 */
export function within(timeoutMs: number, ...signals: readonly AbortSignal[]): AbortSignal {
  const deadline = new AbortController();
  const timer = setTimeout(
    () =>
      deadline.abort(new DOMException(`The operation was aborted: not done within ${timeoutMs} ms`, 'TimeoutError')),
    timeoutMs,
  );
  timer.unref();
  return AbortSignal.any([...signals, deadline.signal]);
}

/** The work, or a failure as soon as the signal says so: work that does not heed its signal holds nothing up. */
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
