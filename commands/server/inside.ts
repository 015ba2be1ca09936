import { realpathSync, statSync, type Stats, existsSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { FILES } from '../../runner/store/run-folder.js';

/** A file or folder inside the results folder, which may therefore be served. */
export interface Inside {
  /** The real path, with links resolved. */
  readonly path: string;
  /** The segments of the real path below the results folder: `nightly`, `20261218T…`, `report.html`. */
  readonly names: readonly string[];
  readonly stats: Stats;
}

/**
 * Returns the decoded segments of a URL path after a prefix. Returns undefined if one is not a plain file name: `..`, a
 * name with a slash, backslash or NUL in any encoding, or an invalid encoding.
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

/** Finds the run at these path segments, following `latest` links. Returns undefined if there is none. */
export function findRun(root: string, names: readonly string[]): RunPlace | undefined {
  const entry = findInside(root, names);
  if (entry === undefined || entry.names.length !== 2 || !entry.stats.isDirectory()) return undefined;
  const isRun = Object.values(FILES).some((name) => existsSync(join(entry.path, name)));
  return isRun ? { dir: entry.names.join('/'), path: entry.path } : undefined;
}
