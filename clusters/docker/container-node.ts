import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type Docker from 'dockerode';
import {
  FaultlineError,
  hide,
  instanceOf,
  messageOf,
  type CommandChanges,
  type Disk,
  type Endpoint,
  type ExecResult,
  type Instance,
  type LiveInstance,
  type Node,
} from '../../src/internal.js';
import { withDeadline } from './deadline.js';
import { EngineNode, type EngineNodeSpec } from './engine-node.js';
import { helperIdentity } from './labels.js';
import { ProgramContainer } from './program/container.js';
import { EXEC_TIMEOUT_MS, execIn } from './program/exec.js';
import { download, readText } from './program/files.js';
import { OwnLimit } from './program/own-limit.js';
import { createOneOff } from './program/one-off.js';
import { spaceIn } from './program/space.js';
import { argvOf, environmentOf } from './secrets.js';

/** How often a skewed node is searched for processes that see the true time. */
const CLOCK_CHECK_MS = 250;

export interface ContainerNodeSpec extends Omit<EngineNodeSpec, 'memoryBytes' | 'swapBytes'> {
  /** The running container. */
  readonly info: Docker.ContainerInspectInfo;
  readonly instance: Instance;
  /** The memory of the engine's machine. */
  readonly engineBytes: number;
  readonly hosts: LiveInstance['hosts'];
  /** Where clients reach the node now. */
  readonly endpoint: () => Endpoint;
  readonly endpointAt?: NonNullable<LiveInstance['endpointAt']>;
  /** Adds the result of a health check to the engine's report, if that has none yet. */
  readonly withHealth?: (info: Docker.ContainerInspectInfo) => Promise<Docker.ContainerInspectInfo>;
  /** The ISO time from which the log is collected. Defaults to the container's creation. */
  readonly logsSince?: string;
}

/**
 * A node whose container faultline did not define. No fault needs anything from its image: clocks are set in the vDSO,
 * because libfaketime would depend on the image's C library.
 */
export class ContainerNode extends EngineNode implements Node, AsyncDisposable {
  readonly dataDir: string;
  readonly instance: LiveInstance;
  protected override readonly program: ProgramContainer;
  readonly #spec: ContainerNodeSpec;
  readonly #container: Docker.Container;
  readonly #limit: OwnLimit;
  #released = false;

  private constructor(name: string, index: number, spec: ContainerNodeSpec) {
    const { docker, info, hosts, clock } = spec;
    const { label } = spec.instance;
    super(name, index, {
      ...spec,
      memoryBytes: info.HostConfig.Memory || undefined,
      swapBytes: info.HostConfig.MemorySwap,
    });
    this.#spec = spec;
    this.#container = docker.getContainer(info.Id);
    this.#limit = new OwnLimit(info.HostConfig.Memory ?? 0, spec.engineBytes, clock);
    this.dataDir = info.Mounts.find(({ RW }) => RW)?.Destination ?? '/';
    this.instance = {
      ...instanceOf(spec.instance),
      hosts,
      ...(spec.endpointAt && { endpointAt: spec.endpointAt }),
      env: environmentOf(info),
      argv: argvOf(info),
      image: info.Config.Image,
      isHealthy: () => this.#isHealthy(),
      readFile: (path) => readText(this.#container, path),
      redact: hide,
    };
    const { StopSignal, Tty: tty } = info.Config as { readonly StopSignal?: string; readonly Tty: boolean };
    const logPath = join(this.logDir, `${label}.log`);
    this.program = new ProgramContainer(this.#container, clock, logPath, this.events(), StopSignal || undefined, {
      tty,
      redact: hide,
    });
  }

  override get disk(): Disk {
    const disk = super.disk;
    const space: Disk['space'] = async () => {
      const ofVolumes = await disk.space?.();
      const { Mounts, HostConfig } = this.#spec.info;
      // The agent sees the volumes even while the program is down.
      const mounts = ofVolumes === undefined ? Mounts.filter(({ RW }) => RW).map(({ Destination }) => Destination) : [];
      const others = await spaceIn(this.#container, ['/', ...mounts, ...Object.keys(HostConfig.Tmpfs ?? {})]);
      return [ofVolumes ?? [], others].flat().toSorted((a, b) => a.freeBytes - b.freeBytes)[0];
    };
    return { ...disk, space };
  }

  static async adopt(name: string, index: number, spec: ContainerNodeSpec): Promise<ContainerNode> {
    const node = new ContainerNode(name, index, spec);
    await mkdir(node.logDir, { recursive: true });
    node.program.adopt(spec.logsSince ?? spec.info.Created);
    node.#watchClocks();
    return node;
  }

  /** Resumes watching after someone else, such as the restart policy, has started the container. */
  async notice(): Promise<void> {
    await this.turns.take(async () => {
      const { State } = await this.#inspect();
      await this.program.settled();
      if (!State.Running || this.program.alive || this.#released) return;
      this.program.adopt(State.FinishedAt);
      this.watcher.resume(this.program);
    });
  }

  noteOutOfMemory(): void {
    this.program.noteOutOfMemory();
  }

  endpoint(): Endpoint {
    return this.#spec.endpoint();
  }

  async exec(...[argv, options]: Parameters<Node['exec']>): Promise<ExecResult> {
    return this.#limit.sharedWith(() => execIn(this.#container, { timeoutMs: EXEC_TIMEOUT_MS, ...options, argv }));
  }

  async download(remotePath: string, localPath: string): Promise<void> {
    await download(this.#container, remotePath, localPath);
  }

  /** It takes a turn for as long as it runs, so that nothing starts the program or wipes its data meanwhile. */
  withOneOff(changes: CommandChanges, work: () => Promise<void>): Promise<void> {
    const { docker, info, runId, clock, instance, aroundStart } = this.#spec;
    return this.turns.take(async () => {
      this.refuseIfClosed();
      if (this.program.alive) throw new FaultlineError('still-running', `${instance.label} is already running`);
      const container = await createOneOff(docker, info, changes, helperIdentity(runId, 'one-off', this.name));
      const logPath = join(this.logDir, `${instance.label}.log`);
      const program = new ProgramContainer(container, clock, logPath, this.events(), undefined, { redact: hide });
      const start = (): Promise<void> => program.start(true);
      try {
        await (aroundStart?.(start) ?? start());
        await work();
      } finally {
        await program.remove();
      }
    });
  }

  readonly listen = (): never => this.#refuse('listen');
  readonly peer = (): never => this.#refuse('peer');
  readonly javascript = (): never => this.#refuse('javascript');
  readonly upload = async (): Promise<never> => this.#refuse('upload');
  readonly start = async (): Promise<never> => this.#refuse('start');

  /** Restores the clock and the memory limit, and stops watching. The container keeps its state. Idempotent. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#released = true;
    this.close();
    await this.turns.idle();
    try {
      await this.programClocks.set(0);
      await this.feed(this.program);
    } finally {
      await Promise.all([this.program.release(), this.programClocks.close(), this.watcher.close()]);
    }
  }

  protected override answersForMemory(): boolean {
    return this.#limit.explainsKill();
  }

  /** A process loses its skew when it executes another program, as entry point scripts do some time after a start. */
  #watchClocks(): void {
    const check = async (): Promise<void> => {
      if (this.#released) return;
      try {
        if (this.clockFace.isWrong && this.program.alive) {
          await this.programClocks.set(this.clockFace.offsetMs);
          await this.completeClocks();
        }
      } catch (error) {
        this.#spec.log(messageOf(error));
      }
      this.#watchClocks();
    };
    setTimeout(() => void check(), CLOCK_CHECK_MS).unref();
  }

  async #isHealthy(): Promise<boolean> {
    const reported = await this.#inspect();
    const { Health } = ((await this.#spec.withHealth?.(reported)) ?? reported).State;
    return Health === undefined || Health.Status === 'healthy';
  }

  async #inspect(): Promise<Docker.ContainerInspectInfo> {
    return withDeadline(`inspecting ${this.instance.label}`, this.#container.inspect());
  }

  #refuse(method: string): never {
    throw new FaultlineError(
      'unsupported',
      `${this.instance.label} is already configured, so node.${method} does not apply`,
      {
        hint: 'Use --cluster docker for a system that starts its own programs.',
      },
    );
  }
}
