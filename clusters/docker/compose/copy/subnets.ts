import { messageOf, type ProvisionRequest } from '../../../../src/internal.js';
import { formatSubnet } from '../../../shared/links/subnet.js';
import { withDeadline } from '../../deadline.js';
import type { Engine } from '../../engine/connect.js';
import { subnetsFor } from '../../network/network.js';
import { projectName } from './draft.js';
import type { ComposeFile } from '../read/project.js';

const NO_POOL = /non-overlapping IPv4 address pool|address pools have been fully subnetted/;

/**
 * Calls `create`. If a VPN or other networks leave the engine no subnet to choose, it adds subnets to the file and
 * calls it again. The engine's choice comes first, because a project's access rules may expect its usual ranges.
 */
export async function withSubnets(
  engine: Engine,
  { networks = {} }: ComposeFile,
  { runId, random }: Pick<ProvisionRequest, 'runId' | 'random'>,
  create: () => Promise<void>,
): Promise<void> {
  try {
    await create();
  } catch (error) {
    if (!NO_POOL.test(messageOf(error))) throw error;
    const existing = (await withDeadline('listing networks', engine.docker.listNetworks())).map(({ Name }) => Name);
    const free = [...(await subnetsFor(engine, random.fork(`network of ${runId}`)))];
    for (const [key, network] of Object.entries(networks)) {
      const subnet = free.shift();
      if (subnet !== undefined && !existing.includes(`${projectName(runId)}_${key}`))
        network['ipam'] ??= { config: [{ subnet: formatSubnet(subnet) }] };
    }
    await create();
  }
}
