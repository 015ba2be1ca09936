import { z } from 'zod';

/** A regular expression that is tried on one line at a time, or a text that a line contains. */
export type LogPattern = RegExp | string;

/** The lines of a node's log that show a bug. */
export interface LogPatterns {
  /** Panics, failed assertions and reports of corruption. A line that matches makes the run INVALID. */
  readonly logPatterns?: readonly LogPattern[];
  /** Lines to ignore even though they match, such as the message of a deliberate exit after a lost quorum. */
  readonly ignoredLogPatterns?: readonly LogPattern[];
}

const EXPECTED = 'expected a list of regular expressions and strings, none of which matches an empty line';
const isPattern = (value: unknown): boolean =>
  value instanceof RegExp ? ''.search(value) < 0 : typeof value === 'string' && value.trim() !== '';
const LIST = z.array(z.custom<LogPattern>(isPattern, EXPECTED), EXPECTED).optional();
export const LOG_PATTERN_FIELDS = { logPatterns: LIST, ignoredLogPatterns: LIST };

/** Returns the patterns of all sources together. */
export function joinedPatterns(...sources: readonly LogPatterns[]): Required<LogPatterns> {
  return {
    logPatterns: sources.flatMap(({ logPatterns = [] }) => logPatterns),
    ignoredLogPatterns: sources.flatMap(({ ignoredLogPatterns = [] }) => ignoredLogPatterns),
  };
}
