import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { FaultlineError } from '../../src/errors.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { knownDatabase, useClient } from '../deployed/clients.js';
import { composeInputs, databaseHints, surveyCompose } from '../registry/built-ins.js';
import type { CliContext } from '../shared/context.js';
import { defined } from '../shared/defined.js';
import { portablePath } from '../shared/paths.js';
import { andList, shellWord } from '../shared/text.js';
import { inline, MAKE_NIGHTLY, SUITE_FILE, suiteHead, type NewFile } from './file.js';
import { namesIn } from './secrets.js';

/** Enough for five workloads to take turns. With the other entries, three shards get about four runs each. */
const RUNS = 8;

/** What to expect of a cluster that is known to lose writes in a failover. */
const CAVEATS: Readonly<Record<string, string>> = {
  redis: 'Redis replicates asynchronously, so with Sentinel, expect INVALID runs that lose writes in a failover.',
};

/** A suite for a compose project. It starts nothing, so it names only faults that every database should survive. */
export async function composeSuite(options: TestOptions, files: readonly string[], context: CliContext) {
  const compose = files.map((path) => portablePath(path));
  const inputs = composeInputs(compose);
  const client = options.client === undefined ? nearbyClient(compose) : portablePath(options.client);
  const file = await useClient(client);
  const { plugin, service } = options;
  const choice = { ...defined(file?.choice ?? {}), ...defined({ service, database: knownDatabase(client)?.names[0] }) };
  const survey = await surveyCompose(compose, withPlaceholders(inputs, context), databaseHints(), choice).catch(
    (error: unknown) => {
      if (!(error instanceof FaultlineError) || error.message.startsWith('--service')) throw error;
      const lines = [`warning: the suite is not fitted to the project, which cannot be read here: ${error.message}`];
      return { lines, containers: 0, database: undefined };
    },
  );
  const known =
    file?.system === undefined ? (knownDatabase(client ?? '') ?? knownDatabase(survey.database)) : undefined;
  const isCluster = survey.containers > 1;
  const caveat = isCluster ? CAVEATS[known?.names[0] ?? ''] : undefined;
  const canKill = file?.system !== undefined && file.system.durable !== false;
  const faults = [isCluster ? 'partition' : [], canKill ? 'kill' : [], 'pause'].flat();
  const needsClient = file?.system === undefined && known === undefined && survey.containers > 0;
  const reminder = needsClient && client === undefined ? ['# client: client.mjs'] : [];
  const text = `${suiteHead({ plugin, compose, service, client }, ...reminder)}
  - name: no faults
    nemesis: none

  - name: one fault
    matrix:
      nemesis: ${inline(faults)}

  # Every fault that fits the nodes and their settings. The workloads take turns, and each night has new schedules.
${caveat === undefined ? '' : `  # ${caveat}\n`}  - name: all faults
    seeds: ${RUNS}
`;
  const how =
    file?.system !== undefined ? ` through ${client}` : known ? ` with faultline's client for ${known.names[0]}` : '';
  const settings = file !== undefined && file.system === undefined ? ` and the settings in ${client}` : '';
  const next = [
    ...survey.lines,
    ...(survey.lines.join().includes('--service') ? ['For that, delete the suite and run init with the flag.'] : []),
    `It has ${1 + faults.length + RUNS} runs of one to three minutes: one without faults, ` +
      `${faults.length === 1 ? 'one with' : 'one each with'} ${andList(faults)}, and ${RUNS} with all faults.`,
    ...(caveat === undefined ? [] : [caveat]),
    ...(needsClient
      ? [
          'faultline sees no database here that it has a client for. Unless the first run recognizes one, write a ' +
            `client file and name it in the suite:\n    faultline init compose ${shellWord(compose[0] ?? '.')}`,
        ]
      : []),
    'Try its first run (this needs Docker and the passwords):',
    `    faultline test --suite ${SUITE_FILE} --shard 1/${1 + faults.length + RUNS}`,
    MAKE_NIGHTLY,
  ];
  const about = `It tests a private copy of ${andList(compose)}${how}${settings}.`;
  return { to: SUITE_FILE, text, about, next: next.join('\n') } satisfies NewFile;
}

/** Reads each file first, because importing an unrelated client.mjs would run it. */
function nearbyClient([first = '.']: readonly string[]): string | undefined {
  const operations = 'read|acquire|propose|enqueue|command|nodes|withoutClients|leaveOut|alsoStart|internet';
  const exported = new RegExp(String.raw`^export (const|(async )?function) (${operations})\b`, 'm');
  return ['.', dirname(first)]
    .map((folder) => join(folder, 'client.mjs'))
    .find((path) => existsSync(path) && exported.test(readFileSync(path, 'utf8')));
}

/** Compose refuses a project whose `${NAME:?}` is unset. "1" also passes for a port, a count and a tag. */
function withPlaceholders({ variables, envFiles }: ReturnType<typeof composeInputs>, { environment }: CliContext) {
  const local = namesIn(envFiles[0]?.path);
  const unset = variables.filter(
    ({ name, hasDefault }) => !hasDefault && !environment[name] && local.get(name) !== 'filled',
  );
  return { ...environment, ...Object.fromEntries(unset.map(({ name }) => [name, '1'])) };
}
