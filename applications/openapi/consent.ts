import { usageError } from '../../src/options/option-spec.js';

const EVERY_OPERATION =
  'A draft calls every operation that it can, including those that replace or delete data, send mail or take payments.';

/** What a draft could reach beyond a private copy. */
export interface Reach {
  /** The addresses of `--at`. Even one of loopback may be a tunnel to production. */
  readonly at: readonly string[] | undefined;
  /** Whether the copy may reach the outside world. */
  readonly internet: boolean | undefined;
}

/** Throws a usage error unless a draft can harm nothing. Call it before any request, unless the user has agreed. */
export function requireNoReach({ at, internet }: Reach): void {
  if (at !== undefined)
    throw usageError(
      `a draft could harm the data at ${at.join(', ')}, and whatever that server reaches`,
      `${EVERY_OPERATION}\n  ` +
        'Use a private copy instead: --compose compose.yaml. To go on, add --yes-harm-it to the command line.',
    );
  if (internet === true)
    throw usageError(
      'a draft could harm whatever the copy reaches, because the module of --login exports internet',
      `${EVERY_OPERATION}\n  Remove that export. To go on, add --yes-harm-it to the command line.`,
    );
}
