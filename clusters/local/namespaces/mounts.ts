import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { FaultlineError } from '../../../src/internal.js';
import { line } from './shell.js';

/** A node cannot start if one of these is empty. */
const VITAL = ['/bin', '/dev', '/etc', '/lib', '/proc', '/sbin', '/usr/bin', '/usr/lib'];

/** `keep FROM TO` shows a file or folder in a second place, unless it has vanished meanwhile. */
const KEEP = `keep() {
  if [ -d "$1" ]; then mkdir -p "$2"; else mkdir -p "\${2%/*}"; : >> "$2"; fi
  mount -n --rbind "$1" "$2" || [ ! -e "$1" ]
}`;

/** Paths that stay visible below a private folder. A node that empties its /tmp must not delete the user's project. */
interface KeptPaths {
  readonly readOnly: readonly string[];
  readonly writable: readonly string[];
}

/**
 * Returns the shell commands that give a mount namespace its own empty `folders`, in which the `kept` paths stay
 * visible. Each is assembled at `stage`, an empty folder within a kept path. Nothing is created on the host: if a
 * folder does not exist, its nearest ancestor is replaced by one with the same entries. Throws FaultlineError
 * `private-folder`.
 */
export function privateMounts(folders: readonly string[], kept: KeptPaths, stage: string): readonly string[] {
  const privatePaths = folders.map(checked);
  // Inner folders come first, because outer ones carry their mounts along.
  const covered = [...new Set(privatePaths.map(nearestExisting))].sort((a, b) => b.length - a.length);
  const commands = covered.flatMap((folder) => {
    const staged = (path: string): string => join(stage, relative(folder, path));
    const keep = (path: string): string => line('keep', path, staged(path));
    const protect = (path: string): string => line('mount', '-n', '-o', 'remount,bind,ro', staged(path));
    const readOnly = keptBelow(folder, kept.readOnly);
    const writable = keptBelow(folder, kept.writable);
    const isEmptied = privatePaths.includes(folder);
    const mode = isEmptied ? 0o1777 : statSync(folder).mode & 0o7777;
    const contents = isEmptied
      ? [...readOnly.flatMap((path) => [keep(path), protect(path)]), ...writable.map(keep)]
      : readdirSync(folder, { withFileTypes: true }).map((entry) => {
          const path = join(folder, entry.name);
          return entry.isSymbolicLink() ? line('cp', '-P', path, staged(path)) : keep(path);
        });
    return [
      line('mount', '-n', '-t', 'tmpfs', '-o', `mode=${mode.toString(8)}`, 'tmpfs', stage),
      ...privatePaths.filter((path) => isBelow(path, folder)).map((path) => line('mkdir', '-pm', '1777', staged(path))),
      ...contents,
      line('mount', '-n', '--move', stage, folder),
    ];
  });
  return [KEEP, ...commands];
}

/** Resolves the symbolic links in as much of a path as exists. */
export function realPath(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(realPath(dirname(path)), basename(path));
}

function isBelow(path: string, folder: string): boolean {
  return path !== folder && path.startsWith(join(folder, '/'));
}

function checked(folder: string): string {
  const refuse = (why: string): never => {
    throw new FaultlineError('private-folder', `privateFolders: nodes cannot have their own ${folder}: ${why}`, {
      kind: 'usage',
    });
  };
  if (!isAbsolute(folder)) refuse('the path is not absolute');
  const real = realPath(resolve(folder));
  if (VITAL.map(realPath).some((path) => path === real || isBelow(path, real))) refuse('programs need its contents');
  if (!statSync(nearestExisting(real)).isDirectory()) refuse(`${nearestExisting(real)} is not a folder`);
  return real;
}

function nearestExisting(path: string): string {
  return existsSync(path) ? path : nearestExisting(dirname(path));
}

/** The outermost of the existing paths below a folder, with and without their symbolic links resolved. */
function keptBelow(folder: string, kept: readonly string[]): readonly string[] {
  const all = kept.flatMap((path) => (existsSync(path) ? [resolve(path), realpathSync(path)] : []));
  const paths = [...new Set(all)].filter((path) => isBelow(path, folder));
  return paths.filter((path) => !paths.some((other) => isBelow(path, other)));
}
