import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';
import {
  FaultlineError,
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
} from '../../src/index.js';
import { remoteFiles } from '../shared/disks/remote-files.js';
import { noPort } from '../shared/programs/node-errors.js';
import { download, upload } from './access/files.js';
import { SLOW_MS, type KeeperClient } from './host/keeper-requests.js';
import { servicePath, type Installed } from './programs.js';

const EXEC_TIMEOUT_MS = 30_000;

export interface SshNodeSpec {
  readonly name: string;
  readonly index: number;
  readonly runDir: string;
  readonly installed: Installed;
  readonly keeper: KeeperClient;
  /** Ports that the program listens on, by name. */
  readonly ports: ReadonlyMap<string, number>;
  /** Where the controller reaches them. */
  readonly endpoints: ReadonlyMap<string, Endpoint>;
  /** Where nodes reach a peer's port. */
  readonly peer: (to: string, port: string) => Endpoint;
  /** Debian packages that have what the system starts. */
  readonly packages: readonly string[];
  /** Nothing is started any more when it is aborted; its reason is thrown. */
  readonly lost: AbortSignal;
}

/** A host that the user named. Programs and files are its keeper's business, which lives there as long as the run. */
export class SshNode implements Node {
  readonly name: string;
  readonly index: number;
  readonly dataDir: string;
  /** On the controller: logs are copied there at the end. */
  readonly logDir: string;
  readonly disk: Disk;
  readonly #spec: SshNodeSpec;

  constructor(spec: SshNodeSpec) {
    this.#spec = spec;
    this.name = spec.name;
    this.index = spec.index;
    this.dataDir = posix.join(spec.installed.folder, 'nodes', spec.name, 'data');
    this.logDir = join(spec.runDir, 'nodes', spec.name, 'log');
    this.disk = keeperDisk(spec.name, spec.keeper);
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
        hint:
          "Only faultline's own programs are: let the system copy its program there when it is " +
          'installed (node.upload).',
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
  }

  async download(remotePath: string, localPath: string): Promise<void> {
    await download(this.#spec.installed.host, posix.resolve(this.dataDir, remotePath), localPath);
  }

  async start(spec: ProgramSpec): Promise<void> {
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

  expectEnd(expected: boolean): void {
    // The next request comes after it; a keeper that is gone is told of by `lost`.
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

  async exhaustMemory(): Promise<void> {
    throw new FaultlineError(
      'unsupported',
      `${this.name}: a program on a host of yours has no memory limit of its own`,
    );
  }

  /** What is not installed is so on one of several hosts, and has to be there from a package. */
  #withRemedy(cause: unknown): unknown {
    const {
      installed: { host },
      packages,
    } = this.#spec;
    if (!(cause instanceof FaultlineError) || !cause.message.endsWith('ENOENT')) return cause;
    const install =
      packages.length === 0
        ? 'Install it there.'
        : `Install it there (on Debian: apt-get install ${packages.join(' ')}), and keep it from starting by itself.`;
    return new FaultlineError(cause.code, `${this.name} (${host.name}): ${cause.message}`, { cause, hint: install });
  }
}

/** A node's data folder, reached through its keeper. */
function keeperDisk(node: string, keeper: KeeperClient): Disk {
  const files = remoteFiles(keeper);
  const strainSync = async (delayMs: number | null): Promise<DiskFault> => {
    const strain = await keeper.strainSync({ delayMs });
    return { by: 'strace', end: () => keeper.endSync({ strain }) };
  };
  return {
    ...files,
    read: async (path, at, length) => promisify(gunzip)(await files.read(path, at, length)),
    fill: async () => {
      const hint = 'Use --cluster docker.';
      throw new FaultlineError('unsupported', `${node}: the disk of a host that is not ours is not filled`, { hint });
    },
    slow: strainSync,
    failSync: () => strainSync(null),
  };
}
