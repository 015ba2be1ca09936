import { join } from 'node:path';
import { existsSync } from 'node:fs';
import { FILES } from '../store/run-folder.js';
import { findInside, namesOf } from './inside.js';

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
