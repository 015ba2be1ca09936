import { existsSync } from 'node:fs';
import { DEFAULT_CONFIG_FILE, readConfigFile } from '../shared/load-options.js';
import { list } from '../../src/options/option-spec.js';
import type { CliContext } from '../shared/context.js';

/**
 * The plug-ins that a command line asks for: `--plugin` wherever it stands, FAULTLINE_PLUGIN, and `plugin` in the
 * configuration file. They are loaded before the command is read, as they may bring what its other options name. Throws
 * FaultlineError (usage) for a file that is not understood.
 */
export function pluginsNamed(
  argv: readonly string[],
  { environment }: Pick<CliContext, 'environment'>,
): readonly string[] {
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
