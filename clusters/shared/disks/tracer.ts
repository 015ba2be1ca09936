import type { ChildProcess } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import {
  FaultlineError,
  spawn,
  spawnSync,
  stretched,
  waitUntil,
  type Clock,
  type Namespaces,
  type Support,
} from '../../../src/internal.js';
import { readOrEmpty, tryOr } from '../fallback.js';
import { groupGuard } from '../programs/group-guard.js';
import { findProcess, signalGroup } from '../programs/process-table.js';
import { effectIn, straceArguments, type Tampering } from './sync-trace.js';

/** The timeouts for strace to attach and detach. */
const ATTACH_MS = 3000;
const DETACH_MS = 2000;

/** The processes to trace, and the run that owns the tracer. */
export interface TracerSpec {
  readonly node: string;
  /** The program's processes. */
  readonly pids: readonly number[];
  /** The tracer's complete environment, including the variables by which `clean` recognizes it. */
  readonly env: Readonly<Record<string, string>>;
  /** File that gets a line for each call. */
  readonly tracePath: string;
  readonly clock: Clock;
  /** Records the tracer in the run's ledger. */
  readonly note: (tracer: {
    readonly pid: number;
    readonly startTicks: string;
    readonly argv: readonly string[];
  }) => void;
}

/**
 * Attaches strace to all threads of a program to tamper with fsync, and waits until it is attached. Returns an
 * idempotent function that detaches and returns the output of strace. The tracer dies with the controller,
 * leaving the program unaffected. Throws FaultlineError `tracer`.
 */
export async function attachTracer(spec: TracerSpec, tampering: Tampering): Promise<() => Promise<string>> {
  const { pids } = spec;
  const argv = [
    'strace',
    '-qq',
    '-o',
    spec.tracePath,
    ...straceArguments(tampering),
    ...pids.flatMap((pid) => ['-p', String(pid)]),
  ] as const;
  const tracer = spawn(argv[0], argv.slice(1), {
    env: { ...spec.env },
    stdio: ['ignore', 'ignore', 'pipe'],
    detached: true,
  });
  let said = '';
  tracer.stderr.on('data', (chunk: Buffer) => (said += chunk.toString()));
  const over = new Promise<void>((resolve) =>
    tracer
      .once('close', () => resolve())
      .once('error', (error) => {
        said += error.message;
        resolve();
      }),
  );
  const { pid } = tracer;
  if (pid === undefined)
    throw new FaultlineError('tracer', `${spec.node}: strace cannot be started`, { hint: 'Install strace.' });
  groupGuard.add(pid);
  void over.then(() => groupGuard.remove(pid));
  spec.note({ pid, startTicks: findProcess(pid)?.startTicks ?? '', argv });
  const detach = async (): Promise<void> => {
    // SIGINT detaches strace. If the program has exited, so has the tracer.
    if (isAlive(tracer)) tracer.kill('SIGINT');
    const inTime = await Promise.race([
      over.then(() => true),
      spec.clock.sleep(stretched(DETACH_MS)).then(() => false),
    ]);
    if (!inTime) signalGroup(pid, 'SIGKILL');
    if (!inTime) await over;
  };
  const attached = (): boolean => !isAlive(tracer) || pids.every((traced) => threadsTracedBy(traced, pid));
  await waitUntil('strace', attached, { clock: spec.clock, timeoutMs: ATTACH_MS, intervalMs: 3 }).catch(
    () => undefined,
  );
  const output = (): string => readOrEmpty(spec.tracePath);
  if (!isAlive(tracer) || !attached()) {
    await detach();
    // The first failed call may have crashed the program before we checked, in which case strace did attach.
    if (!effectIn(output(), tampering).observed)
      throw new FaultlineError(
        'tracer',
        `${spec.node}: strace cannot attach: ${said.trim() || 'the program has exited'}`,
      );
  }
  return async () => {
    await detach();
    return output();
  };
}

/** Tests whether strace can attach to a process that is not its child, inside `namespaces` if given. */
export function tracerSupport(namespaces?: Namespaces): Support {
  if (process.platform !== 'linux')
    return { ok: false, why: `there is no strace on ${process.platform}`, remedy: 'Use --cluster docker.' };
  const version = spawnSync('strace', ['-V'], { encoding: 'utf8' });
  if (version.error !== undefined || version.status !== 0)
    return { ok: false, why: 'strace is not installed', remedy: 'apt-get install strace' };
  // The tracer exits together with its target, which the script kills as soon as it is traced.
  const script =
    'sleep 10 >/dev/null 2>&1 & target=$!; trap "kill -KILL $target" EXIT; ' +
    'strace -o /dev/null -e trace=none -p $target & tracer=$!; i=0; ' +
    'while [ $i -lt 200 ] && kill -0 $tracer 2>/dev/null; do ' +
    'grep -q "^TracerPid:[[:space:]]*$tracer\\$" /proc/$target/status && exit 0; sleep 0.01; i=$((i+1)); done; exit 1';
  const command = ['sh', '-c', script] as const;
  const { argv, env } = namespaces?.enclose(command) ?? { argv: command, env: {} };
  const tried = spawnSync(argv[0], argv.slice(1), {
    env: { ...process.env, ...env },
    encoding: 'utf8',
    timeout: stretched(ATTACH_MS),
  });
  if (tried.status === 0) return { ok: true, by: `strace ${/version (\S+)/.exec(version.stdout)?.[1] ?? ''}`.trim() };
  return {
    ok: false,
    why: `strace cannot attach to a process (${tried.stderr.trim().split('\n')[0] ?? ''})`,
    remedy: existsSync('/proc/sys/kernel/yama/ptrace_scope')
      ? 'sysctl kernel.yama.ptrace_scope=0, or run as root.'
      : 'Allow ptrace (CAP_SYS_PTRACE), or use --cluster docker.',
  };
}

export function isTraced(pid: number): boolean {
  return process.platform === 'linux' && tracerOf(`/proc/${pid}`) > 0;
}

function isAlive(child: ChildProcess): boolean {
  return child.exitCode === null && child.signalCode === null;
}

/** Whether `tracer` is attached to every thread of a process. True if the process is gone. */
function threadsTracedBy(pid: number, tracer: number): boolean {
  const threads = tryOr(() => readdirSync(`/proc/${pid}/task`), []);
  return threads.every((thread) => [tracer, -1].includes(tracerOf(`/proc/${pid}/task/${thread}`)));
}

/** The PID of the tracer of a process or thread, 0 if it has none, or -1 if it is gone. */
function tracerOf(path: string): number {
  return tryOr(() => Number(/^TracerPid:\s*(\d+)$/m.exec(readFileSync(`${path}/status`, 'utf8'))?.[1] ?? 0), -1);
}
