import {
  FaultlineError,
  messageOf,
  type ClockSetting,
  type Disk,
  type Endpoint,
  type ExecResult,
  type FileSystem,
  type Node,
  type NodeSignal,
  type ProgramEnd,
  type ProgramSpec,
  type ProgramState,
  type Random,
  type Simulation,
  type UnexpectedExit,
} from '../../src/internal.js';
import type { SimClock } from './clock.js';
import type { DiskHost } from './disk/index.js';
import { SimProcess, type NodeClock } from './process.js';
import type { Receiver } from './network.js';

/** The disk interface that a node uses. */
export interface NodeDisk {
  readonly outside: Disk;
  /** Returns the file system for a new incarnation. */
  mount(host: DiskHost): FileSystem;
  /** Interrupts the pending operations of a program that has exited. */
  unmount(): void;
  wipe(): void;
  /** Simulates a power failure and describes the loss. */
  powerCut(random: Random): string;
}

export interface SimNodeSpec {
  readonly name: string;
  readonly index: number;
  readonly clock: SimClock;
  readonly random: Random;
  readonly simulation: Simulation;
  readonly disk: NodeDisk;
  /** The clock's rate error. 0.01 means 1% fast. */
  readonly rateError: number;
  readonly startMs: readonly [number, number];
  readonly ports: readonly string[];
  readonly send: (to: string, message: unknown) => void;
  /** Called when the program starts, exits, pauses or resumes. */
  readonly onState: (state: ProgramState) => void;
  readonly onRole: (role: string) => void;
  readonly onUnexpectedExit: (exit: UnexpectedExit) => void;
  readonly log: (text: string) => void;
}

/** How long a graceful shutdown may take before the program is killed. */
const TERMINATE_MS = 3000;
/** The range of time that the kernel takes to kill a program that is out of memory. */
const MEMORY_MS: readonly [number, number] = [5, 300];
/** The data folder of every node. */
export const DATA_DIR = '/data';

/** A node of the simulation: a disk, two clocks, and at most one program. */
export class SimNode implements Node, Receiver {
  readonly name: string;
  readonly index: number;
  readonly dataDir = DATA_DIR;
  readonly logDir = '/log';
  readonly disk: Disk;
  readonly #spec: SimNodeSpec;
  readonly #clock: NodeClock;
  readonly #followers = new Set<(line: string) => void>();
  #process: SimProcess | undefined;
  #lastStart: ProgramSpec | undefined;
  #lives = 0;
  #mayEnd = false;
  #expectedEnd = false;
  #wall: { readonly fromMs: number; readonly offsetMs: number; readonly rate: number } = {
    fromMs: 0,
    offsetMs: 0,
    rate: 1,
  };

  constructor(spec: SimNodeSpec) {
    this.#spec = spec;
    this.name = spec.name;
    this.index = spec.index;
    this.disk = spec.disk.outside;
    const zeroMs = spec.random.fork('clock zero').int(1e6);
    const rate = 1 + spec.rateError;
    this.#clock = { rate, monotonicMs: () => zeroMs + spec.clock.nowMs * rate, wallMs: () => this.#wallMs() };
  }

  /** The current incarnation, unless it has exited. */
  get program(): SimProcess | undefined {
    return this.#process?.end === undefined ? this.#process : undefined;
  }

  get life(): number | undefined {
    return this.program?.life;
  }

  deliver(from: string, message: unknown): void {
    this.program?.arrive(from, message);
  }

  endpoint(port: string): Endpoint {
    return this.listen(port);
  }

  listen(port: string): Endpoint {
    const at = this.#spec.ports.indexOf(port);
    if (at < 0)
      throw new FaultlineError('no-such-port', `${this.name} has no port "${port}"`, {
        hint: `Available ports: ${this.#spec.ports.join(', ')}.`,
      });
    return { host: this.name, port: at + 1 };
  }

  peer(to: string, port: string): Endpoint {
    return { host: to, port: this.listen(port).port };
  }

  javascript(file: URL): readonly [string, ...string[]] {
    return ['javascript', file.href];
  }

  followLog(onLine: (line: string) => void): Disposable {
    this.#followers.add(onLine);
    return { [Symbol.dispose]: () => void this.#followers.delete(onLine) };
  }

  #log(text: string): void {
    this.#spec.log(text);
    if (this.#followers.size === 0) return;
    for (const line of text.match(/[^\r\n]+/g) ?? []) for (const onLine of this.#followers) onLine(line);
    // Whoever has waited for the line goes on before more time passes.
    this.#spec.clock.stir();
  }

  async exec(argv: readonly [string, ...string[]]): Promise<ExecResult> {
    if (this.program !== undefined)
      throw new FaultlineError(
        'exec-failed',
        `${this.name}: ${argv.join(' ')}: a simulated node cannot run commands while its program is running`,
      );
    const lines: string[] = [];
    const life = this.#newProcess(
      (text) => lines.push(text),
      () => this.#spec.disk.unmount(),
    );
    const exitCode = this.#run(life, argv) ?? life.end?.code ?? undefined;
    life.finish({ code: exitCode ?? null, signal: null });
    if (exitCode === undefined)
      throw new FaultlineError(
        'exec-failed',
        `${this.name}: ${argv.join(' ')} did not exit; commands in a simulation must exit immediately`,
      );
    const text = lines.join('');
    return exitCode === 0 ? { exitCode, stdout: text, stderr: '' } : { exitCode, stdout: '', stderr: text };
  }

  async upload(): Promise<void> {
    throw new FaultlineError('unsupported', 'a simulated node does not support uploads');
  }

  async download(): Promise<void> {
    throw new FaultlineError('unsupported', 'a simulated node does not support downloads');
  }

  async start(spec: ProgramSpec): Promise<void> {
    if (this.program !== undefined)
      throw new FaultlineError('already-running', `${this.name} is already running a program`);
    this.#lastStart = spec;
    await this.#launch(spec, false);
  }

  async restart({ mayEnd = false }: { readonly mayEnd?: boolean } = {}): Promise<void> {
    if (this.program !== undefined) return;
    if (this.#lastStart === undefined)
      throw new FaultlineError('never-started', `${this.name} has no program to restart`);
    await this.#launch(this.#lastStart, mayEnd);
  }

  async signal(signal: NodeSignal): Promise<void> {
    const { program } = this;
    if (program === undefined) return;
    switch (signal) {
      case 'SIGKILL':
        return program.finish({ code: null, signal: 'SIGKILL' });
      case 'SIGTERM':
        return this.#terminate(program);
      case 'SIGSTOP':
        program.pause();
        return this.#spec.onState('paused');
      case 'SIGCONT':
        this.#spec.onState('running');
        return program.resume();
    }
  }

  async state(): Promise<ProgramState> {
    if (this.program === undefined) return 'stopped';
    return this.program.paused ? 'paused' : 'running';
  }

  expectEnd(expected: boolean): void {
    this.#expectedEnd = expected;
  }

  async wipe(): Promise<void> {
    if (this.program !== undefined)
      throw new FaultlineError('still-running', `${this.name}: its data cannot be wiped while its program runs`);
    this.#spec.disk.wipe();
  }

  async lastEnd(): Promise<ProgramEnd | undefined> {
    return this.#process?.end;
  }

  async setClock(setting: ClockSetting): Promise<void> {
    const now = this.#spec.clock.wallMs();
    this.#wall =
      'offsetMs' in setting
        ? { fromMs: now, offsetMs: setting.offsetMs, rate: 1 }
        : { fromMs: now, offsetMs: this.#wallMs() - now, rate: setting.rate };
  }

  async programWallMs(): Promise<number | undefined> {
    return this.program?.wallMs();
  }

  async exhaustMemory(signal: AbortSignal): Promise<void> {
    const [low, high] = MEMORY_MS;
    try {
      await this.#spec.clock.sleep(low + this.#spec.random.fork(`memory ${this.#lives}`).int(high - low), signal);
    } catch (cause) {
      throw new FaultlineError('still-alive', `${this.name}: the kernel did not kill its program in time`, { cause });
    }
    await this.signal('SIGKILL');
  }

  /** Kills the program and simulates a power failure on its disk. Returns a description of the loss. */
  async powerCut(): Promise<string> {
    await this.signal('SIGKILL');
    return this.#spec.disk.powerCut(this.#spec.random.fork(`power cut ${this.#lives} at ${this.#spec.clock.now()}`));
  }

  /** Kills the program at the end of the run. */
  dispose(): void {
    this.#expectedEnd = true;
    this.program?.finish({ code: null, signal: 'SIGKILL' });
  }

  async #launch(spec: ProgramSpec, mayEnd: boolean): Promise<void> {
    const {
      clock,
      startMs: [low, high],
      random,
      onState,
    } = this.#spec;
    this.#mayEnd = mayEnd;
    this.#expectedEnd = false;
    const life = this.#newProcess(
      (text) => this.#log(text),
      (end) => this.#ended(end),
    );
    this.#process = life;
    onState('running');
    const startMs = low + (high - low) * random.fork(`start ${life.life}`).float();
    clock.in(startMs, () => life.deliver(() => this.#boot(life, spec)));
  }

  #boot(life: SimProcess, spec: ProgramSpec): void {
    const exitCode = this.#run(life, spec.argv);
    if (exitCode !== undefined) life.exit(exitCode);
  }

  /** Runs a program until it first waits. Returns its exit code if it has finished. */
  #run(life: SimProcess, [interpreter, file = '', ...args]: readonly string[]): number | undefined {
    if (interpreter !== 'javascript') {
      life.write(`${String(interpreter)}: a simulated node only runs the programs of the system\n`);
      return 127;
    }
    try {
      return this.#spec.simulation.run(file, args, life);
    } catch (error) {
      life.write(`${messageOf(error)}\n`);
      return 70;
    }
  }

  #newProcess(write: (text: string) => void, onEnd: (end: ProgramEnd) => void): SimProcess {
    const { name, clock, random, disk, send, onRole } = this.#spec;
    const life = ++this.#lives;
    return new SimProcess({
      node: name,
      life,
      clock,
      nodeClock: this.#clock,
      random: random.fork(`life ${life}`),
      files: (host) => disk.mount(host),
      stirs: this.#spec.simulation.stirs === true,
      send,
      write,
      onRole,
      onEnd,
    });
  }

  async #terminate(program: SimProcess): Promise<void> {
    this.#mayEnd = true;
    if (!program.terminates) return program.finish({ code: null, signal: 'SIGTERM' });
    if (program.paused) {
      this.#spec.onState('running');
      program.resume();
    }
    program.terminate();
    for (let waitedMs = 0; waitedMs < TERMINATE_MS && program.end === undefined; waitedMs += 10)
      await this.#spec.clock.sleep(10);
    program.finish({ code: null, signal: 'SIGKILL' });
  }

  #ended(end: ProgramEnd): void {
    const { name, onState, onUnexpectedExit, disk } = this.#spec;
    disk.unmount();
    onState('stopped');
    if (end.signal === null && !this.#mayEnd && !this.#expectedEnd) onUnexpectedExit({ node: name, ...end });
  }

  #wallMs(): number {
    const now = this.#spec.clock.wallMs();
    const { fromMs, offsetMs, rate } = this.#wall;
    return Math.floor(now + offsetMs + (now - fromMs) * (rate - 1));
  }
}
