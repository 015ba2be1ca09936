import type Docker from 'dockerode';
import { FaultlineError, timeoutHint } from '../../src/internal.js';
import { orTimeout } from '../shared/async.js';

/** The timeout for engine requests, which usually take a tenth of a second. */
export const ENGINE_MS = 30_000;

/** Awaits an engine request, or throws FaultlineError `engine-timeout` naming `what`, so that no request hangs. */
export async function withDeadline<T>(what: string, work: Promise<T>, ms = ENGINE_MS): Promise<T> {
  return orTimeout(work, ms, (limitMs) => {
    const message = `${what}: the engine did not finish within ${limitMs / 1000} s`;
    return new FaultlineError('engine-timeout', message, { hint: timeoutHint() });
  });
}

/** The HTTP status of an engine error, or undefined for other errors. */
export function statusOf(error: unknown): number | undefined {
  const { statusCode } = error as { readonly statusCode?: unknown };
  return typeof statusCode === 'number' ? statusCode : undefined;
}

/**
 * The engine's message without the client's prefix. For `(HTTP code 404) no such container - No such container: x`,
 * this is the part after the dash.
 */
export function reasonOf(error: unknown): string {
  const { json, message } = error as { readonly json?: { readonly message?: unknown }; readonly message?: unknown };
  if (typeof json?.message === 'string') return json.message.trim();
  return typeof message === 'string' ? message.trim() : String(error);
}

/** Ignores errors that mean the resource is gone or being removed (404, 409 "removal in progress"). */
export async function ignoringGone(work: Promise<unknown>): Promise<void> {
  try {
    await work;
  } catch (error) {
    const status = statusOf(error);
    if (status !== 404 && !(status === 409 && /in progress/.test(reasonOf(error))) && status !== 304) throw error;
  }
}

/**
 * Kills and removes a container, with the anonymous volumes that the engine made for its image's VOLUME lines. The
 * engine never removes a named volume this way.
 */
export async function removeContainer(container: Docker.Container, what = 'the container'): Promise<void> {
  await ignoringGone(withDeadline(`removing ${what}`, container.remove({ force: true, v: true })));
}
