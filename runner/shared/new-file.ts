/** The errors of a command that writes a new file. */
import { messageOf } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';

export function alreadyExists(path: string): Error {
  return usageError(`${path} already exists and was not changed`, 'To generate a new file, move or delete it first.');
}

export function unwritable(path: string, cause: unknown): Error {
  return usageError(`${path} cannot be written: ${messageOf(cause)}`, 'Run this command in a writable folder.');
}
