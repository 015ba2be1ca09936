import { existsSync } from 'node:fs';
import { dirname, extname, isAbsolute, join, relative, sep } from 'node:path';

/** An absolute folder and all folders above it, the nearest first. */
export function foldersUp(folder: string): readonly string[] {
  return folder === dirname(folder) ? [folder] : [folder, ...foldersUp(dirname(folder))];
}

/** Whether a path is this folder or lies below it. */
export function isInside(folder: string, path: string): boolean {
  const way = relative(folder, path);
  // On Windows, the way to another drive is an absolute path.
  return way.split(sep)[0] !== '..' && !isAbsolute(way);
}

/** Like `relative`, but with forward slashes, which work on every platform and need no quotes in any shell. */
export function relativePath(from: string, to: string): string {
  return relative(from, to).replaceAll(sep, '/');
}

/** Makes a path in the working directory or its Git checkout relative, so that it also works in another checkout. */
export function portablePath(path: string, cwd = process.cwd()): string {
  if (!isAbsolute(path)) return path;
  const checkout = foldersUp(cwd).find((folder) => existsSync(join(folder, '.git'))) ?? cwd;
  if (!isInside(checkout, path)) return path;
  const short = relativePath(cwd, path);
  // A bare name would be taken for a package, or for a program on the PATH.
  return extname(short) === '' && isInside(cwd, path) ? `./${short}` : short;
}
