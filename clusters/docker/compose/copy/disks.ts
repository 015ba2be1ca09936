import type { Support } from '../../../../src/internal.js';
import { DATA_DIR } from '../../holder.js';
import { inMemory } from '../../power/mount.js';
import type { Copy, PlacedNode } from './copy.js';
import type { Service } from '../read/project.js';

type Node = Pick<PlacedNode, 'label' | 'volumes'>;

/** The size of a data volume that can be filled. Until then it takes only as much memory as its files. */
const VOLUME_BYTES = 2 ** 30;
/** Volumes that a server writes to, but in which a fault would miss its data. */
const NOT_DATA = [
  /^\/(etc|run|var\/(log|run))(\/|$)/,
  /\b(conf|certs?|configdb|(pre)?initdb)\b/,
  // Some images keep everything in /config, and Kafka calls its data logs.
  /.\/config\/?$/,
  /^(?!\/var\/lib\/).*\/logs?\/?$/,
  /(backup|archive)s?\/?$/,
];

const mayHoldData = ({ volumes }: Node): Node['volumes'] =>
  volumes.filter(({ target }) => !NOT_DATA.some((path) => path.test(target)));

/** The volumes that faults may affect. One that is shared would take the fault to nodes that were not chosen. */
export function disksOf(node: Node, nodes: readonly Node[]): Node['volumes'] {
  const shared = nodes.flatMap((other) =>
    other.label === node.label ? [] : other.volumes.map(({ source }) => source),
  );
  return mayHoldData(node).filter(({ source }) => !shared.includes(source));
}

/** Why no fault can affect the files of these nodes, if none can. */
export function diskObstacle(nodes: readonly Node[]): Support | undefined {
  const bare = nodes.filter((node) => disksOf(node, nodes).length === 0);
  const sharing = bare.find((node) => mayHoldData(node).length > 0);
  if (sharing === undefined && bare.length < nodes.length) return undefined;
  const why = sharing ? `${sharing.label} shares its volume with another node` : 'no node has a volume for its data';
  return { ok: false, why, remedy: 'Give each node its own volume for its data.' };
}

/** Lets each holder see its node's volumes. Only the files tell which of them the server uses, so its agent chooses. */
export function mountDisks({ file, nodes }: Copy): void {
  for (const node of nodes) {
    const volumes = disksOf(node, nodes).map(({ source }, i) => ({
      type: 'volume',
      source,
      target: `${DATA_DIR}/${i}`,
      // The volume must get its files and owner from the node's image.
      volume: { nocopy: true },
    }));
    file.services[node.holder] = { ...file.services[node.holder], volumes };
  }
}

export const fillableBytes = (engineBytes: number): number => Math.min(VOLUME_BYTES, Math.floor(engineBytes / 4));

/** Makes the nodes' volumes small enough to fill. Their files then count as memory, so the limits grow with them. */
export function shrinkDisks({ file, nodes }: Copy, engineBytes: number): void {
  const bytes = fillableBytes(engineBytes);
  const disks = [...new Set(nodes.flatMap((node) => disksOf(node, nodes)).map(({ source }) => source))];
  for (const [name, volume] of Object.entries(file.volumes ?? {}))
    if (disks.includes(name)) volume['driver_opts'] = inMemory(bytes);
  for (const service of Object.values(file.services))
    raiseMemory(service, bytes * disks.filter((disk) => service.volumes?.some(({ source }) => source === disk)).length);
}

function raiseMemory(service: Service, bytes: number): void {
  const settings = [
    [service, 'mem_limit'],
    [service, 'memswap_limit'],
    [service.deploy?.resources?.limits ?? {}, 'memory'],
  ] as const;
  // Compose gives a number of bytes, and -1 for no limit.
  for (const [owner, key] of settings) if (Number(owner[key]) > 0) owner[key] = String(Number(owner[key]) + bytes);
}
