import { parse } from 'node:path';
import type { Deployment, Layout } from '../../src/control/deployment.js';
import { WrongGuess } from '../../src/control/wrong-guess.js';
import { DEPLOYMENT_KEYS } from '../../src/options/deployment-options.js';
import { longFlag, usageError } from '../../src/options/option-spec.js';
import { TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import { clusters, nemeses, systems } from '../registry/built-ins.js';
import { withCaveat } from '../shared/caveat.js';
import { notice, type CliContext } from '../shared/context.js';
import { defined } from '../shared/defined.js';
import { portablePath } from '../shared/paths.js';
import { lookUp } from '../shared/suggest.js';
import type { StoredDeployed } from '../store/deployed.js';
import type { StoredPlan } from '../store/schema.js';
import { withPorts } from './addresses.js';
import type { Database } from './recognize/ask.js';
import { forClientFile, hinted, knownDatabase, planned, useClient, warningsAbout } from './clients.js';
import type { FirstCopy } from './recognize/first-copy.js';
import { recognize, type Purpose } from './recognize/recognize.js';
import { refuseOptions } from './refuse-options.js';
import { sparedFaults, unsparedFaults } from './spared.js';
import { describedSystem } from './system.js';

/** Options, with what `targetResolver` found out if they name a deployment. */
export type TargetOptions = Partial<TestOptions> & { readonly deployed?: StoredDeployed | undefined };

/** The options for nodes that faultline sets up itself. */
const OWN_NODES = ['system', 'cluster', 'nodes', 'image', 'hosts', 'basePort', 'bug'] as const;

/**
 * Returns a function that prepares options for planning. It loads the client file, finds the nodes of a deployment and
 * recognizes its database, and prints what it found. Each deployment is examined once. `approve` may throw to stop
 * before anything connects to a node. Without `firstCopy`, a copy is removed as soon as its settings have been read.
 */
export function targetResolver(
  context: CliContext,
  approve?: (options: TargetOptions, layout: Layout) => void,
  firstCopy?: FirstCopy,
) {
  const layouts = new Map<string, Promise<Layout>>();
  const warned = new Set<string>();
  const databases = new Map<string, ReturnType<typeof settle>>();
  return async <Options extends TargetOptions>(options: Options): Promise<Options & TargetOptions> => {
    const cluster = deploymentKey(options);
    const file = await useClient(options.client);
    for (const warning of warningsAbout(options.client, options.workload, cluster !== 'at')) {
      if (!warned.has(warning)) notice(context, warning);
      warned.add(warning);
    }
    if (cluster === undefined) return options;
    if (file?.system !== undefined) refuseOptions(options, file.system, 'a client file');
    const { attach, client, nemesis, pull, service } = options;
    const at = options.at && withPorts(options.at);
    const compose = options.compose?.map((path) => portablePath(path));
    const deployment = { ...defined(file?.choice ?? {}), ...defined({ compose, attach, at, pull, service }) };
    const named = knownDatabase(client);
    const preferred =
      file?.system === undefined
        ? { ...deployment, ...defined({ database: named?.names[0] }) }
        : forClientFile(deployment);
    const proposed = await once(layouts, preferred, () => showLayout(cluster, preferred, context));
    approve?.(options, proposed);
    const { layout, database } =
      file?.system === undefined
        ? await once(databases, [preferred, client], () =>
            settle(cluster, preferred, proposed, { options, firstCopy }, context),
          )
        : { layout: proposed, database: undefined };
    const name = at === undefined ? layout.name : (database?.name ?? parse(client ?? '').name);
    const found: StoredDeployed = {
      name:
        name
          .replace(/[^\w.-]+/g, '-')
          .replace(/^[_.-]+/, '')
          .slice(0, 40) || cluster,
      deployment,
      instances: layout.instances.map(({ service, label, hasClients }) => ({ service, label, hasClients })),
      ...defined({ startMs: layout.startMs, caveat: layout.caveat, database }),
      spared: sparedFaults(cluster, nemesis),
      ...(asksForRaces(options) && file?.status === undefined && { steered: true }),
    };
    const known = database && describedSystem(found, client);
    if (database && known) refuseOptions(options, known, database.name);
    const unspared = unsparedFaults(nemesis, known);
    const deployed = { ...found, ...(unspared.length > 0 && { unspared }) };
    const addresses = at === undefined ? {} : { at, nemesis: ['none'] };
    return { ...options, ...addresses, cluster, nodes: layout.instances.length, deployed };
  };
}

/** Whether the options name steered elections. Each kind of the nemesis is also a schedule. */
function asksForRaces({ schedule = [], nemesis = [] }: TargetOptions): boolean {
  const schedules = ['races', ...Object.keys(nemeses['race']?.kinds ?? {})];
  return schedule.some((name) => schedules.includes(name)) || nemesis.some((name) => /^race(?![\w-])/.test(name));
}

/** Recognizes the database. Each time that a copy refutes the guessed nodes, it starts over with a better guess. */
async function settle(
  cluster: string,
  deployment: Deployment,
  layout: Layout,
  purpose: Purpose,
  context: CliContext,
): Promise<{ layout: Layout; database: Database }> {
  const target = { provider: lookUp('cluster', cluster, clusters), deployment: hinted(deployment), layout };
  try {
    const database = await recognize(target, knownDatabase(deployment.database), purpose, context);
    notice(context, database.summary);
    return { layout, database };
  } catch (error) {
    if (!(error instanceof WrongGuess)) throw withCaveat(error, layout.caveat);
    notice(context, `${error.message}. Choosing the nodes again.`);
    const [before, now] = [deployment.answers, error.answers];
    const answers = {
      dropped: { ...before?.dropped, ...now.dropped },
      clusters: [...(now.clusters ?? []), ...(before?.clusters ?? [])],
    };
    const better = { ...deployment, answers };
    return settle(cluster, better, await showLayout(cluster, better, context), purpose, context);
  }
}

function once<T>(cache: Map<string, T>, input: object, compute: () => T): T {
  const key = JSON.stringify(input);
  const value = cache.get(key) ?? compute();
  cache.set(key, value);
  return value;
}

async function showLayout(cluster: string, deployment: Deployment, context: CliContext): Promise<Layout> {
  const layout = await lookUp('cluster', cluster, clusters).layout?.(hinted(deployment), context.signal, (line) =>
    notice(context, line),
  );
  if (layout === undefined)
    throw usageError(`--${cluster}: a plug-in has replaced the cluster ${cluster}`, "Rename the plug-in's cluster.");
  if (layout.lines.length > 0) notice(context, layout.lines.join('\n'));
  return layout;
}

/** Returns the option that names a deployment, if any. Throws a usage error for options that conflict. */
function deploymentKey(options: TargetOptions): (typeof DEPLOYMENT_KEYS)[number] | undefined {
  const [key, other] = DEPLOYMENT_KEYS.filter((each) => options[each] !== undefined);
  if (options.service !== undefined && (key === undefined || key === 'at'))
    throw usageError(
      '--service chooses among the services of --compose or --attach',
      key === 'at' ? 'Remove --service, and list the nodes with --at.' : 'Add --compose FILE, or remove --service.',
    );
  if (key === undefined) return refuseWithoutDeployment(options);
  if (other !== undefined)
    throw usageError(
      `--${key} cannot be combined with --${other}`,
      'Choose one: --compose tests a private copy, --attach running containers, and --at addresses without faults.',
    );
  const conflict = OWN_NODES.find(
    (each) => options[each] !== undefined && (each !== 'cluster' || options[each] !== key),
  );
  if (conflict !== undefined) {
    const flag = longFlag(TEST_OPTIONS[conflict]);
    throw usageError(
      `${flag} cannot be combined with --${key}, which takes the system and its nodes as they are`,
      `Remove ${flag}.${conflict === 'system' ? ' To name a known database or a client file, use --client.' : ''}`,
    );
  }
  if (key !== 'compose' && options.keepRunning === true)
    throw usageError(`--keep-running: the nodes of --${key} stay up anyway`, 'Remove --keep-running.');
  const fault = (['nemesis', 'schedule', 'faultLength'] as const).find((each) => options[each] !== undefined);
  if (key === 'at' && fault !== undefined && options.nemesis?.join() !== 'none')
    throw usageError(
      `${longFlag(TEST_OPTIONS[fault])}: --at injects no faults, because it has only addresses`,
      'Remove the option, or use --compose or --attach to test with faults.',
    );
  return key;
}

function refuseWithoutDeployment({ cluster = 'local', system, client }: TargetOptions): undefined {
  const where = 'Add --compose docker-compose.yml, --at host:port or --attach PROJECT';
  if (clusters[cluster]?.layout !== undefined)
    throw usageError(`--cluster ${cluster} does not say what to test`, `${where} instead.`);
  if (client === undefined) return;
  const known = knownDatabase(client)?.names[0];
  if (known !== undefined) {
    const bundled =
      known in systems ? ` To let faultline start the nodes, use --system ${known} without --client.` : '';
    throw usageError(`--client ${client} needs a database to connect to`, `${where}.${bundled}`);
  }
  if (system === undefined)
    throw usageError(`--client ${client} needs a system to connect to`, `${where}, or --system NAME.`);
  if (clusters[cluster]?.virtual !== undefined)
    throw usageError('--client: a client file cannot connect to simulated nodes', 'Use --cluster local.');
}

/** Loads the client file of a stored run, and checks that its deployment still has the same nodes. */
export async function reopenTarget(plan: StoredPlan, context: CliContext): Promise<Layout | undefined> {
  await useClient(plan.client);
  if (plan.deployed === undefined) return undefined;
  const layout = await showLayout(plan.cluster, planned(plan.deployed), context);
  const [before, now] = [plan.deployed, layout].map(({ instances }) => instances.map(({ label }) => label).join(', '));
  if (before !== now)
    throw usageError(`this run tested ${before}, but the nodes are now ${now}`, 'Start a new run with faultline test.');
  return layout;
}
