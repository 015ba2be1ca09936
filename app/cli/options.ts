import { Command, Option } from 'commander';
import { optionVariable, type OptionTable } from '../../src/options/option-spec.js';
import type { CliContext } from '../shared/context.js';

/** Commands without a table entry of their own for it that show or use what plug-ins bring. */
const TAKES_PLUGINS = ['check', 'replay', 'shrink', 'doctor', 'bugs', 'reference', 'clean'];

/** Makes a command of a commander, with the options of a table. */
export function commandWith(name: string, table: OptionTable): Command {
  const command = new Command(name);
  // Read before the command is: see main.ts.
  if (!Object.hasOwn(table, 'plugin') && TAKES_PLUGINS.includes(name))
    command.option(
      '--plugin <path|package>',
      'load a plug-in; repeatable',
      (value: string, previous: string | undefined) => (previous === undefined ? value : `${previous},${value}`),
    );
  for (const spec of Object.values(table)) {
    const suffix = spec.defaultText === undefined ? '' : ` (default: ${spec.defaultText})`;
    const option = new Option(spec.flag, `${spec.help}${suffix}`);
    if (spec.repeatable === true)
      option.argParser((value: string, previous: string | undefined) =>
        previous === undefined ? value : `${previous},${value}`,
      );
    command.addOption(option);
  }
  return command;
}

/** The FAULTLINE_ variables that no option reads: most likely a misspelling. */
export function unknownVariables(table: OptionTable, context: CliContext): readonly string[] {
  const known = new Set([
    ...Object.values(table).map(optionVariable),
    'FAULTLINE_DEBUG',
    'FAULTLINE_RUN',
    'FAULTLINE_NODE',
    'FAULTLINE_CONTROLLER',
    'FAULTLINE_STARTED_IN',
  ]);
  return Object.keys(context.environment).filter((name) => name.startsWith('FAULTLINE_') && !known.has(name));
}
