import { constants } from 'node:os';
import { FaultlineError, messageOf, spawn, stretched, type ExecResult } from '../../../src/internal.js';
import { groupGuard } from './group-guard.js';
import { SHARED_HOME, type NodeHome } from './node-home.js';
import { signalGroup } from './process-table.js';

/** Each output stream is truncated at about this size. */
const KEPT_BYTES = 64 * 2 ** 20;
/** How long to wait for output after a command exits. A daemon that it started could hold the streams open forever. */
const DRAIN_MS = 200;

export interface CommandOptions {
  readonly cwd: string;
  /** Its whole environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Standard input. Defaults to none. */
  readonly input?: string;
  readonly home?: NodeHome;
}

/**
 * Runs a command without a shell, in its own process group, which is killed when the command exits. Strips the final
 * newline from both outputs. Calls `onGroup` as soon as the group exists. Throws FaultlineError `exec-failed` or
 * `exec-timeout`.
 */
export async function runCommand(
  argv: readonly [string, ...string[]],
  options: CommandOptions,
  onGroup: (pgid: number) => void = () => undefined,
): Promise<ExecResult> {
  const command = (options.home ?? SHARED_HOME).enter({ ...options, argv });
  const cannotRun = (error: Error): Error =>
    new FaultlineError('exec-failed', `cannot run ${argv[0]}: ${messageOf(error)}`);
  if (command instanceof Error) throw cannotRun(command);
  const [file, ...args] = command.argv;
  const child = spawn(file, args, {
    cwd: command.cwd,
    env: command.env,
    detached: true,
    stdio: [options.input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
  });
  const failure = new Promise<Error>((resolve) => child.once('error', resolve));
  const { pid, stdin, stdout, stderr } = child;
  if (pid === undefined) throw cannotRun(await failure);
  groupGuard.add(pid);
  onGroup(pid);
  const outputs = [stdout, stderr].map((stream) => gather(stream));
  stdin?.on('error', () => undefined);
  stdin?.end(options.input);
  const limitMs = stretched(options.timeoutMs);
  let late = false;
  const timer = setTimeout(() => {
    late = true;
    signalGroup(pid, 'SIGKILL');
  }, limitMs);
  let drain: NodeJS.Timeout | undefined;
  child.once('exit', () => {
    clearTimeout(timer);
    signalGroup(pid, 'SIGKILL');
    // Pending output is read first, because the event loop runs timers, then I/O, then `setImmediate`.
    drain = setTimeout(() => setImmediate(() => void (stdout?.destroy(), stderr?.destroy())), DRAIN_MS);
  });
  const { code, signal } = await new Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>(
    (resolve) => child.once('close', (code, signal) => resolve({ code, signal })),
  );
  clearTimeout(drain);
  groupGuard.remove(pid);
  if (late) throw new FaultlineError('exec-timeout', `${argv.join(' ')}: did not finish within ${limitMs} ms`);
  return {
    exitCode: code ?? 128 + (signal === null ? 0 : constants.signals[signal]),
    stdout: outputs[0]?.() ?? '',
    stderr: outputs[1]?.() ?? '',
  };
}

function gather(stream: NodeJS.ReadableStream | null): () => string {
  const chunks: Buffer[] = [];
  let bytes = 0;
  stream?.on('data', (chunk: Buffer) => {
    if (bytes < KEPT_BYTES) chunks.push(chunk);
    bytes += chunk.length;
  });
  return () =>
    Buffer.concat(chunks)
      .toString('utf8')
      .replace(/\r?\n$/, '');
}
