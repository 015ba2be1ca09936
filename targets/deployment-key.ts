import { ABANDON } from '../src/history/abandoned.js';
import { DEPLOYMENT_KEYS } from '../src/options/deployment-options.js';
import { longFlag, usageError } from '../src/options/option-spec.js';
import { TEST_OPTIONS, type TestOptions } from '../src/options/test-options.js';
import { clusters, namesAdmin, systems } from '../runner/registry/built-ins.js';
import { hasPluginOf } from '../runner/registry/registered.js';
import { knownDatabase } from './known-database.js';

type Options = Partial<TestOptions>;

/** `compose`, `attach`, `at` or `kube`. Each is the name of an option and of a cluster. */
export type DeploymentKey = (typeof DEPLOYMENT_KEYS)[number];

/** The options for nodes that faultline sets up itself. */
const OWN_NODES = ['system', 'cluster', 'nodes', 'image', 'hosts', 'basePort', 'bug'] as const;
const NOT_FOR_APPS = ['client', 'workload', 'promise', 'failFast'] as const;
const FAULT_OPTIONS = ['nemesis', 'schedule', 'faultLength'] as const;

/** Returns the option that names a deployment, if any. Throws a usage error for options that conflict. */
export function deploymentKey(options: Options): DeploymentKey | undefined {
  const named = DEPLOYMENT_KEYS.filter((name) => options[name] !== undefined);
  // Beside a compose file, --at only says where the application of --start answers.
  const isAtOfStart = options.start !== undefined && options.compose !== undefined;
  const [key, other] = named.filter((name) => name !== 'at' || !isAtOfStart);
  refuseBesideStart(options, key);
  refuseIdleService(options, key);
  refuseBesideApp(options, key);
  if (key === undefined) {
    refuseWithoutDeployment(options);
    return undefined;
  }
  if (other !== undefined) {
    throw usageError(
      `--${key} cannot be combined with --${other}`,
      'Choose one: --compose tests a private copy, --attach running containers, --kube running pods, and --at ' +
        'addresses without faults.',
    );
  }
  refuseOwnNodes(options, key);
  if (options.start !== undefined) return key;
  if (key !== 'compose' && options.keepRunning === true)
    throw usageError(`--keep-running: the nodes of --${key} stay up anyway`, 'Remove --keep-running.');
  if (key === 'at') refuseFaults(options);
  return key;
}

function refuseBesideStart({ start, startIn, app, service }: Options, key: DeploymentKey | undefined): void {
  if (start === undefined) {
    if (startIn === undefined) return;
    throw usageError('--start-in names the folder for --start', "Add --start 'npm start', or remove --start-in.");
  }
  if (app === undefined)
    throw usageError(
      '--start runs an application, whose tests --app must name',
      'Add --app FILE, which faultline init app drafts. To test something else, remove --start, FAULTLINE_START or ' +
        '"start" in faultline.json.',
    );
  if (key !== 'at' && key !== 'compose')
    throw usageError(
      key === undefined ? '--start needs --at or --compose' : `--start cannot be combined with --${key}`,
      'Use --at http://localhost:3000 with the address of the application, or --compose FILE with its databases.',
    );
  if (service !== undefined)
    throw usageError('--service cannot be combined with --start, whose application gets the requests', 'Remove it.');
}

function refuseIdleService({ service }: Options, key: DeploymentKey | undefined): void {
  if (service === undefined || (key !== undefined && key !== 'at')) return;
  throw usageError(
    '--service chooses among the services of --compose, --attach or --kube',
    key === 'at' ? 'Remove --service, and list the nodes with --at.' : 'Add --compose FILE, or remove --service.',
  );
}

function refuseBesideApp(options: Options, key: DeploymentKey | undefined): void {
  if (options.app === undefined) {
    refuseWithoutApp(options);
    return;
  }
  if (key === undefined)
    throw usageError(
      `--app ${options.app} needs an application to test`,
      'Add --compose compose.yaml, or --at http://localhost:3000 for a running development server. ' +
        'To test something else, remove --app or FAULTLINE_APP.',
    );
  if (key === 'attach')
    throw usageError(
      '--app cannot be combined with --attach',
      'Use --compose FILE to test a private copy with faults, or --at URL to test the running containers without.',
    );
  const conflict = NOT_FOR_APPS.find((name) => options[name] !== undefined && options[name] !== false);
  if (conflict === undefined) return;
  const flag = longFlag(TEST_OPTIONS[conflict]);
  throw usageError(
    `${flag} cannot be combined with --app, whose file says what to do and what to check`,
    `Remove ${flag}, or else --app or FAULTLINE_APP. To run only some tests, name them with --tests.`,
  );
}

function refuseWithoutApp({ tests, stepping }: Options): void {
  if (tests !== undefined)
    throw usageError(
      '--tests chooses among the tests of --app',
      'Add --app FILE, or remove --tests or FAULTLINE_TESTS.',
    );
  if (stepping !== undefined)
    throw usageError(
      '--stepping applies only to the calls of --app',
      'Add --app FILE, or remove --stepping or FAULTLINE_STEPPING.',
    );
}

function refuseWithoutDeployment({ cluster = 'local', system, client }: Options): void {
  const where = 'Add --compose docker-compose.yml, --at host:port or --attach PROJECT';
  if (cluster === 'kube') throw usageError('--cluster kube does not say what to test', 'Use --kube NAMESPACE/NAME.');
  if (clusters[cluster]?.layout !== undefined)
    throw usageError(`--cluster ${cluster} does not say what to test`, `${where} instead.`);
  if (client === undefined) return;
  const known = knownDatabase(client)?.names[0];
  if (known !== undefined) {
    const bundled =
      known in systems ? ` To let faultline start the nodes, use --system ${known} without --client.` : '';
    throw usageError(`--client ${client} needs a database to connect to`, `${where}.${bundled}`);
  }
  if (system === undefined && !hasPluginOf('system'))
    throw usageError(
      `--client ${client} needs a system to connect to`,
      `${where}, or --system NAME. Or let the file export start.`,
    );
  if (clusters[cluster]?.virtual !== undefined)
    throw usageError('--client: a client file cannot connect to simulated nodes', 'Use --cluster local.');
}

function refuseOwnNodes(options: Options, key: DeploymentKey): void {
  const present = OWN_NODES.filter((name) => options[name] !== undefined);
  // `--cluster compose` only repeats what `--compose` says.
  const conflict = present.find((name) => name !== 'cluster' || options.cluster !== key);
  if (conflict === undefined) return;
  const flag = longFlag(TEST_OPTIONS[conflict]);
  throw usageError(
    `${flag} cannot be combined with --${key}, which takes the system and its nodes as they are`,
    `Remove ${flag}.${conflict === 'system' ? ' To name a known database or a client file, use --client.' : ''}`,
  );
}

function refuseFaults(options: Options): void {
  const fault = FAULT_OPTIONS.find((name) => options[name] !== undefined);
  if (fault === undefined || options.nemesis?.join() === 'none') return;
  if (options.nemesis?.every(needsOnlyAddresses) === true) return;
  throw usageError(
    `${longFlag(TEST_OPTIONS[fault])}: --at cannot harm the nodes, because it has only addresses`,
    `Remove the option, or use --compose or --attach to test with faults. Only --nemesis ${ABANDON} works here. ` +
      'An application that --start runs can be killed and paused too.',
  );
}

function needsOnlyAddresses(word: string): boolean {
  return namesAdmin(word) || word.split('/')[0] === ABANDON;
}
