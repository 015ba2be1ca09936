/** Lists of addresses and paths, in the form of the export `mayReach`. */
import dns from 'node:dns';
import { isIP } from 'node:net';
import { resolve } from 'node:path';
import { isAddress, isWithin, plainAddress, realPathOf, type Address, type Place } from './places.js';

/** The entry for Docker and Podman. */
export const ENGINE_ENTRY = 'docker';
/** The entry that allows every connection. */
export const ANY_ENTRY = '*';

const ADDRESS = /^(?:([\w+]+):\/\/(?:[^/]*@)?)?(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d+|\*))?(?:[/?].*)?$/i;
const USUAL_PORTS: Readonly<Record<string, string>> = { http: '80', https: '443', ssh: '22' };
const ENGINE_SOCKET = /\/(docker|podman)[^/]*\.sock$/;
/** The files that a database keeps beside its own, and a socket in its folder. */
const COMPANION = /-(wal|shm|journal)$|\.wal$|\/\.s\.PGSQL\.\d+$/;
/** A connection to any of these ends at the same server. */
const LOOPBACKS = new Set(['localhost', '127.0.0.1', '::1', '0.0.0.0', '::']);
const MAX_LISTED = 3;

/** An entry is `host:port`, `host:*`, a URL, a path, `docker` or `*`. */
export class Permissions {
  readonly entries = new Set<string>();
  /** The ports of each host, which is a name or an IP address. */
  readonly #ports = new Map<string, Set<string>>();
  readonly #paths = new Set<string>();

  /** Paths are relative to `folder`. */
  constructor(entries: Iterable<string> = [], folder = '.') {
    this.add(entries, folder);
  }

  /** The files, folders and sockets among the entries. */
  get paths(): readonly string[] {
    return [...this.#paths].map(realPathOf);
  }

  add(entries: Iterable<string>, folder = '.'): void {
    for (const entry of entries) {
      if (entry === ENGINE_ENTRY) this.add(engineOfEnvironment());
      this.entries.add(this.#take(entry, folder));
    }
  }

  /** An IP address matches a name only after `resolveNames`. */
  cover(place: Place): boolean {
    if (place.kind !== 'file' && this.entries.has(ANY_ENTRY)) return true;
    if (isAddress(place)) return this.#coverAddress(place);
    const { path } = place;
    if (this.entries.has(path) || (this.entries.has(ENGINE_ENTRY) && ENGINE_SOCKET.test(path))) return true;
    return this.paths.some((one) => isWithin(path, one) || isWithin(path.replace(COMPANION, ''), one));
  }

  /** Adds the current addresses of the names. */
  async resolveNames(): Promise<void> {
    const named = [...this.#ports].filter(([host]) => isIP(host) === 0 && host !== 'localhost');
    const lookups = named.map(async ([name, ports]) => {
      const found = await dns.promises.lookup(name, { all: true }).catch(() => []);
      for (const { address } of found) for (const port of ports) this.#allow(address, port);
    });
    await Promise.all(lookups);
  }

  /** Returns the entry in a form that does not depend on the folder. */
  #take(entry: string, folder: string): string {
    if (entry === ENGINE_ENTRY || entry === ANY_ENTRY || entry.startsWith('@')) return entry;
    const [, scheme = '', ipv6, host = ipv6, port = USUAL_PORTS[scheme]] = ADDRESS.exec(entry) ?? [];
    if (host !== undefined && port !== undefined) {
      this.#allow(host, port);
      return entry;
    }
    const path = resolve(folder, entry);
    this.#paths.add(path);
    return path;
  }

  #allow(host: string, port: string): void {
    this.#ports.getOrInsert(keyOf(host), new Set()).add(port);
  }

  #coverAddress({ host, name = host, port }: Address): boolean {
    const allowed = [host, name].map((one) => this.#ports.get(keyOf(one)));
    return allowed.some((ports) => ports !== undefined && (ports.has('*') || ports.has(String(port))));
  }
}

/** Whether this is where Docker or Podman takes its orders. */
export function isEngineAt(place: Place): boolean {
  return place.kind !== 'file' && new Permissions([ENGINE_ENTRY]).cover(place);
}

/** The advice that ends a refusal. `file` is where the export belongs, such as "the test file". */
export function howToAllow(names: readonly string[], condition: string, file = 'the test file'): string {
  const entries = names.slice(0, MAX_LISTED).map((name) => `'${name.replace(/['\\]/g, '\\$&')}'`);
  return `${condition}, add to ${file}: export const mayReach = [${entries.join(', ')}];`;
}

function keyOf(host: string): string {
  const plain = plainAddress(host.toLowerCase());
  return LOOPBACKS.has(plain) ? 'localhost' : plain;
}

function engineOfEnvironment(): readonly string[] {
  const address = process.env['DOCKER_HOST'];
  return address ? [address.replace(/^unix:\/\//, '')] : [];
}
