import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { FaultlineError, messageOf } from '../../../src/index.js';

export type Environment = Readonly<Record<string, string | undefined>>;

/** The CA certificate and client credentials for TLS, in PEM format. */
export interface TlsFiles {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

/** Where an engine listens. */
export type EngineAddress =
  | { readonly kind: 'socket'; readonly path: string; readonly source: string }
  | {
      readonly kind: 'tcp';
      readonly host: string;
      readonly port: number;
      readonly tls: TlsFiles | undefined;
      readonly source: string;
    }
  | {
      readonly kind: 'ssh';
      readonly user: string | undefined;
      readonly host: string;
      readonly port: number | undefined;
      readonly source: string;
    };

const LOCAL_SOCKET = '/var/run/docker.sock';
const EXAMPLES =
  'Examples: unix:///var/run/docker.sock, tcp://10.0.0.5:2375, ssh://me@host:22. ' +
  'Unset DOCKER_HOST to use the local engine.';

/**
 * Finds the engine from the docker command's variables: DOCKER_HOST (unix://, tcp://, ssh://), DOCKER_TLS_VERIFY and
 * DOCKER_CERT_PATH. Defaults to the local socket. The current context (`docker context use`) is ignored. Throws the
 * usage error `bad-docker-host` or `bad-docker-tls`, which names the variable.
 */
export function engineAddress(environment: Environment): EngineAddress {
  const text = environment['DOCKER_HOST']?.trim() ?? '';
  if (text === '') return { kind: 'socket', path: localSocket(), source: 'the default, as DOCKER_HOST is not set' };
  const source = 'from DOCKER_HOST';
  if (text.startsWith('unix://')) {
    const path = text.slice('unix://'.length);
    if (!path.startsWith('/')) throw badHost(text, 'unix:// requires an absolute path');
    return { kind: 'socket', path, source };
  }
  const url = parseUrl(text);
  const port = url.port === '' ? undefined : Number(url.port);
  if (port === 0) throw badHost(text, 'the port must not be 0');
  const host = url.hostname.replace(/^\[|\]$/g, '');
  if (host === '' || host.startsWith('-')) throw badHost(text, 'the host is missing or invalid');
  if (url.protocol === 'ssh:') {
    if (url.password !== '')
      throw badHost(text.replace(`:${url.password}@`, ':***@'), 'passwords are not supported; use a key');
    const user = decodeURIComponent(url.username);
    if (/^-|[\s'"\\;&|$`]/.test(user)) throw badHost(text, 'the user name is invalid');
    return { kind: 'ssh', user: user === '' ? undefined : user, host, port, source };
  }
  const verified = (environment['DOCKER_TLS_VERIFY'] ?? '') !== '';
  return {
    kind: 'tcp',
    host,
    port: port ?? (verified ? 2376 : 2375),
    tls: verified ? tlsFiles(environment) : undefined,
    source,
  };
}

/** Formats an address for display. */
export function describeAddress(address: EngineAddress): string {
  if (address.kind === 'socket') return `unix://${address.path}`;
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  if (address.kind === 'tcp') return `tcp://${host}:${address.port}${address.tls === undefined ? '' : ' with TLS'}`;
  return (
    `ssh://${address.user === undefined ? '' : `${address.user}@`}${host}` +
    `${address.port === undefined ? '' : `:${address.port}`}`
  );
}

/** The host on which the engine publishes ports, or undefined for this machine. */
export function hostOf(address: EngineAddress): string | undefined {
  if (address.kind === 'socket' || ['localhost', '127.0.0.1', '::1'].includes(address.host)) return undefined;
  return address.host;
}

/** Docker Desktop may keep its socket in the home folder only. */
function localSocket(): string {
  const desktop = join(homedir(), '.docker/run/docker.sock');
  return !existsSync(LOCAL_SOCKET) && existsSync(desktop) ? desktop : LOCAL_SOCKET;
}

function parseUrl(text: string): URL {
  if (!/^(tcp|ssh):\/\//.test(text)) throw badHost(text, 'it must start with unix://, tcp:// or ssh://');
  let url: URL;
  try {
    url = new URL(text);
  } catch (error) {
    throw badHost(text, messageOf(error));
  }
  if ((url.pathname !== '' && url.pathname !== '/') || url.search !== '' || url.hash !== '')
    throw badHost(text, 'nothing may follow the host and port');
  if (url.protocol === 'tcp:' && url.username !== '') throw badHost(text, 'tcp:// does not accept a user name');
  return url;
}

function tlsFiles(environment: Environment): TlsFiles {
  const named = environment['DOCKER_CERT_PATH'] ?? '';
  const folder = named === '' ? join(homedir(), '.docker') : named;
  const read = (name: string): string => {
    try {
      return readFileSync(join(folder, name), 'utf8');
    } catch (error) {
      throw new FaultlineError('bad-docker-tls', `DOCKER_CERT_PATH: ${name} cannot be read: ${messageOf(error)}`, {
        kind: 'usage',
        hint:
          'DOCKER_TLS_VERIFY is set, so ca.pem, cert.pem and key.pem must be in DOCKER_CERT_PATH ' +
          '(default: ~/.docker).',
      });
    }
  };
  return { ca: read('ca.pem'), cert: read('cert.pem'), key: read('key.pem') };
}

function badHost(text: string, why: string): FaultlineError {
  return new FaultlineError('bad-docker-host', `DOCKER_HOST: "${text}" is not a valid engine address: ${why}`, {
    kind: 'usage',
    hint: EXAMPLES,
  });
}
