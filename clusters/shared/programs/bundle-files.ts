import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { FaultlineError } from '../../../src/internal.js';

/** A file in an archive. Its name uses `/` as the separator. */
export interface PackedFile {
  readonly name: string;
  readonly bytes: Buffer;
}

/** The file that identifies the bundle's folder. */
const PROGRAM = 'server/main.js';
/** The bundle's location relative to this module when it is bundled, compiled alone, or run from source. */
const BUNDLE_FOLDERS = ['.', '../../../bundle', '../../../dist/bundle'];

/** Finds the folder of the compiled bundle. Throws FaultlineError `not-built` if there is none. */
export function bundleFolder(here = dirname(fileURLToPath(import.meta.url))): string {
  const found = BUNDLE_FOLDERS.map((folder) => join(here, folder)).find((folder) => existsSync(join(folder, PROGRAM)));
  if (found === undefined)
    throw new FaultlineError('not-built', `The compiled programs for the node image were not found at ${here}`, {
      hint: 'Run `npm run build` first.',
    });
  return found;
}

/** The command that runs a program of the bundle on this machine, with the compile cache. */
export function cachedCommand(name: string): readonly [string, ...string[]] {
  const folder = bundleFolder();
  return [process.execPath, join(folder, '../../bin/cached.js'), join(folder, name)];
}

/** The paths of the bundled systems' programs within the bundle, such as `server/main.js`. */
export function systemPrograms(folder = bundleFolder()): readonly string[] {
  const folders = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return folders
    .map(({ name }) => `${name}/main.js`)
    .filter((program) => existsSync(join(folder, program)))
    .sort();
}

/**
 * Maps a path in the source tree, the compiled tree or the bundle to one of these programs. Returns undefined for any
 * other file, even one with the same name.
 */
export function systemProgramAt(path: string, folder = bundleFolder()): string | undefined {
  const place = relative(join(folder, '../..'), path).replaceAll('\\', '/');
  const program = /^(?:dist\/bundle|(?:dist\/)?systems\/[^/]+)\/([^/]+\/main\.js)$/.exec(place)?.[1];
  return systemPrograms(folder).find((known) => known === program);
}

/**
 * The files for /opt/faultline, sorted by name: the bundle without source maps, and a package.json that marks it as ES
 * modules.
 */
export function bundleFiles(folder: string): readonly PackedFile[] {
  const names = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.endsWith('.map'))
    .map((entry) => join(entry.parentPath, entry.name));
  const files = names.map((path) => ({
    name: path.slice(join(folder, '/').length).replaceAll('\\', '/'),
    bytes: readFileSync(path),
  }));
  return [
    ...files.filter((file) => file.name !== 'package.json'),
    { name: 'package.json', bytes: Buffer.from('{"type":"module"}\n') },
  ].sort(byName);
}

/** A hash of names and contents. */
export function hashOfFiles(files: readonly PackedFile[]): string {
  const hash = createHash('sha256');
  for (const { name, bytes } of [...files].sort(byName))
    hash.update(`${JSON.stringify(name)} ${bytes.length}\n`).update(bytes);
  return hash.digest('hex');
}

/** The SHA-256 of a file that may be large. */
export async function hashOfFile(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path, { highWaterMark: 1 << 20 })) hash.update(chunk as Buffer);
  return hash.digest('hex');
}

/** Creates a reproducible tar archive. Entries are sorted, dated 1970 and owned by root. */
export async function packFiles(files: readonly PackedFile[]): Promise<Readable> {
  const { pack } = await import('tar-stream');
  const archive = pack();
  for (const { name, bytes } of [...files].sort(byName))
    archive.entry({ name, mode: 0o644, mtime: new Date(0), uid: 0, gid: 0, size: bytes.length }, bytes);
  archive.finalize();
  return Readable.from(archive);
}

function byName(a: PackedFile, b: PackedFile): number {
  if (a.name === b.name) return 0;
  return a.name < b.name ? -1 : 1;
}
