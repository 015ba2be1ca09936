import { FaultlineError } from '../../../src/errors.js';
import { TRANSACTION } from '../../../src/history/changes.js';
import { usageError } from '../../../src/options/option-spec.js';
import type { TestOptions } from '../../../src/options/test-options.js';
import type { System } from '../../../src/plugin/system.js';
import { requiredIn } from '../../../src/plugin/operation.js';
import type { Workload } from '../../../src/plugin/workload.js';
import { canPromise, workloads } from '../../registry/built-ins.js';
import { ownName } from '../../registry/models.js';
import { EVENTUAL } from '../../registry/promises.js';
import type { Target } from '../target.js';
import { configure, type Configuration } from './configure.js';
import { chooseNames } from './names.js';
import { promisedCheckers } from '../../registry/promised.js';

type Options = Partial<TestOptions>;

/** The number of runs after which the workloads repeat. */
export function workloadPeriod(target: Target, options: Options): number {
  return workloadsOf(target, options).length;
}

/** The workloads of consecutive runs, in any order. */
export function workloadsOf(target: Target, options: Options): readonly string[] {
  return workloadCycle(target, options, configure(target.system, options).promiseFor);
}

/**
 * Returns the workloads of consecutive runs. Without --workload, the system's first is followed on real nodes by those
 * that work with these options and can reveal the requested bugs. If the client prefers one of those, it comes first.
 */
export function workloadCycle(
  target: Target,
  options: Options,
  promiseFor: Configuration['promiseFor'],
): readonly string[] {
  const { system, provider } = target;
  if (options.workload !== undefined) return namedWorkloads(options.workload, system);
  const offered = offeredWorkloads(system, promiseFor);
  if (provider.virtual !== undefined) return offered.slice(0, 1);
  const isUseful = (name: string): boolean => isUsable(target, name, promiseFor) && revealsBugs(name, options, system);
  const preferred = clientsChoice(target, options);
  const first = offered.find((name) => name === preferred && isUseful(name)) ?? offered[0];
  if (first === undefined) return [];
  return withPreferredBetween([first, ...offered.filter((name) => name !== first && isUseful(name))]);
}

/** The workload that the client prefers, if that counts in this run. */
function clientsChoice({ system, ownership }: Target, { promise }: Options): string | undefined {
  // Its load may be ten times as high, which nodes with the user's data do not get unasked.
  if (ownership.data !== 'disposable') return undefined;
  // With --promise, the first workload that knows that promise is meant.
  return promise === undefined ? system.client.preferredWorkload : undefined;
}

/** Returns the workloads that --workload names. Throws a usage error for one that the system does not support. */
function namedWorkloads(words: readonly string[], system: System): readonly string[] {
  const supported = [...system.workloads, ...(system.workloadsIfNamed ?? [])];
  const names = words.map((word) => ownName(word, workloads));
  const unsupported = names.find((name) => Object.hasOwn(workloads, name) && !supported.includes(name));
  if (unsupported !== undefined) {
    throw usageError(
      `--workload ${unsupported}: ${system.name} does not support this workload`,
      `It supports: ${supported.join(', ')}.`,
    );
  }
  return chooseNames('workload', names, supported, system.workloads);
}

/** An eventually consistent store may have registers too, for which that promise says nothing. They are left out. */
function offeredWorkloads(system: System, promiseFor: Configuration['promiseFor']): readonly string[] {
  const fitting = system.workloads.filter((name) => canPromise(name, EVENTUAL) || promiseFor(name) !== EVENTUAL);
  return fitting.length > 0 ? fitting : system.workloads;
}

function isUsable(target: Target, name: string, promiseFor: Configuration['promiseFor']): boolean {
  try {
    checkedWorkload(target, name, promiseFor(name));
    return true;
  } catch (error) {
    if (error instanceof FaultlineError) return false;
    throw error;
  }
}

/** Whether a workload can reveal one of the requested bugs. True if there are none. */
function revealsBugs(workload: string, options: Options, system: System): boolean {
  const bugs = system.bugs?.filter(({ name }) => options.bug?.includes(name)) ?? [];
  return bugs.length === 0 || bugs.some((bug) => bug.workloads.includes(workload));
}

/** Gives every second run to the preferred workload, if there is one. The first workload stays first. */
function withPreferredBetween(names: readonly string[]): readonly string[] {
  const preferred = names.find((name) => workloads[name]?.preferred);
  if (names.length === 1 || preferred === undefined) return names;
  const others = names.filter((name) => name !== preferred);
  return others.flatMap((name) => (names[0] === preferred ? [preferred, name] : [name, preferred]));
}

/**
 * Whether a run is meant to get its workload's own load: the workload is named, and so is a level or a group of the
 * client file. A file that only exports `txn` may be written for a small service.
 */
export function asksForLoad(
  { workload: named = [] }: Options,
  workload: Workload,
  promise: string | undefined,
): boolean {
  const isNamed = named.some((name) => ownName(name, workloads) === workload.name);
  const mayBeSmall = promise === undefined && workload.onlyIfGrouped !== true && TRANSACTION in workload.operations;
  return isNamed && !mayBeSmall;
}

/** Looks up a workload. Throws a usage error if the client does not support it or its history cannot be checked. */
export function checkedWorkload(
  { system: { name, client }, test }: Target,
  asked: string,
  promise: string | undefined,
): Workload {
  const workload = test.workload(asked);
  const missing = requiredIn(workload.operations).filter((f) => client.operations?.includes(f) === false);
  if (missing.length > 0) {
    throw usageError(
      `--workload ${workload.name}: the client of ${name} does not define ` +
        `${missing.map((f) => `${f} (${workload.operations[f]?.meaning})`).join(', ')}; it defines ` +
        `${client.operations?.join(', ')}`,
      `Add the missing operations to the client, or remove ${workload.name} from the workloads of ${name}.`,
    );
  }
  // This throws if the promise cannot be checked for the workload.
  promisedCheckers(workload, promise);
  return workload;
}
