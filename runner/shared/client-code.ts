/**
 * Follows the user's client code to where Node's sockets end. A program that it starts goes inside the fence of a copy.
 * What cannot be fenced is reported to that fence before it runs.
 */
import childProcess, { ChildProcess } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { basename } from 'node:path';
import { pathToFileURL } from 'node:url';
import workerThreads from 'node:worker_threads';
import { clientFence, noteUnfenced } from '../../src/fence/client-fence.js';
import { strayErrors } from './stray-errors.js';

/** The argument of `ChildProcess.prototype.spawn`, in which all asynchronous ways to start a program end. */
interface SpawnOptions {
  readonly file: string;
  readonly args: readonly string[];
}

const MAX_FRAMES = 50;
/** Since Node.js 26, faultline compiles TypeScript in this thread, and the compiler starts helpers of its own. */
const COMPILER = /node_modules[/\\]esbuild[/\\]/;
const BLOCKING_CALLS = ['spawnSync', 'execSync', 'execFileSync'] as const;

/** The files of clients, as stack traces write them. */
const files = new Set<string>();
/** What the module that is being imported has begun, if there is such a module. */
let begun: string[] | undefined;
let isInstalled = false;

/** Imports a user's module. If it turns out to be client code, it is followed from then on. */
export async function importFollowed<T>(path: string, load: () => Promise<T>, isClient: (module: T) => boolean) {
  if (!isInstalled) install();
  isInstalled = true;
  const unfenced: string[] = [];
  begun = unfenced;
  const module = await load().finally(() => (begun = undefined));
  if (!isClient(module)) return module;
  const real = realpathSync(path);
  files.add(`${real}:`).add(pathToFileURL(real).href);
  for (const what of unfenced) noteUnfenced(what);
  return module;
}

function install(): void {
  fenceChildren();
  for (const name of BLOCKING_CALLS) watchBlockingCall(name);
  process.dlopen = new Proxy(process.dlopen.bind(process), {
    apply(load, self, args: [object, string]): unknown {
      noteLasting(`the native module ${basename(args[1])}`);
      return Reflect.apply(load, self, args);
    },
  });
  const Worker = new Proxy(workerThreads.Worker, {
    construct(target, args, newTarget): object {
      noteLasting('a worker thread');
      return Reflect.construct(target, args, newTarget) as object;
    },
  });
  Object.assign(workerThreads, { Worker });
  syncBuiltinESMExports();
}

function fenceChildren(): void {
  const prototype = ChildProcess.prototype as unknown as { spawn: (this: ChildProcess, options: SpawnOptions) => void };
  const { spawn } = prototype;
  prototype.spawn = function (options) {
    const { file, args } = options;
    noteOnImport(`the program ${basename(file)}, which was started on import`);
    const fence = clientFence();
    if (fence === undefined || !isOfClient()) return spawn.call(this, options);
    const argv = [file, ...args.slice(1)] as const;
    const fenced = fence.around(argv);
    if (fenced === argv) return spawn.call(this, options);
    // The fence passes on no other signal.
    const kill = this.kill.bind(this);
    this.kill = (signal) => kill(signal === 0 ? 0 : 'SIGKILL');
    return spawn.call(this, { ...options, file: fenced[0], args: fenced });
  };
}

/** The fence asks this thread about each connection, so it cannot hold a program that blocks it. */
function watchBlockingCall(name: (typeof BLOCKING_CALLS)[number]): void {
  const watched = new Proxy(childProcess[name], {
    apply(call, self, args): unknown {
      const fence = clientFence();
      if (fence !== undefined && isOfClient()) fence.tolerate(`a program that ${name} runs`);
      return Reflect.apply(call, self, args);
    },
  });
  Object.assign(childProcess, { [name]: watched });
}

function noteLasting(what: string): void {
  if (begun !== undefined) noteOnImport(what);
  else if (isOfClient()) noteUnfenced(what);
}

function noteOnImport(what: string): void {
  if (begun !== undefined && !COMPILER.test(frames())) begun.push(what);
}

/** The calls of a client file have a scope. Tests and adapters are known by their frames. */
function isOfClient(): boolean {
  if (strayErrors.getStore() !== undefined) return true;
  const stack = frames();
  return [...files].some((file) => stack.includes(file));
}

function frames(): string {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = MAX_FRAMES;
  const { stack = '' } = new Error();
  Error.stackTraceLimit = limit;
  return stack;
}
