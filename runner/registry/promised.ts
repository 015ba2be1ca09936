import { hasShapedKeys, type ShapedOperations } from '../../src/history/shaped-keys.js';
import { usageError } from '../../src/options/option-spec.js';
import type { Checker } from '../../src/plugin/checker.js';
import type { System } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { checkerOf, keyValue, onOtherKeys, workloads } from './built-ins.js';
import { promisesOf } from './models.js';
import { isDelivery, isLevel, knows, LINEARIZABLE, promiseName, spelledPromise, STRICT } from './promises.js';
import { orList } from '../shared/text.js';

/**
 * Returns a workload's checkers, or those of the weaker promise that the system makes. Throws a usage error if the
 * workload cannot be checked for that promise.
 */
export function promisedCheckers(workload: Workload, promise: string | undefined): readonly Checker[] {
  const promises = promisesOf(workload);
  const name = promise === undefined ? LINEARIZABLE : promiseName(promise, promises);
  const guarantee = name === LINEARIZABLE ? workload : promises[name];
  if (guarantee !== undefined) return guarantee.checkers.map(checkerOf);
  const fitting = orList(workloadsWith(name, Object.keys(workloads)));
  const needed = neededLevel(workload, name);
  const problem = `--workload ${workload.name}: with these options the system promises only ${promiseWords(name)}`;
  if (needed === undefined) {
    throw usageError(
      `${problem}, which cannot be checked for this workload`,
      `Use --workload ${fitting}, or choose options with a stronger guarantee.`,
    );
  }
  throw usageError(
    `${problem}, but this workload needs ${needed}`,
    `Choose a stronger level, as in -o isolation=serializable, or use --workload ${fitting}.`,
  );
}

/** The same for a run, which may also have shaped keys. A weaker promise says nothing about those. */
export function plannedCheckers(
  workload: Workload,
  plan: ShapedOperations & { readonly promise?: string | undefined },
): readonly Checker[] {
  const promised = promisedCheckers(workload, plan.promise);
  if (!hasShapedKeys(plan)) return promised;
  const others = promised.map(onOtherKeys);
  return (plan.promise ?? LINEARIZABLE) === LINEARIZABLE ? [...others, keyValue] : others;
}

/** A promise as a noun: "sequential consistency", "read-committed". */
export function promiseWords(name: string): string {
  return isLevel(name) || isDelivery(name) ? name : `${name} consistency`;
}

/** The name of the promise that `--promise` asks for, if the workload knows it. */
export function askedPromise(asked: string | undefined, workload: string): string | undefined {
  if (asked === undefined) return undefined;
  const name = spelledPromise(asked);
  return hasPromise(workload, name) ? name : undefined;
}

/** A promise as a plan stores it: in its usual spelling, and not at all if it is the workload's own guarantee. */
export function judgedPromise(promise: string | undefined): string | undefined {
  const name = promise === undefined ? LINEARIZABLE : promiseName(promise);
  return name === LINEARIZABLE ? undefined : name;
}

/**
 * Throws a usage error unless a workload of the cycle knows the promise that `--promise` asks for. If the user named no
 * workloads, the cycle is turned to start with one that does, so that a single run is not judged by something else.
 */
export function cycleForPromise(
  cycle: readonly string[],
  { promise, workload }: { readonly promise?: string | undefined; readonly workload?: readonly string[] | undefined },
  system: System,
): readonly string[] {
  const chosen = [...new Set(cycle)].flatMap((name) => workloads[name] ?? []);
  const [firstChosen] = chosen;
  if (promise === undefined || firstChosen === undefined) return cycle;
  const name = promiseName(promise, Object.assign({}, ...chosen.map(promisesOf)) as ReturnType<typeof promisesOf>);
  const start = cycle.findIndex((candidate) => hasPromise(candidate, name));
  if (start >= 0) return workload === undefined ? [...cycle.slice(start), ...cycle.slice(0, start)] : cycle;

  const needed = neededLevel(firstChosen, name);
  const problem = `--promise ${name}: it does not apply to the workload ${orList(chosen.map(({ name }) => name))}`;
  throw usageError(needed === undefined ? problem : `${problem}, which needs ${needed}`, promiseHint(name, system));
}

/** Names the workloads that can be checked for a promise. */
function promiseHint(promise: string, system: System): string {
  const supported = workloadsWith(promise, [...system.workloads, ...(system.workloadsIfNamed ?? [])]);
  if (supported.length > 0) return `Use --workload ${orList(supported)}, or remove --promise.`;
  return `It is for ${orList(workloadsWith(promise, Object.keys(workloads)))}, which this system does not support.`;
}

function workloadsWith(promise: string, names: readonly string[]): readonly string[] {
  return names.filter((name) => hasPromise(name, promise));
}

function hasPromise(name: string, promise: string): boolean {
  const workload = workloads[name];
  return workload !== undefined && knows(promisesOf(workload), promise);
}

/** What a workload of transactions needs, if `promise` is an isolation level that is not enough for it. */
function neededLevel(workload: Workload, promise: string): string | undefined {
  const levels = Object.keys(promisesOf(workload));
  return isLevel(promise) && levels.includes(STRICT) ? `${levels.at(-1)} or a level that implies it` : undefined;
}
