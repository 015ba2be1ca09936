import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { usageError } from '../../src/options/option-spec.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { shellWord } from '../../src/text.js';
import { knownDatabase } from '../deployed/clients.js';
import { databaseHints, defaultComposeFile, knownDatabases, surveyCompose } from '../registry/built-ins.js';
import { usePlugins } from '../registry/registered.js';
import type { CliContext } from '../shared/context.js';
import { loadOptions } from '../shared/load-options.js';
import { packageFolder } from '../shared/package-folder.js';

const SKELETON = 'other';
const templateOf = (name: string): string => join(packageFolder(), `examples/clients/${name}.mjs`);

/**
 * The client file for a compose file, or for a database by name. A known database gets only settings, unless the user
 * asks for its template, because a file with operations replaces the built-in client.
 */
export async function composeClient(
  name: string | undefined,
  flags: Readonly<Record<string, unknown>>,
  { environment }: CliContext,
) {
  const { plugin = [] } = loadOptions({ plugin: TEST_OPTIONS.plugin }, { flags, environment });
  await usePlugins(plugin);
  const named = name === SKELETON ? name : knownDatabase(name)?.names[0];
  const file = (named === undefined ? name : undefined) ?? defaultComposeFile('.');
  const asked = named !== undefined && existsSync(templateOf(named)) ? named : undefined;
  if (asked === undefined && file === undefined) {
    const names = knownDatabases().flatMap(({ names }) => (existsSync(templateOf(names[0])) ? names : []));
    throw usageError(
      'there is no compose file in this folder',
      `Run faultline init compose FILE, or name the database instead of a file: ${[...names, SKELETON].join(', ')}.`,
    );
  }
  const survey = asked === undefined ? await surveyCompose(file ?? '.', environment, databaseHints()) : undefined;
  const known = named ?? knownDatabase(survey?.database)?.names[0];
  const template = asked ?? (known === undefined ? SKELETON : undefined);
  const lines = [
    template === undefined
      ? `// Settings for faultline's client for ${known}.\n`
      : readFileSync(templateOf(template), 'utf8'),
    '// If faultline guesses wrong, or the copy needs something else:',
    `${template === undefined ? '' : '// '}export const nodes = ['${survey?.nodes.join("', '") ?? 'db'}'];`,
    `// export const port = ${survey?.port ?? 8080}; // inside the containers`,
    '// export const withoutClients = []; // services that get faults but no clients',
    '// export const leaveOut = []; // services that the copy omits',
    '// export const alsoStart = []; // services to start besides those that the nodes need',
    '// export const internet = true; // lets the copy reach the outside world',
  ];
  const options = [
    file === undefined ? '--at HOST:PORT' : `--compose ${shellWord(file)}`,
    '--client client.mjs',
    ...plugin.map((path) => `--plugin ${shellWord(path)}`),
  ].join(' ');
  const about =
    template === undefined
      ? `faultline has a client for ${known}, so client.mjs has only settings.`
      : template === SKELETON
        ? 'Adapt read and write in client.mjs to your system. For a known database, keep only the settings.'
        : `client.mjs replaces the built-in client for ${template}, which also reads the database's settings.`;
  return {
    files: { 'client.mjs': `${lines.join('\n')}\n` },
    next: [
      ...(survey?.lines ?? []),
      about,
      'Check the file, and run a test:',
      `    faultline doctor ${options}`,
      `    faultline test ${options}`,
    ].join('\n'),
  };
}
