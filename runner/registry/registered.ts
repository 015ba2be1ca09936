import { COMMON_CHECKERS, type CheckerFactory } from '../../checkers/index.js';
import { FaultlineError } from '../../src/errors.js';
import { meaningsOf } from '../../src/plugin/operation.js';
import type { Workload } from '../../src/plugin/workload.js';
import { withDefaults } from '../../workloads/index.js';
import { bugCatalogues } from './bug-catalogues.js';
import { checkers, clusters, databases, nemeses, systems, workloads } from './built-ins.js';
import type { PluginKind } from '../../src/plugin/kinds.js';
import { loadPlugin } from './load.js';
import { pluginFiles } from '../shared/plugin-files.js';
import { fileModels, promisesOf, type ModelRow } from './models.js';

export type PartNames = { readonly [Kind in PluginKind]?: readonly string[] };

/** The names of the loaded plug-ins, in load order. */
const loaded = new Set<string>();

/** The client files that were named as plug-ins. They register nothing, and a run stores them as its client. */
const clientFiles = new Set<string>();

/** The parts that plug-ins provide, by kind and name: `nemesis kill`. */
const parts = new Map<string, { readonly part: object; readonly plugin: string; readonly replaces: boolean }>();

/**
 * Loads each plug-in once and registers its parts. A part replaces a built-in one of the same name, so that a new
 * built-in never breaks a user's plug-in. Throws FaultlineError `bad-plugin` (usage), also if two plug-ins use one
 * name.
 */
export async function usePlugins(names: readonly string[]): Promise<void> {
  for (const name of names) {
    if (loaded.has(name)) continue;
    const brought = await loadPlugin(name);
    for (const { kind, thing } of brought) {
      register(kind, thing, name);
      if (kind === 'workload') fileModels[thing.name] = modelRowOf(thing);
    }
    (brought.length > 0 ? loaded : clientFiles).add(name);
  }
}

/** Returns the names of the loaded plug-ins, which a worker thread or a replay must also load. */
export function pluginsInUse(): readonly string[] {
  return [...loaded];
}

export function clientFilesAmongPlugins(): readonly string[] {
  return [...clientFiles];
}

export function hasPluginOf(...kinds: readonly PluginKind[]): boolean {
  return [...parts.keys()].some((label) => kinds.some((kind) => label.startsWith(`${kind} `)));
}

/** The names of the parts of one kind that the plug-ins provide, in load order. */
export function namesFromPlugins(kind: PluginKind): readonly string[] {
  const start = `${kind} `;
  return [...parts.keys()].filter((label) => label.startsWith(start)).map((label) => label.slice(start.length));
}

/** The files of the plug-ins that provide any of these parts. */
export function filesProviding(names: PartNames): readonly string[] {
  const labels = Object.entries(names).flatMap(([kind, all]) => all.map((name) => `${kind} ${name}`));
  return pluginFiles(labels.flatMap((label) => parts.get(label)?.plugin ?? []));
}

/** One sentence for each built-in part that a plug-in replaces, for the header of a run. */
export function replacedParts(): readonly string[] {
  return [...parts]
    .filter(([, { replaces }]) => replaces)
    .map(([label, { plugin }]) => `the ${label} of ${plugin} replaces the built-in one`);
}

function modelRowOf(workload: Workload): ModelRow {
  const { operations } = workload;
  return { ...workload, operations: meaningsOf(operations), declared: operations, promises: promisesOf(workload) };
}

/** Writable views of the registry's tables. */
const TABLES: Readonly<Record<PluginKind, Record<string, unknown>>> = {
  cluster: clusters,
  system: systems,
  database: databases,
  workload: workloads,
  nemesis: nemeses,
  checker: checkers,
};

function register(kind: PluginKind, thing: { readonly name: string }, plugin: string): void {
  const table = TABLES[kind];
  const label = `${kind} ${thing.name}`;
  const earlier = parts.get(label);
  if (earlier?.part === thing) return;
  if (earlier !== undefined) {
    throw new FaultlineError('bad-plugin', `--plugin ${plugin}: the ${kind} "${thing.name}" is already defined`, {
      kind: 'usage',
      hint: `It comes from ${earlier.plugin}. Rename one of them.`,
    });
  }
  const isCommonChecker = kind === 'checker' && COMMON_CHECKERS.includes(thing.name);
  const namesake = isCommonChecker ? checkers[thing.name] : undefined;
  parts.set(label, { part: thing, plugin, replaces: namesake === undefined && Object.hasOwn(table, thing.name) });
  table[thing.name] = entryFor(kind, thing, namesake);
  if (kind === 'system') bugCatalogues.set(thing.name, thing);
}

/**
 * Returns a part in the form in which its table holds it. A checker does not replace a common one of the same name,
 * its `namesake`: that one is still used wherever the options name a model.
 */
function entryFor(kind: PluginKind, thing: object, namesake: CheckerFactory | undefined): unknown {
  if (kind === 'workload') return withDefaults(thing as Workload);
  if (kind !== 'checker') return thing;
  return (options?: Readonly<Record<string, unknown>>) =>
    namesake !== undefined && options?.['model'] !== undefined ? namesake(options) : thing;
}
