import { Command, CommanderError } from 'commander';
import { TEST_OPTION_GROUPS, TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import { textWidth } from '../../runner/shared/answer.js';
import { definitions } from '../../runner/shared/columns.js';
import type { CliContext } from '../../runner/shared/context.js';
import { wrapMessage } from '../../runner/shared/text.js';
import { commanderOption, withConfig } from './options.js';

/** The options that `-h` shows. With the examples, they must fit into 24 lines of 80 columns. */
const COMMON_OPTIONS: readonly (readonly [keyof TestOptions, string])[] = [
  ['compose', 'test a private copy of this compose project'],
  ['at', 'test a running system at these addresses'],
  ['app', 'test an application with the rules in this file'],
  ['client', 'use the operations in this file for your database'],
  ['system', 'test a bundled system or one with your adapter'],
  ['plugin', 'load your adapter'],
  ['cluster', 'where the nodes run: local, docker, ssh or sim'],
  ['option', 'set an option of the system'],
  ['workload', 'what the clients do, such as register or bank'],
  ['nemesis', 'faults to inject, such as partition,kill'],
  ['promise', 'the guarantee to check'],
  ['time', 'how long the clients run'],
  ['runs', 'number of runs'],
  ['suite', 'run the suite in this file'],
];

const EXAMPLES = ['--compose compose.yaml', '--at http://localhost:3000 --app shop.faultline.mjs'];

/** A command with the options of `test`. `-h` shows the common ones, and `--help` shows all of them in groups. */
export function commandWithTestOptions(name: 'test' | 'plan', context: CliContext): Command {
  const command = new Command(name);
  for (const { title, rows } of TEST_OPTION_GROUPS) {
    command.optionsGroup(`${title}:`);
    for (const row of rows) command.addOption(commanderOption(row));
  }
  command.optionsGroup('Configuration and help:');
  withConfig(command);
  command.option('-h', 'show only the common options');
  command.helpOption('--help', 'show all options');
  return command.on('option:h', () => {
    context.out(briefHelp(name, textWidth(context.columns)));
    // Commander ends its own help in the same way.
    throw new CommanderError(0, 'commander.helpDisplayed', '');
  });
}

function briefHelp(name: string, width: number): string {
  const commonOptions = COMMON_OPTIONS.map(([key, text]) => [TEST_OPTIONS[key].flag, text]);
  const paragraphs = [
    wrapMessage(`Usage: faultline ${name} [options]`, width),
    ['Common options:', ...definitions(commonOptions, width)].join('\n'),
    wrapMessage(['Examples:', ...EXAMPLES.map((words) => `  faultline ${name} ${words}`)].join('\n'), width),
    wrapMessage(`faultline ${name} --help shows all options.`, width),
  ];
  return `${paragraphs.join('\n\n')}\n`;
}
