import type { ClusterCapability, ProvisionRequest, Support } from '../../../../src/internal.js';
import { ENDING, stoppable, whyNotStopped } from '../../../shared/choose/tmpfs.js';
import { needsLinks } from '../../../shared/links/means.js';
import type { EngineFacts } from '../../engine/connect.js';
import { projectClocks } from '../../examine.js';
import { holderCapabilities } from '../../holder.js';
import { labelsOf } from '../../labels.js';
import type { CopiedNode } from '../choose/layout.js';
import { ONLY_PREPARES } from '../choose/needs.js';
import type { Source } from '../choose/source.js';
import type { Service } from '../read/project.js';
import { copyOf, literal, type Copy, type PlacedNode } from './copy.js';
import { diskObstacle, mountDisks, shrinkDisks } from './disks.js';
import { relayToNeighbors } from './neighbors.js';

const ON_DISKS: readonly ClusterCapability[] = ['disk-damage', 'full-disk', 'power-loss'];
const USE_A_VOLUME = 'Put the data on a volume, for example in a second file (--compose FILE,OVERRIDE).';
const ALLOW_KILLS = 'Remove a service from neverKill in the test file.';

interface Purpose extends Pick<ProvisionRequest, 'runId' | 'needs' | 'tapsStatements'> {
  /** faultline's node image. */
  readonly image: string;
}

/** The copy, prepared for the faults of a run. Without a purpose it only serves to describe the copy. */
export function draftOf(
  { project, layout, deployment, engine, needs }: Source,
  purpose: Purpose = { runId: '', needs: [], image: '' },
): Copy {
  const copy = copyOf(project, layout.nodes, {
    choice: deployment,
    labels: (role, node) => labelsOf(purpose.runId, role, node),
    holder: (node) => holderOf(node, purpose),
  });
  for (const service of copy.nodes.flatMap(({ program, holder }) => [program, holder]))
    copy.file.services[service] = {
      ...copy.file.services[service],
      container_name: containerName(purpose.runId, service),
    };
  for (const [name, service] of Object.entries(copy.file.services))
    if (needs.get(name)?.reason === ONLY_PREPARES) service.deploy = { ...service.deploy, replicas: 0 };
  relayToNeighbors(copy, project, { image: purpose.image, labels: literal(labelsOf(purpose.runId, 'exec')) });
  // An internal network reaches the host, where the original publishes its ports, unless its bridge has no address.
  if (deployment.internet !== true)
    for (const network of Object.values(copy.file.networks ?? {}))
      network['driver_opts'] = { 'com.docker.network.bridge.inhibit_ipv4': 'true' };
  mountDisks(copy);
  // Under a power layer, the files are in that layer's volume and count as its memory.
  if (purpose.needs.includes('full-disk') && !purpose.needs.includes('power-loss'))
    shrinkDisks(copy, engine.facts.memoryBytes);
  return copy;
}

export const projectName = (runId: string): string => `faultline-${runId}`.toLowerCase();
export const containerName = (runId: string, service: string): string => `faultline-${runId}-${service}`;

export function needsAgents(needs: Purpose['needs']): boolean {
  return needsLinks(needs) || needs.some((need) => ['disk-damage', 'full-disk', 'clock', 'membership'].includes(need));
}

function holderOf({ name: self, statements }: CopiedNode, { runId, needs, tapsStatements, image }: Purpose): Service {
  const hasProxy = tapsStatements === true && statements !== undefined;
  const agent = ['node', '/opt/faultline/link-agent.js', JSON.stringify({ runId, self, mountedData: true })];
  return {
    image,
    entrypoint: needsAgents(needs) || hasProxy ? agent : ['sleep', 'infinity'],
    stdin_open: true,
    cpu_shares: 8192,
    cap_drop: ['ALL'],
    cap_add: holderCapabilities(needsLinks(needs) || hasProxy),
    logging: { driver: 'none' },
  };
}

/** Where the faults of a copy differ from those of the Docker cluster. */
export function limitsOf(
  nodes: readonly Pick<PlacedNode, 'label' | 'volumes' | 'dataOnTmpfs' | 'tier' | 'hasClients' | 'whyNotStopped'>[],
  facts: Pick<EngineFacts, 'architecture' | 'hasCgroups'>,
): ReadonlyMap<ClusterCapability, Support> {
  const limits = new Map<ClusterCapability, Support>([
    ['terminate', { ok: true, by: "the engine (the service's stop signal)" }],
    ['clock', projectClocks(facts)],
  ]);
  const targets = stoppable(nodes);
  const obstacle = diskObstacle(nodes) ?? diskObstacle(targets);
  if (obstacle !== undefined) for (const capability of ON_DISKS) limits.set(capability, obstacle);
  const why = nodes.map(whyNotStopped).find(Boolean);
  const remedy = nodes.some(({ dataOnTmpfs }) => dataOnTmpfs !== undefined) ? USE_A_VOLUME : ALLOW_KILLS;
  if (why !== undefined && targets.length === 0)
    for (const capability of [...ENDING, ...ON_DISKS]) limits.set(capability, { ok: false, why, remedy });
  return limits;
}
