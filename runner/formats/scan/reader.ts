import type { Codes } from '../../../src/history/transactions/codes.js';
import type { Clock } from '../clock.js';
import type { Errors } from './errors.js';
import type { Times } from './times.js';
import type { Syntax, Tokens } from './tokens.js';

/** What the scanners of one file share. */
export interface Reader {
  readonly syntax: Syntax;
  readonly tokens: Tokens;
  readonly codes: Codes;
  readonly errors: Errors;
  readonly clock: Clock;
  readonly times: Times;
  /** The variable values of the last record, by FIELD. Times are numbers, and values are their codes. */
  readonly fields: Float64Array;
}
