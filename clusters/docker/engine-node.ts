import { join } from 'node:path';
import type Docker from 'dockerode';
import {
  FaultlineError,
  messageOf,
  type ChildWatchRequest,
  type Clock,
  type ClockSetting,
  type Disk,
  type NodeSignal,
  type ProgramEnd,
  type ProgramState,
  type UnexpectedExit,
  type WriteCache,
} from '../../src/internal.js';
import { Turns } from '../shared/async.js';
import { faketimeText } from '../shared/clocks/faketime.js';
import { SteppedClock } from '../shared/clocks/stepped-clock.js';
import type { AgentClient } from '../shared/helpers/agent-requests.js';
import { withCache } from '../shared/power/layer.js';
import { followLogs } from '../shared/programs/follow-logs.js';
import { onNode } from '../shared/programs/node-errors.js';
import { agentDisk, noFiles } from './agent-disk.js';
import { ProgramClocks } from './clocks/program-clocks.js';
import type { ProgramContainer, ProgramEvents } from './program/container.js';
import { exhaustMemory } from './program/memory.js';
import { ContainerWatcher } from './program/watcher.js';

/** The update interval of a drifting clock. */
const CLOCK_STEP_MS = 20;

export interface EngineNodeSpec {
  readonly docker: Docker;
  readonly runId: string;
  readonly runDir: string;
  /** faultline's node image, in which helpers run. */
  readonly helperImage: string;
  /** The program's memory limit, or undefined for no limit. */
  readonly memoryBytes: number | undefined;
  readonly clock: Clock;
  readonly log: (message: string) => void;
  readonly onUnexpectedExit: (exit: UnexpectedExit) => void;
  /** Once this is aborted, starting anything throws its reason. */
  readonly lost: AbortSignal;
  /** The limit for memory and swap together. Defaults to `memoryBytes`. */
  readonly swapBytes?: number | undefined;
  /** The agent in the node's holder, which has its data mounted. */
  readonly agent?: AgentClient;
  /** Without an agent, how far the engine's clock is ahead of the controller's. */
  readonly engineOffsetMs?: number | undefined;
  /** The power layer under that data. */
  readonly cache?: WriteCache | undefined;
  /** Where the program sees the volumes of that agent. */
  readonly volumePaths?: readonly string[];
  /** May throw to refuse a signal. */
  readonly beforeSignal?: (signal: NodeSignal) => void;
  /** Runs after each exit of the program, before the node counts as stopped. Must not throw. */
  readonly afterEnd?: () => Promise<void>;
  /** Wraps each restart of the program. */
  readonly aroundStart?: (start: () => Promise<void>) => Promise<void>;
}

/** The faults of a node whose program is a container: signals, restarts, clocks, memory and disks. */
export abstract class EngineNode {
  readonly name: string;
  readonly index: number;
  readonly logDir: string;
  protected readonly clockFace: SteppedClock;
  protected readonly programClocks: ProgramClocks;
  protected readonly watcher: ContainerWatcher;
  protected program: ProgramContainer | undefined;
  /** Serializes starts, restarts and signals, so that none sees another half done. Each has a timeout. */
  protected readonly turns = new Turns();
  readonly #spec: EngineNodeSpec;
  #closed = false;
  /** The limit has been lowered by `exhaustMemory`. */
  #starved = false;
  #isCompleting = false;

  constructor(name: string, index: number, spec: EngineNodeSpec) {
    this.name = name;
    this.index = index;
    this.#spec = spec;
    this.logDir = join(spec.runDir, 'nodes', name, 'log');
    this.programClocks = new ProgramClocks({ ...spec, node: name, image: spec.helperImage });
    const answersForMemory = (): boolean => !this.#starved && this.answersForMemory();
    this.watcher = new ContainerWatcher({ ...spec, node: name, image: spec.helperImage, answersForMemory });
    this.clockFace = new SteppedClock(spec.clock, CLOCK_STEP_MS, async (offsetMs) => {
      const text = faketimeText({ offsetMs });
      await Promise.all([spec.agent?.setClock({ text }), this.programClocks.set(offsetMs)]);
    });
  }

  get disk(): Disk {
    const disk = agentDisk({
      ...this.#spec,
      node: this.name,
      image: this.#spec.helperImage,
      program: () => (this.program?.alive === true ? this.program.id : undefined),
    });
    return { ...disk, ...withCache(disk, this.#spec.cache) };
  }

  async restart(options: { readonly mayEnd?: boolean } = {}): Promise<void> {
    await this.turns.take(async () => {
      if (this.program === undefined)
        throw new FaultlineError('never-started', `${this.name} has no program to restart`);
      this.refuseIfClosed();
      if (!(await this.program.isOver())) {
        await this.feed(this.program);
        if (!(await this.program.isOver())) return;
      }
      const start = (): Promise<void> => this.launch(options.mayEnd === true);
      await (this.#spec.aroundStart?.(start) ?? start());
    });
  }

  async signal(signal: NodeSignal): Promise<void> {
    this.#spec.beforeSignal?.(signal);
    await this.turns.take(async () => {
      if (this.program?.alive !== true) return;
      await this.program.signal(signal);
    });
  }

  async state(): Promise<ProgramState> {
    const isHeld = this.programClocks.isHolding;
    const state = (await this.program?.state()) ?? 'stopped';
    return state === 'paused' && (isHeld || this.programClocks.isHolding) ? 'running' : state;
  }

  expectEnd(expected: boolean): void {
    this.program?.expectEnd(expected);
  }

  followLog(onLine: (line: string) => void): Disposable {
    return followLogs(this.logDir, this.#spec.clock, onLine);
  }

  async watchChildren(request: ChildWatchRequest): Promise<void> {
    if (this.program !== undefined) await this.watcher.begin(this.program, request);
  }

  async lastEnd(): Promise<ProgramEnd | undefined> {
    return this.program?.lastEnd;
  }

  async wipe(): Promise<void> {
    await this.turns.take(async () => {
      if (this.program?.alive === true)
        throw new FaultlineError('still-running', `${this.name}: its data cannot be wiped while its program runs`);
      await (this.#spec.agent ?? noFiles(this.name)).wipe();
      await this.#spec.cache?.flush();
    });
  }

  async setClock(setting: ClockSetting): Promise<void> {
    await this.clockFace.set(setting);
    await this.completeClocks();
  }

  async prepareClock(): Promise<void> {
    await this.turns.take(() => this.#replaceClocks(false));
  }

  async programWallMs(): Promise<number | undefined> {
    if (this.program?.alive !== true) return undefined;
    const wallMs = await this.programClocks.wallMs();
    // The reading may have found a process that has started since the clock was set.
    if (!this.#isCompleting) {
      this.#isCompleting = true;
      void this.completeClocks()
        .catch((error: unknown) => this.#spec.log(messageOf(error)))
        .finally(() => (this.#isCompleting = false));
    }
    return wallMs;
  }

  async seenClocks(): Promise<Record<string, string>> {
    return this.programClocks.seen();
  }

  async exhaustMemory(signal: AbortSignal): Promise<void> {
    this.#spec.beforeSignal?.('SIGKILL');
    await this.turns.take(async () => {
      const program = this.program;
      if (program?.alive !== true) return;
      program.starve();
      this.#starved = true;
      try {
        await exhaustMemory(program, this.#spec.clock, signal);
      } catch (error) {
        await this.feed(program);
        // The kernel may have killed it at the last moment.
        if ((await program.state()) !== 'stopped') {
          program.outliveStarving();
          throw error;
        }
      }
      await program.over();
    });
  }

  /** Applies the skew to the processes that do not have it yet. */
  protected async completeClocks(): Promise<void> {
    if (this.clockFace.isWrong && this.programClocks.isMissing) await this.turns.take(() => this.#replaceClocks(false));
  }

  /** Stops a drifting clock and refuses further starts. */
  protected close(): void {
    this.#closed = true;
    this.clockFace.close();
  }

  /** Reports the program's crashes. `explain` may add to its last output. */
  protected events(explain = (tail: string) => tail): ProgramEvents {
    return {
      onUnexpectedEnd: ({ code, signal, tail, outOfMemory }) =>
        this.#spec.onUnexpectedExit({
          node: this.name,
          code,
          signal,
          tail: outOfMemory ? `${tail}\n(killed by the kernel: out of memory)` : explain(tail),
          ...(outOfMemory && !this.#starved && this.answersForMemory() && { exceededMemory: true }),
        }),
      afterEnd: this.#spec.afterEnd,
      onLost: (why) => this.#spec.log(`${this.name}: lost track of its program: ${why}`),
    };
  }

  /** Whether the program itself is to blame if the kernel has just killed it for lack of memory. */
  protected answersForMemory(): boolean {
    return false;
  }

  protected async launch(mayEnd: boolean): Promise<void> {
    const program = this.program;
    if (program === undefined) return;
    try {
      await this.feed(program);
      await this.programClocks.close();
      await program.start(mayEnd);
    } catch (error) {
      throw this.named(error);
    }
    this.watcher.resume(program);
    // A failure here must not prevent the start. It shows in the clock reading, and the next `setClock` reports it.
    if (this.clockFace.isWrong && this.programClocks.isMissing)
      await this.#replaceClocks(true).catch((error: unknown) => this.#spec.log(messageOf(error)));
  }

  /**
   * Applies the skew to a program that libfaketime does not reach. Must be called within a turn, or it could undo a
   * concurrent signal.
   */
  async #replaceClocks(hasJustBegun: boolean): Promise<void> {
    if (this.program?.alive !== true || this.#closed) return;
    await this.programClocks
      .replace(this.program, () => this.clockFace.offsetMs, hasJustBegun)
      .catch((error: unknown) => {
        throw this.named(error);
      });
  }

  /** Restores the memory limit that `exhaustMemory` lowered. */
  protected async feed(program: ProgramContainer): Promise<void> {
    const { memoryBytes, swapBytes } = this.#spec;
    if (!this.#starved || memoryBytes === undefined) return;
    await program.update({ Memory: memoryBytes, MemorySwap: swapBytes ?? memoryBytes });
    this.#starved = false;
  }

  protected refuseIfClosed(): void {
    this.#spec.lost.throwIfAborted();
    if (this.#closed) throw new FaultlineError('cluster-closed', `${this.name}: the cluster is shutting down`);
  }

  protected named(error: unknown): FaultlineError {
    if (error instanceof FaultlineError) return onNode(this.name, error);
    return new FaultlineError('engine', `${this.name}: ${messageOf(error)}`, { cause: error });
  }
}
