/** What the test file lets the application reach, with `mayReach` or by naming a path in `startEnv`. */
import { resolve } from 'node:path';
import type { Deployment } from '../../../src/index.js';
import { addressesOfName } from '../../docker/compose/original/places.js';
import { isLocalHost } from '../sockets.js';
import { isWithin, realPathOf, type Place } from './places.js';

/** The entry of `mayReach` for Docker and Podman. */
export const ENGINE = 'docker';
const ADDRESS = /^(?:\w+:\/\/)?\[?([\w.:-]+?)\]?:(\d+)\/?$/;
/** What may stand around a path in a URL or among keywords. */
const AROUND_PATH = /^[\w+:]+:(?:\/\/)?|[\s;?&=()]/;
/** The files that a database keeps beside its own, and a socket in its folder. */
const COMPANION = /-(wal|shm|journal)$|\.wal$|\/\.s\.PGSQL\.\d+$/;

export class Permissions {
  readonly includeEngine: boolean;
  readonly #entries: readonly string[];
  readonly #namedPaths: readonly string[];
  readonly #folder: string;

  constructor({ mayReach = [], startEnv = {} }: Deployment, folder: string) {
    this.includeEngine = mayReach.includes(ENGINE);
    this.#entries = mayReach.filter((entry) => entry !== ENGINE);
    this.#namedPaths = Object.values(startEnv).flatMap((value) => pathsIn(value, folder));
    this.#folder = folder;
  }

  async cover(attempt: Place): Promise<boolean> {
    if (attempt.kind === 'tcp') return this.#coverAddress(attempt.host, attempt.port);
    const { path } = attempt;
    if (this.#entries.includes(path)) return true;
    const listed = this.#entries.map((entry) => realPathOf(resolve(this.#folder, entry)));
    const named = this.#namedPaths.map(realPathOf);
    const main = mainFileOf(path);
    return named.includes(main) || listed.some((one) => isWithin(main, one) || isWithin(path, one));
  }

  async #coverAddress(host: string, port: number): Promise<boolean> {
    for (const entry of this.#entries) {
      const [, name = '', digits] = ADDRESS.exec(entry) ?? [];
      if (Number(digits) !== port) continue;
      if (isLocalHost(name) && isLocalHost(host)) return true;
      if ((await addressesOfName(name)).includes(host)) return true;
    }
    return false;
  }
}

export function mainFileOf(path: string): string {
  return path.replace(COMPANION, '');
}

/** The paths that a value may mean. Some libraries take the third slash of `sqlite:///dev.db` for a separator. */
export function pathsIn(value: string, folder: string): readonly string[] {
  const parts = [value, ...value.split(AROUND_PATH)].filter(Boolean);
  const afterSlash = /:\/\/\/([^?]+)/.exec(value)?.[1] ?? [];
  return parts.concat(afterSlash).map((part) => resolve(folder, part));
}
