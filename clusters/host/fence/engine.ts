/** Takes the user's container engine away from the application, even where the kernel does not. */
import { once } from 'node:events';
import { mkdirSync, symlinkSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import type { ClusterContext } from '../../../src/internal.js';
import { engineAddress } from '../../docker/engine/address.js';
import { configFolder } from '../../docker/engine/context.js';
import { LOOPBACK } from '../../local/relay/net.js';
import { tryOr } from '../../shared/fallback.js';
import type { Variables } from '../variables.js';

const SSH_PORT = 22;

/**
 * Returns the variables that send the clients of Docker and Podman to a port which only reports their calls. Its files
 * go into the new folder `config`.
 */
export async function openDecoy(
  config: string,
  onCall: () => void,
  context: Pick<ClusterContext, 'defer'>,
): Promise<Variables> {
  const server = createServer((socket) => {
    onCall();
    socket.destroy();
  });
  context.defer('collect', () => void server.close());
  await once(server.listen(0, LOOPBACK), 'listening');
  const address = `tcp://${LOOPBACK}:${(server.address() as AddressInfo).port}`;
  // This configuration has no contexts. It keeps the plug-ins, so that `docker compose` gets as far as the decoy.
  mkdirSync(config, { recursive: true });
  symlinkSync(join(configFolder(process.env), 'cli-plugins'), join(config, 'cli-plugins'));
  return {
    DOCKER_HOST: address,
    DOCKER_CONFIG: config,
    DOCKER_CONTEXT: '',
    DOCKER_TLS_VERIFY: '',
    DOCKER_CERT_PATH: '',
    CONTAINER_HOST: address,
    CONTAINER_CONNECTION: '',
  };
}

/** Where the user's engine is, as entries of `mayReach`. */
export function engineEntries(): readonly string[] {
  // `--at` needs no engine, so a wrong DOCKER_HOST is no mistake there.
  const address = tryOr(() => engineAddress(process.env), undefined);
  if (address === undefined) return [];
  return [address.kind === 'socket' ? address.path : `${address.host}:${address.port ?? SSH_PORT}`];
}
