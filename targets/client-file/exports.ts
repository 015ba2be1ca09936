import type { ServiceChoice } from '../../src/control/deployment.js';
import type { Admin } from '../../src/plugin/admin.js';
import { kindOf } from '../../src/plugin/kinds.js';
import { SYSTEM_PARTS } from '../../src/plugin/system-fields/table.js';
import { canPromise, workloads } from '../../runner/registry/built-ins.js';
import { isDelivery, isLevel, LINEARIZABLE, promiseName, STRICT } from '../../runner/registry/promises.js';
import { defined } from '../../runner/shared/defined.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { adminExport } from './admin.js';
import {
  controlsExport,
  controlWarnings,
  statusExport,
  withoutOperations,
  type FileControls,
} from './controls-export.js';
import { ignoredWarnings } from './ignored.js';
import { hasAny, membersOf, withGroupNames, type Exports, type Functions, type UserFunction } from './members.js';
import { mistake } from './mistake.js';
import type { FileNode } from './nodes.js';
import { PAUSE_STEP } from './pause-step.js';
import type { Program } from './program/program.js';
import { readSettings, type Settings } from './settings.js';
import { splitOwnNodes, type OwnNodes } from './start.js';
import type { StatusSource } from './status.js';
import { traitsOf, type Traits } from './traits.js';
import { refuseMisspelled, workloadsOf } from './workloads.js';

/** The validated exports of a client file. */
export interface ClientFile {
  readonly path: string;
  readonly choice: ServiceChoice;
  /** The operations and hooks of each available workload. Empty if the file has only settings. */
  readonly workloads: Readonly<Record<string, Functions>>;
  /** Set if the file is a program in another language, for whose exports these stand in. */
  readonly program?: Program;
  readonly ownNodes: OwnNodes | undefined;
  readonly primary: string | UserFunction | undefined;
  readonly ready: UserFunction | undefined;
  /** The HTTP statuses that are no errors, because the function of that name deals with them. */
  readonly handledStatuses: Readonly<Record<string, readonly number[]>>;
  /** Whether a wrong answer in the trial and a malformed one in the load are blamed on the server. */
  readonly isTrusted: boolean;
  /** The largest value that the system accepts, if the file takes text instead of numbers. */
  readonly valueBytes: number | undefined;
  readonly status: StatusSource | undefined;
  readonly admin: Admin<FileNode> | undefined;
  readonly controls: FileControls;
  readonly traits: Traits;
  /** Whether the system keeps its data across restarts, if the file says so. */
  readonly durable: boolean | undefined;
  /** Whether `txn` knows the step of long readers. */
  readonly pauses: boolean;
  /** What the file exports in vain. */
  readonly warnings: readonly string[];
  /** What reads at any node promise, or the level of transactions, if the file says so. */
  promise(workload: string): string | undefined;
}

/** Besides the traits, these exports need no operations, because they also apply to the client of a known database. */
const CLIENTLESS = [
  ...['nodes', 'withoutClients', 'tiers', 'port', 'leaveOut', 'alsoStart', 'internet', 'mayReach'],
  ...['status', 'admin', 'members', 'compact', 'compactKeepsLog', 'transfer'],
];
const NAME_THE_PROGRAM =
  'Let the program serve its functions with a helper from examples/programs, move the settings there, and name it ' +
  'with --client. docs/guide/other-languages.md shows how.';

/** Validates a module's exports. Throws a usage error that says what to change. */
export function readExports(path: string, module: Exports): ClientFile {
  if (Object.values(module).some((value) => kindOf(value) === 'system'))
    throw mistake('it defines a whole system', `Use --plugin ${path} with --system instead of --client.`);
  const members = withGroupNames(membersOf(module), (value, { operations }) => hasAny(value, operations));
  if (members['command'] !== undefined) throw mistake('a client file cannot export command', NAME_THE_PROGRAM);
  const { own: ownNodes, others: exports } = splitOwnNodes(path, members);
  refuseMisspelled(exports);
  const settings = readSettings(exports);
  const { compactKeepsLog, ...traits } = traitsOf(path, exports);
  requireRecovery(traits, settings);
  const admin = adminExport(exports);
  const available = keepsKnownClient(exports, traits) ? {} : workloadsOf(exports);
  requireWorkloads(traits, available);
  const promises = promisesOf(settings, available);
  const ownExports = withoutOperations(exports, available);
  const status = statusExport(ownExports);
  const controls = { ...controlsExport(ownExports), ...defined({ compactKeepsLog }) };
  return {
    path,
    choice: choiceOf(settings),
    workloads: available,
    ownNodes,
    primary: settings.primary,
    ready: settings.ready,
    handledStatuses: handledStatusesOf(settings, available),
    isTrusted: traits.trustClient === true,
    valueBytes: settings.valueBytes,
    status: status && {
      ask: status,
      oneLeaderPerTerm: traits.oneLeaderPerTerm ?? false,
      tiered: Object.values(settings.tiers ?? {}).flat(),
    },
    admin,
    controls,
    traits,
    durable: exports['durable'] as boolean | undefined,
    pauses: settings.extraSteps?.includes(PAUSE_STEP) === true,
    warnings: [...ignoredWarnings(ownExports), ...controlWarnings(ownExports, controls)],
    promise: (workload) => promises[workload],
  };
}

/** Throws if the file cannot say when its system has recovered. */
function requireRecovery({ survivesOneLoss, settled }: Traits, { ready }: Settings): void {
  if (survivesOneLoss !== true || settled !== undefined || ready !== undefined) return;
  throw mistake(
    'survivesOneLoss needs ready',
    'Export ready(nodes). It must throw or return false until every node has joined and all data has its copies.',
  );
}

function keepsKnownClient(exports: Exports, traits: Traits): boolean {
  const names = Object.keys(exports).filter((name) => name !== 'default');
  const needsNoClient = (name: string): boolean =>
    CLIENTLESS.includes(name) || (name in traits && !(name in SYSTEM_PARTS.client));
  return names.length > 0 && names.every(needsNoClient);
}

/** Throws if the file names a workload whose operations it lacks. */
function requireWorkloads(traits: Traits, available: ClientFile['workloads']): void {
  for (const field of ['workloads', 'workloadsIfNamed'] as const)
    for (const workload of traits[field] ?? []) lookUp(`workload in ${field}`, workload, available);
}

function choiceOf({ nodes, withoutClients, tiers, leaveOut, alsoStart, internet, port }: Settings): ServiceChoice {
  const ports = typeof port === 'object' ? { ports: port } : { port };
  return defined({ nodes, withoutClients, tiers, leaveOut, alsoStart, internet, ...ports });
}

/** Throws if the file names a function that it lacks. */
function handledStatusesOf(
  { handledStatuses = {} }: Settings,
  available: ClientFile['workloads'],
): ClientFile['handledStatuses'] {
  const functions = Object.fromEntries(Object.values(available).flatMap((each) => Object.entries(each)));
  for (const f of Object.keys(handledStatuses)) lookUp('function in handledStatuses', f, functions);
  return handledStatuses;
}

/** Returns the promise of each workload that has one. Throws if the file names a workload that it lacks. */
function promisesOf(
  { promise, primary }: Settings,
  available: ClientFile['workloads'],
): Readonly<Record<string, string>> {
  if (promise === undefined) return {};
  if (typeof promise === 'string') return spreadPromise(promiseName(promise), primary !== undefined);
  const entries = Object.entries(promise).map(([workload, name]) => [workload, promiseName(name)] as const);
  const promises = withGroupNames(Object.fromEntries(entries));
  for (const workload of Object.keys(promises)) lookUp('workload in promise', workload, available);
  return promises;
}

/**
 * Gives one promise to the workloads that it is about. Those that cannot be checked for it are then refused, which is
 * better than to accuse a bank at read committed, or replicas that may lag.
 */
function spreadPromise(promise: string, hasPrimary: boolean): Readonly<Record<string, string>> {
  const affected = Object.keys(workloads).filter((workload) => isAbout(promise, workload, hasPrimary));
  return Object.fromEntries(affected.map((workload) => [workload, promise]));
}

function isAbout(promise: string, workload: string, hasPrimary: boolean): boolean {
  if (isLevel(promise)) return canPromise(workload, STRICT);
  if (promise === LINEARIZABLE) return true;
  // A workload to which the promise does not apply can still test the primary.
  if (hasPrimary || isDelivery(promise)) return canPromise(workload, promise);
  return true;
}
