/** As much of a target as follows from its options or from a stored plan, without loading or starting anything. */
import { TEST_OPTIONS } from '../src/options/test-options.js';
import { isBuiltInSystem, systems } from '../runner/registry/built-ins.js';
import { BUNDLED_SYSTEM } from '../runner/registry/implied-system.js';
import type { TargetOutline, TargetTest } from '../runner/run/target.js';
import type { Remedies, TargetTraits } from '../runner/run/target-traits.js';
import { defined } from '../runner/shared/defined.js';
import { pluginFlags } from '../runner/shared/plugin-files.js';
import { shellWord } from '../runner/shared/text.js';
import type { StoredDeployed } from '../runner/store/deployed.js';
import type { Plan, StoredPlan } from '../runner/store/schema.js';
import { DATABASE_TEST } from './database-test.js';
import type { NamedCode } from './user-code.js';

/** The options, or the fields of a plan, that say what is under test. */
export interface TargetSource extends NamedCode {
  readonly system?: string | undefined;
  readonly cluster?: string | undefined;
  readonly deployed?: StoredDeployed | undefined;
  readonly ownNodes?: StoredPlan['ownNodes'] | undefined;
  /** The `-o` options, as the options and as a plan call them. */
  readonly option?: unknown;
  readonly systemOptions?: unknown;
}

const USE_THE_SERVICES =
  'Check that the calls need more than one service, and that the services reach each other by their names. ' +
  'To test without faults, add --nemesis none.';

const IN_ADAPTER = { settingsFile: 'the adapter', status: 'status in the adapter' };
const IN_CLIENT_FILE = { settingsFile: 'a client file', status: 'a client file that exports status' };

/** In `defineSystem`, these are functions of the options. */
const COMPUTED: readonly string[] = ['promise', 'survivesPower'];
const asField: Remedies['setting'] = (name, value) => `${name}: ${COMPUTED.includes(name) ? '() => ' : ''}${value}`;
const asExport: Remedies['setting'] = (name, value) => `export const ${name} = ${value}`;

/** Whether the system is the one that a client file starts. */
export function hasOwnNodes({ client, system = BUNDLED_SYSTEM }: Pick<TargetSource, 'client' | 'system'>): boolean {
  return client !== undefined && !Object.hasOwn(systems, system);
}

export function outlineOf(source: TargetSource, test: TargetTest = DATABASE_TEST): TargetOutline {
  const { deployed } = source;
  return { traits: deployed === undefined ? adapterTraits(source) : deploymentTraits(source, deployed), test };
}

/** The traits of nodes that faultline sets up as an adapter or a client file says. */
function adapterTraits(source: TargetSource): TargetTraits {
  const { system = BUNDLED_SYSTEM, client } = source;
  const hasClientFile = client !== undefined;
  const checkClient: Remedies['checkClient'] = (plan) => `Check the adapter: ${doctorCommand(plan, source)}`;
  return {
    isBundled: isBuiltInSystem(system),
    hasReadSettings: false,
    hasUsersSetup: hasClientFile,
    mayPromiseLess: hasClientFile,
    mayResend: hasClientFile,
    hasUsersTransactions: hasClientFile,
    hasUsersDriver: hasClientFile || !isBuiltInSystem(system),
    crowdsTransactions: false,
    hasOldLogs: false,
    restartsSlowly: false,
    confirmsRemovals: source.ownNodes !== undefined,
    remedies: {
      ...(hasClientFile ? IN_CLIENT_FILE : IN_ADAPTER),
      addStatus: 'Add status to the adapter',
      setting: hasOwnNodes(source) ? asExport : asField,
      checkClient,
      useLinks: (plan, ofChecker) => `${ofChecker} ${checkClient(plan)}`,
    },
  };
}

/** The traits of nodes that come with their own program and settings. */
function deploymentTraits(source: TargetSource, { database, caveat, unstartedUsers }: StoredDeployed): TargetTraits {
  const namesClient = source.client !== undefined;
  const hasUsersOperations = namesClient && database === undefined;
  return {
    isBundled: false,
    hasReadSettings: database !== undefined,
    hasUsersSetup: true,
    mayPromiseLess: namesClient,
    hasUsersDriver: database === undefined,
    mayResend: hasUsersOperations,
    hasUsersTransactions: hasUsersOperations,
    crowdsTransactions: true,
    hasOldLogs: true,
    restartsSlowly: true,
    confirmsRemovals: true,
    ...defined({ caveat, unstartedUsers }),
    remedies: {
      ...IN_CLIENT_FILE,
      addStatus: 'Export status from a client file',
      setting: asExport,
      checkClient: (plan) => `Check the client: ${doctorCommand(plan, source)}`,
      useLinks: () => USE_THE_SERVICES,
    },
  };
}

function doctorCommand({ plugins = [], system, cluster, systemOptions }: Plan, source: TargetSource): string {
  const { client, deployed } = source;
  const { bugs: _, ...options } = systemOptions;
  const { compose, at } = deployed?.deployment ?? {};
  const where = (compose ?? at)?.join(',');
  const isImplied = hasOwnNodes(source) && plugins.length === 0;
  const ofAdapter = isImplied ? [] : [`--system ${system}`];
  return [
    `faultline doctor${pluginFlags(plugins)}`,
    ...(where === undefined ? ofAdapter : [`--${cluster} ${shellWord(where)}`]),
    ...(client === undefined ? [] : [`--client ${shellWord(client)}`]),
    ...(cluster === 'docker' ? ['--cluster docker'] : []),
    ...TEST_OPTIONS.option.format(options).map((setting) => `-o ${shellWord(setting)}`),
  ].join(' ');
}
