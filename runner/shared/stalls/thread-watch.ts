/**
 * Every time limit runs on the thread of the user's code, so none of them ends a call that blocks it. A program that
 * such a call waits for is killed here. For all other code there is a second thread.
 */
import childProcess from 'node:child_process';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { getCallSites } from 'node:util';
import { Worker } from 'node:worker_threads';
import { openClusters, openingListeners } from '../../../src/control/open-clusters.js';
import { FaultlineError } from '../../../src/errors.js';
import { ownCall } from '../../../src/fence/own-work.js';
import { stretched, timeoutHint } from '../../../src/time/timeout-factor.js';
import { packageFolder } from '../package-folder.js';
import { describeFrame, foreignCall, type Frame } from './frames.js';
import { BEAT_MS, type Beat, type Start, type Watched } from './protocol.js';
import { isAtWork, isWindingDown, reportEmptyLoop, reportStall } from './stalls.js';
import type { Affairs } from './succession.js';

/** How long the thread may be blocked while nodes are up, and otherwise, when a build or a check may need the time. */
const LIMIT_MS = { withNodes: 60_000, without: 180_000 };
/** The other calls of a run that has failed are likely to block too. */
const WINDING_DOWN_MS = 2000;
const BLOCKING_CALLS = ['spawnSync', 'execSync', 'execFileSync'] as const;
const MAX_FRAMES = 200;
const MAX_NAME = 64;
/** A native call gets this many times the limit. faultline's own may need long, as for the JSON of a large history. */
const NATIVE = { ofUser: 1.25, ofAnyone: 3 };

let state: 'forbidden' | 'allowed' | 'watching' = 'forbidden';
let start: Start | undefined;
let watcher: Worker | undefined;
let called: Uint8Array | undefined;
/** What the watching thread does not know yet. */
let news: Affairs = {};

/** For a process that is faultline's own, and passes its uncaught errors to `handleStrayError`. */
export function noticeStalls(role: 'command' | 'controller'): void {
  state = 'allowed';
  const argv = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  if (role === 'command') start = { argv, environment: { ...process.env } };
  process.on('beforeExit', reportEmptyLoop);
}

/** Call it before any of the user's code is loaded. Idempotent. */
export function watchThread(): void {
  if (state !== 'allowed') return;
  state = 'watching';
  for (const name of BLOCKING_CALLS) limitBlockingCall(name);
  syncBuiltinESMExports();
  called = new Uint8Array(new SharedArrayBuffer(MAX_NAME + 1));
  const workerData: Watched = { start, called };
  watcher = ownCall(
    () => new Worker(join(packageFolder(), 'dist/bundle/thread-watch.js'), { execArgv: [], workerData }),
  );
  // A Node.js without an inspector must do without it.
  watcher.on('error', () => undefined).unref();
  beat();
  setInterval(beat, BEAT_MS).unref();
  openingListeners.add(beat);
}

/** Leaves word for a successor. See succession.ts. */
export function leaveWord(affairs: Affairs): void {
  news = { ...news, ...affairs };
  beat();
}

/** Calls a function of the user's, so that it can be named if it blocks in a native call before its first `await`. */
export function callNamed<T>(name: string, call: () => T): T {
  if (called === undefined) return call();
  const length = Math.min(name.length, MAX_NAME);
  for (let i = 0; i < length; i++) called[i] = name.charCodeAt(i);
  called[length] = 0;
  try {
    return call();
  } finally {
    called[0] = 0;
  }
}

function beat(): void {
  if (watcher === undefined) return;
  // A call that was ended by force has left its name.
  called?.fill(0);
  const nativeMs = isAtWork() ? usualLimitMs() : Infinity;
  const clusters = [...openClusters].map(({ provider, runId }) => ({ provider, runId }));
  watcher.postMessage({
    limitMs: limitMs(),
    fatalMs: NATIVE.ofAnyone * nativeMs,
    fatalInCallMs: NATIVE.ofUser * nativeMs,
    affairs: { ...news, clusters },
  } satisfies Beat);
  news = {};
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
