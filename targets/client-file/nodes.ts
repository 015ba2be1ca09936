import { isIP } from 'node:net';
import { labelOf, type Cluster, type Endpoint, type Node } from '../../src/control/cluster.js';
import { hasDisposableData } from '../../src/control/ownership.js';
import { isRecord } from '../../src/history/is-record.js';
import type { System } from '../../src/plugin/system.js';

/** A node as the client file sees it. */
export interface FileNode extends Endpoint {
  /** faultline's name for it, such as `n1`. */
  readonly name: string;
  /** The name of its service. A node without a service has its `name` here. */
  readonly service: string;
  /** The name of its tier, if the system has several. */
  readonly tier: string | undefined;
  /** The container's variables, or else those of faultline. */
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The container's command line. */
  readonly argv: readonly string[];
  /** The values of the system's `options`, as `-o name=value` has set them. They are the same for all nodes. */
  readonly options: Readonly<Record<string, unknown>>;
  /** In `connect`, the addresses of all nodes with clients, for a driver that picks its own. */
  readonly seeds: readonly Endpoint[];
}

/** The name of the port that the file's clients use. */
export function clientPortOf({ ports }: Pick<System, 'ports'>): string {
  return ports.includes('client') ? 'client' : (ports[0] ?? 'client');
}

/** The address is looked up on use: a restart may change it, and a stopped container may have none. */
export function fileNode(
  node: Node,
  port: string,
  options: unknown,
  onUse = (): void => undefined,
  all = [node] as readonly Node[],
): FileNode {
  const used = <T>(value: T): T => {
    onUse();
    return value;
  };
  return {
    name: node.name,
    get host() {
      return used(node.endpoint(port).host);
    },
    get port() {
      return used(node.endpoint(port).port);
    },
    get service() {
      return used(node.instance?.service ?? node.name);
    },
    tier: node.tier?.name,
    env: node.instance?.env ?? process.env,
    argv: node.instance?.argv ?? [],
    options: (options ?? {}) as FileNode['options'],
    get seeds() {
      return used(all.flatMap((each) => addressOf(each, port) ?? []));
    },
  };
}

/** Returns undefined for a node without an address, such as a stopped container. */
export function addressOf(node: Node, portName: string): Endpoint | undefined {
  try {
    const { host, port } = node.endpoint(portName);
    return { host, port };
  } catch {
    return undefined;
  }
}

/** Returns the nodes that match a node object, a service, a host, `host:port`, `[host, port]` or a URL. */
export function nodesMatching(answer: unknown, nodes: readonly Node[], portName: string): readonly Node[] {
  const name = isRecord(answer) ? answer['name'] : answer;
  const named = nodes.filter((node) => (isRecord(answer) ? node.name : labelOf(node)) === name);
  if (named.length > 0) return named;
  const parts: unknown = isRecord(answer) ? [answer['host'] ?? answer['ip'], answer['port']] : answer;
  const text = Array.isArray(parts) ? parts.filter(Boolean).join(':') : String(parts);
  const [, host = text, port] = /^(?:\w+:\/\/)?\[?(.*?)\]?(?::(\d+))?(?:\/.*)?$/.exec(text.trim()) ?? [];
  const plain = (each?: string): string | undefined => (each === 'localhost' ? '127.0.0.1' : each);
  const onHost = nodes.filter((node) =>
    [node.name, node.instance?.service, addressOf(node, portName)?.host, ...(node.instance?.hosts() ?? [])]
      .map(plain)
      .includes(plain(host)),
  );
  // A server knows its port inside the container, which may not be the one that clients use.
  if (onHost.length === 1 || port === undefined) return onHost;
  return onHost.filter((node) => addressOf(node, portName)?.port === Number(port));
}

/** Whether the nodes are a new copy of a project, whose original may be running too. */
export function isCopy(cluster: Cluster): boolean {
  return hasDisposableData(cluster) && cluster.nodes.some(({ instance }) => instance !== undefined);
}

export function isLoopback({ host }: Endpoint): boolean {
  return host.startsWith('127.') || host === '::1';
}

/** Whether a connection to this IP address and port leads to the node, directly or through a published port. */
export function leadsTo(peer: Endpoint, node: Node, portName: string): boolean {
  const { host, port } = node.endpoint(portName);
  const isPublished = port === peer.port && (host === peer.host || isIP(host) === 0);
  return isPublished || node.instance?.hosts().includes(peer.host) === true;
}
