import type Docker from 'dockerode';
import { heeding, waitUntil, type Clock } from '../../../src/internal.js';
import { statusOf, withDeadline } from '../deadline.js';

/** The retry interval and the timeout for an unresponsive engine. */
const ASK_AGAIN_MS = 1000;
const SILENT_MS = 30_000;
/** A firewall may drop an idle connection without closing it, so the container is also looked at now and then. */
const LOOK_MS = 5000;

/**
 * Waits for the exit status of a started container, which is undefined if the container is gone. A failed request says
 * nothing about the container and is retried. Throws if the engine stops responding, or the signal aborts.
 */
export async function exitStatusOf(
  container: Docker.Container,
  clock: Clock,
  signal: AbortSignal,
): Promise<number | undefined> {
  const over = new AbortController();
  const limit = AbortSignal.any([signal, over.signal]);
  try {
    return await heeding(
      signal,
      Promise.race([reportedExit(container, clock, limit), polledExit(container, clock, limit)]),
    );
  } finally {
    over.abort();
  }
}

async function reportedExit(
  container: Docker.Container,
  clock: Clock,
  signal: AbortSignal,
): Promise<number | undefined> {
  const answers = (): Promise<boolean> =>
    inspect(container).then(
      () => true,
      (error: unknown) => statusOf(error) === 404,
    );
  for (;;) {
    try {
      const waiting = container.wait({ condition: 'not-running', abortSignal: signal });
      return ((await waiting) as { readonly StatusCode: number }).StatusCode;
    } catch (error) {
      signal.throwIfAborted();
      if (statusOf(error) === 404) return undefined;
      await waitUntil('the engine', answers, { clock, signal, timeoutMs: SILENT_MS, intervalMs: ASK_AGAIN_MS });
    }
  }
}

async function polledExit(container: Docker.Container, clock: Clock, signal: AbortSignal): Promise<number> {
  for (;;) {
    await clock.sleep(LOOK_MS, signal);
    const info = await inspect(container).catch(() => undefined);
    if (info?.State.Status === 'exited') return info.State.ExitCode;
  }
}

const inspect = (container: Docker.Container) => withDeadline('inspecting the container', container.inspect());
