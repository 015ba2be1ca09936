import { cp, mkdir, statfs } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  FaultlineError,
  learnSecretsOfProgram,
  messageOf,
  type ChildWatchRequest,
  type Clock,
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
  type WriteCache,
} from '../../../src/internal.js';
import { Turns } from '../async.js';
import { emptyFolder } from '../disks/files.js';
import { forgetFaketime, NodeClock } from '../clocks/node-clock.js';
import { FileClock } from '../clocks/file-clock.js';
import { seenClocks } from '../clocks/seen-clocks.js';
import { ChildWatch } from './child-watch.js';
import { runCommand } from './command.js';
import type { DirectClocks } from '../clocks/direct-clocks.js';
import { FolderDisk } from '../disks/folder-disk.js';
import { followLogs } from './follow-logs.js';
import { withCache } from '../power/layer.js';
import { marksOf, noteResource } from './ledger.js';
import { noPort, onNode } from './node-errors.js';
import { SHARED_HOME, type NodeHome } from './node-home.js';
import { killMarked, signalGroup } from './process-table.js';
import { Program } from './program.js';
import { isTraced, type TracerSpec } from '../disks/tracer.js';

const EXEC_TIMEOUT_MS = 30_000;
/** How many times a traced process must be seen stopped, a millisecond apart, to count as paused. */
const STOP_LOOKS = 10;
/** The interval between scans for new processes while the clock is skewed. */
const RESCAN_MS = 250;
/** The variables that a program inherits from the controller unless it overrides them. */
const INHERITED = ['PATH', 'HOME', 'USER', 'LANG', 'LC_ALL', 'TZ', 'TMPDIR', 'LD_LIBRARY_PATH'];

export interface ProcessNodeSpec {
  readonly name: string;
  readonly index: number;
  readonly runId: string;
  readonly runDir: string;
  /** The port that the node's program listens on, by name. */
  readonly ports: ReadonlyMap<string, number>;
  /** The endpoint through which the node reaches a peer's port. */
  readonly way: (to: string, port: string) => Endpoint;
  readonly home?: NodeHome;
  /** Replaces `home` for the program, which then counts as started only once it has entered. */
  readonly programHome?: NodeHome | undefined;
  /** Fills the node's disk, if it has its own. */
  readonly fill?: Disk['fill'] | undefined;
  readonly cache?: WriteCache | undefined;
  readonly clock: Clock;
  /** Where libfaketime is, if the run needs to set the wall clock of its programs. */
  readonly faketime: string | undefined;
  /** Set instead of `faketime` if the programs read the offset of their clock from a file themselves. */
  readonly hasClockFile?: boolean;
  readonly onUnexpectedExit: (exit: UnexpectedExit) => void;
}

/** The settings that all nodes of a run share. */
export type CommonNodeSpec = Pick<
  ProcessNodeSpec,
  'runId' | 'runDir' | 'clock' | 'faketime' | 'hasClockFile' | 'onUnexpectedExit'
>;

/** A node of the local cluster, also used on SSH hosts. It has two folders, ports and at most one program. */
export class ProcessNode implements Node, AsyncDisposable {
  readonly name: string;
  readonly index: number;
  readonly dataDir: string;
  readonly logDir: string;
  readonly disk: Disk;
  readonly #spec: ProcessNodeSpec;
  readonly #folder: FolderDisk;
  readonly #home: NodeHome;
  readonly #environment: Record<string, string> = {};
  /** The variables that identify every process of this node. */
  readonly #marks: Readonly<Record<string, string>>;
  readonly #wallClock: FileClock | undefined;
  /** The same clock, if it is imposed on the programs from outside. */
  readonly #imposedClock: NodeClock | undefined;
  readonly #commands = new Set<number>();
  #program: Program | undefined;
  #children: ChildWatch | undefined;
  #lastStart: ProgramSpec | undefined;
  /** Serializes starts, restarts and signals, so that none sees another half done. Each has a timeout. */
  readonly #turns = new Turns();
  #closed = false;
  /** Whether the program is allowed to exit. */
  #mayEnd = false;
  /** Pending while `startOver` replaces the program. */
  #replacement: Promise<unknown> | undefined;
  #traces = 0;
  #minder: NodeJS.Timeout | undefined;

  constructor(spec: ProcessNodeSpec) {
    this.#spec = spec;
    this.#home = spec.home ?? SHARED_HOME;
    this.name = spec.name;
    this.index = spec.index;
    this.dataDir = join(spec.runDir, 'nodes', spec.name, 'data');
    this.logDir = join(spec.runDir, 'nodes', spec.name, 'log');
    this.#folder = new FolderDisk(spec.name, this.dataDir, () => this.#tracing(), spec.fill);
    this.disk = withCache(this.#folder, spec.cache);
    for (const name of INHERITED) if (process.env[name] !== undefined) this.#environment[name] = process.env[name];
    this.#marks = marksOf(spec.runId, spec.name);
    const clockFile = resolve(spec.runDir, 'nodes', spec.name, 'clock', 'rc');
    this.#imposedClock =
      spec.faketime === undefined ? undefined : new NodeClock(clockFile, spec.faketime, spec.clock, this.#home);
    this.#wallClock = spec.hasClockFile === true ? new FileClock(clockFile, spec.clock) : this.#imposedClock;
  }

  async prepare(): Promise<void> {
    await mkdir(this.dataDir, { recursive: true });
    await mkdir(this.logDir, { recursive: true });
  }

  endpoint(port: string): Endpoint {
    return { ...this.listen(port), host: this.#home.address };
  }

  listen(port: string): Endpoint {
    return { host: this.#home.listenAddress, port: this.ports.get(port) ?? noPort(this.name, port, this.ports) };
  }

  peer(to: string, port: string): Endpoint {
    return to === this.name ? this.endpoint(port) : this.#spec.way(to, port);
  }

  /** The ports that its program listens on, by name. */
  get ports(): ReadonlyMap<string, number> {
    return this.#spec.ports;
  }

  /** The PIDs of all processes of the program. Finding them takes a few milliseconds. */
  processIds(): readonly number[] {
    return this.#program?.ended === false ? this.#program.living().map(({ pid }) => pid) : [];
  }

  /** The process groups of the program and of running commands. */
  get groups(): readonly number[] {
    return [...(this.#program === undefined ? [] : [this.#program.pid]), ...this.#commands];
  }

  /** The process groups that the program has created itself. Finding them takes a few milliseconds. */
  laterGroups(): readonly number[] {
    return [...new Set(this.#program?.living().map(({ pgid }) => pgid))].filter((pgid) => pgid !== this.#program?.pid);
  }

  javascript(file: URL): readonly [string, ...string[]] {
    return [process.execPath, fileURLToPath(file)];
  }

  /** Runs a command and then kills its background processes. Throws FaultlineError `exec-failed` or `exec-timeout`. */
  async exec(
    argv: readonly [string, ...string[]],
    options: { readonly timeoutMs?: number; readonly input?: string } = {},
  ): Promise<ExecResult> {
    await this.#diskAnswers();
    this.#refuseIfClosed();
    const env = { ...this.#environment, ...this.#marks, ...this.#wallClock?.environment };
    const command = { cwd: this.dataDir, env, home: this.#home, timeoutMs: EXEC_TIMEOUT_MS, ...options };
    let group: number | undefined;
    try {
      return await runCommand(argv, command, (pid) => {
        group = pid;
        this.#commands.add(pid);
      });
    } catch (error) {
      throw error instanceof FaultlineError ? onNode(this.name, error) : error;
    } finally {
      if (group !== undefined) {
        this.#commands.delete(group);
        this.#forgetClock([group]);
      }
    }
  }

  async upload(localPath: string, remotePath: string): Promise<void> {
    await this.#copy(localPath, this.#home.reach(remotePath));
    await this.disk.cache?.flush();
    await this.#folder.uploads.note(this, resolve(remotePath));
  }

  async download(remotePath: string, localPath: string): Promise<void> {
    await this.#copy(this.#home.reach(remotePath), localPath);
  }

  async start(spec: ProgramSpec, options: { readonly mayEnd?: boolean } = {}): Promise<void> {
    learnSecretsOfProgram(spec);
    await this.#turns.take(async () => {
      if (await this.#running())
        throw new FaultlineError('already-running', `${this.name} is already running a program`);
      this.#lastStart = spec;
      await this.#launch(spec, options.mayEnd);
    });
  }

  async restart(options: { readonly mayEnd?: boolean } = {}): Promise<void> {
    await this.#turns.take(async () => {
      if (await this.#running()) return;
      if (this.#lastStart === undefined)
        throw new FaultlineError('never-started', `${this.name} has no program to restart`);
      await this.#launch(this.#lastStart, options.mayEnd);
    });
  }

  /** Kills the running program and starts it again. The node never appears to be stopped meanwhile. */
  async startOver(): Promise<void> {
    const replacement = this.#turns.take(async () => {
      if (this.#closed || this.#lastStart === undefined || !(await this.#running())) return;
      await this.#program?.signal('SIGKILL');
      await this.#launch(this.#lastStart, this.#mayEnd);
    });
    this.#replacement = replacement.catch(() => undefined);
    await replacement;
  }

  async lastEnd(): Promise<ProgramEnd | undefined> {
    await this.#replacement;
    // If the program has just died, wait until its exit status is known.
    if (this.#program?.state() === 'stopped') await this.#program.isOver();
    return this.#program?.end;
  }

  expectEnd(expected: boolean): void {
    this.#mayEnd = expected;
    this.#program?.expectEnd(expected);
  }

  followLog(onLine: (line: string) => void): Disposable {
    return followLogs(this.logDir, this.#spec.clock, onLine);
  }

  async watchChildren(request: ChildWatchRequest): Promise<void> {
    // A program that is alone when it is ready has no wrapper.
    if (this.processIds().length < 2) return;
    this.#children = new ChildWatch(request, this.#spec.clock);
    await this.#program?.showTo(this.#children);
  }

  async setClock(setting: ClockSetting): Promise<void> {
    if (this.#wallClock === undefined)
      throw new FaultlineError('no-clock', `${this.name}: its programs were not started with a clock of their own`);
    this.#refuseIfClosed();
    await this.#wallClock.set(setting);
    clearInterval(this.#minder);
    if (this.#imposedClock?.isWrong === true)
      this.#minder = setInterval(() => void this.#reachProgram().catch(() => undefined), RESCAN_MS).unref();
    await this.#reachProgram();
  }

  async programWallMs(): Promise<number | undefined> {
    const { clock, hasClockFile } = this.#spec;
    // The file shows only what the program should see.
    if (hasClockFile === true)
      throw new FaultlineError('no-clock', 'a system with readsClockFile must return wallMs from its status');
    const askedMs = clock.wallMs();
    const offsetMs = this.#directClocks() && this.#imposedClock?.seenOffsetMs();
    // The caller assumes that the clock was read halfway through the call.
    return offsetMs === undefined ? undefined : (askedMs + clock.wallMs()) / 2 + offsetMs;
  }

  async seenClocks(): Promise<Record<string, string>> {
    return this.#imposedClock === undefined ? {} : seenClocks(this.processIds());
  }

  async exhaustMemory(): Promise<void> {
    throw new FaultlineError(
      'unsupported',
      `${this.name}: a process of the local cluster has no memory limit of its own`,
    );
  }

  async signal(signal: NodeSignal): Promise<void> {
    await this.#turns.take(async () => this.#program?.signal(signal));
  }

  async state(): Promise<ProgramState> {
    await this.#replacement;
    return this.#state();
  }

  async #state(): Promise<ProgramState> {
    for (let look = 1; ; look++) {
      const state = this.#program?.state() ?? 'stopped';
      // A traced process stops briefly at every system call, so it is paused only if it stays stopped.
      if (state !== 'paused' || look === STOP_LOOKS || !isTraced(this.#program?.pid ?? 0)) return state;
      await this.#spec.clock.sleep(1);
    }
  }

  async wipe(): Promise<void> {
    await this.#turns.take(async () => {
      if (await this.#running())
        throw new FaultlineError('still-running', `${this.name}: its data cannot be wiped while its program runs`);
      await emptyFolder(this.dataDir);
      await this.disk.cache?.flush();
    });
  }

  /** Kills everything on the node and prevents further starts. Idempotent. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    clearInterval(this.#minder);
    this.#wallClock?.close();
    this.#imposedClock?.direct.close();
    for (const pgid of this.#commands) signalGroup(pgid, 'SIGKILL');
    try {
      // Skip the queue, so that anything waiting for the program sees that it is gone.
      await this.#program?.signal('SIGKILL');
      await this.#turns.idle();
      await this.#program?.signal('SIGKILL');
    } finally {
      // A command may have left a daemon in a session of its own.
      killMarked(this.#marks);
      this.#imposedClock?.clear();
    }
    this.#forgetClock(this.#program?.members ?? []);
  }

  /** The up-to-date direct clocks of the running program. */
  #directClocks(): DirectClocks | undefined {
    const direct = this.#imposedClock?.direct;
    const program = this.#program;
    if (direct === undefined || this.#closed || program === undefined || program.state() === 'stopped')
      return undefined;
    direct.lookInto(program);
    return direct;
  }

  /** Applies the skew to the processes that libfaketime does not reach. */
  async #reachProgram(): Promise<void> {
    const clock = this.#imposedClock;
    if (clock?.isWrong === true && this.#directClocks()?.isComplete === false)
      await this.#turns.take(() => this.#replaceClocks(clock));
  }

  /** Must be called within a turn, or it could undo a concurrent signal. */
  async #replaceClocks(clock: NodeClock): Promise<void> {
    const paused = (await this.#state()) === 'paused';
    try {
      await this.#directClocks()?.replace(() => clock.offsetMs, paused);
    } catch (error) {
      throw error instanceof FaultlineError ? onNode(this.name, error) : error;
    }
  }

  #forgetClock(pids: Iterable<number>): void {
    if (this.#imposedClock !== undefined) for (const pid of pids) forgetFaketime(pid, this.#home);
  }

  /** The settings for tracing the program, if it is running. */
  #tracing(): TracerSpec | undefined {
    const program = this.#program;
    if (this.#closed || program === undefined || program.state() === 'stopped') return undefined;
    const { runId, runDir, clock } = this.#spec;
    const note = ({ pid, startTicks, argv }: Parameters<TracerSpec['note']>[0]): void =>
      noteResource(runDir, { kind: 'process', runId, node: this.name, pid, pgid: pid, startTicks, argv: [...argv] });
    return {
      node: this.name,
      pids: program.living().map(({ pid }) => pid),
      env: { ...this.#environment, ...this.#marks },
      tracePath: join(this.logDir, `strace-${++this.#traces}.txt`),
      clock,
      note,
    };
  }

  async #running(): Promise<boolean> {
    return this.#program !== undefined && !(await this.#program.isOver());
  }

  async #launch(spec: ProgramSpec, mayEnd = false): Promise<void> {
    await this.#diskAnswers();
    this.#refuseIfClosed();
    const { runId, runDir, clock, onUnexpectedExit, programHome } = this.#spec;
    const home = programHome ?? this.#home;
    this.#mayEnd = mayEnd;
    this.#forgetClock(this.#program?.members ?? []);
    const program = await Program.launch({
      home,
      argv: spec.argv,
      cwd: spec.cwd ?? this.dataDir,
      env: { ...this.#environment, ...spec.env, ...this.#marks, ...this.#wallClock?.environment },
      logPath: join(this.logDir, spec.logFile),
      clock,
      stopSignal: spec.stopSignal ?? 'SIGTERM',
      mayEnd,
      onUnexpectedEnd: (end) => onUnexpectedExit({ node: this.name, ...end }),
    });
    this.#program = program;
    if (this.#children !== undefined) void program.showTo(this.#children);
    noteResource(runDir, {
      kind: 'process',
      runId,
      node: this.name,
      pid: program.pid,
      pgid: program.pid,
      startTicks: program.startTicks,
      argv: [...spec.argv],
    });
    if (home !== this.#home || this.#imposedClock?.isWrong === true) await home.entered(program.pid);
    if (this.#imposedClock?.isWrong !== true) return;
    // A failure must not prevent the start. It shows in the clock reading, and the next `setClock` reports it.
    await this.#replaceClocks(this.#imposedClock).catch(() => undefined);
    if (program.ended && !mayEnd)
      throw new FaultlineError(
        'program-start',
        `${this.name}: ${spec.argv[0]} exited immediately; see ${join(this.logDir, spec.logFile)}`,
      );
  }

  /** Starting a process looks at its folder synchronously, which would block the controller if the layer hung. */
  async #diskAnswers(): Promise<void> {
    if (this.disk.cache !== undefined) await statfs(this.dataDir).catch(() => undefined);
  }

  #refuseIfClosed(): void {
    if (this.#closed) throw new FaultlineError('cluster-closed', `${this.name}: the cluster is shutting down`);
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
