/** Chooses the folders of which the commands of `--start` get their own view, so that builds and logs still work. */
import { chmodSync, existsSync, readdirSync, rmSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { realPathOf, type View } from '../../../src/internal.js';

/** `allowed` are the paths that the commands may change. A database needs the real files beside its own too. */
export function viewOf(folder: string, allowed: readonly string[], store: string): View {
  const own = realPathOf(folder);
  const folders = [realPathOf(homedir()), repositoryOf(own) ?? own, own].filter((path) => path !== dirname(path));
  const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  return {
    store,
    folders: [...new Set(folders)].toSorted((a, b) => a.length - b.length),
    shared: allowed.map((path) => (isFolder(path) ? path : dirname(path))),
  };
}

/** The kernel and some package managers leave folders that not even their owner may change. */
export function removeFolder(folder: string): void {
  if (!existsSync(folder)) return;
  unlock(folder);
  rmSync(folder, { recursive: true, force: true });
}

function unlock(folder: string): void {
  chmodSync(folder, 0o700);
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) unlock(join(folder, entry.name));
}

/** A build may write to the other packages of a repository. */
function repositoryOf(folder: string): string | undefined {
  if (existsSync(join(folder, '.git'))) return folder;
  return folder === dirname(folder) ? undefined : repositoryOf(dirname(folder));
}
