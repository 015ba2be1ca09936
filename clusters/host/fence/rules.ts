/** Decides about each attempt that the kernel's fence reports. See docs/guide/data-and-secrets.md. */
import type { UsersEngine } from './engine.js';
import { isUsersDatabase } from './files.js';
import { kindOfServer, type ServerKind } from './greeting.js';
import { ownerOf } from './listeners.js';
import type { FencedPorts } from './node-fence.js';
import type { Permissions } from './permissions.js';
import { isThisMachine, type Connection, type Place } from './places.js';

/** DNS, HTTP and HTTPS. */
const PUBLIC_PORTS = [53, 80, 443];
const DNS_PORT = 53;
/** The C library looks up hosts and users there, and writes to the system's log. */
const SYSTEM_SOCKET = /^(\/var)?\/(run\/(nscd|systemd|avahi-daemon)\/|lib\/sss\/)|^\/dev\/log$/;

/** What belongs to the user, beside a copy. */
export interface Bounds extends FencedPorts {
  /** All ports that the compose file publishes. */
  readonly published: readonly number[];
  /** The files and folders that settings or the compose file give as those of a database. */
  readonly paths: readonly string[];
}

export type Ruling =
  | 'allowed'
  /** Allowed, although the server is not part of the run. */
  | 'outside'
  /** It would fail anyway. */
  | 'absent'
  /** Refused, because it may be a database of the user's. The application may well do without it. */
  | 'withheld'
  /** These two end the run. */
  | 'engine'
  | 'original';

export interface Surroundings {
  readonly engine: UsersEngine;
  readonly permissions: Permissions;
  /** The processes of the run. */
  readonly ours: () => readonly number[];
  /** Without a copy, only the engine is out of bounds. */
  readonly bounds: Bounds | undefined;
}

export class Rules {
  readonly #kinds = new Map<string, ServerKind>();

  constructor(private readonly around: Surroundings) {}

  async rule(attempt: Place): Promise<Ruling> {
    const { engine, permissions, bounds } = this.around;
    if (attempt.kind !== 'file' && engine.isAt(attempt)) return this.#aboutEngine();
    if (await permissions.cover(attempt)) return 'allowed';
    if (attempt.kind === 'file') return bounds && isUsersDatabase(attempt.path, bounds.paths) ? 'withheld' : 'allowed';
    if (attempt.kind === 'socket') return this.#aboutSocket(attempt);
    if (bounds === undefined) return 'allowed';
    return isThisMachine(attempt.host) ? this.#aboutLocal(attempt, bounds) : this.#aboutRemote(attempt, bounds);
  }

  #aboutEngine(): Ruling {
    return this.around.permissions.includeEngine ? 'allowed' : 'engine';
  }

  async #aboutSocket(attempt: Connection & { kind: 'socket' }): Promise<Ruling> {
    if (SYSTEM_SOCKET.test(attempt.path)) return 'allowed';
    const owner = await ownerOf(attempt, this.around.ours);
    if (owner === 'run') return 'allowed';
    if (owner === 'nobody') return 'absent';
    if (this.around.bounds !== undefined) return 'withheld';
    return (await this.#kindOf(attempt)) === 'engine' ? this.#aboutEngine() : 'allowed';
  }

  async #aboutLocal(attempt: Connection & { kind: 'tcp' }, { closed, published }: Bounds): Promise<Ruling> {
    const { port } = attempt;
    const owner = await ownerOf(attempt, this.around.ours);
    if (owner === 'run' || port === DNS_PORT) return 'allowed';
    if (closed.local.includes(port)) return 'original';
    if (owner === 'nobody') return 'absent';
    return published.includes(port) ? 'original' : this.#aboutUnknown(attempt);
  }

  async #aboutRemote(attempt: Connection & { kind: 'tcp' }, { closed, published }: Bounds): Promise<Ruling> {
    const { host, port } = attempt;
    if (published.includes(port) && this.around.engine.hosts.includes(host)) return 'original';
    if (PUBLIC_PORTS.includes(port)) return 'allowed';
    return closed.remote.includes(port) ? 'original' : this.#aboutUnknown(attempt);
  }

  async #aboutUnknown(connection: Connection): Promise<Ruling> {
    const kind = await this.#kindOf(connection);
    if (kind === 'engine') return this.#aboutEngine();
    if (kind === 'absent' || kind === 'unreachable') return 'absent';
    return kind === 'web or mail' ? 'outside' : 'withheld';
  }

  /** Asks each server only once. */
  async #kindOf(connection: Connection): Promise<ServerKind> {
    const key = JSON.stringify(connection);
    const kind = this.#kinds.get(key) ?? (await kindOfServer(connection));
    if (kind !== 'absent') this.#kinds.set(key, kind);
    return kind;
  }
}
