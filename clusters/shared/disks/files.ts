import {
  open,
  chmod,
  copyFile,
  lchown,
  lstat,
  mkdir,
  readdir,
  readlink,
  rm,
  stat,
  symlink,
  utimes,
} from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import type { DiskFile } from '../../../src/internal.js';

/** The regular files below a folder, sorted by path. One that disappears meanwhile is left out. */
export async function listFiles(folder: string): Promise<readonly DiskFile[]> {
  const entries = (await readdir(folder, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile());
  const files = entries.map(async ({ parentPath, name }) => {
    const path = join(parentPath, name);
    const found = await stat(path).catch(() => undefined);
    if (found === undefined) return [];
    return [{ path: relative(folder, path).split(sep).join('/'), bytes: found.size, modifiedMs: found.mtimeMs }];
  });
  return (await Promise.all(files)).flat().sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** Removes everything in a folder except the entries in `keep`. */
export async function emptyFolder(folder: string, keep: readonly string[] = []): Promise<void> {
  for (const name of await readdir(folder))
    if (!keep.includes(name)) await rm(join(folder, name), { recursive: true, force: true });
}

/** Overwrites bytes of an existing file in place. */
export async function writePart(path: string, at: number, bytes: Buffer): Promise<void> {
  const file = await open(path, 'r+');
  try {
    for (let from = 0; from < bytes.length;)
      from += (await file.write(bytes, from, bytes.length - from, at + from)).bytesWritten;
  } finally {
    await file.close();
  }
}

/** Reads at most `length` bytes starting at `at`. File system errors propagate. */
export async function readPart(path: string, at = 0, length = Infinity): Promise<Buffer> {
  const file = await open(path, 'r');
  try {
    const bytes = Buffer.alloc(Math.max(0, Math.min(length, (await file.stat()).size - at)));
    let done = 0;
    while (done < bytes.length) {
      const { bytesRead } = await file.read(bytes, done, bytes.length - done, at + done);
      // The file was truncated in the meantime.
      if (bytesRead === 0) break;
      done += bytesRead;
    }
    return bytes.subarray(0, done);
  } finally {
    await file.close();
  }
}

/**
 * Copies a file or folder recursively, preserving owner, mode and modification time. A program that runs as its own
 * user could not open a copy owned by root, which would look like data loss. Sockets and pipes hold no data and are
 * skipped. Other files in the target folder are kept.
 */
export async function copyAsIs(from: string, to: string): Promise<void> {
  const seen = await lstat(from);
  if (seen.isDirectory()) {
    await mkdir(to, { recursive: true });
    for (const name of await readdir(from)) await copyAsIs(join(from, name), join(to, name));
  } else if (seen.isFile()) {
    // An existing target may be a link to another file.
    await rm(to, { recursive: true, force: true });
    await copyFile(from, to);
  } else if (seen.isSymbolicLink()) {
    await rm(to, { recursive: true, force: true });
    await symlink(await readlink(from), to);
  } else {
    return;
  }
  await lchown(to, seen.uid, seen.gid);
  if (seen.isSymbolicLink()) return;
  // Changing the owner clears setuid and setgid, so the mode is set afterward.
  await chmod(to, seen.mode & 0o7777);
  await utimes(to, seen.atime, seen.mtime);
}

/** Creates a folder and its missing parents with the owner of `like`. Existing folders are unchanged. */
export async function makeFolderLike(folder: string, like: string): Promise<void> {
  const made = await mkdir(folder, { recursive: true });
  if (made === undefined) return;
  const { uid, gid } = await stat(like);
  for (let path = folder; ; path = dirname(path)) {
    await lchown(path, uid, gid);
    if (path === made) return;
  }
}
