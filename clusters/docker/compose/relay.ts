import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import type Docker from 'dockerode';
import { FaultlineError, type ClusterContext, type Endpoint, type ProvisionRequest } from '../../../src/index.js';
import { FIRST_PORT } from '../../shared/ports.js';
import { withDeadline } from '../deadline.js';
import type { Engine } from '../engine/connect.js';
import { startFailure } from '../holder.js';
import { helperIdentity } from '../labels.js';
import { isReachable } from '../network/ports.js';
import { ATTACHED, startAttached } from '../program/exec.js';

const RELAY = `
const listening = JSON.parse(process.argv[1]).map(({ host, port }, i) => {
  const options = { allowHalfOpen: true, noDelay: true };
  const server = net.createServer(options, (client) => {
    const node = net.connect({ ...options, host, port });
    client.on('error', () => node.destroy()).pipe(node).on('error', () => client.destroy()).pipe(client);
  });
  return events.once(server.listen(${FIRST_PORT} + i), 'listening');
});
Promise.all(listening).then(() => console.log('ready'));
process.stdin.on('end', () => process.exit()).resume();`;

/** A node's port in one of the copy's networks. */
export interface Target extends Endpoint {
  readonly networkId: string;
}

type RelayRequest = Pick<ProvisionRequest, 'runId' | 'basePort' | 'log'> & { readonly image: string };

/**
 * Returns where clients reach each target. Internal networks cannot publish ports, so if their addresses are out of
 * reach, a relay joins them and publishes one port per node. The nodes themselves get no route to the outside.
 */
export async function endpointsOf(
  { docker, host }: Engine,
  targets: readonly Target[],
  request: RelayRequest,
  { defer, onLost }: ClusterContext,
): Promise<readonly Endpoint[]> {
  if (host === undefined && request.basePort === undefined && (await Promise.all(targets.map(isDirect))).every(Boolean))
    return targets.map((target) => ({ host: target.host, port: target.port }));
  try {
    const options = optionsOf(targets, host === undefined ? '127.0.0.1' : '0.0.0.0', request);
    const relay = await withDeadline('creating the relay', docker.createContainer(options));
    for (const id of new Set(targets.map(({ networkId }) => networkId)))
      await withDeadline('connecting the relay', docker.getNetwork(id).connect({ Container: relay.id }));
    const { input, output } = await startAttached(docker, relay, 'the relay', (said) => request.log(`relay: ${said}`));
    const onEnd = (): void =>
      onLost(new FaultlineError('relay-gone', 'the relay for clients has exited, so the run is void'));
    output.on('end', onEnd);
    defer('stop', () => {
      output.off('end', onEnd);
      input.end();
    });
    await withDeadline('starting the relay', once(output, 'data'));
    const { Ports } = (await withDeadline('inspecting the relay', relay.inspect())).NetworkSettings;
    return targets.map((_, i) => ({ host: host ?? '127.0.0.1', port: Number(Ports[portKey(i)]?.[0]?.HostPort) }));
  } catch (cause) {
    throw startFailure(request.runId, 'the relay', cause);
  }
}

/** Unless the network's bridge is on this machine, its addresses may belong to something else here. */
async function isDirect({ networkId, ...endpoint }: Target): Promise<boolean> {
  return bridgeAddress(networkId) !== undefined && isReachable(endpoint);
}

function bridgeAddress(networkId: string, interfaces = networkInterfaces()): string | undefined {
  return interfaces[`br-${networkId.slice(0, 12)}`]?.find(({ family }) => family === 'IPv4')?.address;
}

/**
 * The command that gives a name to the address from which clients connect directly, if they can. MariaDB looks up each
 * client before it greets it, and in an internal network the engine leaves that question unanswered for ten seconds.
 */
export function namingClients(networkId: string, interfaces = networkInterfaces()): [string, ...string[]] | undefined {
  const address = bridgeAddress(networkId, interfaces);
  return address === undefined ? undefined : ['sh', '-c', `echo ${address} faultline-clients >> /etc/hosts`];
}

const portKey = (index: number): string => `${FIRST_PORT + index}/tcp`;

function optionsOf(
  targets: readonly Target[],
  HostIp: string,
  { runId, image, basePort }: RelayRequest,
): Docker.ContainerCreateOptions {
  return {
    ...ATTACHED,
    ...helperIdentity(runId, 'relay'),
    Image: image,
    Entrypoint: [],
    Cmd: ['node', '-e', RELAY, JSON.stringify(targets)],
    ExposedPorts: Object.fromEntries(targets.map((_, i) => [portKey(i), {}])),
    HostConfig: {
      NetworkMode: 'bridge',
      CapDrop: ['ALL'],
      Sysctls: { 'net.ipv4.ip_forward': '0' },
      LogConfig: { Type: 'none', Config: {} },
      PortBindings: Object.fromEntries(
        targets.map((_, i) => [portKey(i), [{ HostIp, HostPort: basePort === undefined ? '' : String(basePort + i) }]]),
      ),
    },
  };
}
