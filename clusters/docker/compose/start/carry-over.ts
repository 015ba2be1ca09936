import type { IncomingMessage } from 'node:http';
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { withDeadline } from '../../deadline.js';

const COPY_MS = 5 * 60_000;
const KIND = { modified: 0, added: 1, deleted: 2 } as const;
/** The bit with which the engine marks a folder in a mode. */
const FOLDER_BIT = 2 ** 31;
/** There may be hundreds of these, and a program makes them again if it misses them. */
const CACHE = /\/(__pycache__|\.cache|\.npm|node-compile-cache)(\/|$)/;

export interface Change {
  readonly Path: string;
  readonly Kind: number;
}

/**
 * Copies the files that one container has written outside its mounts, such as an SQLite database, into another one of
 * the same image. Neither may be running. Files that were deleted stay.
 */
export async function carryOver(from: Docker.Container, to: Docker.Container): Promise<void> {
  const { Mounts, HostConfig } = await withDeadline('inspecting a container', from.inspect());
  if (HostConfig.ReadonlyRootfs === true) return;
  const changes: unknown = await withDeadline('listing changed files', from.changes(), COPY_MS);
  // Without changes, the engine sends no list.
  if (!Array.isArray(changes)) return;
  const mounts = Mounts.map(({ Destination }) => Destination);
  for (const { Path: path, Kind } of changesToCopy(changes as Change[], mounts)) {
    if (Kind === KIND.modified && (await isFolder(from, path))) continue;
    const archive = await withDeadline(`reading ${path}`, from.getArchive({ path }));
    await withDeadline(`copying ${path}`, to.putArchive(archive, { path: posix.dirname(path) }), COPY_MS);
  }
}

/** The fewest paths that cover the changes. A new folder is copied as a whole, and a mount never. */
export function changesToCopy(changes: readonly Change[], mounts: readonly string[]): Change[] {
  const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);
  const touchesMount = (path: string): boolean => mounts.some((at) => isWithin(path, at) || isWithin(at, path));
  const parents = new Set(changes.map(({ Path }) => posix.dirname(Path)));
  const written = changes.filter(({ Path, Kind }) => Kind !== KIND.deleted && !CACHE.test(Path) && !touchesMount(Path));
  const added = new Set(written.filter(({ Kind }) => Kind === KIND.added).map(({ Path }) => Path));
  return written.filter(({ Path }) => (added.has(Path) ? !added.has(posix.dirname(Path)) : !parents.has(Path)));
}

async function isFolder(container: Docker.Container, path: string): Promise<boolean> {
  const answer = (await withDeadline(`looking at ${path}`, container.infoArchive({ path }))) as IncomingMessage;
  const header = String(answer.resume().headers['x-docker-container-path-stat']);
  const { mode } = JSON.parse(Buffer.from(header, 'base64').toString()) as { readonly mode: number };
  return mode >= FOLDER_BIT;
}
