import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { FaultlineError, messageOf, type ExecResult } from '../../../src/index.js';
import { groupGuard } from './group-guard.js';
import { signalGroup } from './process-table.js';

/** What a command says beyond this is cut off, bytes of each output. */
const KEPT_BYTES = 64 * 2 ** 20;
/**
 * So long after a command's end its outputs are waited for, milliseconds: a daemon that it started in a session of its
 * own may hold them for ever.
 */
const DRAIN_MS = 200;

export interface CommandOptions {
  readonly cwd: string;
  /** Its whole environment. */
  readonly env: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Standard input; left out: there is none. */
  readonly input?: string;
}

/**
 * Runs a command to its end, without a shell, in a process group of its own that ends with it. Both outputs without
 * their last line end. `onGroup` is told the group as soon as it is there. Throws FaultlineError `exec-failed` or
 * `exec-timeout`.
 */
export async function runCommand(
  argv: readonly [string, ...string[]],
  options: CommandOptions,
  onGroup: (pgid: number) => void = () => undefined,
): Promise<ExecResult> {
  const [file, ...args] = argv;
  const child = spawn(file, args, {
    cwd: options.cwd,
    env: options.env,
    detached: true,
    stdio: [options.input === undefined ? 'ignore' : 'pipe', 'pipe', 'pipe'],
  });
  const failure = new Promise<Error>((resolve) => child.once('error', resolve));
  const { pid, stdin, stdout, stderr } = child;
  if (pid === undefined) throw new FaultlineError('exec-failed', `cannot run ${file}: ${messageOf(await failure)}`);
  groupGuard.add(pid);
  onGroup(pid);
  const outputs = [stdout, stderr].map((stream) => gather(stream));
  stdin?.on('error', () => undefined);
  stdin?.end(options.input);
  let late = false;
  const timer = setTimeout(() => {
    late = true;
    signalGroup(pid, 'SIGKILL');
  }, options.timeoutMs);
  let drain: NodeJS.Timeout | undefined;
  child.once('exit', () => {
    clearTimeout(timer);
    signalGroup(pid, 'SIGKILL');
    // What has come by then is read first: timers are served before streams, and these before `setImmediate`.
    drain = setTimeout(() => setImmediate(() => void (stdout?.destroy(), stderr?.destroy())), DRAIN_MS);
  });
  const { code, signal } = await new Promise<{ readonly code: number | null; readonly signal: NodeJS.Signals | null }>(
    (resolve) => child.once('close', (code, signal) => resolve({ code, signal })),
  );
  clearTimeout(drain);
  groupGuard.remove(pid);
  if (late) throw new FaultlineError('exec-timeout', `${argv.join(' ')}: not done within ${options.timeoutMs} ms`);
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
