import { checkers as checkerFactories, type CheckerFactory } from '../../checkers/index.js';
import { promisesOf } from '../../checkers/model-table.js';
import { CLUSTERS } from '../../clusters/index.js';
import { NEMESES } from '../../nemeses/index.js';
import { ADMIN } from '../../src/history/admin.js';
import { DATABASES, WITHOUT_CLIENT } from '../../systems/databases.js';
import { SYSTEMS, replicaExploration, synodExploration } from '../../systems/index.js';
import { WORKLOADS } from '../../workloads/index.js';
import type {
  ClusterProvider,
  Database,
  DatabaseHints,
  Exploration,
  Nemesis,
  System,
  Workload,
} from '../../src/internal.js';

export { followersChecker } from '../../checkers/log/followers.js';
export { logFollowers } from '../../workloads/log/followers.js';

/** The built-in plug-ins by name. */
export const clusters: Readonly<Record<string, ClusterProvider>> = byName(CLUSTERS);
export const systems: Readonly<Record<string, System>> = byName(SYSTEMS);
export const databases: Readonly<Record<string, Database>> = byName(DATABASES);
export const workloads: Readonly<Record<string, Workload>> = byName(WORKLOADS);
export const nemeses: Readonly<Record<string, Nemesis>> = byName(NEMESES);
export const explorations: Readonly<Record<string, Exploration>> = byName([synodExploration, replicaExploration]);
export const checkers: Readonly<Record<string, CheckerFactory>> = checkerFactories;

/** The known databases in the order of their handshakes. Plug-ins go first, as they may share a built-in protocol. */
export function knownDatabases(): readonly Database[] {
  return Object.values(databases).sort((a, b) => Number(isBuiltInDatabase(a)) - Number(isBuiltInDatabase(b)));
}

export function isBuiltInDatabase(database: Database): boolean {
  return DATABASES.some((builtIn) => builtIn === database);
}

/** What a provider needs to find databases among the services of a project. */
export function databaseHints(): readonly DatabaseHints[] {
  return Object.values({ ...byName(WITHOUT_CLIENT), ...databases }).sort((a, b) => (a.rank ?? 0) - (b.rank ?? 0));
}

/** The known database whose protocol a database without a client speaks, if any. */
export function protocolOf(name: string | undefined): string | undefined {
  return WITHOUT_CLIENT.find((database) => database.name === name)?.speaks;
}

export { keyValue } from '../../checkers/key-value/index.js';
export { onOtherKeys } from '../../checkers/key-value/other-keys.js';
export { LOSS_SYMPTOMS } from '../../checkers/lost/symptoms.js';
export { PROMISES } from './models.js';
export {
  checkOperations,
  checkerOf,
  judge,
  standardCheckers,
  type CheckerOutcome,
  type Judgement,
} from '../../checkers/index.js';
export {
  commandInputs,
  composeFiles,
  composeInputs,
  connectEngine,
  defaultComposeFile,
  ensureImage,
  envFileValues,
  helperImageName,
  ingredientsOf,
  kubeRole,
  listImages,
  liveNodes,
  publicCopies,
  removeImages,
  startClientContainer,
  surveyCompose,
  type ImageMode,
  type LiveNode,
  type OwnImage,
  type PublicFile,
  type UserFile,
} from '../../clusters/index.js';

/** Whether the workload of this name can be checked for a promise. */
export function canPromise(name: string, promise: string): boolean {
  const workload = workloads[name];
  return workload !== undefined && promise in promisesOf(workload);
}

export function isBuiltInSystem(name: string): boolean {
  return SYSTEMS.some((system) => system === systems[name]);
}

export function isBuiltInNemesis(name: string): boolean {
  return NEMESES.some((nemesis) => nemesis === nemeses[name]);
}

/** False if a plug-in has a nemesis called `admin`, which takes the place of the administrative calls. */
export function hasBuiltInAdmin(): boolean {
  return !(ADMIN in nemeses);
}

/** Whether a word of `--nemesis` asks for administrative calls. */
export function namesAdmin(word: string): boolean {
  return hasBuiltInAdmin() && (word === ADMIN || word.startsWith(`${ADMIN}/`));
}

export { ADMIN_CALL_MS, adminNemesis } from '../../nemeses/admin/index.js';

export function isBuiltInWorkload(name: string): boolean {
  return WORKLOADS.some((workload) => workload === workloads[name]);
}

function byName<T extends { readonly name: string }>(plugins: readonly T[]): Readonly<Record<string, T>> {
  return Object.fromEntries(plugins.map((plugin) => [plugin.name, plugin]));
}
