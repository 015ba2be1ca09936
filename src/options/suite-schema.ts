import { z } from 'zod';
import { TEST_OPTIONS } from './test-options.js';

/**
 * The shape of a suite file. The texts given as errors say what a value has to be ("a whole number"), and become
 * sentences in mistakes.ts. Whether a value is within its bounds and a name is known is told by the parsers of the
 * options themselves, which the command line uses too.
 */
const words = z.string({ error: 'a text' });
const names = z.union([z.string(), z.array(z.string())], { error: 'a name or a list of names' });
const count = z.int({ error: 'a whole number' });
const span = z.union([z.string(), z.number()], { error: 'a duration like 30s or 5m' });
const toggle = z.boolean({ error: 'true or false' });
const pairs = z.record(z.string(), z.union([z.string(), z.number(), z.boolean()]), {
  error: 'a list of settings, like { q1: 4 }',
});

/** The options of `faultline test` that say what a run is; the others belong to the command. */
const OPTIONS = {
  system: words.describe(TEST_OPTIONS.system.help),
  cluster: words.describe(TEST_OPTIONS.cluster.help),
  nodes: count.describe(TEST_OPTIONS.nodes.help),
  workload: names.describe('what clients do; several take turns over the seeds of an entry'),
  nemesis: names.describe(TEST_OPTIONS.nemesis.help),
  time: span.describe(TEST_OPTIONS.time.help),
  faultLength: span.describe(TEST_OPTIONS.faultLength.help),
  concurrency: z
    .union([z.int(), z.string()], { error: 'a number of clients, like 10 or 2n' })
    .describe(TEST_OPTIONS.concurrency.help),
  rate: z.number({ error: 'a number' }).describe(TEST_OPTIONS.rate.help),
  seed: count.describe('decides every random choice of the run'),
  runs: count.describe('number of runs; with cluster: sim they are one search on all cores'),
  bug: names.describe('bugs of the bundled system to switch on'),
  option: pairs.describe('options of the system, e.g. { q1: 4 }'),
  callTimeout: span.describe(TEST_OPTIONS.callTimeout.help),
  livenessBound: span.describe(TEST_OPTIONS.livenessBound.help),
  damage: z.enum(['minority', 'majority'], { error: 'minority or majority' }).describe(TEST_OPTIONS.damage.help),
  image: words.describe(TEST_OPTIONS.image.help),
  hosts: names.describe(TEST_OPTIONS.hosts.help),
  sshKey: words.describe(TEST_OPTIONS.sshKey.help),
  sshJump: words.describe(TEST_OPTIONS.sshJump.help),
  sshKnownHosts: words.describe(TEST_OPTIONS.sshKnownHosts.help),
  basePort: count.describe(TEST_OPTIONS.basePort.help),
  keepData: toggle.describe(TEST_OPTIONS.keepData.help),
  about: z
    .enum(['leaders', 'disks', 'time', 'members', 'duels'], { error: 'one of leaders, disks, time, members, duels' })
    .describe(TEST_OPTIONS.about.help),
  jobs: count.describe(TEST_OPTIONS.jobs.help),
  keepGoing: toggle.describe('a search goes on after a run that is not valid'),
  budget: span.describe('a search begins no run after so long'),
  failFast: toggle.describe('ends a run at the first violation that is proven while it goes on'),
} as const;

type Options = typeof OPTIONS;

/** The keys of options that a suite file may set. */
export const SUITE_OPTION_KEYS = Object.keys(OPTIONS) as readonly (keyof Options)[];

const options = z.strictObject(OPTIONS, { error: 'a list of options' }).partial();
const axes = Object.fromEntries(
  Object.entries(OPTIONS).map(([key, schema]) => [
    key,
    z.array(schema, { error: 'a list of values' }).min(1, 'a list of at least one value').optional(),
  ]),
) as { readonly [K in keyof Options]: z.ZodOptional<z.ZodArray<Options[K]>> };

/** What an entry may be expected to come to. */
export const EXPECTATIONS = ['valid', 'invalid', 'stuck'] as const;
export type Expectation = (typeof EXPECTATIONS)[number];

const entrySchema = options.extend({
  name: z
    .string({ error: 'a text' })
    .min(1, 'a text')
    .describe('what reports call the entry; the same from night to night'),
  matrix: z
    .strictObject(axes, { error: 'options with lists of values' })
    .optional()
    .describe('a run of every combination of these values'),
  exclude: z
    .array(options, { error: 'a list of combinations' })
    .optional()
    .describe('combinations of the matrix that are left out: those that have all the values of one item'),
  seeds: z
    .union([z.int(), z.array(z.int())], { error: 'a number of runs, or a list of seeds' })
    .optional()
    .describe('so many runs, each with a seed of its own; or a run for each seed of a list'),
  expect: z
    .enum(EXPECTATIONS, { error: `one of ${EXPECTATIONS.join(', ')}` })
    .optional()
    .describe(
      'the verdict that every run of the entry has to come to: ' +
        'invalid or stuck for a bug that has to be found (default: valid)',
    ),
});

/** A suite file. */
export const suiteSchema = z.strictObject(
  {
    $schema: z.string().optional().describe('where an editor finds the schema of this file'),
    name: z
      .string({ error: 'a text' })
      .regex(/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/, 'a name of letters, digits, dots, dashes and underscores')
      .describe('names the suite in reports, and its folder below results/'),
    defaults: options.optional().describe('options of every entry that does not say otherwise'),
    entries: z
      .array(entrySchema, { error: 'a list of entries' })
      .min(1, 'a list of at least one entry')
      .describe('what is run, one after the other'),
  },
  { error: 'a suite: a name and a list of entries' },
);

/** What `defineSuite` takes, and what a YAML or JSON file holds. */
export type Suite = z.input<typeof suiteSchema>;
export type SuiteEntry = Suite['entries'][number];
