import type { ClusterProvider } from '../control/cluster.js';
import type { Checker } from './checker.js';
import type { Nemesis } from './nemesis.js';
import type { System } from './system.js';
import type { Workload } from './workload.js';

/** What a plug-in can bring, by kind. */
export interface PluginKinds {
  readonly system: System;
  readonly workload: Workload;
  readonly nemesis: Nemesis;
  readonly checker: Checker;
  readonly cluster: ClusterProvider;
}

export type PluginKind = keyof PluginKinds;

/** Shared by all copies of the package that may be loaded. */
const KIND = Symbol.for('faultline.plugin.kind');

/** Marks what a plug-in brings with its kind, so that its module can be looked through for it. */
export function marked<K extends PluginKind>(kind: K, thing: PluginKinds[K]): PluginKinds[K] {
  Object.defineProperty(thing, KIND, { value: kind });
  return thing;
}

/** The kind of something that a define function has made; undefined for anything else. */
export function kindOf(thing: unknown): PluginKind | undefined {
  return typeof thing === 'object' && thing !== null ? (thing as { readonly [KIND]?: PluginKind })[KIND] : undefined;
}
