import type { z } from 'zod';
import { longFlag } from '../../../src/options/option-spec.js';
import type { TestOptionRow } from '../../../src/options/test-option-row.js';
import { TEST_OPTION_ROWS, type PLAN_FIELDS, type TestOptions } from '../../../src/options/test-options.js';
import { commandLineLayers, optionText, type OptionSources } from '../../shared/load-options.js';
import { portablePath } from '../../shared/paths.js';
import { shellWord } from '../../shared/text.js';

type Options = Partial<TestOptions>;

type PlanFields = z.infer<z.ZodObject<typeof PLAN_FIELDS>>;

/** A command lists its options in the order of the table, except that these come first or last. */
const RANKS: Partial<Record<keyof TestOptions, number>> = { plugin: -2, seed: -1, option: 1, bug: 2 };

/** Options that name files of the project. */
const PATHS: readonly string[] = ['--plugin', '--suite', '--results', '--compose', '--client', '--app', '--start-in'];

/** Matches what follows the first name in a flag such as `-o, --option <name=value>`. */
const AFTER_FIRST_NAME = /[, ].*/;

/** Whether the command asks for one run, and not for a suite or several runs. */
export function isSingleRun({ suite, runs = 1 }: Options): boolean {
  return suite === undefined && runs === 1;
}

/** Applies the table's defaults: fills them in for required fields of the plan, and drops them from optional ones. */
export function withDefaults(options: Options): Options {
  const entries = TEST_OPTION_ROWS.map(([key, { plan }]) => {
    const value = options[key] ?? plan?.defaultValue;
    const isImplied = plan?.schema.type === 'optional' && value === plan.defaultValue;
    return [key, isImplied ? undefined : value] as const;
  });
  return { ...options, ...Object.fromEntries(entries) };
}

/** The fields of a plan that store these options. */
export function planFields(options: Partial<TestOptions>): PlanFields {
  const entries = TEST_OPTION_ROWS.flatMap(([key, { plan }]) =>
    plan === undefined || options[key] === undefined ? [] : [[plan.name, options[key]]],
  );
  return Object.fromEntries(entries) as PlanFields;
}

/** The command that repeats a single run with these options. It leaves out those that are `implied` by the others. */
export function runCommand(options: Options, implied: readonly (keyof TestOptions)[] = []): string {
  const words = TEST_OPTION_ROWS.filter(([key, { repeatIn }]) => repeatIn === undefined && !implied.includes(key))
    .sort(([a], [b]) => (RANKS[a] ?? 0) - (RANKS[b] ?? 0))
    .flatMap(([key, row]) => wordsOf(row, options[key]));
  return ['faultline test', ...words].join(' ');
}

function wordsOf(row: TestOptionRow, value: unknown): readonly string[] {
  const flag = row.flag.replace(AFTER_FIRST_NAME, '');
  if (value === undefined || value === false) return [];
  if (value === true) return [flag];
  const texts = [row.format?.(value) ?? value].flat().map(String);
  return (row.repeatable === true ? texts : [texts.join(',')]).map((text) => `${flag} ${valueWord(row, text)}`);
}

function valueWord(row: TestOptionRow, text: string): string {
  if (!PATHS.includes(longFlag(row))) return shellWord(text);
  const paths = row.repeatable === true ? text.split(',') : [text];
  return shellWord(paths.map((path) => portablePath(path)).join(','));
}

/** The command that repeats a whole batch: its flags and variables as the user wrote them, and the seed. */
export function batchCommand(sources: OptionSources, seed: number): string {
  const layers = commandLineLayers(sources);
  const words = TEST_OPTION_ROWS.flatMap(([key, row]) => {
    const [setting] = layers.flatMap((layer) => layer(row) ?? []);
    if (setting === undefined || key === 'seed' || row.repeatIn === 'none') return [];
    const text = optionText(setting.value);
    if (row.flag.includes('<') && row.separator === undefined) return `${longFlag(row)} ${valueWord(row, text)}`;
    return wordsOf(row, row.parse(text, setting.source));
  });
  const config = sources.configFile === undefined ? [] : [`--config ${shellWord(portablePath(sources.configFile))}`];
  return ['faultline test', ...config, ...words, `--seed ${seed}`].join(' ');
}
