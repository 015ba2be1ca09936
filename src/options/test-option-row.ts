import { z } from 'zod';
import { duration, flag, integer, list, nonNegative, oneOf, text, type OptionSpec } from './option-spec.js';

/** The headings of `faultline test --help` and of the reference, in order. */
export const OPTION_GROUPS = [
  'What to test',
  'Load',
  'Faults',
  'Nodes',
  'Several runs and CI',
  'Output',
  'SSH',
  'Simulation',
] as const;

/** A row of `TEST_OPTIONS`. The types below (`TEXT`, `count` ...) supply `parse`, `suiteType` and `format`. */
export interface TestOptionRow extends OptionSpec<unknown> {
  readonly group: (typeof OPTION_GROUPS)[number];
  /**
   * The option's type in a suite file, whose error text describes the expected value. If absent, suites cannot set it.
   */
  readonly suiteType?: z.ZodType;
  /** Replaces `help` in the schema of suites. */
  readonly suiteHelp?: string;
  /**
   * Where plan.json stores the value (see `planField`). If absent, it is not stored, or `planRun` derives other fields
   * from it.
   */
  readonly plan?: { readonly name: string; readonly schema: z.ZodType; readonly defaultValue: unknown };
  /** The inverse of `parse`. Defaults to `String`, applied to each item of a list. */
  format?(value: unknown): string | readonly string[];
  /** Limits which repeat commands include the option. By default, those of both a run and a batch do. */
  readonly repeatIn?: 'batch' | 'none';
}

/**
 * A field of plan.json. A new one must be optional, or be filled in by `runner/store/migrate.ts`. An optional field is
 * left out while the option has its default value.
 */
export function planField<Name extends string, S extends z.ZodType>(name: Name, schema: S, defaultValue?: z.output<S>) {
  return { name, schema, defaultValue };
}

export const TEXT = { parse: text, suiteType: z.string({ error: 'a string' }) };
export const SWITCH = { parse: flag, suiteType: z.boolean({ error: 'true or false' }) };
export const NUMBER = { parse: nonNegative, suiteType: z.number({ error: 'a number' }) };
export const NAMES = {
  parse: list,
  suiteType: z.union([z.string(), z.array(z.string())], { error: 'a name or a list of names' }),
};

const WHOLE_NUMBER = z.int({ error: 'a whole number' });
const DURATION = z.union([z.string(), z.number()], { error: 'a duration like 30s or 5m' });

/** A whole number within bounds. */
export function count(min: number, max: number) {
  return { parse: integer(min, max), suiteType: WHOLE_NUMBER };
}

/** A duration, parsed to milliseconds. */
export function timeSpan(minMs: number) {
  const format = (ms: number): string => (ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`);
  return { parse: duration(minMs), suiteType: DURATION, format };
}

/** One of a few words. */
export function choice<const Word extends string>(...words: readonly Word[]) {
  const error = words.length === 2 ? words.join(' or ') : `one of ${words.join(', ')}`;
  return { parse: oneOf(...words), suiteType: z.enum(words, { error }) };
}
