import { mkdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import {
  FaultlineError,
  messageOf,
  type ClockSetting,
  type Clock,
  type Disk,
  type Endpoint,
  type ExecResult,
  type Node,
  type NodeSignal,
  type ProgramEnd,
  type ProgramSpec,
  type ProgramState,
  type UnexpectedExit,
} from '../../src/index.js';
import { Turns } from '../shared/async.js';
import { faketimeText } from '../shared/clocks/faketime.js';
import { SteppedClock } from '../shared/clocks/stepped-clock.js';
import { noPort, onNode } from '../shared/programs/node-errors.js';
import { agentDisk } from './agent-disk.js';
import { DATA_DIR, VOLUME_DIR, type Holder } from './holder.js';
import { ProgramClocks } from './clocks/program-clocks.js';
import { helperIdentity, labelsOf } from './labels.js';
import { withDeadline } from './deadline.js';
import { systemProgramAt } from '../shared/programs/bundle-files.js';
import { noProgram, type ImageFacts } from './image/foreign.js';
import { controllerPaths, download, upload, withPathHint } from './program/files.js';
import { ProgramContainer } from './program/container.js';
import { execIn, runOnce } from './program/exec.js';
import { exhaustMemory } from './program/memory.js';

const EXEC_TIMEOUT_MS = 30_000;
/** The update interval of a drifting clock. */
const CLOCK_STEP_MS = 20;
/** Where the node image keeps faultline's compiled programs. */
const PROGRAMS_DIR = '/opt/faultline';
/** The file that shows whether an image contains those programs. */
export const A_PROGRAM = `${PROGRAMS_DIR}/server/main.js`;

export interface DockerNodeSpec {
  readonly docker: Docker;
  readonly runId: string;
  readonly runDir: string;
  readonly image: string;
  readonly imageFacts: ImageFacts;
  /** faultline's node image, in which helpers run. */
  readonly helperImage: string;
  readonly holder: Holder;
  /** Ports that the program listens on, by name. */
  readonly ports: ReadonlyMap<string, number>;
  /** The endpoints of the ports that the controller can reach. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  /** Addresses of all nodes by name. */
  readonly addresses: ReadonlyMap<string, string>;
  /** Environment variables for every program, which set up the fake clock. */
  readonly environment: Readonly<Record<string, string>>;
  /** The program's memory limit, or undefined for no limit. */
  readonly memoryBytes: number | undefined;
  readonly clock: Clock;
  readonly log: (message: string) => void;
  readonly onUnexpectedExit: (exit: UnexpectedExit) => void;
  /** Once this is aborted, starting anything throws its reason. */
  readonly lost: AbortSignal;
}

/**
 * A node made of two containers. The holder owns the network namespace and the data volume for the whole run. The
 * program's container joins both, so it can be killed and restarted without losing its address, published ports or
 * active faults.
 */
export class DockerNode implements Node, AsyncDisposable {
  readonly name: string;
  readonly index: number;
  readonly dataDir = DATA_DIR;
  readonly logDir: string;
  readonly #spec: DockerNodeSpec;
  readonly #clockFace: SteppedClock;
  readonly #programClocks: ProgramClocks;
  #program: ProgramContainer | undefined;
  /** Serializes starts, restarts and signals, so that none sees another half done. Each has a timeout. */
  readonly #turns = new Turns();
  #closed = false;
  /** The limit has been lowered by `exhaustMemory`. */
  #starved = false;

  constructor(name: string, index: number, spec: DockerNodeSpec) {
    this.name = name;
    this.index = index;
    this.#spec = spec;
    this.logDir = join(spec.runDir, 'nodes', name, 'log');
    this.#programClocks = new ProgramClocks({ ...spec, node: name, image: spec.helperImage });
    this.#clockFace = new SteppedClock(spec.clock, CLOCK_STEP_MS, async (offsetMs) => {
      const text = faketimeText({ offsetMs });
      await Promise.all([spec.holder.agent.setClock({ text }), this.#programClocks.set(offsetMs)]);
    });
  }

  get disk(): Disk {
    const { docker, runId, helperImage, holder, clock } = this.#spec;
    return agentDisk({
      docker,
      runId,
      node: this.name,
      image: helperImage,
      agent: holder.agent,
      clock,
      program: () => (this.#program?.alive === true ? this.#program.id : undefined),
    });
  }

  endpoint(port: string): Endpoint {
    return this.#spec.endpoints.get(port) ?? this.#unreachable(port);
  }

  listen(port: string): Endpoint {
    return { host: '0.0.0.0', port: this.#spec.ports.get(port) ?? noPort(this.name, port, this.#spec.ports) };
  }

  peer(to: string, port: string): Endpoint {
    const host = this.#spec.addresses.get(to);
    if (host === undefined) throw new FaultlineError('no-such-node', `there is no node "${to}"`);
    return { host, port: this.listen(port).port };
  }

  javascript(file: URL): readonly [string, ...string[]] {
    const path = fileURLToPath(file);
    const program = systemProgramAt(path);
    if (program === undefined)
      throw new FaultlineError('no-such-program', `${path} is not in the node image`, {
        hint: "The node image contains only faultline's bundled programs. Give the system its own image.",
      });
    const place = posix.join(PROGRAMS_DIR, program);
    // Node.js itself would only print an unhelpful stack trace.
    if (!this.#spec.imageFacts.programs) throw noProgram(this.#spec.image, place);
    return ['node', place];
  }

  /**
   * Runs in the program's container if that is running, or else in a temporary one with the same image, network and
   * data.
   */
  async exec(
    argv: readonly [string, ...string[]],
    options: { readonly timeoutMs?: number; readonly input?: string } = {},
  ): Promise<ExecResult> {
    this.#refuseIfClosed();
    const request = { ...options, argv, timeoutMs: options.timeoutMs ?? EXEC_TIMEOUT_MS };
    try {
      if (this.#program?.alive === true) return await execIn(this.#spec.docker.getContainer(this.#program.id), request);
      return await runOnce(
        this.#spec.docker,
        { ...this.#containerOptions({ argv, logFile: '' }), ...helperIdentity(this.#spec.runId, 'exec', this.name) },
        request,
      );
    } catch (error) {
      throw this.#named(error);
    }
  }

  async upload(localPath: string, remotePath: string): Promise<void> {
    const target = posix.resolve(DATA_DIR, remotePath);
    // Until the program's container exists, the volume is the only place that it will see.
    if (this.#program === undefined && !target.startsWith(`${VOLUME_DIR}/`))
      throw new FaultlineError('copy-failed', `${this.name}: cannot upload to ${target} before its program starts`, {
        hint: 'Upload into node.dataDir, or put the file into the image.',
      });
    await upload(this.#anyContainer(), localPath, target).catch((error: unknown) => Promise.reject(this.#named(error)));
  }

  async download(remotePath: string, localPath: string): Promise<void> {
    await download(this.#anyContainer(), remotePath, localPath).catch((error: unknown) => {
      throw this.#named(error);
    });
  }

  async start(spec: ProgramSpec): Promise<void> {
    await this.#turns.take(async () => {
      if ((await this.#program?.isOver()) === false)
        throw new FaultlineError('already-running', `${this.name} is already running a program`);
      this.#refuseIfClosed();
      await this.#program?.remove();
      this.#program = await this.#create(spec);
      await this.#launch(false);
    });
  }

  async restart(options: { readonly mayEnd?: boolean } = {}): Promise<void> {
    await this.#turns.take(async () => {
      if (this.#program === undefined)
        throw new FaultlineError('never-started', `${this.name} has no program to restart`);
      this.#refuseIfClosed();
      if (!(await this.#program.isOver())) {
        await this.#feed(this.#program);
        if (!(await this.#program.isOver())) return;
      }
      await this.#launch(options.mayEnd === true);
    });
  }

  async signal(signal: NodeSignal): Promise<void> {
    await this.#turns.take(async () => this.#program?.signal(signal));
  }

  async state(): Promise<ProgramState> {
    const isHeld = this.#programClocks.isHolding;
    const state = (await this.#program?.state()) ?? 'stopped';
    return state === 'paused' && (isHeld || this.#programClocks.isHolding) ? 'running' : state;
  }

  expectEnd(expected: boolean): void {
    this.#program?.expectEnd(expected);
  }

  async lastEnd(): Promise<ProgramEnd | undefined> {
    return this.#program?.lastEnd;
  }

  async wipe(): Promise<void> {
    await this.#turns.take(async () => {
      if (this.#program?.alive === true)
        throw new FaultlineError('still-running', `${this.name}: its data cannot be wiped while its program runs`);
      await this.#spec.holder.agent.wipe();
    });
  }

  async setClock(setting: ClockSetting): Promise<void> {
    if (Object.keys(this.#spec.environment).length === 0)
      throw new FaultlineError('no-clock', `${this.name}: its clock was not prepared for faults`);
    await this.#clockFace.set(setting);
    if (this.#clockFace.isWrong && this.#programClocks.isMissing)
      await this.#turns.take(() => this.#replaceClocks(false));
  }

  async programWallMs(): Promise<number | undefined> {
    return this.#program?.alive === true ? this.#programClocks.wallMs() : undefined;
  }

  async exhaustMemory(signal: AbortSignal): Promise<void> {
    await this.#turns.take(async () => {
      const program = this.#program;
      if (program?.alive !== true) return;
      program.starve();
      this.#starved = true;
      try {
        await exhaustMemory(program, this.#spec.clock, signal);
      } catch (error) {
        await this.#feed(program);
        // The kernel may have killed it at the last moment.
        if ((await program.state()) !== 'stopped') {
          program.outliveStarving();
          throw error;
        }
      }
      await program.over();
    });
  }

  /** Kills and removes the program's container; its data stays in the volume. Idempotent. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#closed = true;
    this.#clockFace.close();
    await this.#program?.remove();
    await this.#turns.idle();
    await this.#program?.remove();
    await this.#programClocks.close();
  }

  async #create(spec: ProgramSpec): Promise<ProgramContainer> {
    const { docker, runId, clock, onUnexpectedExit } = this.#spec;
    const options = {
      ...this.#containerOptions(spec),
      name: `faultline-${runId}-${this.name}`,
      Labels: labelsOf(runId, 'program', this.name),
      Entrypoint: [],
      Cmd: [...spec.argv],
    };
    const container = await withDeadline(`${this.name}: creating the container`, docker.createContainer(options)).catch(
      (error: unknown) => {
        throw this.#named(error);
      },
    );
    const missing = await controllerPaths(container, spec.argv);
    mkdirSync(this.logDir, { recursive: true });
    return new ProgramContainer(
      container,
      clock,
      join(this.logDir, spec.logFile),
      {
        onUnexpectedEnd: ({ code, signal, tail, outOfMemory }) =>
          onUnexpectedExit({
            node: this.name,
            code,
            signal,
            tail: outOfMemory ? `${tail}\n(killed by the kernel: out of memory)` : withPathHint(tail, missing),
          }),
        onLost: (why) => this.#spec.log(`${this.name}: lost track of its program: ${why}`),
      },
      spec.stopSignal,
    );
  }

  #containerOptions(spec: ProgramSpec): Docker.ContainerCreateOptions {
    const { image, holder, environment, memoryBytes } = this.#spec;
    return {
      Image: image,
      Env: Object.entries({ ...environment, ...spec.env }).map(([name, value]) => `${name}=${value}`),
      WorkingDir: spec.cwd ?? DATA_DIR,
      // Standard input stays open: a program that ends with it goes on until its container is removed.
      OpenStdin: true,
      HostConfig: {
        NetworkMode: `container:${holder.id}`,
        Mounts: [...holder.mounts],
        RestartPolicy: { Name: 'no' },
        LogConfig: { Type: 'json-file', Config: { 'max-size': '64m', 'max-file': '2' } },
        ...(memoryBytes === undefined ? {} : { Memory: memoryBytes, MemorySwap: memoryBytes }),
      },
    };
  }

  async #launch(mayEnd: boolean): Promise<void> {
    const program = this.#program;
    if (program === undefined) return;
    try {
      await this.#feed(program);
      await this.#programClocks.close();
      await program.start(mayEnd);
    } catch (error) {
      throw this.#named(error);
    }
    // A failure here must not prevent the start. It shows in the clock reading, and the next `setClock` reports it.
    if (this.#clockFace.isWrong && this.#programClocks.isMissing)
      await this.#replaceClocks(true).catch((error: unknown) => this.#spec.log(messageOf(error)));
  }

  /**
   * Applies the skew to a program that libfaketime does not reach. Must be called within a turn, or it could undo a
   * concurrent signal.
   */
  async #replaceClocks(hasJustBegun: boolean): Promise<void> {
    if (this.#program?.alive !== true || this.#closed) return;
    await this.#programClocks
      .replace(this.#program, () => this.#clockFace.offsetMs, hasJustBegun)
      .catch((error: unknown) => {
        throw this.#named(error);
      });
  }

  /** Restores the memory limit that `exhaustMemory` lowered. */
  async #feed(program: ProgramContainer): Promise<void> {
    const { memoryBytes } = this.#spec;
    if (!this.#starved || memoryBytes === undefined) return;
    await program.update({ Memory: memoryBytes, MemorySwap: memoryBytes });
    this.#starved = false;
  }

  #anyContainer(): Docker.Container {
    const id = this.#program?.id ?? this.#spec.holder.id;
    return this.#spec.docker.getContainer(id);
  }

  #refuseIfClosed(): void {
    this.#spec.lost.throwIfAborted();
    if (this.#closed) throw new FaultlineError('cluster-closed', `${this.name}: the cluster is shutting down`);
  }

  #unreachable(port: string): never {
    if (this.#spec.ports.has(port))
      throw new FaultlineError(
        'not-published',
        `${this.name}: clients cannot reach port "${port}", because peer ports are not published`,
        { hint: `Published ports: ${[...this.#spec.endpoints.keys()].join(', ')}.` },
      );
    return noPort(this.name, port, this.#spec.ports);
  }

  #named(error: unknown): FaultlineError {
    if (error instanceof FaultlineError) return onNode(this.name, error);
    return new FaultlineError('engine', `${this.name}: ${messageOf(error)}`, { cause: error });
  }
}
