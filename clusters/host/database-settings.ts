/**
 * Finds the settings that may name a database, and tells roughly where that is. Names can only raise a doubt. What
 * keeps an application from a database is the fence.
 */
import { isLocalHost } from './sockets.js';
import type { Setting } from './variables.js';

const GENERAL_WORD = /(^|_)(DB|DATABASES?|DATASOURCE|CONNECTION_?STRINGS?|JDBC|RDS)(_|$)/i;
const PRODUCT_WORD = /SQL|(^|_)(PG(?!P|ADMIN)|POSTGRES|MARIADB|MONGO|REDIS|VALKEY)/i;
const ADDRESS_NAME = /(HOST(NAME)?|SERVER|ADDR(ESS)?|UR[IL]|DSN|ENDPOINT|SOCKET|PGSERVICE|STRING)S?$/i;
const FILE_NAME = /(^|_)(DB|DATABASE|SQLITE3?)_?(PATH|FILE(NAME)?|DIR)$/i;
export const DATABASE_KEYWORD = /(?<![\w-])(dbname|[Dd]atabase)=/;
const SCHEME = /^([\w+.:-]+):\/\//;
export const SOCKET = /^[/@]|\bunix[:(]|\+socket:|:\/\/([^/]*@)?(\/|%2f)|\b(host|socket\w*|unix_socket)=(\/|%2f)/i;
const FILE = /^(\.|~|(jdbc:(\w+:)?)?(file:|sqlite))|\.(db|sqlite3?)(;|$)/i;
const NO_ADDRESS = /:mem(ory)?:|^(true|false|none|null|\d+|%)$/i;
const AFTER_KEYWORD = /(?<![\w-])(?:host|server|data source)=([^;\s&]*)/i;
/** The login or the scheme, and the name of the network that some drivers want. */
const BEFORE_HOST = /^(.*(@|:\/\/))?(tcp[(:])?/s;
const HOST_AND_PORT = /^(\[[\da-f:]+\]|::1$|[\w.-]+)(?:[:,](\d+))?($|[,/?;)\\]|:\{)/i;
const ADDRESS_FORMS = [SCHEME, AFTER_KEYWORD, /sqlite|^file:/i];

export type Whereabouts =
  /** A file, a folder or a Unix socket. */
  | { readonly kind: 'disk' }
  | { readonly kind: 'local'; readonly port: number | undefined }
  | { readonly kind: 'remote'; readonly host: string };

export const isAddressName = (name: string): boolean => ADDRESS_NAME.test(name);

export const isDatabaseName = (name: string): boolean => GENERAL_WORD.test(name) || PRODUCT_WORD.test(name);

/** `services` are the databases of the copy. Returns undefined unless the setting looks like a database's address. */
export function whereaboutsOf({ name, value }: Setting, services: readonly string[]): Whereabouts | undefined {
  if (value === '' || NO_ADDRESS.test(value)) return undefined;
  if (FILE_NAME.test(name)) return { kind: 'disk' };
  if (!mayNameDatabase(name, value, services)) return undefined;
  if (FILE.test(value) || SOCKET.test(value)) return { kind: 'disk' };
  const address = (AFTER_KEYWORD.exec(value)?.[1] ?? value).replace(BEFORE_HOST, '');
  const [, host, port] = HOST_AND_PORT.exec(address) ?? [];
  // Without a host, drivers use a socket.
  if (host === undefined) return DATABASE_KEYWORD.test(value) ? { kind: 'disk' } : undefined;
  // Only Compose's own containers can resolve the name of a service.
  if (services.includes(host)) return undefined;
  if (isLocalHost(host)) return { kind: 'local', port: port === undefined ? undefined : Number(port) };
  return { kind: 'remote', host };
}

function mayNameDatabase(name: string, value: string, services: readonly string[]): boolean {
  const scheme = SCHEME.exec(value)?.[1];
  if (scheme !== undefined && isDatabaseName(scheme.replace(/\W/g, '_'))) return true;
  if (isDatabaseName(name) || services.some((service) => isNamedAfter(name, service)))
    return isAddressName(name) || ADDRESS_FORMS.some((form) => form.test(value));
  if (scheme?.startsWith('http') === true) return false;
  // Error trackers and mailers have a DSN too, but theirs is a URL or has no login.
  return DATABASE_KEYWORD.test(value) || (scheme === undefined && /(^|_)DSN$/.test(name) && value.includes('@'));
}

function isNamedAfter(name: string, service: string): boolean {
  return name.toUpperCase().startsWith(`${service.toUpperCase().replace(/\W/g, '_')}_`);
}
