/** The errors of a user's client, as text without passwords. */
import type { OpError } from '../../src/history/op.js';
import { opErrorOf } from '../../src/plugin/client-errors.js';
import { hide } from '../../src/secrets/hide.js';
import { clip } from '../../runner/shared/text.js';
import { show } from './mistake.js';

const MAX_MESSAGE_LENGTH = 500;

/** Hides the passwords in an error and shortens it for the history. */
export function redact({ code, message }: OpError): OpError {
  return message === undefined ? { code } : { code, message: clip(hide(message || code), MAX_MESSAGE_LENGTH) };
}

export function describeError(error: unknown): string {
  if (error instanceof AggregateError && error.errors.length > 0) return describeError(error.errors[0]);
  const isPlain = typeof error === 'object' && error !== null && !(error instanceof Error);
  let source = error;
  if (isPlain) source = 'message' in error ? error.message : show(error);
  return redact(opErrorOf(source)).message ?? '';
}
