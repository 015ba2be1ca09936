import { once } from 'node:events';
import type Docker from 'dockerode';
import { FaultlineError, timeoutFactor, type ClusterContext, type ProvisionRequest } from '../../../src/internal.js';
import { forwardThrough, type Forward } from '../../shared/tunnel/forward.js';
import { Multiplexer } from '../../shared/tunnel/multiplexer.js';
import { removeContainer, withDeadline } from '../deadline.js';
import { startFailure } from '../holder.js';
import { helperIdentity } from '../labels.js';
import { ATTACHED, startAttached } from '../program/exec.js';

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
        Cmd: ['node', '/opt/faultline/tunnel.js', String(timeoutFactor())],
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
    return forwardThrough(multiplexer, defer);
  } catch (cause) {
    throw startFailure(runId, 'the tunnel', cause);
  }
}
