import { closeSync, openSync, statSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import {
  FaultlineError,
  lastOutput,
  messageOf,
  spawn,
  stretched,
  waitUntil,
  type Clock,
  type NodeSignal,
  type ProgramEnd,
  type ProgramState,
  type StopSignal,
} from '../../../src/internal.js';
import { endsWithin } from '../async.js';
import { PYTHON_OPTIONS } from '../links/queue-program.js';
import type { ChildWatch, Incarnation } from './child-watch.js';
import { Family, familyMark } from './family.js';
import { groupGuard } from './group-guard.js';
import type { ProcessName } from './ledger.js';
import { readLogEnd } from './log-end.js';
import type { Command, NodeHome } from './node-home.js';
import { describeProcesses } from './process-list.js';
import { findProcess, signalGroup, type ProcessInfo } from './process-table.js';

/** How long the operating system may take to kill, stop or resume all processes. */
const SIGNAL_MS = 5000;
/** How long a program may take to exit after its stop signal. */
const TERMINATE_MS = 2000;
const POLL_MS = 2;
/** How much of its log is read when a program is stopped, as opposed to crashing. */
const TAIL_BYTES = 4096;
/** The folder of the Python program. The build copies it next to this module, and into the bundle. */
const WATCHER = fileURLToPath(new URL('./process-watcher', import.meta.url));

export interface LaunchRequest extends Command {
  readonly home: NodeHome;
  /** The file to which standard output and error are appended. */
  readonly logPath: string;
  readonly clock: Clock;
  readonly stopSignal: StopSignal;
  /** Whether the program may exit on its own without counting as a crash. */
  readonly mayEnd: boolean;
  /** Called once if the program exits unexpectedly. */
  readonly onUnexpectedEnd: (end: ProgramEnd) => void;
}

/**
 * A process started in its own session, together with its descendants. Its standard input is a pipe that stays open
 * while the controller is alive. Its output goes straight to a file without passing through the controller.
 */
export class Program implements ProcessName {
  readonly pid: number;
  readonly startTicks: string;
  readonly #family: Family;
  readonly #stopSignal: StopSignal;
  readonly #clock: Clock;
  readonly #logPath: string;
  readonly #gone: Promise<void>;
  #ended = false;
  #asked = false;
  #hasCrashed = false;
  #mayEnd: boolean;
  #end: ProgramEnd | undefined;

  private constructor(
    pid: number,
    mark: Readonly<Record<string, string>>,
    { mayEnd, stopSignal, clock, logPath }: LaunchRequest,
    gone: Promise<void>,
  ) {
    this.#stopSignal = stopSignal;
    this.pid = pid;
    this.#mayEnd = mayEnd;
    this.startTicks = findProcess(pid)?.startTicks ?? '';
    this.#family = new Family(this, mark);
    this.#clock = clock;
    this.#logPath = logPath;
    this.#gone = gone.then(() => {
      this.#ended = true;
    });
  }

  /** Returns when the process exists. Throws FaultlineError `program-start`. */
  static async launch(request: LaunchRequest): Promise<Program> {
    const command = request.home.enter(request);
    if (command instanceof Error) throw cannotStart(request, command);
    const [file, ...args] = command.argv;
    const log = openLog(request.logPath);
    const logStart = statSync(request.logPath).size;
    const mark = familyMark();
    const subprocess = spawn(file, args, {
      cwd: command.cwd,
      env: { ...command.env, ...mark },
      stdio: ['pipe', log, log],
      detached: true,
    });
    const failure = new Promise<Error>((resolve) => subprocess.once('error', resolve));
    // The program has its own copies of the descriptor.
    closeSync(log);
    const { pid } = subprocess;
    if (pid === undefined) throw cannotStart(request, await failure);
    subprocess.stdin?.on('error', () => undefined);
    const exited = new Promise<{ code: number | null; signal: string | null }>((resolve) => {
      subprocess.once('exit', (code, signal) => resolve({ code, signal }));
    });
    const program: Program = new Program(
      pid,
      mark,
      request,
      exited.then(async (end) => {
        program.#end = { ...end, tail: readTail(request.logPath, logStart, program.#asked) };
        program.#hasCrashed = !program.#asked && !program.#mayEnd;
        if (program.#hasCrashed) request.onUnexpectedEnd(program.#end);
        await program.#endRest();
      }),
    );
    groupGuard.add(pid, () => program.#family.kill());
    return program;
  }

  /** Whether the main process and all descendants are gone. */
  get ended(): boolean {
    return this.#ended;
  }

  /** The PIDs seen so far, including all that existed when the program was stopped. */
  get members(): readonly number[] {
    return this.#family.seen;
  }

  /** The live processes. Finding them takes a few milliseconds. */
  living(): readonly ProcessInfo[] {
    return this.#family.living();
  }

  /** How the program exited, if it has. */
  get end(): ProgramEnd | undefined {
    return this.#end;
  }

  /** Sets whether the program may exit from now on without counting as a crash. */
  expectEnd(expected: boolean): void {
    this.#mayEnd = expected;
  }

  /** Lets `watch` see how the descendants end, until the program does. */
  async showTo(watch: ChildWatch): Promise<void> {
    const incarnation = {
      logPath: this.#logPath,
      mayEnd: () => this.#asked || this.#mayEnd,
      hasCrashed: async () => (await this.isOver()) && this.#hasCrashed,
    };
    if (await this.#startWatcher(watch, incarnation)) return;
    const list = () => describeProcesses(this.living());
    await watch.poll(list, incarnation, () => this.#ended).begun;
  }

  /** Returns false without Linux 5.3 and a working python3. */
  async #startWatcher(watch: ChildWatch, incarnation: Incarnation): Promise<boolean> {
    if (process.platform !== 'linux') return false;
    const watcher = spawn('python3', [...PYTHON_OPTIONS, WATCHER, String(this.pid)], {
      cwd: '/',
      stdio: ['pipe', 'pipe', 'ignore'],
      detached: true,
    });
    watcher.on('error', () => undefined);
    if (watcher.pid === undefined) return false;
    void this.#gone.then(() => watcher.kill('SIGKILL'));
    return watch.follow(watcher.stdout, incarnation);
  }

  /** Whether the program has exited. If it has just died, waits until its descendants are gone too. */
  async isOver(): Promise<boolean> {
    if (this.state() === 'stopped') await this.#gone;
    return this.#ended;
  }

  /** A program counts as paused only if all of its processes are stopped. */
  state(): ProgramState {
    if (this.#ended) return 'stopped';
    const info = findProcess(this.pid);
    if (info === undefined || info.state === 'dead' || info.startTicks !== this.startTicks) return 'stopped';
    // Usually the main process is running, which makes a full scan unnecessary.
    return info.state === 'stopped' && this.#family.living().every(({ state }) => state === 'stopped')
      ? 'paused'
      : 'running';
  }

  /** See Node.signal. */
  async signal(signal: NodeSignal): Promise<void> {
    if (this.#ended) return;
    switch (signal) {
      case 'SIGKILL':
        return this.#kill();
      case 'SIGTERM':
        return this.#terminate();
      case 'SIGSTOP':
        return this.#pause();
      case 'SIGCONT':
        return this.#continue();
    }
  }

  async #kill(): Promise<void> {
    this.#asked = true;
    this.#family.kill();
    if (!(await endsWithin(this.#gone, SIGNAL_MS, this.#clock))) throw this.#failure('SIGKILL');
  }

  /** Signals only the process group, as an operator would. */
  async #terminate(): Promise<void> {
    this.#asked = true;
    // Record the members now, while they can still be found through their parents.
    this.#family.living();
    signalGroup(this.pid, this.#stopSignal);
    // A paused process handles the signal only after it is resumed.
    this.#family.resume();
    if (!(await endsWithin(this.#gone, TERMINATE_MS, this.#clock))) await this.#kill();
  }

  async #pause(): Promise<void> {
    signalGroup(this.pid, 'SIGSTOP');
    let stood = false;
    const allStand = (): boolean => {
      const before = stood;
      stood = this.#family.halt();
      // One scan can miss processes forked during it, whereas a signal to the group reaches every member.
      return stood && (before || !this.#family.isSpread);
    };
    try {
      await this.#reached(allStand);
    } catch {
      // Undo a partial pause, which would go unnoticed and never be healed.
      this.#family.resume();
      throw this.#failure('SIGSTOP');
    }
  }

  async #continue(): Promise<void> {
    signalGroup(this.pid, 'SIGCONT');
    await this.#reached(() => this.#family.resume()).catch(() => {
      throw this.#failure('SIGCONT');
    });
  }

  async #reached(condition: () => boolean): Promise<void> {
    await waitUntil('its processes', () => this.#ended || condition(), {
      clock: this.#clock,
      timeoutMs: SIGNAL_MS,
      intervalMs: POLL_MS,
    });
  }

  /** Kills the remaining descendants. Any that survive until the timeout are left to `clean`. */
  async #endRest(): Promise<void> {
    await this.#reached(() => this.#family.kill()).catch(() => undefined);
    groupGuard.remove(this.pid);
  }

  #failure(signal: NodeSignal): FaultlineError {
    return new FaultlineError(
      'signal-failed',
      `the processes of ${this.pid} did not all react to ${signal} within ${stretched(SIGNAL_MS)} ms`,
      { hint: 'A process may be stuck in the kernel (state D), such as on a slow disk. Check ps -o pid,stat,wchan.' },
    );
  }
}

function cannotStart({ argv }: Command, error: Error): FaultlineError {
  return new FaultlineError('program-start', `cannot start ${argv[0]}: ${messageOf(error)}`, {
    hint: 'Check that the program is installed, executable and on the PATH.',
  });
}

function openLog(path: string): number {
  try {
    return openSync(path, 'a');
  } catch (cause) {
    throw new FaultlineError('program-start', `cannot open the log ${path}: ${messageOf(cause)}`, { cause });
  }
}

function readTail(path: string, from: number, wasAsked: boolean): string {
  return lastOutput(readLogEnd(path, from, wasAsked ? TAIL_BYTES : undefined));
}
