import { mkdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import {
  FaultlineError,
  learnSecretsOfProgram,
  type ClockSetting,
  type Disk,
  type Endpoint,
  type ExecResult,
  type Node,
  type ProgramSpec,
} from '../../src/internal.js';
import { GATE_AT, throughGate } from '../shared/power/boot-gate.js';
import { Uploads } from '../shared/disks/uploads.js';
import { noPort } from '../shared/programs/node-errors.js';
import { EngineNode, type EngineNodeSpec } from './engine-node.js';
import { DATA_DIR, VOLUME_DIR, type Holder } from './holder.js';
import { helperIdentity, labelsOf } from './labels.js';
import { withDeadline } from './deadline.js';
import { systemProgramAt } from '../shared/programs/bundle-files.js';
import { noProgram, type ImageFacts } from './image/foreign.js';
import { controllerPaths, download, upload, withPathHint } from './program/files.js';
import { ProgramContainer } from './program/container.js';
import { EXEC_TIMEOUT_MS, execIn, runOnce } from './program/exec.js';

/** Where the node image keeps faultline's compiled programs. */
const PROGRAMS_DIR = '/opt/faultline';
/** The file that shows whether an image contains those programs. */
export const A_PROGRAM = `${PROGRAMS_DIR}/server/main.js`;

export interface DockerNodeSpec extends Omit<EngineNodeSpec, 'agent' | 'cache'> {
  readonly image: string;
  readonly imageFacts: ImageFacts;
  readonly holder: Holder;
  /** Ports that the program listens on, by name. */
  readonly ports: ReadonlyMap<string, number>;
  /** The endpoints of the ports that the controller can reach. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  /** Addresses of all nodes by name. */
  readonly addresses: ReadonlyMap<string, string>;
  /** Environment variables for every program, which set up the fake clock. */
  readonly environment: Readonly<Record<string, string>>;
}

/**
 * A node made of two containers. The holder owns the network namespace and the data volume for the whole run. The
 * program's container joins both, so it can be killed and restarted without losing its address, published ports or
 * active faults.
 */
export class DockerNode extends EngineNode implements Node, AsyncDisposable {
  readonly dataDir = DATA_DIR;
  readonly #spec: DockerNodeSpec;
  readonly #uploads = new Uploads();

  constructor(name: string, index: number, spec: DockerNodeSpec) {
    super(name, index, { ...spec, agent: spec.holder.agent, cache: spec.holder.cache });
    this.#spec = spec;
  }

  override get disk(): Disk {
    const disk = super.disk;
    return { ...disk, list: async () => this.#uploads.mark(await disk.list()) };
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
    this.refuseIfClosed();
    const request = { ...options, argv, timeoutMs: options.timeoutMs ?? EXEC_TIMEOUT_MS };
    try {
      if (this.program?.alive === true) return await execIn(this.#spec.docker.getContainer(this.program.id), request);
      return await runOnce(
        this.#spec.docker,
        { ...this.#containerOptions({ argv, logFile: '' }), ...helperIdentity(this.#spec.runId, 'exec', this.name) },
        request,
      );
    } catch (error) {
      throw this.named(error);
    }
  }

  async upload(localPath: string, remotePath: string): Promise<void> {
    const target = posix.resolve(DATA_DIR, remotePath);
    // Until the program's container exists, the volume is the only place that it will see.
    if (this.program === undefined && !target.startsWith(`${VOLUME_DIR}/`))
      throw new FaultlineError('copy-failed', `${this.name}: cannot upload to ${target} before its program starts`, {
        hint: 'Upload into node.dataDir, or put the file into the image.',
      });
    await upload(this.#anyContainer(), localPath, target).catch((error: unknown) => Promise.reject(this.named(error)));
    await this.#spec.holder.cache?.flush();
    await this.#uploads.note(this, target);
  }

  async download(remotePath: string, localPath: string): Promise<void> {
    await download(this.#anyContainer(), remotePath, localPath).catch((error: unknown) => {
      throw this.named(error);
    });
  }

  async start(spec: ProgramSpec): Promise<void> {
    learnSecretsOfProgram(spec);
    await this.turns.take(async () => {
      if ((await this.program?.isOver()) === false)
        throw new FaultlineError('already-running', `${this.name} is already running a program`);
      this.refuseIfClosed();
      await this.program?.remove();
      this.program = await this.#create(spec);
      await this.launch(false);
    });
  }

  override async setClock(setting: ClockSetting): Promise<void> {
    if (Object.keys(this.#spec.environment).length === 0)
      throw new FaultlineError('no-clock', `${this.name}: its clock was not prepared for faults`);
    await super.setClock(setting);
  }

  /** Kills and removes the program's container; its data stays in the volume. Idempotent. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
    await this.program?.remove();
    await this.turns.idle();
    await this.program?.remove();
    await Promise.all([this.programClocks.close(), this.watcher.close()]);
  }

  async #create(spec: ProgramSpec): Promise<ProgramContainer> {
    const { docker, runId, clock } = this.#spec;
    const options = {
      ...this.#containerOptions(spec),
      name: `faultline-${runId}-${this.name}`,
      Labels: labelsOf(runId, 'program', this.name),
      Entrypoint: [],
      Cmd: [...spec.argv],
    };
    const container = await withDeadline(`${this.name}: creating the container`, docker.createContainer(options)).catch(
      (error: unknown) => {
        throw this.named(error);
      },
    );
    const missing = await controllerPaths(container, spec.argv);
    mkdirSync(this.logDir, { recursive: true });
    return new ProgramContainer(
      container,
      clock,
      join(this.logDir, spec.logFile),
      this.events((tail) => withPathHint(tail, missing)),
      spec.stopSignal,
    );
  }

  #containerOptions(spec: ProgramSpec): Docker.ContainerCreateOptions {
    const { image, holder, environment, memoryBytes } = this.#spec;
    const folder = spec.cwd ?? DATA_DIR;
    return {
      Image: image,
      Env: Object.entries({ ...environment, ...spec.env }).map(([name, value]) => `${name}=${value}`),
      WorkingDir: holder.cache === undefined ? folder : throughGate(GATE_AT.inNodeVolume, folder),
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

  #anyContainer(): Docker.Container {
    const id = this.program?.id ?? this.#spec.holder.id;
    return this.#spec.docker.getContainer(id);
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
}
