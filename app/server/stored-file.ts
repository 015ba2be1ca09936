import { constants, createReadStream } from 'node:fs';
import { open, type FileHandle, readdir } from 'node:fs/promises';
import yazl from 'yazl';
import { within } from '../../src/time/within.js';
import { findInside, type Inside } from './inside.js';
import { addAbortSignal, type Readable } from 'node:stream';
import { join } from 'node:path';

/** Nobody takes longer to fetch a file, milliseconds. */
const DEADLINE_MS = 30 * 60_000;
/** Nobody takes longer to fetch a run, milliseconds. */
const ARCHIVE_DEADLINE_MS = 60 * 60_000;
/** A run has fewer files. */
const MOST_FILES = 100_000;
/** So much of a file tells whether it is text. */
const LOOK_BYTES = 4096;
/** Neither follows a link that has replaced the file, nor waits for a pipe. */
const READ_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/**
 * Pages that faultline stores with a run. They bring their own policy, by hashes; this one puts them into an origin of
 * their own, in which they can ask nothing of this server.
 */
const PAGES = ['report.html', 'explain.html', 'messages.html'];
const PAGE_POLICY =
  "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; " +
  "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
/** The headers of every response that contains a stored page. */
export const PAGE_HEADERS = { 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': PAGE_POLICY };
/** Everything else runs no script, whatever it holds. */
const STILL_POLICY = "sandbox; default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";

/**
 * The response with a stored file. Of what lies in a run's folder itself, the reports are pages and the charts
 * pictures; all else is plain text, or a download if it is none.
 */
export async function fileResponse({ path, names }: Inside, request: Request, signal: AbortSignal): Promise<Response> {
  const file = await open(path, READ_FLAGS);
  try {
    const stats = await file.stat();
    if (!stats.isFile()) return await closed(file, new Response('Not a file.\n', { status: 404 }));
    const headers = { ...(await typeOf(names, file)), 'Content-Length': String(stats.size) };
    if (request.method === 'HEAD' || stats.size === 0) return await closed(file, new Response(null, { headers }));
    // A history may grow meanwhile: no more than was promised.
    return new Response(
      bodyOf(createReadStream(path, { fd: file, start: 0, end: stats.size - 1 }), within(DEADLINE_MS, signal)),
      { headers },
    );
  } catch (error) {
    await file.close();
    throw error;
  }
}

/** The text of a page in a run's folder. Undefined for anything that `fileResponse` would not serve as a page. */
export async function readStoredPage(root: string, dir: string, name: string): Promise<string | undefined> {
  const found = findInside(root, [...dir.split('/'), name]);
  if (found === undefined || !found.stats.isFile() || !isPage(found.names)) return undefined;
  await using file = await open(found.path, READ_FLAGS);
  return await file.readFile('utf8');
}

function isPage(names: readonly string[]): boolean {
  return names.length === 3 && PAGES.includes(names.at(-1) ?? '');
}

async function closed(file: FileHandle, response: Response): Promise<Response> {
  await file.close();
  return response;
}

async function typeOf(names: readonly string[], file: FileHandle): Promise<Readonly<Record<string, string>>> {
  const name = names.at(-1) ?? '';
  const ofRun = names.length === 3;
  if (isPage(names)) return PAGE_HEADERS;
  if (ofRun && name.endsWith('.svg'))
    return { 'Content-Type': 'image/svg+xml', 'Content-Security-Policy': STILL_POLICY };
  const { buffer, bytesRead } = await file.read(Buffer.alloc(LOOK_BYTES), 0, LOOK_BYTES, 0);
  const isText = !buffer.subarray(0, bytesRead).includes(0);
  return {
    'Content-Security-Policy': STILL_POLICY,
    ...(isText
      ? { 'Content-Type': 'text/plain; charset=utf-8' }
      : { 'Content-Type': 'application/octet-stream', 'Content-Disposition': 'attachment' }),
  };
}

/** A stream as the body of a response. It ends with the signal, and when the reader goes away. */
function bodyOf(source: Readable, signal: AbortSignal): ReadableStream<Uint8Array> {
  addAbortSignal(signal, source);
  const chunks = source[Symbol.asyncIterator]() as AsyncIterator<Uint8Array>;
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      const next = await chunks.next();
      if (next.done === true) controller.close();
      else controller.enqueue(next.value);
    },
    cancel() {
      source.destroy();
    },
  });
}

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
      open(join(dir, file), READ_FLAGS).then(
        (handle) => {
          current = createReadStream('', { fd: handle }).once('error', (error) => output.destroy(error));
          give(undefined, current);
        },
        (error: Error) => output.destroy(error),
      );
    });
  }
  zip.end();
  return bodyOf(output, within(ARCHIVE_DEADLINE_MS, signal));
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
