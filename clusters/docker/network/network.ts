import { FaultlineError, type Random } from '../../../src/internal.js';
import { reasonOf, statusOf, withDeadline } from '../deadline.js';
import { labelsOf } from '../labels.js';
import {
  addressIn,
  formatSubnet,
  freeSubnets,
  localNetworks,
  parseSubnet,
  type Subnet,
} from '../../shared/links/subnet.js';
import type { Engine } from '../engine/connect.js';

/** The maximum number of subnets to try. Another run may take one between the check and the request. */
const ATTEMPTS = 16;
/** Lower addresses are left for the gateway and as spares. */
const FIRST_HOST = 11;

/** The private network of one run, with a static address for every node. */
export interface RunNetwork {
  readonly id: string;
  readonly name: string;
  readonly subnet: string;
  /** The address of the node with this zero-based index. */
  address(index: number): string;
}

/** Creates the run's network. Throws FaultlineError `no-subnet` or `network`. */
export async function createNetwork(
  engine: Engine,
  request: { readonly runId: string; readonly random: Random },
): Promise<RunNetwork> {
  const { docker } = engine;
  const name = `faultline-${request.runId}`;
  let tried = 0;
  for (const subnet of await subnetsFor(engine, request.random)) {
    if (++tried > ATTEMPTS) break;
    try {
      const network = await withDeadline(
        'creating the network',
        docker.createNetwork({
          Name: name,
          CheckDuplicate: true,
          Driver: 'bridge',
          IPAM: { Driver: 'default', Config: [{ Subnet: formatSubnet(subnet), Gateway: addressIn(subnet, 1) }] },
          Labels: labelsOf(request.runId, 'network'),
        }),
      );
      return {
        id: network.id,
        name,
        subnet: formatSubnet(subnet),
        address: (index) => addressIn(subnet, FIRST_HOST + index),
      };
    } catch (cause) {
      // The subnet was taken in the meantime.
      if (/overlap|conflict/i.test(reasonOf(cause)) && !/already exists/.test(reasonOf(cause))) continue;
      throw new FaultlineError('network', `the engine cannot create a network: ${reasonOf(cause)}`, {
        cause,
        hint:
          statusOf(cause) === 403
            ? 'The engine may be out of address pools. Run docker network prune to remove unused networks.'
            : "Check the engine's log.",
      });
    }
  }
  throw new FaultlineError('no-subnet', `found no free subnet for the nodes after ${tried} attempts`, {
    hint: 'List networks with docker network ls. Run faultline clean to remove leftovers of killed runs.',
  });
}

/** The subnets that are free on the engine, best first. This machine's routes do not matter to a remote engine. */
export async function subnetsFor({ docker, host }: Engine, random: Random): Promise<Iterable<Subnet>> {
  const networks = await withDeadline('listing networks', docker.listNetworks());
  const taken = networks.flatMap(({ IPAM }) =>
    (IPAM?.Config ?? []).flatMap(({ Subnet: text }) => parseSubnet(text ?? '') ?? []),
  );
  return freeSubnets(random.int(2 ** 31), taken, host === undefined ? localNetworks() : []);
}
