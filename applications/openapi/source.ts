/** Gets the document that `--openapi` names: a file, a URL, or a path on the server. */
import { existsSync, statSync } from 'node:fs';
import { usageError } from '../../src/options/option-spec.js';
import { decodeTextFile, readTextFile } from '../../src/text-file.js';
import { learnFromPath } from '../requests/credentials.js';
import { Connections, originOf } from '../requests/http.js';
import { MAX_BYTES } from './document/limits.js';
import { USUAL_PATHS } from './document/parse.js';
import { BadDocument } from './document/raw.js';
import { type ReadDocument, readDocument } from './document/read.js';
import { type Download, download, type Site } from './download.js';
import { folderOf } from './folder.js';

const NOT_FOUND = 404;
const DENIED = [401, 403];
const FILE = {
  label: '--openapi ',
  code: 'bad-document',
  maxBytes: MAX_BYTES,
  hint: 'Name a JSON or YAML file of at most 32 MiB, a URL, or a path on the server, such as /openapi.json.',
} as const;

/** A document that has been read, or else where the tested server offers it. */
export type Source = { readonly document: ReadDocument } | OnServer;

export interface OnServer {
  readonly path: string;
  /** How messages call it. */
  readonly name: string;
}

/** Reads at once whatever does not need the server, whose `origin` is known with `--at`. */
export async function sourceOf(name: string, origin: string | undefined, signal: AbortSignal): Promise<Source> {
  if (/^https?:\/\//i.test(name)) return await sourceAt(name, origin, signal);
  if (/^\/(?!\/)/.test(name) && !isFile(name)) return onServer(new URL(`http://localhost${name}`), name);
  const text = readTextFile(name, FILE);
  return { document: await naming(name, async () => readDocument(text, '/', folderOf(name, FILE))) };
}

/** A folder does not count, because a server may offer its document at `/` or `/api`. */
function isFile(path: string): boolean {
  return existsSync(path) && !statSync(path).isDirectory();
}

async function sourceAt(name: string, origin: string | undefined, signal: AbortSignal): Promise<Source> {
  if (!URL.canParse(name)) throw usageError('--openapi is not a valid URL', FILE.hint);
  const url = new URL(name);
  if (url.username !== '' || url.password !== '')
    throw usageError('--openapi must not contain a user or password', 'Use --header, or download the document first.');
  const place = onServer(url, name);
  if (url.origin === origin) return place;
  const usesTls = url.protocol === 'https:';
  const port = Number(url.port || (usesTls ? 443 : 80));
  const endpoint = { host: url.hostname.replace(/[[\]]/g, ''), port, ...(usesTls && { usesTls }) };
  using connections = new Connections(true);
  const site = { endpoint, connections, headersFor: () => ({}) };
  const ifDenied = 'Credentials go only to the tested server. Name a path on it, or download the document first.';
  const read = async (): Promise<ReadDocument> => documentIn(await download(site, place.path, signal), place, ifDenied);
  return { document: await naming(place.name, read) };
}

function onServer(url: URL, name: string): OnServer {
  const path = url.pathname + url.search;
  learnFromPath(path);
  return { path, name: withoutQuery(name) };
}

/** A query may hold a key. */
function withoutQuery(name: string): string {
  return name.replace(/\?.*/s, '');
}

/** A path starts at the root of the server, or else at the path of `--at`. */
export async function documentOn(site: Site, place: OnServer, signal: AbortSignal): Promise<ReadDocument> {
  const { basePath } = site.endpoint;
  const isPath = place.name.startsWith('/');
  return await naming(place.name, async () => {
    let found = await download(site, place.path, signal);
    if (found.status === NOT_FOUND && isPath && basePath !== undefined)
      found = await download(site, basePath + place.path, signal);
    if (found.status === NOT_FOUND && isPath)
      throw new BadDocument(`there is no such file, and ${originOf(site.endpoint)} answers 404`, USUAL_PATHS);
    return documentIn(found, place, 'Give the credentials with --header or --login, and check that they are right.');
  });
}

function documentIn({ status, path, bytes }: Download, { name }: OnServer, ifDenied: string): ReadDocument {
  if (status < 300) return readDocument(decodeTextFile(bytes, name, FILE), path);
  const otherwise = status >= 500 ? "Look into the server's log." : USUAL_PATHS;
  throw new BadDocument(`the server answers ${status}`, DENIED.includes(status) ? ifDenied : otherwise);
}

/** Turns what is wrong with a document into a usage error that names it. */
export async function naming<T>(name: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof BadDocument
      ? usageError(`--openapi ${withoutQuery(name)}: ${error.message}`, error.hint)
      : error;
  }
}
