import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { FaultlineError, messageOf } from '../../../src/internal.js';
import { configFolder, currentContext, defaultSocket, type Context, type Environment } from './context.js';

export type { Environment };

/** The CA certificate and client credentials for TLS, in PEM format. */
export interface TlsFiles {
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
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
      /** The engine's socket on that host, if it is not the default. */
      readonly socket?: string;
      readonly source: string;
    };

const PIPES = '//./pipe/';
const DEFAULT_PIPE = `${PIPES}docker_engine`;

const EXAMPLES =
  'Examples: unix:///var/run/docker.sock, tcp://10.0.0.5:2375, ssh://me@host:22. ' +
  'Unset DOCKER_HOST to use the local engine.';

/** The password in `ssh://me:secret@host`. The group has `//me`. */
const URL_PASSWORD = /(\/\/[^:/]*):.*@/;
/** A name that ssh would take for an option, or that means something to a shell. */
const UNSAFE_USER = /^-|[\s'"\\;&|$`]/;
const UNSAFE_PATH = /[^\w./@+-]/;

type BadAddress = (why: string) => Error;

/**
 * Finds the engine as the docker command does: from DOCKER_HOST (unix://, npipe://, tcp://, ssh://) with
 * DOCKER_TLS_VERIFY and DOCKER_CERT_PATH, or else from the current context. Throws the usage error `bad-docker-host`,
 * `bad-docker-context` or `bad-docker-tls`, which names the setting.
 */
export function engineAddress(environment: Environment, platform = process.platform): EngineAddress {
  const context = contextOf(environment);
  const text = context?.host ?? environment['DOCKER_HOST']?.trim() ?? '';
  if (text === '') {
    const path = platform === 'win32' ? DEFAULT_PIPE : defaultSocket(environment);
    return { kind: 'socket', path, source: 'the default, as DOCKER_HOST is not set' };
  }
  const origin = context === undefined ? 'DOCKER_HOST' : `the Docker context "${context.name}"`;
  const source = `from ${origin}`;
  const bad: BadAddress = (why) =>
    new FaultlineError(
      'bad-docker-host',
      `${origin}: "${text.replace(URL_PASSWORD, '$1:***@')}" is not a valid engine address: ${why}`,
      { kind: 'usage', hint: EXAMPLES },
    );
  if (text.startsWith('unix://')) return { kind: 'socket', path: socketPathOf(text, bad), source };
  if (text.startsWith('npipe://')) return { kind: 'socket', path: pipePathOf(text, platform, bad), source };
  const url = parseUrl(text, bad);
  const { host, port } = hostAndPortOf(url, bad);
  if (url.protocol === 'ssh:')
    return { kind: 'ssh', user: sshUserOf(url, bad), host, port, ...sshSocketOf(url, bad), source };
  if (hasPath(url)) throw bad('nothing may follow the host and port');
  if (context?.skipsVerification === true) throw bad("faultline always verifies the engine's certificate");
  const tls = context === undefined ? tlsFiles(environment) : tlsOfContext(context);
  const usualPort = tls === undefined ? 2375 : 2376;
  return { kind: 'tcp', host, port: port ?? usualPort, tls, source };
}

/** The context that names the engine. DOCKER_HOST overrides it. */
export function contextOf(environment: Environment): Context | undefined {
  return (environment['DOCKER_HOST']?.trim() ?? '') === '' ? currentContext(environment) : undefined;
}

/** Formats an address for display. */
export function describeAddress(address: EngineAddress): string {
  if (address.kind === 'socket') return `${isNamedPipe(address) ? 'npipe' : 'unix'}://${address.path}`;
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  if (address.kind === 'tcp') return `tcp://${host}:${address.port}${address.tls === undefined ? '' : ' with TLS'}`;
  return (
    `ssh://${address.user === undefined ? '' : `${address.user}@`}${host}` +
    `${address.port === undefined ? '' : `:${address.port}`}${address.socket ?? ''}`
  );
}

/** Whether the address is a named pipe of Windows. Node.js connects to one as it does to a socket. */
export function isNamedPipe(address: EngineAddress): boolean {
  return address.kind === 'socket' && address.path.startsWith(PIPES);
}

/** The host on which the engine publishes ports, or undefined for this machine. */
export function hostOf(address: EngineAddress): string | undefined {
  if (address.kind === 'socket' || ['localhost', '127.0.0.1', '::1'].includes(address.host)) return undefined;
  return address.host;
}

function socketPathOf(text: string, bad: BadAddress): string {
  const path = text.slice('unix://'.length);
  if (!path.startsWith('/')) throw bad('unix:// requires an absolute path');
  return path;
}

function pipePathOf(text: string, platform: NodeJS.Platform, bad: BadAddress): string {
  if (platform !== 'win32') throw bad('only Windows has named pipes');
  const name = /^npipe:\/+\.\/pipe\/(.+)/.exec(text.replaceAll('\\', '/'))?.[1];
  if (name === undefined) throw bad(`a named pipe looks like npipe://${DEFAULT_PIPE}`);
  return PIPES + name;
}

function parseUrl(text: string, bad: BadAddress): URL {
  if (!/^(tcp|ssh):\/\//.test(text)) throw bad('it must start with unix://, npipe://, tcp:// or ssh://');
  let url: URL;
  try {
    url = new URL(text);
  } catch (error) {
    throw bad(messageOf(error));
  }
  if (url.search !== '' || url.hash !== '') throw bad('it must not contain ? or #');
  if (url.protocol === 'tcp:' && url.username !== '') throw bad('tcp:// does not accept a user name');
  return url;
}

function hostAndPortOf(url: URL, bad: BadAddress): { readonly host: string; readonly port: number | undefined } {
  const port = url.port === '' ? undefined : Number(url.port);
  if (port === 0) throw bad('the port must not be 0');
  // A URL has an IPv6 address in brackets.
  const host = url.hostname.replace(/^\[|\]$/g, '');
  if (host === '' || host.startsWith('-')) throw bad('the host is missing or invalid');
  return { host, port };
}

function sshUserOf(url: URL, bad: BadAddress): string | undefined {
  if (url.password !== '') throw bad('passwords are not supported; use a key');
  const user = decodeURIComponent(url.username);
  if (UNSAFE_USER.test(user)) throw bad('the user name is invalid');
  return user === '' ? undefined : user;
}

function sshSocketOf(url: URL, bad: BadAddress): { readonly socket?: string } {
  if (UNSAFE_PATH.test(url.pathname)) throw bad("the socket's path may contain only letters, digits and ./@+-_");
  return hasPath(url) ? { socket: url.pathname } : {};
}

function hasPath({ pathname }: URL): boolean {
  return /[^/]/.test(pathname);
}

function tlsOfContext({ tlsFolder }: Context): TlsFiles | undefined {
  const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem']
    .map((name) => join(tlsFolder, name))
    .map((file) => (existsSync(file) ? readFileSync(file, 'utf8') : undefined));
  return (ca ?? cert) === undefined ? undefined : { ca, cert, key };
}

function tlsFiles(environment: Environment): TlsFiles | undefined {
  if ((environment['DOCKER_TLS_VERIFY'] ?? '') === '') return undefined;
  const folder = environment['DOCKER_CERT_PATH'] || configFolder(environment);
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
