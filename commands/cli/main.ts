import { Command, CommanderError } from 'commander';
import { EXIT } from '../../src/errors.js';
import type { CommandRow } from './command-row.js';
import { COMMANDS } from './commands.js';
import type { CliContext } from '../../runner/shared/context.js';
import { lacksDisk, reportFailure } from '../../runner/shared/failure.js';
import { version } from '../../runner/shared/version.js';
import { existsSync } from 'node:fs';
import { DEFAULT_CONFIG_FILE, readConfigFile } from '../../runner/shared/load-options.js';
import { list, usageError } from '../../src/options/option-spec.js';
import { configureHelp, withoutUrls } from './help.js';
import { setInvocation } from '../../runner/shared/invocation.js';
import { invocationOf } from './started-as.js';
import { wallClock } from '../../src/time/clock.js';
import { useTimeoutFactor } from '../../src/time/timeout-factor.js';
import { keepSpares } from '../../runner/shared/spares.js';
import { unlessStalled } from '../../runner/shared/stalls/stalls.js';
import { nativeBlockError } from '../../runner/shared/stalls/succession.js';

/** Runs a command line (without `node` and the script), prints any error, and returns the exit code. */
export async function main(argv: readonly string[], context: CliContext): Promise<number> {
  const started = wallClock();
  let exitCode: number = EXIT.valid;
  const done = (code: number): void => {
    exitCode = code;
  };
  const [first, second] = argv.filter((word) => !word.startsWith('-'));
  const called = COMMANDS.find(({ name }) => name === (first === 'help' ? second : first));
  try {
    // The reference must not depend on how faultline was started.
    if (called?.name !== 'reference') setInvocation(invocationOf(process.argv[1] ?? '', context.environment));
    useTimeoutFactor();
    const program = await programFor(called, context, done);
    if (argv.length === 0) {
      program.outputHelp({ error: true });
      return EXIT.usage;
    }
    const plugins = called === undefined || called.withoutPlugins ? [] : pluginsNamed(argv, context);
    await using _spares = keepSpares();
    await unlessStalled(async () => {
      if (plugins.length > 0) await (await import('../../runner/registry/registered.js')).usePlugins(plugins);
      await succeed(context);
      await program.parseAsync([...argv], { from: 'user' });
    });
    return lacksDisk(context) && exitCode !== EXIT.usage ? EXIT.crash : exitCode;
  } catch (error) {
    // Commander has printed its own errors, and also throws after it has shown the help or the version.
    const isFromParser = error instanceof CommanderError;
    if (isFromParser && error.exitCode === 0) return EXIT.valid;
    const code = isFromParser ? EXIT.usage : reportFailure(error, context);
    if (first === 'test' || first === 'collect') {
      const { reportFailureToCi } = await import('../../runner/report/ci/failure.js');
      const hint = `faultline ${first} --help lists the options.`;
      const cause = isFromParser ? usageError(withoutUrls(error.message), hint) : error;
      reportFailureToCi({ name: first, error: cause, started, junit: junitNamed(argv, context) }, context);
    }
    return code;
  }
}

/** Cleans up after a process that this one has replaced. Only a batch has anything to go on with. */
async function succeed(context: CliContext): Promise<void> {
  const { legacy } = context;
  if (legacy === undefined) return;
  await (await import('../../runner/run/blocked-run.js')).settle(legacy, context);
  if (legacy.batch === undefined) throw nativeBlockError(legacy.message);
}

/** The parser of the command line. It knows all commands by name, but loads only the one that is called. */
async function programFor(
  called: CommandRow | undefined,
  context: CliContext,
  done: (code: number) => void,
): Promise<Command> {
  const program = new Command('faultline')
    .description('Find consistency bugs in distributed systems by injecting faults and checking client histories.')
    .version(version(), '-V, --version');
  // Otherwise `enter n1 psql --version` would print faultline's version.
  program.enablePositionalOptions(called?.name === 'enter');
  for (const row of COMMANDS) {
    const command = row === called ? (await row.load())(context, done) : new Command(row.name);
    program.addCommand(command.description(row.summary).helpGroup(`${row.group}:`));
  }
  program.commandsGroup('Tools:').helpCommand('help [command]', 'show all options of a command');
  configureHelp(program, context);
  return program;
}

/** The values of a flag, read without the parser. */
function valuesOf(argv: readonly string[], flag: string): readonly string[] {
  return argv.flatMap((word, i) => {
    if (word === flag) return argv[i + 1] ?? [];
    return word.startsWith(`${flag}=`) ? word.slice(flag.length + 1) : [];
  });
}

/** The JUnit file that a command line asks for, even if its other options are wrong. */
function junitNamed(argv: readonly string[], { environment }: CliContext): string | undefined {
  if (argv.includes('--dry-run')) return undefined;
  const named = valuesOf(argv, '--junit').at(-1) ?? environment['FAULTLINE_JUNIT'];
  try {
    return named ?? readConfigFile(valuesOf(argv, '--config')[0]).values['junit']?.toString();
  } catch {
    // The error being reported may be in the configuration file itself.
    return undefined;
  }
}

/**
 * Collects the plug-ins from `--plugin`, FAULTLINE_PLUGIN and the configuration file. They are loaded before the
 * command is parsed, because other options may refer to them. Throws a usage error if the file is invalid.
 */
export function pluginsNamed(
  argv: readonly string[],
  { environment }: Pick<CliContext, 'environment'>,
): readonly string[] {
  const file = valuesOf(argv, '--config')[0] ?? DEFAULT_CONFIG_FILE;
  const inFile = existsSync(file) ? readConfigFile(file).values['plugin'] : undefined;
  return [
    ...new Set(
      [
        ...valuesOf(argv, '--plugin'),
        environment['FAULTLINE_PLUGIN'] ?? '',
        ...[inFile ?? []].flat().map(String),
      ].flatMap(list),
    ),
  ];
}
