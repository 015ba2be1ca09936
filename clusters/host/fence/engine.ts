/** Takes the user's container engine away from the application. */
import { once } from 'node:events';
import { mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import type { ClusterContext } from '../../../src/index.js';
import { folderForSockets } from '../../../src/internal.js';
import { addressesOfName } from '../../docker/compose/original/places.js';
import { engineAddress } from '../../docker/engine/address.js';
import { configFolder } from '../../docker/engine/context.js';
import { tryOr } from '../../shared/fallback.js';
import type { Variables } from '../variables.js';
import { realPathOf, type Connection } from './places.js';

/** Registered for Docker, without and with TLS. */
const ENGINE_PORTS = [2375, 2376];
const SSH_PORT = 22;

/** Returns the variables that send the clients of Docker and Podman to a socket which only reports their calls. */
export async function openDecoy(onCall: () => void, context: Pick<ClusterContext, 'defer'>): Promise<Variables> {
  const folder = folderForSockets();
  const path = join(folder, 'engine');
  const server = createServer((socket) => {
    onCall();
    socket.destroy();
  });
  context.defer('collect', () => {
    server.close();
    rmSync(folder, { recursive: true, force: true });
  });
  await once(server.listen(path), 'listening');
  // This configuration has no contexts. It keeps the plug-ins, so that `docker compose` gets as far as the decoy.
  const config = join(folder, 'config');
  mkdirSync(config);
  symlinkSync(join(configFolder(process.env), 'cli-plugins'), join(config, 'cli-plugins'));
  return {
    DOCKER_HOST: `unix://${path}`,
    DOCKER_CONFIG: config,
    DOCKER_CONTEXT: '',
    DOCKER_TLS_VERIFY: '',
    DOCKER_CERT_PATH: '',
    CONTAINER_HOST: `unix://${path}`,
    CONTAINER_CONNECTION: '',
  };
}

/** Where the user's engine is. */
export class UsersEngine {
  private constructor(
    /** The addresses of its machine, if it is reached over the network. */
    readonly hosts: readonly string[],
    private readonly port?: number,
    private readonly socket?: string,
  ) {}

  static async find(): Promise<UsersEngine> {
    // `--at` needs no engine, so a wrong DOCKER_HOST is no mistake there.
    const address = tryOr(() => engineAddress(process.env), undefined);
    if (address === undefined) return new UsersEngine([]);
    if (address.kind === 'socket') return new UsersEngine([], undefined, realPathOf(address.path));
    return new UsersEngine(await addressesOfName(address.host), address.port ?? SSH_PORT);
  }

  isAt(connection: Connection): boolean {
    if (connection.kind === 'socket') return connection.path === this.socket;
    const { host, port } = connection;
    return ENGINE_PORTS.includes(port) || (port === this.port && this.hosts.includes(host));
  }
}
