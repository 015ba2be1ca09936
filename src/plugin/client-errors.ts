import { FaultlineError, messageOf } from '../errors.js';
import type { OpError } from '../history/op.js';

/** An operation that certainly had no effect. */
export class Failed extends Error {
  readonly error: OpError;

  constructor(error: OpError) {
    super(error.message ?? error.code);
    this.name = 'Failed';
    this.error = error;
  }
}

/**
 * What an operation throws to say that it certainly had no effect: `throw failed('cas-mismatch')`. The code is short,
 * stable and in kebab-case.
 */
export function failed(code: string, message?: string): Error {
  return new Failed(message === undefined ? { code } : { code, message });
}

/**
 * Whether an error says that no connection came about, so that nothing can have been sent: an `isDefinite` for clients
 * whose operations send one request each, and do not repeat it. Looks into `cause` and `errors`, where fetch and Node's
 * sockets put it.
 */
export function neverConnected(error: unknown): boolean {
  if (typeof error !== 'object' || error === null) return false;
  const { code, syscall, cause, errors } = error as {
    readonly code?: unknown;
    readonly syscall?: unknown;
    readonly cause?: unknown;
    readonly errors?: unknown;
  };
  if (Array.isArray(errors) && errors.length > 0) return errors.every(neverConnected);
  return (
    code === 'ECONNREFUSED' || code === 'UND_ERR_CONNECT_TIMEOUT' || syscall === 'connect' || neverConnected(cause)
  );
}

/**
 * An error as histories have it: `ECONNREFUSED` becomes `econnrefused`. fetch says what happened in the `cause` of its
 * error.
 */
export function opErrorOf(error: unknown): OpError {
  const { cause } = (error ?? {}) as { readonly cause?: unknown };
  const message = messageOf(error);
  const code = codeOf(error) ?? codeOf(cause) ?? 'exception';
  return { code, message: cause instanceof Error && cause.message !== '' ? `${message}: ${cause.message}` : message };
}

function codeOf(error: unknown): string | undefined {
  if (error instanceof FaultlineError) return error.code;
  const code = (error as { readonly code?: unknown } | null | undefined)?.code;
  return typeof code === 'string' && /^[\w-]{1,60}$/.test(code) ? code.toLowerCase().replaceAll('_', '-') : undefined;
}

/**
 * The message of an error with the place in somebody's own code that it comes from, where its stack shows it:
 * `db.gett is not a function (kv.mjs:12)`.
 */
export function messageWithPlace(error: unknown): string {
  const lines = error instanceof Error ? (error.stack ?? '').split('\n') : [];
  const userFrame = lines.find(
    (line) => /^\s+at .*:\d+:\d+\)?$/.test(line) && !/node:|node_modules|\/dist\/bundle\//.test(line),
  );
  const place = /([^/\\]+:\d+):\d+\)?$/.exec(userFrame ?? '')?.[1];
  return `${messageOf(error)}${place === undefined ? '' : ` (${place})`}`;
}

/**
 * Whether an error is a slip of the pen: a name that is not there. Data of a server may cause it too, so that it counts
 * only where nothing has worked yet.
 */
export function isSlip(error: unknown): boolean {
  return (
    error instanceof ReferenceError ||
    (error instanceof TypeError && / is not (a function|a constructor)/.test(error.message))
  );
}
