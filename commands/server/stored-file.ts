import { isUtf8 } from 'node:buffer';
import { constants, createReadStream } from 'node:fs';
import { open, type FileHandle, readdir } from 'node:fs/promises';
import yazl from 'yazl';
import { within } from '../../src/time/within.js';
import { findInside, type Inside } from './inside.js';
import { addAbortSignal, type Readable } from 'node:stream';
import { sep } from 'node:path';

/** The timeout for downloading a file, in milliseconds. */
const DEADLINE_MS = 30 * 60_000;
/** The timeout for downloading a whole run, in milliseconds. */
const ARCHIVE_DEADLINE_MS = 60 * 60_000;
/** Listing stops beyond this number of files, which no run should reach. */
const MAX_FILES = 100_000;
/** The number of bytes examined to decide whether a file is text. */
const SNIFF_BYTES = 4096;
/** Do not follow a link that has replaced the file, and do not block on a pipe. */
const READ_FLAGS = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/**
 * The pages that faultline stores with a run. They carry their own hash-based policy. `PAGE_POLICY` also isolates them
 * in a separate origin, from which they cannot send requests to this server.
 */
const PAGES = ['report.html', 'explain.html', 'messages.html'];
const PAGE_POLICY =
  "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; " +
  "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
/** The headers of every response that contains a stored page. */
export const PAGE_HEADERS = { 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': PAGE_POLICY };
/** The policy for all other files, which must never run scripts. */
const NO_SCRIPT_POLICY = "sandbox; default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";

/**
 * Serves a stored file. Reports and charts directly in a run's folder are served as HTML and SVG. Other files are
 * served as plain text, or as downloads if they are binary.
 */
export async function fileResponse({ path, names }: Inside, request: Request, signal: AbortSignal): Promise<Response> {
  const file = await open(path, READ_FLAGS);
  try {
    const stats = await file.stat();
    if (!stats.isFile()) return await closed(file, new Response('Not a file.\n', { status: 404 }));
    const headers = { ...(await typeOf(names, file)), 'Content-Length': String(stats.size) };
    if (request.method === 'HEAD' || stats.size === 0) return await closed(file, new Response(null, { headers }));
    // A history may still grow, so send no more than Content-Length.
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
  const target = findInside(root, [...dir.split('/'), name]);
  if (target === undefined || !target.stats.isFile() || !isPage(target.names)) return undefined;
  await using file = await open(target.path, READ_FLAGS);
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
    return { 'Content-Type': 'image/svg+xml', 'Content-Security-Policy': NO_SCRIPT_POLICY };
  const { buffer, bytesRead } = await file.read(Buffer.alloc(SNIFF_BYTES), 0, SNIFF_BYTES, 0);
  const isText = !buffer.subarray(0, bytesRead).includes(0);
  return {
    'Content-Security-Policy': NO_SCRIPT_POLICY,
    ...(isText
      ? { 'Content-Type': 'text/plain; charset=utf-8' }
      : { 'Content-Type': 'application/octet-stream', 'Content-Disposition': 'attachment' }),
  };
}

/** Wraps a stream as a response body. It ends when the signal is aborted or the client disconnects. */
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

/** Streams a run's folder as a zip archive. Links and special files are omitted. */
export async function archiveOf(dir: string, name: string, signal: AbortSignal): Promise<ReadableStream<Uint8Array>> {
  const files = await filesBelow(dir);
  const zip = new yazl.ZipFile();
  const output = zip.outputStream as Readable;
  let current: Readable | undefined;
  output.once('close', () => current?.destroy());
  zip.on('error', (error: Error) => output.destroy(error));
  for (const file of files) {
    zip.addReadStreamLazy(`${name}/${file.name}`, (give) => {
      open(file.path, READ_FLAGS).then(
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

/** A file below a folder. Its `name` has forward slashes, and `%FF` for each byte that a zip archive cannot have. */
export interface FileBelow {
  readonly name: string;
  readonly path: Buffer;
}

/** Lists the files below a folder recursively, sorted. */
export async function filesBelow(dir: string | Buffer, below = ''): Promise<readonly FileBelow[]> {
  const files: FileBelow[] = [];
  const entries = await readdir(dir, { withFileTypes: true, encoding: 'buffer' });
  for (const entry of entries.sort((a, b) => a.name.compare(b.name))) {
    const name = below + printableName(entry.name);
    const path = Buffer.concat([Buffer.from(dir), Buffer.from(sep), entry.name]);
    if (entry.isFile()) files.push({ name, path });
    else if (entry.isDirectory()) files.push(...(await filesBelow(path, `${name}/`)));
    if (files.length > MAX_FILES) break;
  }
  return files;
}

/** In an archive, a backslash would separate folders. */
function printableName(bytes: Buffer): string {
  const escape = (byte: string): string => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`;
  const text = isUtf8(bytes) ? String(bytes) : bytes.toString('latin1').replace(/[\u0080-\u00FF]/g, escape);
  return text.replaceAll('\\', escape);
}
