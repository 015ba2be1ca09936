import { networkInterfaces } from 'node:os';
import type Docker from 'dockerode';
import type { ClusterContext, Endpoint, ProvisionRequest } from '../../../../src/internal.js';
import { allOf } from '../../../shared/async.js';
import { bridgeOf, isDirect } from '../../network/direct.js';
import { openTunnel } from '../../network/tunnel.js';

/** A node's port in one of the copy's networks. */
export interface Target extends Endpoint {
  readonly networkId: string;
}

/** Returns where clients reach a port of a node. */
export type Reach = (target: Endpoint) => Promise<Endpoint>;

/** Finds the way to the hosts of these targets: their own addresses, or else a tunnel. */
export async function reachOf(
  docker: Docker,
  targets: readonly Target[],
  request: Pick<ProvisionRequest, 'runId' | 'log'> & { readonly image: string },
  context: ClusterContext,
): Promise<Reach> {
  const direct = await allOf(targets.map((target) => isDirect(target, bridgeOf(target.networkId))));
  if (direct.every(Boolean)) return async ({ host, port }) => ({ host, port });
  const networks = targets.map(({ networkId }) => networkId);
  const forward = await openTunnel(docker, networks, request, context);
  return (target) => forward(() => target);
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
