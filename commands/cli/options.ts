import { Command, Option } from 'commander';
import { optionVariable, type OptionSpec, type OptionTable } from '../../src/options/option-spec.js';
import type { CliContext } from '../../runner/shared/context.js';

/** Commands that accept --plugin although it is not in their option table. */
const TAKES_PLUGINS = ['check', 'replay', 'shrink', 'doctor', 'bugs', 'reference', 'clean'];

/** Creates a Commander command from an option table. */
export function commandWith(name: string, table: OptionTable): Command {
  const command = new Command(name);
  // main.ts reads this option before the command is parsed.
  if (!Object.hasOwn(table, 'plugin') && TAKES_PLUGINS.includes(name))
    command.option('--plugin <path|package>', 'load a plug-in; repeatable', joined);
  for (const spec of Object.values(table)) command.addOption(commanderOption(spec));
  return command;
}

export function commanderOption(spec: OptionSpec<unknown>): Option {
  const option = new Option(spec.flag, optionHelp(spec));
  if (spec.repeatable !== true) return option;
  return option.argParser((value, previous: string | undefined) => joined(value, previous, spec.separator));
}

export function optionHelp({ help, defaultText }: Pick<OptionSpec<unknown>, 'help' | 'defaultText'>): string {
  return defaultText === undefined ? help : `${help} (default: ${defaultText})`;
}

export function withConfig(command: Command): Command {
  return command.option('--config <file>', 'read options from this JSON file (default: faultline.json, if present)');
}

/** Joins the values of a repeated option. */
function joined(value: string, previous: string | undefined, separator = ','): string {
  return previous === undefined ? value : previous + separator + value;
}

/** Returns the FAULTLINE_ variables that match no option and are probably misspelled. */
export function unknownVariables(table: OptionTable, context: CliContext): readonly string[] {
  const known = new Set([
    ...Object.values(table).map(optionVariable),
    'FAULTLINE_DEBUG',
    'FAULTLINE_IDLE',
    'FAULTLINE_RUN',
    'FAULTLINE_NODE',
    'FAULTLINE_INSIDE',
    'FAULTLINE_CONTROLLER',
    'FAULTLINE_STARTED_IN',
  ]);
  return Object.keys(context.environment).filter((name) => name.startsWith('FAULTLINE_') && !known.has(name));
}
