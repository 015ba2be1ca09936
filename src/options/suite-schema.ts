import { z } from 'zod';
import { TEST_OPTION_ROWS, type TEST_OPTIONS } from './test-options.js';

type Table = typeof TEST_OPTIONS;
type SuiteKey = { [K in keyof Table]: Table[K] extends { suiteType: object } ? K : never }[keyof Table];
type Options = { readonly [K in SuiteKey]: Table[K]['suiteType'] };

/** The options of `faultline test` that describe a run. The others apply to the command as a whole. */
const OPTIONS = Object.fromEntries(
  TEST_OPTION_ROWS.flatMap(([key, { suiteType, help, suiteHelp = help }]) =>
    suiteType === undefined ? [] : [[key, suiteType.describe(suiteHelp)]],
  ),
) as Options;

/** The keys of options that a suite file may set. */
export const SUITE_OPTION_KEYS = Object.keys(OPTIONS) as readonly SuiteKey[];

const options = z.strictObject(OPTIONS, { error: 'a map of options' }).partial();
/** Plug-ins are loaded once for the whole suite, so a matrix cannot vary them. */
const optionsWithPlugin = options.extend({
  plugin: z
    .union([z.string(), z.array(z.string())], { error: 'a path, a package, or a list of them' })
    .optional()
    .describe('adapters and other plug-ins to load: paths relative to this file, or installed packages'),
});
const axes = Object.fromEntries(
  Object.entries(OPTIONS).map(([key, schema]) => [
    key,
    z.array(schema, { error: 'a list of values' }).min(1, 'a list of at least one value').optional(),
  ]),
) as { readonly [K in keyof Options]: z.ZodOptional<z.ZodArray<Options[K]>> };

/** The verdicts that an entry can expect. */
const EXPECTATIONS = ['valid', 'invalid', 'stuck'] as const;
export type Expectation = (typeof EXPECTATIONS)[number];

const entrySchema = optionsWithPlugin.extend({
  name: z
    .string({ error: 'a string' })
    .min(1, 'a string')
    .describe('name of the entry in reports; keep it stable, because nightly results are compared by name'),
  matrix: z
    .strictObject(axes, { error: 'options with lists of values' })
    .optional()
    .describe('run every combination of these values'),
  exclude: z
    .array(options, { error: 'a list of combinations' })
    .optional()
    .describe('skip the matrix combinations that match all values of any item in this list'),
  seeds: z
    .union([z.int(), z.array(z.int())], { error: 'a number of runs, or a list of seeds' })
    .optional()
    .describe('number of runs, each with its own seed, or a list of seeds to run'),
  pinned: z
    .boolean({ error: 'true or false' })
    .optional()
    .describe('keep the schedules of the first night, and start before the other entries under --budget or --shard'),
  expect: z
    .enum(EXPECTATIONS, { error: `one of ${EXPECTATIONS.join(', ')}` })
    .optional()
    .describe('expected verdict of every run; use invalid or stuck for a bug that must be found (default: valid)'),
  finding: z
    .string({ error: 'a kind of violation, such as stale-read' })
    .min(1, { error: 'a kind of violation, such as stale-read' })
    .optional()
    .describe('with expect: invalid, the kind of violation that every run must find, such as stale-read'),
});

/**
 * The schema of a suite file. Each error text describes the expected value ("a whole number"), and mistakes.ts turns it
 * into a sentence. Ranges and names are validated by the same parsers as on the command line.
 */
export const suiteSchema = z.strictObject(
  {
    $schema: z.string().optional().describe("location of this file's schema, for editors"),
    name: z
      .string({ error: 'a string' })
      .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/, 'a name of letters, digits, dots, dashes and underscores')
      .describe('name of the suite in reports, and of its folder under results/'),
    defaults: optionsWithPlugin.optional().describe('default options for all entries'),
    entries: z
      .array(entrySchema, { error: 'a list of entries' })
      .min(1, 'a list of at least one entry')
      .describe('the entries to run, in order'),
  },
  { error: 'a suite: a name and a list of entries' },
);

/** A suite, as passed to `defineSuite` or written in a YAML or JSON file. */
export type Suite = z.input<typeof suiteSchema>;
export type SuiteEntry = Suite['entries'][number];
