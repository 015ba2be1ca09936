import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import type Docker from 'dockerode';
import { FaultlineError, type ClusterContext, type Endpoint, type ProvisionRequest } from '../../../src/index.js';
import { noteForwarder } from '../../../src/internal.js';
import { removeContainer, withDeadline } from '../deadline.js';
import { startFailure } from '../holder.js';
import { helperIdentity } from '../labels.js';
import { ATTACHED, startAttached } from '../program/exec.js';
import { Multiplexer, SOCKET_OPTIONS } from './multiplexer.js';

/** Opens a port on this machine that leads to wherever `target` is at the time of each connection. */
export type Forward = (target: () => Endpoint | undefined) => Promise<Endpoint>;

/**
 * Carries clients' connections over the connection to the engine, through a container in these networks. Unlike an
 * address or a published port, this cannot lead to another host, wherever faultline and the engine run.
 */
export async function openTunnel(
  docker: Docker,
  networks: readonly string[],
  { runId, image, log }: Pick<ProvisionRequest, 'runId' | 'log'> & { readonly image: string },
  { defer, onLost }: Pick<ClusterContext, 'defer' | 'onLost'>,
): Promise<Forward> {
  const [first = 'none', ...others] = networks.includes('host') ? ['host'] : new Set(networks);
  try {
    const container = await withDeadline(
      'creating the tunnel',
      docker.createContainer({
        ...ATTACHED,
        ...helperIdentity(runId, 'tunnel'),
        Image: image,
        Entrypoint: [],
        Cmd: ['node', '/opt/faultline/tunnel.js'],
        HostConfig: {
          NetworkMode: first,
          CapDrop: ['ALL'],
          // The nodes get no route from one network into another.
          Sysctls: first === 'host' ? {} : { 'net.ipv4.ip_forward': '0' },
          AutoRemove: true,
          LogConfig: { Type: 'none', Config: {} },
        },
      }),
    );
    defer('release', () => removeContainer(container, 'the tunnel'));
    for (const id of others)
      await withDeadline('connecting the tunnel', docker.getNetwork(id).connect({ Container: container.id }));
    const { input, output } = await startAttached(docker, container, 'the tunnel', (said) => log(`tunnel: ${said}`));
    const multiplexer = new Multiplexer(output, input, 'near');
    const onEnd = (): void =>
      onLost(new FaultlineError('relay-gone', 'the tunnel for clients has closed, so the run is void'));
    output.on('end', onEnd);
    defer('collect', () => void output.off('end', onEnd));
    await withDeadline('starting the tunnel', once(output, 'data'));
    return async (target) => {
      const server = createServer(SOCKET_OPTIONS, (socket) => {
        const endpoint = target();
        if (endpoint === undefined) socket.on('error', () => undefined).resetAndDestroy();
        else multiplexer.open(socket, endpoint);
      });
      defer('release', () => void server.close());
      await once(server.listen(0, '127.0.0.1'), 'listening');
      const here = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
      const noted = noteForwarder(here, async () => {
        const endpoint = target();
        return endpoint === undefined ? 'the node is down' : multiplexer.probe(endpoint);
      });
      defer('release', () => noted[Symbol.dispose]());
      return here;
    };
  } catch (cause) {
    throw startFailure(runId, 'the tunnel', cause);
  }
}
