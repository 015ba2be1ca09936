import { constants, createReadStream } from 'node:fs';
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import yazl from 'yazl';
import { within } from '../../src/time/within.js';
import { bodyOf } from './body.js';

/** Nobody takes longer to fetch a run, milliseconds. */
const DEADLINE_MS = 60 * 60_000;
/** A run has fewer files. */
const MOST_FILES = 100_000;

/**
 * A run's folder as a zip that is made while it is sent. Only files and folders that lie in it: links are left out, and
 * so is what is neither.
 */
export async function archiveOf(dir: string, name: string, signal: AbortSignal): Promise<ReadableStream<Uint8Array>> {
  const files = await filesBelow(dir);
  const zip = new yazl.ZipFile();
  const output = zip.outputStream as Readable;
  let current: Readable | undefined;
  output.once('close', () => current?.destroy());
  zip.on('error', (error: Error) => output.destroy(error));
  for (const file of files) {
    zip.addReadStreamLazy(`${name}/${file}`, (give) => {
      open(join(dir, file), constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK).then(
        (handle) => {
          current = createReadStream('', { fd: handle }).once('error', (error) => output.destroy(error));
          give(undefined, current);
        },
        (error: Error) => output.destroy(error),
      );
    });
  }
  zip.end();
  return bodyOf(output, within(DEADLINE_MS, signal));
}

/** Paths of the files below a folder, with slashes, in order. */
export async function filesBelow(dir: string, below = ''): Promise<readonly string[]> {
  const files: string[] = [];
  for (const entry of (await readdir(join(dir, below), { withFileTypes: true })).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  )) {
    const path = below === '' ? entry.name : `${below}/${entry.name}`;
    if (entry.isFile()) files.push(path);
    else if (entry.isDirectory()) files.push(...(await filesBelow(dir, path)));
    if (files.length > MOST_FILES) break;
  }
  return files;
}
