import { FaultlineError, messageOf } from '../errors.js';
import { asRefusal } from '../history/answered.js';
import type { OpError } from '../history/op.js';
import type { OperationForm } from './operation.js';

/** The error of an operation that definitely had no effect. */
export class Failed extends Error {
  readonly error: OpError;

  constructor(error: OpError) {
    super(error.message ?? error.code);
    this.name = 'Failed';
    this.error = error;
  }
}

/**
 * Creates the error that an operation throws when it definitely had no effect: `throw failed('cas-mismatch')`. Use a
 * short, stable, kebab-case code. If an argument is not a string, the outcome is unknown, and its error says why.
 */
export function failed(code: string, message?: string): Error {
  if (typeof code !== 'string') return new BadFailure('first', code);
  // A message taken from a server's JSON may be null.
  if (message === undefined || message === null) return new Failed({ code });
  if (typeof message !== 'string') return new BadFailure('second', message);
  return new Failed({ code, message });
}

/** The error to record. It is a refusal if it has the code that a plug-in's workload gives to one. */
export function failureOf(f: string, form: OperationForm | undefined, { error }: Failed): OpError {
  const isRefused = form?.mayBeRejected === true && error.code === form.refusal;
  return isRefused ? asRefusal(f, error) : error;
}

/** The result of calling `failed` with an argument that is not a string. */
export class BadFailure extends Error {
  constructor(position: 'first' | 'second', value: unknown) {
    super(`the ${position} argument of failed(code, message) must be a string, not ${typeName(value)}`);
  }
}

function typeName(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (value instanceof Error) return 'an Error';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

/**
 * Returns whether an error shows that no connection was made, so that nothing can have been sent. Use it as
 * `isDefinite` if each operation sends one request and never retries. Also inspects `cause` and `errors`, where fetch
 * and Node's sockets put the underlying error.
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
 * Converts an error to the form used in histories, where `ECONNREFUSED` becomes `econnrefused`. Includes the `cause`,
 * because that is where fetch puts the details.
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
 * Returns an error's message with its location in the user's code, if the stack shows one: `db.gett is not a function
 * (kv.mjs:12)`.
 */
export function messageWithPlace(error: unknown): string {
  const place = placeOf(error);
  return `${messageOf(error)}${place === undefined ? '' : ` (${place.label})`}`;
}

/** A place in the user's code. Lines and columns count from 1. */
export interface Place {
  /** A path or a URL. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  /** Such as `kv.mjs:12`. */
  readonly label: string;
}

/** The innermost place in an error's stack that is in the user's code. */
export function placeOf(error: unknown): Place | undefined {
  const lines = error instanceof Error ? (error.stack ?? '').split('\n') : [];
  const userFrame = lines.find(
    (line) => /^\s+at .*:\d+:\d+\)?$/.test(line) && !/node:|node_modules|\/dist\/(bundle|quick)\//.test(line),
  );
  const [, file, line, column] = /^\s+at (?:async )?(?:[^/]*? \()?(.*):(\d+):(\d+)\)?$/.exec(userFrame ?? '') ?? [];
  if (file === undefined) return undefined;
  return { file, line: Number(line), column: Number(column), label: `${file.replace(/.*[/\\]/, '')}:${line}` };
}

/**
 * Returns whether an error looks like a misspelled name in the code. Unexpected data from a server can cause the same
 * errors, so rely on this only for code that has never succeeded.
 */
export function looksLikeTypo(error: unknown): boolean {
  return (
    error instanceof ReferenceError ||
    (error instanceof TypeError && / is not (a function|a constructor)/.test(error.message))
  );
}
