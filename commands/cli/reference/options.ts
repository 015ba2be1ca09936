import type { Command } from 'commander';
import { TEST_OPTION_GROUPS } from '../../../src/options/test-options.js';
import { clusters } from '../../../runner/registry/built-ins.js';
import type { CliContext } from '../../../runner/shared/context.js';
import { andList, capitalized } from '../../../runner/shared/text.js';
import type { CommandRow } from '../command-row.js';
import { optionHelp } from '../options.js';
import { code, table, type Blocks } from './markdown.js';

export async function optionsPage(context: CliContext, rows: readonly CommandRow[]): Promise<Blocks> {
  const forDevelopers = rows.filter(({ group }) => group === 'Developing faultline');
  const others = rows.filter((row) => row.name !== 'test' && row.name !== 'plan' && !forDevelopers.includes(row));
  const commands = await Promise.all(
    others.map(async ({ load, summary }) => (await load())(context, () => undefined).description(summary)),
  );
  return [
    '# Commands and options',
    '## `faultline test` and `faultline plan`',
    'A flag overrides its environment variable, which overrides a suite, which overrides `faultline.json`. ' +
      '`--config <file>` reads another file instead of `faultline.json`. Every option except `--yes-harm-it` has ' +
      'an environment variable, such as `FAULTLINE_CALL_TIMEOUT` for `--call-timeout`.',
    ...TEST_OPTION_GROUPS.flatMap(({ title, rows: options }) => [
      `### ${title}`,
      table(
        ['option', 'description'],
        options.map((row) => [code(row.flag), optionHelp(row)]),
      ),
    ]),
    '### Clusters',
    '`--cluster` accepts:',
    table(
      ['cluster', 'description'],
      Object.values(clusters)
        .filter((provider) => provider.layout === undefined)
        .map(({ name, description }) => [code(name), description]),
    ),
    '## `faultline check`',
    table(['option', 'description'], commands.filter((command) => command.name() === 'check').flatMap(optionRows)),
    '## Other commands',
    '`faultline COMMAND --help` describes their arguments and options.',
    table(
      ['command', 'purpose', 'options'],
      commands.filter((command) => command.name() !== 'check').flatMap((command) => commandRows(command, '')),
    ),
    `${andList(forDevelopers.map(({ name }) => code(name)))} are for developing faultline.`,
  ];
}

function optionRows({ registeredArguments, options }: Command): readonly Blocks[] {
  return [
    ...registeredArguments.map((argument) => [code(`<${argument.name()}>`), argument.description]),
    ...options.map(({ flags, description }) => [code(flags), description]),
  ];
}

/** One row for the command, or one for each of its subcommands. */
function commandRows(command: Command, prefix: string): readonly Blocks[] {
  const name = prefix + command.name();
  if (command.commands.length > 0) return command.commands.flatMap((child) => commandRows(child, `${name} `));
  const usage = [name, ...command.registeredArguments.map((argument) => `<${argument.name()}>`)].join(' ');
  const flags = command.options.map(({ flags: all, long = all }) => code(long));
  return [[code(usage), capitalized(command.description()), flags.join(', ')]];
}
