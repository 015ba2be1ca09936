import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { dirname, isAbsolute, posix } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { FaultlineError, messageOf } from '../../../src/internal.js';
import { unpack } from '../../shared/disks/archive.js';
import { packPath } from '../../shared/disks/pack-path.js';
import { reasonOf, withDeadline } from '../deadline.js';
import { hasAny } from '../image/foreign.js';

const UPLOAD_MS = 120_000;
const TEXT_BYTES = 1 << 20;
const MAX_LINKS = 8;

export const MISSING_FILE_HINT =
  "A container cannot see this machine's files. Call a program of the image by its name ('node', not " +
  'process.execPath), and copy other files into node.dataDir with node.upload(from, to) in install. ' +
  'See docs/guide/docker-host.md.';

/** Copies a file or folder to an absolute path, for any user to read and run. Throws FaultlineError `copy-failed`. */
export async function upload(container: Docker.Container, from: string, to: string): Promise<void> {
  const { pack } = await import('tar-stream');
  const archive = pack();
  const failed = new AbortController();
  try {
    const packed = packPath(archive, from, to.slice(1), 0o755).then(() => archive.finalize());
    const options = { path: '/', abortSignal: failed.signal };
    await withDeadline(
      'copying',
      Promise.all([packed, container.putArchive(Readable.from(archive), options)]),
      UPLOAD_MS,
    );
  } catch (cause) {
    failed.abort();
    throw new FaultlineError('copy-failed', `cannot copy ${from} to ${to}: ${reasonOf(cause)}`, { cause });
  }
}

/** Copies a file or folder out of a container. Throws FaultlineError `copy-failed`. */
export async function download(container: Docker.Container, from: string, to: string): Promise<void> {
  try {
    await mkdir(dirname(to), { recursive: true });
    await unpack(await withDeadline('copying', container.getArchive({ path: from })), to);
  } catch (cause) {
    throw new FaultlineError('copy-failed', `cannot download ${from}: ${messageOf(cause)}`, { cause });
  }
}

/** Reads a small text file from a container, without storing it. Throws FaultlineError `copy-failed`. */
export async function readText(container: Docker.Container, path: string): Promise<string> {
  const { extract } = await import('tar-stream');
  const read = async (at: string, links: number): Promise<string> => {
    const source = (await container.getArchive({ path: at })) as Readable;
    const archive = extract();
    pipeline(source, archive as unknown as NodeJS.WritableStream, () => undefined);
    for await (const entry of archive) {
      const { type, linkname, size = 0 } = entry.header;
      if (type === 'symlink' && links > 0) return read(posix.resolve(at, '..', linkname ?? ''), links - 1);
      if (type !== 'file' || size > TEXT_BYTES) break;
      return await text(entry);
    }
    throw new Error('it is not a small file');
  };
  return withDeadline('copying', read(path, MAX_LINKS)).catch((cause: unknown) => {
    throw new FaultlineError('copy-failed', `cannot read ${path}: ${reasonOf(cause)}`, { cause });
  });
}

/** The paths in a command line that exist on the controller but not in the container. */
export async function controllerPaths(container: Docker.Container, argv: readonly string[]): Promise<string[]> {
  const missing: string[] = [];
  for (const path of argv.map((word) => word.replace(/^-[\w.-]+=/, ''))) {
    // The kernel's file systems are mounted only while the container runs.
    if (!isAbsolute(path) || /^\/(dev|proc|sys)\//.test(path) || !existsSync(path)) continue;
    if (!(await hasAny(container, [path]).catch(() => true))) missing.push(path);
  }
  return missing;
}

/** Adds the remedy to the last output of a program, if that mentions one of its `controllerPaths`. */
export function withPathHint(tail: string, paths: readonly string[]): string {
  const path = paths.find((each) => tail.includes(each));
  return path === undefined ? tail : `${tail}\n(faultline: ${path} was not in the container. ${MISSING_FILE_HINT})`;
}
