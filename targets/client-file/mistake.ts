import { FaultlineError } from '../../src/errors.js';
import { show } from '../../src/plugin/show.js';

export { show };

export const USE_ADDRESS = 'Connect to the host and port of its first argument, instead of a fixed address.';

/** A mistake in the client file. It ends the run without a verdict. */
export function mistake(message: string, hint: string): FaultlineError {
  return new FaultlineError('bad-client', message, { kind: 'usage', hint });
}

/** Adds to the hint for a result that may as well be the server's fault. */
export function orTrustClient({ adapter }: { readonly adapter?: unknown }, hint = ''): string {
  const setting = adapter === undefined ? 'export const trustClient = true' : 'trustClient: true';
  return `${hint} If the file is right, add "${setting}" to get a verdict on the server.`.trim();
}

export function invalidExport(name: string, value: unknown, row: { example: string; hint?: string }): FaultlineError {
  const hint = row.hint ?? `Write it like this: export const ${name} = ${row.example};`;
  return mistake(`${name} cannot be ${show(value)}`, hint);
}
