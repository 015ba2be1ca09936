import type { Node } from '../control/cluster.js';
import { FaultlineError } from '../errors.js';
import { isRecord } from '../history/is-record.js';
import type { Random } from '../random/random.js';
import { show } from './show.js';

/**
 * One administrative task, such as moving a shard. It returns a description of what it did, and throws if it could not
 * do it. Faults may strike at any time, so it must cope with what an earlier call has left half done.
 */
export type AdminCall<N = Node> = (
  nodes: readonly N[],
  random: Random,
  signal: AbortSignal,
  systemOptions?: unknown,
) => string | Promise<string>;

/** Shared by all copies of the package that may be loaded. */
const MARK = Symbol.for('faultline.admin');

/** The administration that a system offers. Create it with `defineAdmin`. */
export interface Admin<N = Node> {
  readonly calls: Readonly<Record<string, AdminCall<N>>>;
}

/** A name must fit into `--nemesis admin/NAME`. */
const CALL_NAME = /^[a-z][\w-]{0,39}$/i;
const EXAMPLE = "Write defineAdmin({ reshard: async (nodes, random, signal) => 'what it did' }).";

/**
 * Defines the administrative calls that faultline makes during the load, one at a time. `N` is the type of a node,
 * which in a client file is the one that its other functions get. Throws FaultlineError `bad-plugin` (usage).
 *
 * @example
 * export const admin = defineAdmin({
 *   async compact(nodes, random, signal) {
 *     const { host, port, name } = random.pick(nodes);
 *     await fetch(`http://${host}:${port}/compact`, { method: 'POST', signal });
 *     return `compacted ${name}`;
 *   },
 * });
 */
export function defineAdmin<N = Node>(calls: Readonly<Record<string, AdminCall<N>>>): Admin<N> {
  const entries = isRecord(calls) ? Object.entries(calls) : [];
  if (entries.length === 0) throw invalid('it needs an object with at least one function');
  for (const [name, call] of entries) {
    if (typeof call !== 'function') throw invalid(`${name} is ${show(call)}, not a function`);
    if (!CALL_NAME.test(name)) throw invalid(`the name "${name}" must be one word of at most 40 characters`);
  }
  const admin = { [MARK]: true, calls: Object.fromEntries(entries.map(([name, call]) => [name, call.bind(calls)])) };
  return admin;
}

/** Whether a value comes from `defineAdmin`. */
export function isAdmin<N = Node>(value: unknown): value is Admin<N> {
  return isRecord(value) && MARK in value;
}

/** The calls that a system offers, by name. */
export function adminCallsOf({ admin }: { readonly admin?: Admin }): Admin['calls'] {
  return admin?.calls ?? {};
}

function invalid(problem: string): FaultlineError {
  return new FaultlineError('bad-plugin', `defineAdmin: ${problem}`, { kind: 'usage', hint: EXAMPLE });
}
