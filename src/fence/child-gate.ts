/** Changes the command of each program that this thread starts, and the options of each thread. */
import childProcess, { ChildProcess, type SpawnSyncOptions, type StdioOptions } from 'node:child_process';
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { delimiter, resolve } from 'node:path';
import workerThreads, { type WorkerOptions } from 'node:worker_threads';
import { passOnOutput, relayed, sharesOutput } from '../secrets/child-output.js';
import type { Hook } from './callers.js';
import type { Argv } from './kernel-fence.js';
import { isOwnCall } from './own-work.js';

/** A method returns undefined to leave its child alone. Each may throw. */
export interface ChildGate {
  /** The words to put before a program. */
  program(file: string, hook: Hook): Argv | undefined;
  /** The same for a program during which this thread waits. The result is disposed of after that. */
  blockingProgram(file: string, hook: Hook): (Disposable & { readonly words: Argv }) | undefined;
  /** The module that a thread loads first. */
  thread(hook: Hook): string | undefined;
}

/** The argument of `ChildProcess.prototype.spawn`, in which all asynchronous ways to start a program end. */
interface SpawnOptions {
  readonly file: string;
  readonly args: readonly string[];
  readonly cwd?: string | URL;
  readonly envPairs?: readonly string[];
  readonly stdio?: StdioOptions;
}

type BlockingCall = (file: string, args: readonly string[], options: SpawnSyncOptions) => unknown;

const DEFAULT_PATH = '/usr/bin:/bin';

let gate: ChildGate = { program: () => undefined, blockingProgram: () => undefined, thread: () => undefined };
let isInstalled = false;

/** Even without a gate, the output of the programs that users' modules start is filtered from now on. */
export function gateChildren(given = gate): void {
  gate = given;
  if (isInstalled) return;
  isInstalled = true;
  gateSpawn();
  gateBlockingCalls();
  const Worker = new Proxy(workerThreads.Worker, {
    construct: function hook(target, [script, options = {}]: [string, WorkerOptions?], newTarget): object {
      const first = gate.thread(hook);
      const execArgv = first === undefined ? options.execArgv : ['--require', first, ...(options.execArgv ?? [])];
      return Reflect.construct(target, [script, { ...options, execArgv }], newTarget) as object;
    },
  });
  Object.assign(workerThreads, { Worker });
  syncBuiltinESMExports();
}

/** If it cannot, Node.js should say so in its own way. */
export function canStart(file: string, cwd: string | URL = '.', path = process.env['PATH'] ?? DEFAULT_PATH): boolean {
  if (process.platform === 'win32' || typeof cwd !== 'string') return true;
  const folders = file.includes('/') ? ['.'] : path.split(delimiter);
  return existsSync(cwd || '.') && folders.some((folder) => isExecutable(resolve(cwd, folder, file)));
}

function gateSpawn(): void {
  const prototype = ChildProcess.prototype as unknown as { spawn: (this: ChildProcess, options: SpawnOptions) => void };
  const { spawn } = prototype;
  prototype.spawn = function hook(given) {
    const options = withFilteredOutput(given);
    if (options !== given) this.once('exit', passOnOutput);
    const { file, args, cwd, envPairs } = options;
    const words = gate.program(file, hook);
    const path = envPairs?.find((pair) => pair.startsWith('PATH='))?.slice('PATH='.length) ?? DEFAULT_PATH;
    if (words === undefined || !canStart(file, cwd ?? undefined, path)) return spawn.call(this, options);
    return spawn.call(this, { ...options, file: words[0], args: [...words, file, ...args.slice(1)] });
  };
}

function gateBlockingCalls(): void {
  const { spawnSync, execFileSync, execSync } = childProcess;
  const gated = (original: Hook, call: BlockingCall, isLine = false) =>
    function hook(file: string, ...given: unknown[]): unknown {
      const rest = given.map((one) => (one instanceof Object ? withFilteredOutput(one) : one));
      using _output = { [Symbol.dispose]: passOnOutput };
      using fence = gate.blockingProgram(file, hook);
      const args = Array.isArray(rest[0]) ? (rest[0] as string[]) : [];
      const options: SpawnSyncOptions = rest.find((one) => one instanceof Object && !Array.isArray(one)) ?? {};
      const { shell = isLine, cwd, env } = options;
      const inShell = [typeof shell === 'string' ? shell : '/bin/sh', '-c', [file, ...args].join(' ')] as const;
      const argv: Argv = shell || isLine ? inShell : [file, ...args];
      const path = env && (env['PATH'] ?? DEFAULT_PATH);
      if (fence === undefined || !canStart(argv[0], cwd ?? undefined, path))
        return Reflect.apply(original, childProcess, [file, ...rest]);
      const [python, ...words] = fence.words;
      return call(python, [...words, ...argv], { ...options, shell: false, argv0: undefined });
    };
  Object.assign(childProcess, {
    spawnSync: gated(spawnSync, spawnSync),
    execFileSync: gated(execFileSync, execFileSync),
    execSync: gated(execSync, execFileSync, true),
  });
}

function withFilteredOutput<Options extends { readonly stdio?: StdioOptions }>(options: Options): Options {
  return sharesOutput(options.stdio) && !isOwnCall() ? { ...options, stdio: relayed(options.stdio) } : options;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
