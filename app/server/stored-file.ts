import { constants, createReadStream } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { within } from '../../src/time/within.js';
import { bodyOf } from './body.js';
import type { Inside } from './inside.js';

/** Nobody takes longer to fetch a file, milliseconds. */
const DEADLINE_MS = 30 * 60_000;
/** So much of a file tells whether it is text. */
const LOOK_BYTES = 4096;

/**
 * Pages that faultline stores with a run. They bring their own policy, by hashes; this one puts them into an origin of
 * their own, in which they can ask nothing of this server.
 */
const PAGES = ['report.html', 'explain.html', 'messages.html'];
const PAGE_POLICY =
  "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; " +
  "base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
/** Everything else runs no script, whatever it holds. */
const STILL_POLICY = "sandbox; default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";

/**
 * The response with a stored file. Of what lies in a run's folder itself, the reports are pages and the charts
 * pictures; all else is plain text, or a download if it is none.
 */
export async function fileResponse({ path, names }: Inside, request: Request, signal: AbortSignal): Promise<Response> {
  // Neither a link that was put there since, nor a pipe that nobody writes to.
  const file = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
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

async function closed(file: FileHandle, response: Response): Promise<Response> {
  await file.close();
  return response;
}

async function typeOf(names: readonly string[], file: FileHandle): Promise<Readonly<Record<string, string>>> {
  const name = names.at(-1) ?? '';
  const ofRun = names.length === 3;
  if (ofRun && PAGES.includes(name))
    return { 'Content-Type': 'text/html; charset=utf-8', 'Content-Security-Policy': PAGE_POLICY };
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
