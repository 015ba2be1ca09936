/** Finds where the requests of a call go: to the client's own replica, or to the service that `api.at` names. */
import { andList } from '../../runner/index.js';
import { clientNodes, type Cluster, type Endpoint, type Node } from '../../src/control/cluster.js';
import { mistake, show } from '../../targets/client-file/mistake.js';
import type { AppFile } from '../file.js';

export interface Replica {
  /** The name of its node. */
  readonly node: string;
  /** Undefined while its container is stopped. */
  endpoint(): Endpoint | undefined;
}

export interface Route {
  /** The first gets the request, and the others may get its repeats. */
  readonly replicas: readonly Replica[];
  /** It is put before each path. */
  readonly basePath: string;
  /** Set for a mock of another company's service, which is no part of the application. */
  readonly isOutside: boolean;
}

type Settings = Pick<AppFile, 'outside'>;

const COMPUTED_NAME =
  "If the name is computed, write it out once, as in api.at('admin'). That makes the service a node.";

/** The endpoints that a trial has found, for the nodes that take no plain HTTP. */
const moved = new WeakMap<Node, Endpoint>();

/** The routes of one client. */
export class Routes {
  readonly own: Route;

  constructor(
    private readonly node: Node,
    private readonly cluster: Pick<Cluster, 'nodes'>,
    private readonly settings: Settings,
  ) {
    const others = clientNodes(cluster).filter((other) => other !== node);
    const basePath = endpointOf(node)?.basePath ?? '';
    this.own = { replicas: [node, ...others].map(replicaOf), basePath, isOutside: false };
  }

  /** Throws a usage error if there is no such service. */
  to(service: string): Route {
    const { outside = {} } = this.settings;
    const port = Object.hasOwn(outside, service) ? outside[service] : undefined;
    const nodes = this.cluster.nodes.filter(({ instance }) => [instance?.service, instance?.tier].includes(service));
    if (nodes.includes(this.node)) return this.own;
    // Neighboring clients talk to different replicas here too.
    const first = this.node.index % nodes.length;
    const replicas = [...nodes.slice(first), ...nodes.slice(0, first)].map(replicaOf);
    if (replicas.length > 0) return { replicas, basePath: '', isOutside: port !== undefined };
    if (port === undefined) throw this.#unknown(service);
    return { replicas: [besides(this.node, port)], basePath: '', isOutside: true };
  }

  #unknown(service: string): Error {
    const services = this.cluster.nodes.flatMap(({ instance }) => instance?.service ?? []);
    // The services of --at are addresses.
    const named = new Set([
      ...services.filter((name) => !name.includes(':')),
      ...Object.keys(this.settings.outside ?? {}),
    ]);
    const known = named.size === 0 ? '' : `It knows ${andList([...named])}. `;
    const hasContainers = this.cluster.nodes.some(({ instance }) => instance?.image !== undefined);
    const ifComputed = hasContainers ? `\n  ${COMPUTED_NAME}` : '';
    return mistake(
      `api.at does not know the service ${show(service)}`,
      `${known}Name any other with its port, as in: export const outside = { payments: 4000 };${ifComputed}`,
    );
  }
}

function replicaOf(node: Node): Replica {
  return { node: node.name, endpoint: () => endpointOf(node) };
}

/** Another port on the host of a node. */
function besides(node: Node, port: number): Replica {
  return { node: node.name, endpoint: () => ({ host: node.endpoint('client').host, port }) };
}

/** Sends all later requests for a node to another of its ports. */
export function moveEndpoint(node: Node, endpoint: Endpoint): void {
  moved.set(node, endpoint);
}

/** Where a node gets its requests. Undefined while its container is stopped. */
export function endpointOf(node: Node): Endpoint | undefined {
  try {
    return moved.get(node) ?? node.endpoint('client');
  } catch {
    return undefined;
  }
}
