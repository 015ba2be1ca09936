import { cp, mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  FaultlineError,
  messageOf,
  type Clock,
  type Alias,
  type ClockSetting,
  type Disk,
  type Endpoint,
  type ExecResult,
  type Node,
  type NodeSignal,
  type ProgramEnd,
  type ProgramSpec,
  type ProgramState,
  type UnexpectedExit,
} from '../../../src/index.js';
import { emptyFolder } from '../disks/files.js';
import { forgetFaketime, type NodeClock } from '../process/clock.js';
import { runCommand } from './command.js';
import type { DirectClocks } from '../clocks/direct-clocks.js';
import { FolderDisk } from '../disks/folder-disk.js';
import { noteResource } from './ledger.js';
import { killMarked, signalGroup } from './process-table.js';
import { Program } from './program.js';
import { isTraced, type TracerSpec } from '../process/tracer.js';

const LOOPBACK = '127.0.0.1';
const EXEC_TIMEOUT_MS = 30_000;
/** How often a traced process must be seen stopped, a millisecond apart, to be called paused. */
const STOP_LOOKS = 10;
/** While a clock is wrong, processes that have begun since are looked for so often. */
const MIND_MS = 250;

export interface ProcessNodeSpec {
  readonly name: string;
  readonly index: number;
  readonly runId: string;
  readonly runDir: string;
  /** The port that the node's program listens on, by name. */
  readonly ports: ReadonlyMap<string, number>;
  /** Where the node dials to reach a peer's port. */
  readonly way: (to: string, port: string) => Endpoint;
  readonly alias: () => Alias;
  /** Where everybody dials to reach the node's port. */
  readonly wayForAll: (port: string) => Endpoint;
  /** The address that its program should dial from; see Node.source. */
  readonly source: string | undefined;
  /** What every process of the node finds in its environment, unless the program asks for something else. */
  readonly environment: Readonly<Record<string, string>>;
  /** What it finds there in any case: whose it is. */
  readonly marks: Readonly<Record<string, string>>;
  readonly clock: Clock;
  /** The wall clock of its programs, if the run needs it to be settable. */
  readonly wallClock?: NodeClock;
  readonly onUnexpectedExit: (exit: UnexpectedExit) => void;
}

/**
 * A node of the local cluster, or what a host that is reached over ssh has of one: two folders, ports on the loopback
 * address, and at most one program.
 */
export class ProcessNode implements Node, AsyncDisposable {
  readonly name: string;
  readonly index: number;
  readonly dataDir: string;
  readonly logDir: string;
  readonly disk: Disk;
  readonly #spec: ProcessNodeSpec;
  readonly #commands = new Set<number>();
  #program: Program | undefined;
  #lastStart: ProgramSpec | undefined;
  #turn: Promise<unknown> = Promise.resolve();
  #closed = false;
  #traces = 0;
  #minder: NodeJS.Timeout | undefined;

  constructor(spec: ProcessNodeSpec) {
    this.#spec = spec;
    this.name = spec.name;
    this.index = spec.index;
    this.dataDir = join(spec.runDir, 'nodes', spec.name, 'data');
    this.logDir = join(spec.runDir, 'nodes', spec.name, 'log');
    this.disk = new FolderDisk(spec.name, this.dataDir, () => this.#tracing());
  }

  /** Makes the node's folders. */
  async prepare(): Promise<void> {
    await mkdir(this.dataDir, { recursive: true });
    await mkdir(this.logDir, { recursive: true });
  }

  endpoint(port: string): Endpoint {
    return this.listen(port);
  }

  listen(port: string): Endpoint {
    const number = this.#spec.ports.get(port);
    if (number === undefined)
      throw new FaultlineError('no-such-port', `${this.name} has no port "${port}"`, {
        hint: `It has: ${[...this.#spec.ports.keys()].join(', ')}.`,
      });
    return { host: LOOPBACK, port: number };
  }

  peer(to: string, port: string): Endpoint {
    return to === this.name ? this.listen(port) : this.#spec.way(to, port);
  }

  get alias(): Alias {
    return this.#spec.alias();
  }

  announced(port: string): Endpoint {
    return this.#spec.wayForAll(port);
  }

  get source(): string | undefined {
    return this.#spec.source;
  }

  /** The ports that its program listens on, by name. */
  get ports(): ReadonlyMap<string, number> {
    return this.#spec.ports;
  }

  /** The process that was started as its program; undefined: none was. */
  get programId(): number | undefined {
    return this.#program?.pid;
  }

  /** The process groups that were started on it and run now. */
  get groups(): readonly number[] {
    return [...(this.#program === undefined ? [] : [this.#program.pid]), ...this.#commands];
  }

  /** Those that processes of its program have made since. To find them takes some milliseconds. */
  laterGroups(): readonly number[] {
    return [...new Set(this.#program?.living().map(({ pgid }) => pgid))].filter((pgid) => pgid !== this.#program?.pid);
  }

  javascript(file: URL): readonly [string, ...string[]] {
    return [process.execPath, fileURLToPath(file)];
  }

  /**
   * Runs a command to its end; what it leaves in the background ends with it. Throws FaultlineError `exec-failed` or
   * `exec-timeout`.
   */
  async exec(
    argv: readonly [string, ...string[]],
    options: { readonly timeoutMs?: number; readonly input?: string } = {},
  ): Promise<ExecResult> {
    this.#refuseIfClosed();
    const env = { ...this.#spec.environment, ...this.#spec.marks, ...this.#spec.wallClock?.environment };
    let group: number | undefined;
    try {
      return await runCommand(argv, { cwd: this.dataDir, env, timeoutMs: EXEC_TIMEOUT_MS, ...options }, (pid) => {
        group = pid;
        this.#commands.add(pid);
      });
    } catch (error) {
      throw error instanceof FaultlineError
        ? new FaultlineError(error.code, `${this.name}: ${error.message}`, { cause: error })
        : error;
    } finally {
      if (group !== undefined) {
        this.#commands.delete(group);
        this.#forgetClock([group]);
      }
    }
  }

  async upload(localPath: string, remotePath: string): Promise<void> {
    await this.#copy(localPath, remotePath);
  }

  async download(remotePath: string, localPath: string): Promise<void> {
    await this.#copy(remotePath, localPath);
  }

  async start(spec: ProgramSpec): Promise<void> {
    await this.#inTurn(async () => {
      if (await this.#running()) throw new FaultlineError('already-running', `${this.name} runs a program already`);
      this.#lastStart = spec;
      await this.#launch(spec);
    });
  }

  async restart(options: { readonly mayEnd?: boolean } = {}): Promise<void> {
    await this.#inTurn(async () => {
      if (await this.#running()) return;
      if (this.#lastStart === undefined)
        throw new FaultlineError('never-started', `${this.name} has no program to start again`);
      await this.#launch(this.#lastStart, options.mayEnd);
    });
  }

  async lastEnd(): Promise<ProgramEnd | undefined> {
    // One that has just died is asked how when that is known.
    if (this.#program?.state() === 'stopped') await this.#program.isOver();
    return this.#program?.end;
  }

  expectEnd(expected: boolean): void {
    this.#program?.expectEnd(expected);
  }

  /** Whether its clock can be set. */
  get hasClock(): boolean {
    return this.#spec.wallClock !== undefined;
  }

  async setClock(setting: ClockSetting): Promise<void> {
    if (this.#spec.wallClock === undefined)
      throw new FaultlineError('no-clock', `${this.name}: its programs were not started with a clock of their own`);
    this.#refuseIfClosed();
    await this.#spec.wallClock.set(setting);
    clearInterval(this.#minder);
    if (this.#spec.wallClock.isWrong)
      this.#minder = setInterval(() => void this.#reachProgram().catch(() => undefined), MIND_MS).unref();
    await this.#reachProgram();
  }

  async programWallMs(): Promise<number | undefined> {
    const { clock } = this.#spec;
    const askedMs = clock.wallMs();
    const offsetMs = this.#directClocks()?.offsetMs();
    // Whoever asks takes the answer for that of the middle of its way.
    return offsetMs === undefined ? undefined : (askedMs + clock.wallMs()) / 2 + offsetMs;
  }

  async exhaustMemory(): Promise<void> {
    throw new FaultlineError(
      'unsupported',
      `${this.name}: a process of the local cluster has no memory limit of its own`,
    );
  }

  async signal(signal: NodeSignal): Promise<void> {
    await this.#inTurn(async () => this.#program?.signal(signal));
  }

  async state(): Promise<ProgramState> {
    for (let look = 1; ; look++) {
      const state = this.#program?.state() ?? 'stopped';
      // A traced process stops for an instant at every call: only one that stays so is paused.
      if (state !== 'paused' || look === STOP_LOOKS || !isTraced(this.#program?.pid ?? 0)) return state;
      await this.#spec.clock.sleep(1);
    }
  }

  async wipe(): Promise<void> {
    await this.#inTurn(async () => {
      if (await this.#running())
        throw new FaultlineError('still-running', `${this.name}: its data cannot be wiped while its program runs`);
      await emptyFolder(this.dataDir);
    });
  }

  /** Kills whatever runs on the node, at once and for good. Idempotent. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    clearInterval(this.#minder);
    this.#spec.wallClock?.close();
    this.#spec.wallClock?.direct.close();
    for (const pgid of this.#commands) signalGroup(pgid, 'SIGKILL');
    try {
      // Not in turn: whoever waits for the program now gets the answer that it is gone.
      await this.#program?.signal('SIGKILL');
      await this.#turn.catch(() => undefined);
      await this.#program?.signal('SIGKILL');
    } finally {
      // A command may have left a daemon in a session of its own.
      killMarked(this.#spec.marks);
      this.#spec.wallClock?.clear();
    }
    this.#forgetClock(this.#program?.members ?? []);
  }

  /** Those of its running program, as they are now. */
  #directClocks(): DirectClocks | undefined {
    const [direct, program] = [this.#spec.wallClock?.direct, this.#program];
    if (direct === undefined || this.#closed || program === undefined || program.state() === 'stopped')
      return undefined;
    direct.lookInto(program.pid);
    return direct;
  }

  /** Has the wrong clock seen by those processes too that libfaketime does not reach. */
  async #reachProgram(): Promise<void> {
    const clock = this.#spec.wallClock;
    if (clock?.isWrong === true && this.#directClocks()?.isComplete === false)
      await this.#inTurn(() => this.#replaceClocks(clock));
  }

  /** In turn: a signal that came between would be taken back. */
  async #replaceClocks(clock: NodeClock): Promise<void> {
    const paused = (await this.state()) === 'paused';
    try {
      await this.#directClocks()?.replace(() => clock.offsetMs, paused);
    } catch (error) {
      throw error instanceof FaultlineError
        ? new FaultlineError(error.code, `${this.name}: ${error.message}`, {
            cause: error,
            ...(error.hint === undefined ? {} : { hint: error.hint }),
          })
        : error;
    }
  }

  #forgetClock(pids: Iterable<number>): void {
    if (this.hasClock) for (const pid of pids) forgetFaketime(pid);
  }

  /** What a tracer of its program needs, while that runs. */
  #tracing(): TracerSpec | undefined {
    const program = this.#program;
    if (this.#closed || program === undefined || program.state() === 'stopped') return undefined;
    const { runId, runDir, environment, marks, clock } = this.#spec;
    const note = ({ pid, startTicks, argv }: Parameters<TracerSpec['note']>[0]): void =>
      noteResource(runDir, { kind: 'process', runId, node: this.name, pid, pgid: pid, startTicks, argv: [...argv] });
    return {
      node: this.name,
      pids: program.living().map(({ pid }) => pid),
      env: { ...environment, ...marks },
      tracePath: join(this.logDir, `strace-${++this.#traces}.txt`),
      clock,
      note,
    };
  }

  /** Starts, restarts and signals take turns: none sees another's half-done work. Each is bounded in time. */
  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const mine = this.#turn.then(work, work);
    this.#turn = mine;
    return mine;
  }

  async #running(): Promise<boolean> {
    return this.#program !== undefined && !(await this.#program.isOver());
  }

  async #launch(spec: ProgramSpec, mayEnd = false): Promise<void> {
    this.#refuseIfClosed();
    const { runId, runDir, environment, marks, clock, wallClock, onUnexpectedExit } = this.#spec;
    this.#forgetClock(this.#program?.members ?? []);
    const program = await Program.launch({
      argv: spec.argv,
      cwd: spec.cwd ?? this.dataDir,
      env: { ...environment, ...spec.env, ...marks, ...wallClock?.environment },
      logPath: join(this.logDir, spec.logFile),
      clock,
      stopSignal: spec.stopSignal ?? 'SIGTERM',
      mayEnd,
      onUnexpectedEnd: (end) => onUnexpectedExit({ node: this.name, ...end }),
    });
    this.#program = program;
    noteResource(runDir, {
      kind: 'process',
      runId,
      node: this.name,
      pid: program.pid,
      pgid: program.pid,
      startTicks: program.startTicks,
      argv: [...spec.argv],
    });
    // What goes wrong here the clock shows, and the next who sets it is told: it does not keep the program from
    // starting.
    if (wallClock?.isWrong === true) await this.#replaceClocks(wallClock).catch(() => undefined);
    if (program.ended && !mayEnd)
      throw new FaultlineError(
        'program-start',
        `${this.name}: ${spec.argv[0]} ended at once; see ${join(this.logDir, spec.logFile)}`,
      );
  }

  #refuseIfClosed(): void {
    if (this.#closed) throw new FaultlineError('cluster-closed', `${this.name}: the cluster is being taken down`);
  }

  async #copy(from: string, to: string): Promise<void> {
    try {
      await mkdir(dirname(to), { recursive: true });
      await cp(from, to, { recursive: true, force: true });
    } catch (cause) {
      throw new FaultlineError('copy-failed', `${this.name}: cannot copy ${from} to ${to}: ${messageOf(cause)}`, {
        cause,
      });
    }
  }
}
