/** Keeps requests below the base path of the user's server, whatever the document says. */
import { BadDocument, excerptOf, listOf, type Raw, recordOf, textOf } from './raw.js';
import type { ApiDocument, Operation } from './types.js';

const MAX_PATH_LENGTH = 2000;
const LAST_SLASH = /\/$/;
const DEVELOPMENT = /^(https?:\/\/)?(localhost|127\.0\.0\.1)\b/i;
/** How a server's URL may start: with a scheme, an unfilled variable, or a bare name. Not all of these would parse. */
const HOST = /^(([^/]*:)?\/\/[^/]*|\{[^/]*|(localhost|[\w.-]+\.[a-z]{2,}|[\d.]{7,})(:\d+)?(?=\/|$))/i;

/** Whether every server and proxy takes the path as it stands: it has no host, and no way up. */
export function isPlainPath(path: string): boolean {
  if (!path.startsWith('/') || path.length > MAX_PATH_LENGTH) return false;
  if (path.includes('//') || /[\\?#\p{C}\p{Zl}\p{Zp}]/u.test(path)) return false;
  // Some servers decode a path twice, or drop what follows a semicolon, before they resolve its dots.
  const decoded = path.replace(/%(?:25)*(2e|2f|5c|3b)/gi, (_, hex: string) => decodeURIComponent(`%${hex}`));
  return decoded.split(/[/\\]/).every((segment) => !/^\.\.?\s*(;|$)/.test(segment));
}

/**
 * The path in a list of `servers`, without its host and its last slash. A relative one starts from `documentPath`,
 * where the server offers the document.
 */
export function serverPathOf(servers: unknown, documentPath: string): string | undefined {
  const urls = listOf(servers).flatMap((server) => urlOf(recordOf(server)) ?? []);
  // Tests go to a development server, whose path may differ from that in production.
  const url = urls.find((each) => DEVELOPMENT.test(each)) ?? urls[0];
  if (url === undefined) return undefined;
  if (HOST.test(url) || url.startsWith('/')) return url.replace(HOST, '').replace(LAST_SLASH, '');
  const relativeTo = `http://localhost${documentPath}`;
  if (url === '' || !URL.canParse(url, relativeTo)) return url;
  return new URL(url, relativeTo).pathname.replace(LAST_SLASH, '');
}

function urlOf(server: Raw): string | undefined {
  const variables = recordOf(server['variables']);
  const filled = (whole: string, name: string): string => defaultOf(variables[name]) ?? whole;
  const template = textOf(server['url'])?.slice(0, MAX_PATH_LENGTH).trim();
  return template?.replace(/\{([^{}]*)\}/g, filled).slice(0, 2 * MAX_PATH_LENGTH);
}

function defaultOf(variable: unknown): string | undefined {
  const value = recordOf(variable)['default'];
  return typeof value === 'number' ? String(value) : textOf(value)?.slice(0, MAX_PATH_LENGTH);
}

/** The path that the document puts before those of its operations. */
export function basePathOf(root: Raw, documentPath: string): string {
  const path = serverPathOf(root['servers'], documentPath) ?? textOf(root['basePath']) ?? '';
  const absolute = path.startsWith('/') ? path : `/${path}`;
  if (isPlainPath(absolute) && !/[{}]/.test(absolute)) return absolute.replace(LAST_SLASH, '');
  throw new BadDocument(
    `its base path ${excerptOf(path)} is not a plain path`,
    'Correct servers or basePath in a copy of the document.',
  );
}

/** Takes out of a document's paths what the user's address already has, such as the `/api` of `localhost:3000/api`. */
export function belowAddress(document: ApiDocument, addressPath: string): ApiDocument {
  const address = segmentsOf(addressPath);
  const base = segmentsOf(document.basePath);
  const endsWith = (start: readonly string[]): boolean => pathOf(address).endsWith(pathOf(start));
  let shared = base.length;
  while (!endsWith(base.slice(0, shared))) shared--;
  if (shared > 0 || !isBelow(addressPath, document.basePath))
    return { ...document, basePath: pathOf(base.slice(shared)) };
  // The address goes further than the base path, so the operations may repeat the rest of it.
  const rest = pathOf(address.slice(base.length));
  if (!document.operations.some(({ path }) => isBelow(path, rest))) return { ...document, basePath: '' };
  return { ...document, basePath: '', operations: document.operations.map((each) => operationBelow(each, rest)) };
}

function operationBelow(operation: Operation, start: string): Operation {
  if (isBelow(operation.path, start)) return { ...operation, path: operation.path.slice(start.length) };
  return { ...operation, problem: 'it lies outside the path of --at' };
}

export function isBelow(path: string, start: string): boolean {
  return path.startsWith(`${start}/`);
}

function segmentsOf(path: string): readonly string[] {
  return path.split('/').slice(1);
}

function pathOf(segments: readonly string[]): string {
  return segments.map((segment) => `/${segment}`).join('');
}
