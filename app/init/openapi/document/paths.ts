/** Keeps requests below the base path of the user's server, whatever the document says. */
import { BadDocument, excerptOf, listOf, type Raw, recordOf, textOf } from './raw.js';

const MAX_PATH_LENGTH = 2000;

/** Whether every server and proxy takes the path as it stands: it has no host, and no way up. */
export function isPlainPath(path: string): boolean {
  if (!path.startsWith('/') || path.length > MAX_PATH_LENGTH) return false;
  if (path.startsWith('//') || /[\\?#\p{C}\p{Zl}\p{Zp}]/u.test(path)) return false;
  // Some servers decode a path twice, or drop what follows a semicolon, before they resolve its dots.
  const decoded = path.replace(/%(?:25)*(2e|2f|5c|3b)/gi, (_, hex: string) => decodeURIComponent(`%${hex}`));
  return decoded.split(/[/\\]/).every((segment) => !/^\.\.?\s*(;|$)/.test(segment));
}

/**
 * The path of the first of `servers`, without its host and its last slash. A relative one starts from `documentPath`,
 * where the server offers the document.
 */
export function serverPathOf(servers: unknown, documentPath: string): string | undefined {
  const server = recordOf(listOf(servers)[0]);
  const template = textOf(server['url']);
  if (template === undefined) return undefined;
  if (template.length > MAX_PATH_LENGTH) throw badBase(template);
  const variables = recordOf(server['variables']);
  const url = template.replace(/\{([^{}]*)\}/g, (whole, name: string) => defaultOf(variables[name]) ?? whole);
  // The host may be an unfilled variable, with which the URL would not parse.
  const host = /^(([^/]*:)?\/\/[^/]*|\{[^/]*|(localhost|[\w-]+(\.[\w-]+)*\.[a-z]{2,}|[\d.]{7,})(:\d+)?(?=\/|$))/i;
  if (host.test(url) || url.startsWith('/')) return checkedBase(url.replace(host, ''));
  const relativeTo = `http://localhost${documentPath}`;
  if (!URL.canParse(url, relativeTo)) throw badBase(url);
  return checkedBase(new URL(url === '' ? '/' : url, relativeTo).pathname);
}

function defaultOf(variable: unknown): string | undefined {
  const value = recordOf(variable)['default'];
  return typeof value === 'number' ? String(value) : textOf(value)?.slice(0, MAX_PATH_LENGTH);
}

/** The path that the document puts before those of its operations. */
export function basePathOf(root: Raw, documentPath: string): string {
  return serverPathOf(root['servers'], documentPath) ?? checkedBase(textOf(root['basePath']) ?? '');
}

function checkedBase(path: string): string {
  const absolute = path.startsWith('/') ? path : `/${path}`;
  if (!isPlainPath(absolute) || /[{}]/.test(absolute)) throw badBase(path);
  return absolute.replace(/\/+$/, '');
}

function badBase(path: string): BadDocument {
  return new BadDocument(
    `its base path ${excerptOf(path)} is not a plain path`,
    'Correct servers or basePath in a copy of the document.',
  );
}
