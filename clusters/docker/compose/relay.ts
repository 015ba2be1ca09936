import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import type Docker from 'dockerode';
import { FaultlineError, type ClusterContext, type Endpoint, type ProvisionRequest } from '../../../src/index.js';
import { allOf } from '../../shared/async.js';
import { FIRST_PORT } from '../../shared/ports.js';
import { withDeadline } from '../deadline.js';
import { publishingHost, type Engine } from '../engine/connect.js';
import { startFailure } from '../holder.js';
import { helperIdentity } from '../labels.js';
import { bridgeOf, isDirect } from '../network/direct.js';
import { openTunnel } from '../network/tunnel.js';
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

/** Returns where clients reach each target: at a port that `basePort` asks for, at its own address, or by a tunnel. */
export async function endpointsOf(
  engine: Engine,
  targets: readonly Target[],
  request: RelayRequest,
  context: ClusterContext,
): Promise<readonly Endpoint[]> {
  const { basePort } = request;
  if (basePort !== undefined) {
    await publish(engine, targets, { ...request, basePort }, context);
    const host = publishingHost(engine);
    if (host !== undefined) return targets.map((_, i) => ({ host, port: basePort + i }));
  }
  const direct = await allOf(targets.map((target) => isDirect(target, bridgeOf(target.networkId))));
  if (direct.every(Boolean)) return targets.map(({ host, port }) => ({ host, port }));
  const networks = targets.map(({ networkId }) => networkId);
  const forward = await openTunnel(engine.docker, networks, request, context);
  return allOf(targets.map((target) => forward(() => target)));
}

/** Internal networks cannot publish ports, so a relay joins them. The nodes themselves get no route to the outside. */
async function publish(
  { docker, host }: Engine,
  targets: readonly Target[],
  request: Required<RelayRequest>,
  { defer, onLost }: ClusterContext,
): Promise<void> {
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
  } catch (cause) {
    throw startFailure(request.runId, 'the relay', cause);
  }
}

function bridgeAddress(networkId: string, interfaces = networkInterfaces()): string | undefined {
  return interfaces[bridgeOf(networkId)]?.find(({ family }) => family === 'IPv4')?.address;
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
  { runId, image, basePort }: Required<RelayRequest>,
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
        targets.map((_, i) => [portKey(i), [{ HostIp, HostPort: String(basePort + i) }]]),
      ),
    },
  };
}
