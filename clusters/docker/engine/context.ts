import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { FaultlineError } from '../../../src/internal.js';

export type Environment = Readonly<Record<string, string | undefined>>;

/** A context of the docker command. */
export interface Context {
  readonly name: string;
  readonly host: string;
  /** The folder of its certificates, which exists only if it has any. */
  readonly tlsFolder: string;
  readonly skipsVerification: boolean;
}

interface Meta {
  readonly Endpoints?: { readonly docker?: { readonly Host?: string; readonly SkipTLSVerify?: boolean } };
}

const SYSTEM_SOCKET = '/var/run/docker.sock';
/** Docker Desktop on macOS and on Linux, OrbStack, Colima and Rancher Desktop. */
const HOME_SOCKETS = [
  '.docker/run',
  '.docker/desktop',
  '.orbstack/run',
  '.colima/default',
  '.config/colima/default',
  '.rd',
];

const homeOf = (environment: Environment): string => environment['HOME'] || homedir();

export function configFolder(environment: Environment): string {
  return environment['DOCKER_CONFIG'] || join(homeOf(environment), '.docker');
}

/** The context that DOCKER_CONTEXT or `docker context use` selects. Undefined for the default one. */
export function currentContext(environment: Environment): Context | undefined {
  const folder = configFolder(environment);
  const config = jsonIn(join(folder, 'config.json')) as { readonly currentContext?: unknown } | undefined;
  const name = environment['DOCKER_CONTEXT'] || config?.currentContext;
  if (typeof name !== 'string' || ['', 'default'].includes(name)) return undefined;
  const id = createHash('sha256').update(name).digest('hex');
  const file = join(folder, 'contexts/meta', id, 'meta.json');
  const { Host, SkipTLSVerify } = (jsonIn(file) as Meta | undefined)?.Endpoints?.docker ?? {};
  if (typeof Host !== 'string')
    throw new FaultlineError('bad-docker-context', `the Docker context "${name}" is missing or damaged: ${file}`, {
      kind: 'usage',
      hint: 'Choose another with `docker context use` or DOCKER_CONTEXT, or set DOCKER_HOST.',
    });
  const tlsFolder = join(folder, 'contexts/tls', id, 'docker');
  return { name, host: Host, tlsFolder, skipsVerification: SkipTLSVerify === true };
}

/** The system's socket if there is one, or else that of an engine which belongs to the user. */
export function defaultSocket(environment: Environment, exists: (path: string) => boolean = existsSync): string {
  const rootless = environment['XDG_RUNTIME_DIR'] || [];
  const folders = [...HOME_SOCKETS.map((folder) => join(homeOf(environment), folder)), rootless].flat();
  return [SYSTEM_SOCKET, ...folders.map((folder) => join(folder, 'docker.sock'))].find(exists) ?? SYSTEM_SOCKET;
}

/** The docker command also carries on if it cannot read its configuration. */
function jsonIn(file: string): unknown {
  try {
    return JSON.parse(readFileSync(file, 'utf8').trim());
  } catch {
    return undefined;
  }
}
