/** Downloads a document. It never leaves the origin at which it starts. */
import type { IncomingHttpHeaders } from 'node:http';
import { gunzipSync } from 'node:zlib';
import type { Endpoint } from '../../src/control/cluster.js';
import { isUsageError, messageOf } from '../../src/errors.js';
import { within } from '../../src/time/within.js';
import { type Connections, originOf } from '../requests/http.js';
import { MAX_BYTES } from './document/limits.js';
import { BadDocument, excerptOf } from './document/raw.js';

const DOWNLOAD_S = 60;
const MAX_REDIRECTS = 5;
const REDIRECTS = [301, 302, 303, 307, 308];
const ACCEPT = 'application/json, application/yaml;q=0.9, */*;q=0.8';

export interface Site {
  readonly endpoint: Endpoint;
  readonly connections: Connections;
  /** The credentials for a path. */
  readonly headersFor: (path: string) => Readonly<Record<string, string>>;
}

export interface Download {
  readonly status: number;
  /** Where it was found, after any redirects. */
  readonly path: string;
  /** It ends soon after the limit of a document. */
  readonly bytes: Buffer;
}

/** Throws BadDocument if there is no response, or only a redirect that leads away. */
export async function download(site: Site, start: string, signal: AbortSignal): Promise<Download> {
  const limit = within(DOWNLOAD_S * 1000, signal);
  let path = start;
  for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects++) {
    const { status, headers, bytes } = await get(site, path, limit).catch((error: unknown) => {
      if (signal.aborted || isUsageError(error)) throw error;
      const reason = limit.aborted ? `it took more than ${DOWNLOAD_S} s` : reasonOf(error);
      throw new BadDocument(`it cannot be downloaded: ${reason}`, 'Check the address, and that the server is running.');
    });
    if (!REDIRECTS.includes(status) || headers.location === undefined) return { status, path, bytes };
    path = redirected(site, path, headers.location);
  }
  throw new BadDocument(`the server redirects more than ${MAX_REDIRECTS} times`, 'Check whether it needs a login.');
}

async function get({ endpoint, connections, headersFor }: Site, path: string, signal: AbortSignal) {
  const headers = { 'user-agent': 'faultline', ...headersFor(path), accept: ACCEPT, 'accept-encoding': 'gzip' };
  const response = await connections.open(endpoint, { method: 'GET', path, headers, content: undefined }, signal);
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    size += chunk.length;
    if (size > MAX_BYTES) break;
  }
  const bytes = decompressed(Buffer.concat(chunks), response.headers);
  return { status: response.statusCode ?? 0, headers: response.headers, bytes };
}

function decompressed(bytes: Buffer, headers: IncomingHttpHeaders): Buffer {
  if (headers['content-encoding'] !== 'gzip' || bytes.length === 0) return bytes;
  try {
    return gunzipSync(bytes, { maxOutputLength: MAX_BYTES });
  } catch (error) {
    throw error instanceof RangeError ? new Error(`it is larger than the limit of ${MAX_BYTES / 2 ** 20} MiB`) : error;
  }
}

/** Says why a request got no response. */
export function reasonOf(error: unknown): string {
  const message = messageOf(error);
  if (message.includes('wrong version number')) return 'it does not speak TLS';
  // The error of a name with several addresses has only a code.
  return message || String((error as NodeJS.ErrnoException).code);
}

function redirected({ endpoint, headersFor }: Site, path: string, location: string): string {
  const origin = originOf(endpoint);
  const target = URL.canParse(location, origin) ? new URL(location, origin + path) : undefined;
  // A server builds redirects from the header host, which may not be its address. Requests still go to the address.
  const scheme = endpoint.usesTls ? 'https' : 'http';
  const named = `${scheme}://${headersFor(path)['host'] ?? `localhost:${endpoint.port}`}`;
  const isOwn = (own: string): boolean => URL.canParse(own) && new URL(own).origin === target?.origin;
  if (target !== undefined && [origin, named].some(isOwn)) return target.pathname + target.search;
  throw new BadDocument(
    `the server redirects to another origin: ${excerptOf(location.replace(/\?.*/s, ''))}`,
    'faultline does not follow it. If the document is there, name that address.',
  );
}
