import { FaultlineError } from '../../src/errors.js';
import { bugCatalogues } from './bug-catalogues.js';
import { checkers, clusters, nemeses, systems, workloads } from './built-ins.js';
import type { PluginKind } from '../../src/plugin/kinds.js';
import { loadPlugin } from './load.js';

/** Plug-ins of this process by the name they were loaded by, in order. */
const loaded = new Set<string>();

/**
 * Loads plug-ins and puts what they bring beside the built-in parts; one that is loaded already is passed over. Throws
 * FaultlineError `bad-plugin` (usage), also for a name that is taken.
 */
export async function usePlugins(names: readonly string[]): Promise<void> {
  for (const name of names) {
    if (loaded.has(name)) continue;
    for (const { kind, thing } of await loadPlugin(name)) register(kind, thing, name);
    loaded.add(name);
  }
}

/** Names of the plug-ins in use: what another thread, or a later run, has to load. */
export function pluginsInUse(): readonly string[] {
  return [...loaded];
}

/** The registry's tables, to add to. */
const TABLES: Readonly<Record<PluginKind, Record<string, unknown>>> = {
  cluster: clusters,
  system: systems,
  workload: workloads,
  nemesis: nemeses,
  checker: checkers,
};

function register(kind: PluginKind, thing: { readonly name: string }, plugin: string): void {
  const table = TABLES[kind];
  if (Object.hasOwn(table, thing.name) && table[thing.name] !== thing) {
    throw new FaultlineError('bad-plugin', `--plugin ${plugin}: there is a ${kind} "${thing.name}" already`, {
      kind: 'usage',
      hint: 'Give it another name.',
    });
  }
  table[thing.name] = kind === 'checker' ? () => thing : thing;
  if (kind === 'system') bugCatalogues.set(thing.name, thing);
}
