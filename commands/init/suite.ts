import { readdirSync, readFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { OPENAPI_OPTIONS } from '../../applications/entries/init.js';
import type { HostReport } from '../../src/control/host-report.js';
import { FaultlineError } from '../../src/errors.js';
import { HOST_OPTIONS } from '../../src/options/host-options.js';
import { usageError } from '../../src/options/option-spec.js';
import { TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import { systemsIn } from '../batch/suite/plugins.js';
import { ownNodesFor, unusedName, type OwnChoice } from '../../targets/own-nodes.js';
import { openTarget } from '../open/open-target.js';
import { defaultComposeFile } from '../../runner/registry/built-ins.js';
import { clientFilesAmongPlugins, usePlugins } from '../../runner/registry/registered.js';
import { planRun } from '../../runner/run/plan/plan.js';
import type { Target } from '../../runner/run/target.js';
import type { CliContext } from '../../runner/shared/context.js';
import { loadOptions } from '../../runner/shared/load-options.js';
import { packageFolder } from '../../runner/shared/package-folder.js';
import { shellWord } from '../../runner/shared/text.js';
import { applicationSuite } from './app-suite.js';
import { composeSuite } from './compose-suite.js';
import { inline, MAKE_NIGHTLY, SUITE_FILE, suiteHead, type NewFile } from './file.js';
import { examiner } from '../doctor/examiner.js';
import { portablePath, relativePath } from '../../runner/shared/paths.js';

const ADAPTER_OPTIONS = {
  plugin: { ...TEST_OPTIONS.plugin, defaultText: 'adapter.mjs in this folder or directly below it' },
  system: { ...TEST_OPTIONS.system, defaultText: "the adapter's system, or else paxos" },
  cluster: TEST_OPTIONS.cluster,
  ...HOST_OPTIONS,
};

/** The options of `faultline init`. They become the defaults of the suite. */
export const INIT_OPTIONS = {
  compose: { ...TEST_OPTIONS.compose, defaultText: 'the compose file in this folder, unless there is an adapter' },
  service: TEST_OPTIONS.service,
  app: { ...TEST_OPTIONS.app, defaultText: 'the files *.faultline.* beside the compose file, if there are any' },
  at: { ...TEST_OPTIONS.at, help: 'the address of a development server (only for init app)' },
  ...OPENAPI_OPTIONS,
  client: { ...TEST_OPTIONS.client, defaultText: 'client.mjs, if there is one' },
  ...ADAPTER_OPTIONS,
};

const NEXT = `List its runs (leave out --dry-run to run them):
    faultline test --suite ${SUITE_FILE} --dry-run
${MAKE_NIGHTLY}`;

/** Options that ask for nodes that faultline starts itself. A compose file that happens to be there yields to them. */
const OWN_NODES = ['system', 'cluster', 'hosts', 'nodes', 'image', 'bug'] as const;

/** What shows in the text of an adapter. */
const IMPORTS_FAULTLINE = /['"]faultline['"]/;
const DEFINES_SYSTEM = /\bdefineSystem\(/;
const EXPORTS_START = /^export (?:const|(?:async )?function) start\b/m;

/** Faults that need no special promise. A correct system may well rely on its clocks or its disks. */
const BASIC_FAULTS = ['partition', 'kill', 'pause'];

/** The entry for a system that can be simulated. */
const SEARCH = `  # Shards divide these short runs. The first failure ends the search, and can be repeated exactly.
  - name: simulated
    cluster: sim
    time: 10s
    runs: 3000
    budget: 5m`;

/** The engine is not asked: it may exist only in CI, and until the image is built it reports no partitions. */
const DOCKER_HOST: HostReport = {
  provider: 'docker',
  facts: [],
  capabilities: new Map((['links', 'kill', 'pause'] as const).map((name) => [name, { ok: true, by: 'Docker' }])),
};

const BUNDLED =
  'The suite tests the bundled Paxos service, not your system. To test yours, delete the suite and run:\n' +
  '    faultline init --compose FILE\nOr, without a compose file:\n    faultline init adapter NAME\n' +
  '    faultline init\nIf you have an adapter already:\n    faultline init --plugin PATH';

/** A suite for the system in the working directory, and a message that says what it tests. */
export async function starterSuite(flags: Readonly<Record<string, unknown>>, context: CliContext): Promise<NewFile> {
  if (flags['at'] !== undefined)
    throw usageError('init: a suite starts what it tests, so it takes no --at', 'Use --compose FILE instead.');
  const configured = loadOptions(TEST_OPTIONS, { flags, environment: context.environment });
  const nearby = defaultComposeFile('.');
  const own = await chooseOwnNodes(configured, nearby);
  if (own !== undefined) return adapterSuite({ ...configured, ...own }, nearby, context);
  const asksForCompose = (configured.compose ?? configured.app ?? flags['service'] ?? flags['client']) !== undefined;
  const adapter = asksForCompose ? { plugin: portable(configured.plugin) } : await chooseAdapter(configured);
  const options = { ...configured, ...adapter };
  await usePlugins(options.plugin ?? []);
  const conflict = OWN_NODES.find((key) => options[key] !== undefined);
  if (asksForCompose && conflict !== undefined)
    throw usageError(
      `init: --${conflict} cannot be combined with --compose, --service, --client or --app`,
      `Remove --${conflict} to test a compose project, or the others to test an adapter.`,
    );
  const compose = options.compose ?? (nearby === undefined || conflict !== undefined ? undefined : [nearby]);
  if (compose !== undefined) return applicationSuite(options, compose) ?? composeSuite(options, compose, context);
  if (asksForCompose) throw usageError('there is no compose file in this folder', 'Add --compose FILE.');
  return adapterSuite(options, nearby, context);
}

/** A suite for an adapter or a bundled system. `nearby` is a compose file that the user may have meant instead. */
async function adapterSuite(options: TestOptions, nearby: string | undefined, context: CliContext): Promise<NewFile> {
  const target = await openTarget(options);
  const { system, provider } = target;
  const files = [...(options.plugin ?? []), options.client ?? []].flat();
  const from = files.length === 0 ? '' : ` (${files.join(', ')})`;
  const other = nearby === undefined ? '' : ` To test ${nearby} instead, delete the suite and add --compose ${nearby}.`;
  const about =
    options.system === undefined ? BUNDLED : `It tests ${system.name}${from} on the ${provider.name} cluster.${other}`;
  const file = { to: SUITE_FILE, about, next: NEXT };
  if (system.name === 'paxos' && options.plugin === undefined && provider.name === 'local')
    return { ...file, text: readFileSync(join(packageFolder(), 'examples/ci/faultline.suite.yaml'), 'utf8') };
  return {
    ...file,
    text: await suiteText(target, { ...options, system: system.name, cluster: provider.name }, context),
  };
}

/** The options for a client file that starts its own nodes, if they name one, or if one is the adapter nearby. */
async function chooseOwnNodes(options: TestOptions, compose: string | undefined) {
  // Beside a compose file, --client alone asks for that project.
  const namesOwnNodes = OWN_NODES.some((key) => options[key] !== undefined);
  if (options.client !== undefined && compose !== undefined && !namesOwnNodes) return undefined;
  if (options.service !== undefined) return undefined;
  await usePlugins(options.plugin ?? []);
  const choice = (await ownNodesFor(options)) ?? (await nearbyOwnNodes(options));
  if (choice === undefined) return undefined;
  const plugin = options.plugin?.filter((path) => !clientFilesAmongPlugins().includes(path));
  return { ...choice, client: portablePath(choice.client), plugin: portable(plugin) };
}

/** Throws FaultlineError (usage) if several adapters fit. */
async function nearbyOwnNodes({ system, ...options }: TestOptions): Promise<OwnChoice | undefined> {
  if (options.client !== undefined) return undefined;
  const defining = nearbyAdapters(DEFINES_SYSTEM);
  const choices: OwnChoice[] = [];
  for (const client of nearbyAdapters(EXPORTS_START).filter((path) => !defining.includes(path))) {
    const choice = await ownNodesFor({ ...options, client });
    if (choice !== undefined && (system === undefined || unusedName(system) === choice.system)) choices.push(choice);
  }
  const rivals = system === undefined ? defining.map((path) => `--plugin ${shellWord(path)}`) : [];
  const flags = [...choices.map(({ client }) => `--client ${shellWord(client)}`), ...rivals];
  if (choices.length > 0 && flags.length > 1) throw severalSystems(flags);
  return choices[0];
}

function severalSystems(choices: readonly string[]): FaultlineError {
  const commands = choices.map((flags) => `faultline init ${flags}`);
  return usageError(['init: there are several systems here. Choose one:', ...commands].join('\n    '));
}

/** Prefers the configured plug-ins to adapters found nearby. Throws FaultlineError (usage) if several fit. */
async function chooseAdapter({ plugin = [], system }: TestOptions): Promise<Pick<TestOptions, 'plugin' | 'system'>> {
  const candidatesIn = async (paths: readonly string[]) =>
    (await Promise.all(paths.map(async (path) => (await systemsIn(path)).map((name) => ({ path, name })))))
      .flat()
      .filter(({ name }) => system === undefined || name === system);
  const configured = await candidatesIn(plugin);
  const candidates = configured.length > 0 ? configured : await candidatesIn(nearbyAdapters(IMPORTS_FAULTLINE));
  if (candidates.length > 1)
    throw severalSystems(candidates.map(({ path, name }) => `--plugin ${shellWord(path)} --system ${name}`));
  const paths = [...new Set([...plugin, ...candidates.map(({ path }) => path)])];
  return { plugin: paths.length === 0 ? undefined : portable(paths), system: system ?? candidates[0]?.name };
}

function portable(paths: readonly string[] | undefined): string[] | undefined {
  return paths?.map((path) => (isAbsolute(path) ? `./${relativePath('.', path)}` : path));
}

/** Reads each file first, because importing an unrelated adapter.js would run it. */
function nearbyAdapters(sign: RegExp): readonly string[] {
  return ['.', ...readdirSync('.').filter((name) => !name.startsWith('.'))]
    .flatMap((folder) => ['mjs', 'js', 'mts', 'ts'].map((extension) => join(folder, `adapter.${extension}`)))
    .filter((path) => {
      try {
        return sign.test(readFileSync(path, 'utf8'));
      } catch {
        return false;
      }
    });
}

async function suiteText(target: Target, options: TestOptions, context: CliContext): Promise<string> {
  const open = { ...options, time: undefined, nemesis: undefined };
  const workloads = runnableWorkloads(target, open);
  const host =
    options.cluster === 'docker' ? DOCKER_HOST : await examiner(context)(target, { ...options, dryRun: true });
  const usual = (schedule: string) =>
    planRun(target, { ...open, workload: workloads, schedule: [schedule] }, 0, 0, host);
  const { timing, timeMs: roundsMs } = usual('portfolio');
  const time =
    timing?.failover === true && timing.declared === undefined
      ? '# without `time`, each run lasts until the system has failed over'
      : `time: ${Math.ceil(Math.max(2 * usual('independent').timeMs, roundsMs) / 1000)}s`;
  const isPossible = (name: string): boolean =>
    refusal(() => planRun(target, { ...open, workload: workloads, nemesis: [name] }, 0, 0, host)) === undefined;
  const faults = BASIC_FAULTS.filter(isPossible);
  const keys = ['client', ...Object.keys(ADAPTER_OPTIONS)] as ('client' | keyof typeof ADAPTER_OPTIONS)[];
  const defaults = keys.map((key) => [key, options[key]] as const);
  const matrix = `    matrix:\n      workload: ${inline(workloads)}`;
  const sections = [
    `${suiteHead(Object.fromEntries(defaults), time)}
  - name: no faults
    nemesis: none
${matrix}`,
  ];
  if (faults.length > 0)
    sections.push(`  - name: one fault
    seeds: 2 # two runs of each combination, with new seeds and schedules every night
${matrix}
      nemesis: ${inline(faults)}`);
  if (faults.length > 1) sections.push(`  - name: faults together\n    nemesis: ${inline(faults)}\n${matrix}`);
  const search = { ...open, workload: workloads, cluster: 'sim' };
  const simulated = await openTarget(search);
  if (refusal(() => planRun(simulated, search, 0, 0)) === undefined) sections.push(`${SEARCH}\n${matrix}`);
  sections.push('  # Add the other faults that the system promises to tolerate. `faultline reference` lists them.');
  return `${sections.join('\n\n')}\n`;
}

/** The workloads that the client supports. If there are none, throws the reason. */
function runnableWorkloads(target: Target, options: TestOptions): readonly string[] {
  const { workloads } = target.system;
  const refusals = workloads.map((name) => refusal(() => planRun(target, { ...options, workload: [name] }, 0, 0)));
  if (refusals[0] !== undefined && !refusals.includes(undefined)) throw refusals[0];
  return workloads.filter((_, index) => refusals[index] === undefined);
}

function refusal(plan: () => unknown): FaultlineError | undefined {
  try {
    plan();
    return undefined;
  } catch (error) {
    if (error instanceof FaultlineError) return error;
    throw error;
  }
}
