/**
 * Marks what faultline does for itself during a run, which the fence leaves alone. Everything else is held to the rule.
 * So faultline starts its own programs with the functions here, and not with those of `node:child_process`.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import childProcess from 'node:child_process';
import { promisify } from 'node:util';

type Starter = 'spawn' | 'spawnSync' | 'execFile' | 'execFileSync' | 'fork';

const control = new AsyncLocalStorage<true>();
let isInOwnCall = false;

export const spawn = starter('spawn');
export const spawnSync = starter('spawnSync');
export const execFile = Object.assign(starter('execFile'), {
  [promisify.custom]: (...args: unknown[]) =>
    ownCall<unknown>(() => Reflect.apply(promisify(childProcess.execFile), null, args)),
});
export const execFileSync = starter('execFileSync');
export const fork = starter('fork');

/**
 * Marks the connections, programs and threads that `call` opens before it returns. Their events are not marked, because
 * a listener may call a client.
 */
export function ownCall<T>(call: () => T): T {
  const wasInOwnCall = isInOwnCall;
  isInOwnCall = true;
  try {
    return call();
  } finally {
    isInOwnCall = wasInOwnCall;
  }
}

/** Marks `work` and all that follows from it. It is for other people's code that controls the nodes for faultline. */
export function asControl<T>(work: () => T): T {
  return control.run(true, work);
}

export function isOwnCall(): boolean {
  return isInOwnCall;
}

/** Whether the current work has either mark. */
export function isExempt(): boolean {
  return isInOwnCall || control.getStore() === true;
}

/** The function is looked up at each call, because the fence replaces some of them. */
function starter<Name extends Starter>(name: Name): (typeof childProcess)[Name] {
  const start = (...args: unknown[]): unknown => ownCall<unknown>(() => Reflect.apply(childProcess[name], null, args));
  return start as (typeof childProcess)[Name];
}
