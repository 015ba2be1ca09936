import type { EventEmitter } from 'node:events';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import {
  FaultlineError,
  learnSecretsOfProgram,
  type ChildDeath,
  type ChildWatchRequest,
  type ClockSetting,
  type Disk,
  type DiskFault,
  type Endpoint,
  type ExecResult,
  type Node,
  type NodeSignal,
  type ProgramEnd,
  type ProgramSpec,
  type ProgramState,
} from '../../src/internal.js';
import { remoteFiles } from '../shared/disks/remote-files.js';
import { Uploads } from '../shared/disks/uploads.js';
import { noPort } from '../shared/programs/node-errors.js';
import { download, upload } from './access/files.js';
import { SLOW_MS, type KeeperClient } from './host/keeper-requests.js';
import { servicePath, type Installed } from './programs.js';

const EXEC_TIMEOUT_MS = 30_000;

/** Passes on the deaths that a keeper reports. */
export type Deaths = EventEmitter<{ death: [ChildDeath] }>;

export interface SshNodeSpec {
  readonly name: string;
  readonly index: number;
  readonly runDir: string;
  readonly installed: Installed;
  readonly keeper: KeeperClient;
  readonly deaths: Deaths;
  /** Ports that the program listens on, by name. */
  readonly ports: ReadonlyMap<string, number>;
  /** Where the controller reaches them. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  /** Where nodes reach a peer's port. */
  readonly peer: (to: string, port: string) => Endpoint;
  /** The Debian packages that provide the system's programs. */
  readonly packages: readonly string[];
  /** Once this is aborted, starting anything throws its reason. */
  readonly lost: AbortSignal;
}

/** A node on an SSH host. The keeper on that host manages its programs and files for the whole run. */
export class SshNode implements Node {
  readonly name: string;
  readonly index: number;
  readonly dataDir: string;
  /** The folder on the controller to which logs are copied at the end. */
  readonly logDir: string;
  readonly disk: Disk;
  readonly #uploads = new Uploads();
  readonly #spec: SshNodeSpec;

  constructor(spec: SshNodeSpec) {
    this.#spec = spec;
    this.name = spec.name;
    this.index = spec.index;
    this.dataDir = posix.join(spec.installed.folder, 'nodes', spec.name, 'data');
    this.logDir = join(spec.runDir, 'nodes', spec.name, 'log');
    this.disk = keeperDisk(spec.name, spec.keeper, this.#uploads);
  }

  endpoint(port: string): Endpoint {
    return this.#spec.endpoints.get(port) ?? noPort(this.name, port, this.#spec.ports);
  }

  listen(port: string): Endpoint {
    return { host: '0.0.0.0', port: this.#spec.ports.get(port) ?? noPort(this.name, port, this.#spec.ports) };
  }

  peer(to: string, port: string): Endpoint {
    return this.#spec.peer(to, port);
  }

  javascript(file: URL): readonly [string, ...string[]] {
    const path = fileURLToPath(file).replaceAll('\\', '/');
    const { folder, node } = this.#spec.installed;
    const place = servicePath(folder, path);
    if (place === undefined)
      throw new FaultlineError('no-such-program', `${this.name}: ${path} is not on the host`, {
        hint: "Only faultline's bundled programs are copied. Upload others with node.upload in the system's install.",
      });
    return [node, place];
  }

  async exec(
    argv: readonly [string, ...string[]],
    options: { readonly timeoutMs?: number; readonly input?: string } = {},
  ): Promise<ExecResult> {
    this.#spec.lost.throwIfAborted();
    const timeoutMs = options.timeoutMs ?? EXEC_TIMEOUT_MS;
    return this.#spec.keeper.exec({ ...options, argv, timeoutMs }, timeoutMs + SLOW_MS);
  }

  async upload(localPath: string, remotePath: string): Promise<void> {
    await upload(this.#spec.installed.host, localPath, posix.resolve(this.dataDir, remotePath));
    await this.#uploads.note(this, remotePath);
  }

  async download(remotePath: string, localPath: string): Promise<void> {
    await download(this.#spec.installed.host, posix.resolve(this.dataDir, remotePath), localPath);
  }

  fetchLogs(): Promise<void> {
    return this.download('../log', this.logDir);
  }

  async start(spec: ProgramSpec): Promise<void> {
    learnSecretsOfProgram(spec);
    this.#spec.lost.throwIfAborted();
    await this.#spec.keeper.start({ program: spec }).catch((error: unknown) => {
      throw this.#withRemedy(error);
    });
  }

  async restart(options: { readonly mayEnd?: boolean } = {}): Promise<void> {
    this.#spec.lost.throwIfAborted();
    await this.#spec.keeper.restart({ mayEnd: options.mayEnd === true });
  }

  async signal(signal: NodeSignal): Promise<void> {
    await this.#spec.keeper.signal({ signal });
  }

  async state(): Promise<ProgramState> {
    return this.#spec.keeper.state();
  }

  async watchChildren({ onDeath, ...request }: ChildWatchRequest): Promise<void> {
    this.#spec.deaths.on('death', onDeath);
    await this.#spec.keeper.watchChildren(request);
  }

  expectEnd(expected: boolean): void {
    // There is no need to wait: requests stay in order, and `lost` reports a dead keeper.
    void this.#spec.keeper.expectEnd({ expected }).catch(() => undefined);
  }

  async lastEnd(): Promise<ProgramEnd | undefined> {
    return this.#spec.keeper.lastEnd();
  }

  async wipe(): Promise<void> {
    await this.#spec.keeper.wipe();
  }

  async setClock(setting: ClockSetting): Promise<void> {
    await this.#spec.keeper.setClock({ setting });
  }

  async programWallMs(): Promise<number | undefined> {
    return this.#spec.keeper.programWallMs();
  }

  async seenClocks(): Promise<Record<string, string>> {
    return this.#spec.keeper.seenClocks();
  }

  async exhaustMemory(): Promise<void> {
    throw new FaultlineError('unsupported', `${this.name}: a program on an SSH host has no memory limit of its own`);
  }

  /** Adds the host's name and an installation hint to the error for a missing program. */
  #withRemedy(cause: unknown): unknown {
    const {
      installed: { host },
      packages,
    } = this.#spec;
    if (!(cause instanceof FaultlineError) || !cause.message.endsWith('ENOENT')) return cause;
    const install =
      packages.length === 0
        ? 'Install it on that host.'
        : `Install it on that host (on Debian: apt-get install ${packages.join(' ')}), and disable its service.`;
    return new FaultlineError(cause.code, `${this.name} (${host.name}): ${cause.message}`, { cause, hint: install });
  }
}

/** A node's data folder, reached through its keeper. */
function keeperDisk(node: string, keeper: KeeperClient, uploads: Uploads): Disk {
  const files = remoteFiles(keeper);
  const strainSync = async (delayMs: number | null): Promise<DiskFault> => {
    const strain = await keeper.strainSync({ delayMs });
    return { by: 'strace', end: () => keeper.endSync({ strain }) };
  };
  return {
    ...files,
    list: async () => uploads.mark(await files.list()),
    read: async (path, at, length) => promisify(gunzip)(await files.read(path, at, length)),
    fill: async () => {
      const hint = 'Use --cluster docker.';
      throw new FaultlineError('unsupported', `${node}: faultline does not fill the disks of SSH hosts`, { hint });
    },
    slow: strainSync,
    failSync: () => strainSync(null),
  };
}
