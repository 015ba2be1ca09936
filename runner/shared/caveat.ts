import { FaultlineError } from '../../src/errors.js';

/** Adds the `caveat` of a layout to the error of a failed start. It stays the same object, which its logs belong to. */
export function withCaveat(error: unknown, caveat: string | undefined): unknown {
  if (error instanceof FaultlineError && caveat !== undefined) error.message += `\n  Likely cause: ${caveat}`;
  return error;
}
