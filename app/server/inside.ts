import { realpathSync, statSync, type Stats, existsSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { FILES } from '../store/run-folder.js';

/** Something in the results folder that may be shown. */
export interface Inside {
  /** Where it really is, links followed. */
  readonly path: string;
  /** Names from the results folder down to it, links followed: `nightly`, `20261218T…`, `report.html`. */
  readonly names: readonly string[];
  readonly stats: Stats;
}

/**
 * The names of a URL's path below a prefix, decoded. Undefined if one of them could mean anything but an entry of a
 * folder: `..`, a slash or a backslash in whatever encoding, a NUL, or an encoding that is none.
 */
export function namesOf(pathname: string, prefix: string): readonly string[] | undefined {
  if (!pathname.startsWith(prefix)) return undefined;
  const names = pathname
    .slice(prefix.length)
    .split('/')
    .filter((part, i, parts) => part !== '' || i < parts.length - 1)
    .map(decoded);
  return names.every((name): name is string => name !== undefined && isName(name)) ? names : undefined;
}

/** Finds a file or folder below the root. Undefined if there is none, or if a link leads out of the root. */
export function findInside(root: string, names: readonly string[]): Inside | undefined {
  if (!names.every(isName)) return undefined;
  try {
    const realRoot = realpathSync(root);
    const path = realpathSync(join(realRoot, ...names));
    if (path !== realRoot && !path.startsWith(realRoot.endsWith(sep) ? realRoot : realRoot + sep)) return undefined;
    return {
      path,
      names: relative(realRoot, path)
        .split(sep)
        .filter((name) => name !== ''),
      stats: statSync(path),
    };
  } catch {
    return undefined;
  }
}

function isName(name: string): boolean {
  return name !== '' && name !== '.' && name !== '..' && !/[/\\\0]/.test(name);
}

function decoded(part: string): string | undefined {
  try {
    return decodeURIComponent(part);
  } catch {
    return undefined;
  }
}

/** Where a stored run is. */
export interface RunPlace {
  /** `<suite>/<run>`, below the results folder. */
  readonly dir: string;
  /** The folder itself. */
  readonly path: string;
}

/** The run that a URL's path names after a prefix, and before a suffix. Undefined if there is none. */
export function runAt(root: string, url: string, prefix: string, suffix = ''): RunPlace | undefined {
  const { pathname } = new URL(url);
  if (!pathname.endsWith(suffix)) return undefined;
  const names = namesOf(pathname.slice(0, pathname.length - suffix.length), prefix);
  return names === undefined ? undefined : findRun(root, names);
}

/** The run of these names, also by way of `latest`. Undefined if there is none. */
export function findRun(root: string, names: readonly string[]): RunPlace | undefined {
  const found = findInside(root, names);
  if (found === undefined || found.names.length !== 2 || !found.stats.isDirectory()) return undefined;
  const isRun = Object.values(FILES).some((name) => existsSync(join(found.path, name)));
  return isRun ? { dir: found.names.join('/'), path: found.path } : undefined;
}
