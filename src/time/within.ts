import { stretched } from './timeout-factor.js';

/** The deadlines that must abort with a signal. They share one listener, which the last of them removes. */
const dependents = new WeakMap<AbortSignal, Set<AbortController>>();

/**
 * Returns a signal that aborts after `timeoutMs` times the timeout factor, or as soon as one of `signals` does.
 *
 * In Node 20, a signal of AbortSignal.timeout can be garbage collected and never fire, and AbortSignal.any leaves an
 * entry in each of its sources for good. Here the timer keeps its controller alive, and then removes every trace of it.
 */
export function within(timeoutMs: number, ...signals: readonly AbortSignal[]): AbortSignal {
  const aborted = signals.find((signal) => signal.aborted);
  if (aborted !== undefined) return AbortSignal.abort(aborted.reason);
  const limitMs = stretched(timeoutMs);
  const deadline = new AbortController();
  for (const signal of signals) follow(signal, deadline);
  const expire = (): void => {
    for (const signal of signals) unfollow(signal, deadline);
    if (!deadline.signal.aborted) deadline.abort(timeoutError(limitMs));
  };
  setTimeout(expire, Math.max(0, limitMs)).unref();
  return deadline.signal;
}

function follow(signal: AbortSignal, deadline: AbortController): void {
  const deadlines = dependents.get(signal) ?? new Set();
  dependents.set(signal, deadlines.add(deadline));
  if (deadlines.size === 1) signal.addEventListener('abort', abortDependents);
}

function unfollow(signal: AbortSignal, deadline: AbortController): void {
  const deadlines = dependents.get(signal);
  deadlines?.delete(deadline);
  if (deadlines?.size === 0) signal.removeEventListener('abort', abortDependents);
}

function abortDependents(this: AbortSignal): void {
  for (const deadline of dependents.get(this) ?? []) deadline.abort(this.reason);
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
