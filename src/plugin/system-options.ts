import { z } from 'zod';
import { FaultlineError } from '../errors.js';

/** For each option, its default or a list of allowed values that starts with the default. */
export type OptionDefaults<Options> = { readonly [K in keyof Options]: Options[K] | readonly Options[K][] };

/** Builds a schema from the options' defaults, unless `options` already is one. `--bug` sets the option `bugs`. */
export function schemaOf(system: string, options: unknown, bugs: readonly string[] = []): z.ZodType {
  if (typeof (options as { readonly safeParse?: unknown }).safeParse === 'function') return options as z.ZodType;
  const entries = Object.entries(options as Record<string, unknown>);
  return z.strictObject({
    ...(bugs.length === 0 ? {} : { bugs: z.array(z.enum(bugs)).default([]).describe('set by --bug') }),
    ...Object.fromEntries(entries.map(([name, value]) => [name, optionOf(system, name, value)])),
  });
}

function optionOf(system: string, name: string, value: unknown): z.ZodType {
  if (Array.isArray(value)) return choiceOf(system, name, value);
  const help = `default: ${JSON.stringify(value)}`;
  if (typeof value === 'boolean') return z.boolean().default(value).describe(help);
  if (typeof value === 'number') return z.number().default(value).describe(help);
  // The command line parses `-o version=5` as a number.
  if (typeof value === 'string') return z.coerce.string().default(value).describe(help);
  throw badOption(system, name, `has the default ${JSON.stringify(value)}, which is not a string, number or boolean`);
}

/** Builds the schema of an option that accepts only the listed values. */
function choiceOf(system: string, name: string, values: readonly unknown[]): z.ZodType {
  if (!values.every(isScalar)) throw badOption(system, name, 'lists a value that is not a string, number or boolean');
  const [first] = values;
  if (first === undefined) throw badOption(system, name, 'has an empty list of allowed values');
  return z
    .preprocess((input, context) => {
      if (!isScalar(input) || values.includes(input)) return input;
      // The command line parses `-o version=3.10` as the number 3.1, so the original spelling is lost.
      const matches = values.filter((value) => String(value) === String(input) || isSpellingOf(input, value));
      if (matches.length > 1)
        context.addIssue(`${input} could mean ${matches.join(' or ')}. Quote it, as in -o '${name}="${matches[0]}"'.`);
      return matches[0] ?? input;
    }, z.literal(values))
    .default(first)
    .describe(`one of ${values.join(', ')}; default: ${JSON.stringify(first)}`);
}

function isSpellingOf(number: unknown, text: unknown): boolean {
  return typeof text === 'string' && /^-?\d/.test(text) && Number(text) === number;
}

function isScalar(value: unknown): value is string | number | boolean {
  return ['string', 'number', 'boolean'].includes(typeof value);
}

function badOption(system: string, name: string, problem: string): FaultlineError {
  return new FaultlineError('bad-plugin', `system "${system}": the option ${name} ${problem}`, {
    kind: 'usage',
    hint:
      "Give a default or list the allowed values, as in options: { fsync: true, reads: ['quorum', 'local'] }. " +
      'For anything else, use a zod schema: options: z.strictObject({ ... }).',
  });
}
