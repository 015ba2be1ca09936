import { ADDRESS_HELP, pathRefusal } from '../src/options/deployment-options.js';
import { usageError } from '../src/options/option-spec.js';
import { knownDatabases } from '../runner/registry/built-ins.js';
import { knownDatabase } from './known-database.js';

const HTTPS = 'https';

const URL_PARTS = /^(?:([^:/]+):\/\/)?([^/]+)(.*)$/;

const usualPort = (scheme: string): number | undefined => {
  if (scheme === HTTPS) return undefined;
  return scheme === 'http' ? 80 : knownDatabases().find(({ schemes }) => schemes?.includes(scheme))?.port;
};

/**
 * Turns the parsed addresses of `--at` into `host:port`. The parser cannot, because plug-ins add URL schemes. If a
 * known database may answer, `allowsTls` is set, and `https://` stays.
 */
export function withPorts(addresses: readonly string[], allowsTls = false): readonly string[] {
  const isSingle = addresses.length === 1;
  // One node speaks for all, so beside a plain one, a database without TLS could get an address that asks for it.
  const keepsTls = allowsTls && addresses.every((address) => address.startsWith(`${HTTPS}://`));
  const all = addresses.map((address, i) => {
    const description = isSingle ? 'the address' : `address ${i + 1}`;
    if (URL_PARTS.exec(address)?.[3] !== '') throw pathRefusal(`--at: ${description}`);
    return keepsTls ? withTlsPort(address) : withPort(address, description);
  });
  return distinct(all);
}

/** Like `withPorts`, for the replicas of a web application. They keep `https://` and their base paths. */
export function asWebAddresses(addresses: readonly string[]): readonly string[] {
  const all = addresses.map((address) => {
    const [, scheme, site = '', path = ''] = URL_PARTS.exec(address) ?? [];
    if (scheme === undefined) return address;
    const origin = `${scheme}://${site}`;
    return (scheme === HTTPS ? withTlsPort(origin) : withPort(origin, 'the address')) + path;
  });
  return distinct(all);
}

function withTlsPort(address: string): string {
  return /:\d+$/.test(address) ? address : `${address}:443`;
}

function distinct(all: readonly string[]): readonly string[] {
  const twice = all.find((address, i) => all.indexOf(address) !== i);
  if (twice !== undefined) throw usageError(`--at: ${twice} is named twice`, 'Name each node once.');
  return all;
}

/** Whether the known database of this name takes `https://`. Without one, any may answer. */
export function speaksTls(name: string | undefined): boolean {
  const named = knownDatabases().find((database) => database === knownDatabase(name));
  return named === undefined || named.schemes?.includes(HTTPS) === true;
}

function withPort(address: string, description: string): string {
  const [scheme = '', rest] = address.split('://');
  if (rest === undefined) return address;
  const port = usualPort(scheme);
  if (port === undefined && isTlsScheme(scheme)) {
    throw usageError(
      `--at: ${description} asks for TLS, but clients get only its host and port`,
      'Write host:port, and open the TLS connection in a client file (--client).',
    );
  }
  if (/:\d+$/.test(rest)) return rest;
  if (port === undefined) throw usageError(`--at: ${description} has no port`, ADDRESS_HELP);
  return `${rest}:${port}`;
}

/** Such as `https` or `rediss`. */
function isTlsScheme(scheme: string): boolean {
  return scheme === 'wss' || scheme === 'tls' || usualPort(scheme.replace(/s$/, '')) !== undefined;
}
