import { Command, CommanderError } from 'commander';
import { EXIT } from '../../src/errors.js';
import { COMMANDS } from './commands.js';
import type { CliContext } from '../shared/context.js';
import { reportFailure } from '../shared/failure.js';
import { version } from '../shared/version.js';
import { existsSync } from 'node:fs';
import { DEFAULT_CONFIG_FILE, readConfigFile } from '../shared/load-options.js';
import { list } from '../../src/options/option-spec.js';
import { configureHelp } from './help.js';

/** Runs one command line (without the leading `node` and script) and gives its exit code. Prints every error itself. */
export async function main(argv: readonly string[], context: CliContext): Promise<number> {
  let exitCode: number = EXIT.valid;
  const program = new Command('faultline')
    .description(
      'Finds consistency bugs in distributed systems: concurrent clients, injected faults, a judged history.',
    )
    .version(version(), '-V, --version');
  const done = (code: number): void => {
    exitCode = code;
  };
  const [first, second] = argv.filter((word) => !word.startsWith('-'));
  const called = COMMANDS.find(({ name }) => name === (first === 'help' ? second : first));
  try {
    for (const row of COMMANDS) {
      const command = row === called ? (await row.load())(context, done) : new Command(row.name);
      program.addCommand(command.description(row.summary));
    }
    configureHelp(program, context);
    if (argv.length === 0) {
      program.outputHelp({ error: true });
      return EXIT.usage;
    }
    const plugins = called === undefined || called.withoutPlugins ? [] : pluginsNamed(argv, context);
    if (plugins.length > 0) await (await import('../registry/registered.js')).usePlugins(plugins);
    await program.parseAsync([...argv], { from: 'user' });
    return exitCode;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.valid : EXIT.usage;
    return reportFailure(error, context);
  }
}

/**
 * The plug-ins that a command line asks for: `--plugin` wherever it stands, FAULTLINE_PLUGIN, and `plugin` in the
 * configuration file. They are loaded before the command is read, as they may bring what its other options name. Throws
 * FaultlineError (usage) for a file that is not understood.
 */
function pluginsNamed(argv: readonly string[], { environment }: Pick<CliContext, 'environment'>): readonly string[] {
  const after = (flag: string): readonly string[] =>
    argv.flatMap((word, i) =>
      word === flag ? (argv[i + 1] ?? []) : word.startsWith(`${flag}=`) ? word.slice(flag.length + 1) : [],
    );
  const file = after('--config')[0] ?? DEFAULT_CONFIG_FILE;
  const inFile = existsSync(file) ? readConfigFile(file).values['plugin'] : undefined;
  return [
    ...new Set(
      [...after('--plugin'), environment['FAULTLINE_PLUGIN'] ?? '', ...[inFile ?? []].flat().map(String)].flatMap(list),
    ),
  ];
}
