/**
 * Every time limit runs on the thread of the user's code, so none of them ends a call that blocks it. A program that
 * such a call waits for is killed here. For all other code there is a second thread.
 */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { getCallSites } from 'node:util';
import { Worker } from 'node:worker_threads';
import { openClusters } from '../../../src/control/open-clusters.js';
import { FaultlineError } from '../../../src/errors.js';
import { stretched, timeoutHint } from '../../../src/time/timeout-factor.js';
import { packageFolder } from '../package-folder.js';
import { describeFrame, foreignCall, type Frame } from './frames.js';
import { BEAT_MS, type Beat } from './protocol.js';
import { isAtWork, isWindingDown, reportEmptyLoop, reportStall } from './stalls.js';

/** How long the thread may be blocked while nodes are up, and otherwise, when a build or a check may need the time. */
const LIMIT_MS = { withNodes: 60_000, without: 180_000 };
/** The other calls of a run that has failed are likely to block too. */
const WINDING_DOWN_MS = 2000;
const BLOCKING_CALLS = ['spawnSync', 'execSync', 'execFileSync'] as const;
const MAX_FRAMES = 200;

let state: 'forbidden' | 'allowed' | 'watching' = 'forbidden';

/** For a process that is faultline's own, and passes its uncaught errors to `handleStrayError`. */
export function noticeStalls(): void {
  state = 'allowed';
  process.on('beforeExit', reportEmptyLoop);
}

/** Call it before any of the user's code is loaded. Idempotent. */
export function watchThread(): void {
  if (state !== 'allowed') return;
  state = 'watching';
  for (const name of BLOCKING_CALLS) limitBlockingCall(name);
  syncBuiltinESMExports();
  const watcher = new Worker(join(packageFolder(), 'dist/bundle/thread-watch.js'), { execArgv: [] });
  // A Node.js without an inspector must do without it.
  watcher.on('error', () => undefined).unref();
  const beat = (): void =>
    watcher.postMessage({ limitMs: limitMs(), fatalMs: isAtWork() ? 3 * usualLimitMs() : Infinity } satisfies Beat);
  beat();
  setInterval(beat, BEAT_MS).unref();
}

/** Ends the work in progress, and returns its error. */
export function reportBlock(frame: Frame): FaultlineError {
  const message = `${describeFrame(frame)} has blocked faultline's thread for ${limitMs() / 1000} s`;
  const error = new FaultlineError('blocked', message, {
    hint:
      'Do not block: await execFile instead of calling execFileSync, for example, and never wait in a loop. ' +
      timeoutHint(),
  });
  reportStall(error);
  return error;
}

const usualLimitMs = (): number => stretched(openClusters.size > 0 ? LIMIT_MS.withNodes : LIMIT_MS.without);
const limitMs = (): number => (isWindingDown() ? stretched(WINDING_DOWN_MS) : usualLimitMs());

function limitBlockingCall(name: (typeof BLOCKING_CALLS)[number]): void {
  const limited = new Proxy(childProcess[name], {
    apply(call, self, args: unknown[]): unknown {
      const caller = foreignCall(getCallSites(MAX_FRAMES));
      const at = name !== 'execSync' && !isOptions(args[1]) ? 2 : 1;
      const options = (args[at] ?? {}) as { readonly timeout?: number };
      const timeout = Math.ceil(limitMs());
      if (caller === undefined || (options.timeout || Infinity) < timeout) return Reflect.apply(call, self, args);
      const limitedArgs = Object.assign([...args], { [at]: { ...options, timeout, killSignal: 'SIGKILL' } });
      let result: { readonly error?: unknown } | null;
      try {
        result = Reflect.apply(call, self, limitedArgs) as typeof result;
      } catch (error) {
        throw hasTimedOut(error) ? reportBlock(caller) : error;
      }
      if (hasTimedOut(result?.error)) throw reportBlock(caller);
      return result;
    },
  });
  Object.assign(childProcess, { [name]: limited });
}

const isOptions = (value: unknown): boolean => typeof value === 'object' && value !== null && !Array.isArray(value);
const hasTimedOut = (error: unknown): boolean => (error as NodeJS.ErrnoException | undefined)?.code === 'ETIMEDOUT';
