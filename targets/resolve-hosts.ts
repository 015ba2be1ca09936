import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import type { Cluster } from '../src/control/cluster.js';
import { isAddressedByUser, ownershipOf } from '../src/control/ownership.js';
import { traitsOfCluster } from '../runner/registry/cluster-facts.js';

const UNCHANGED: Disposable = { [Symbol.dispose]: () => undefined };

const clusters = new Set<Pick<Cluster, 'nodes'>>();
let isInstalled = false;

/**
 * Makes the host names of the nodes resolve in this process until the result is disposed. Many drivers connect to names
 * that the server tells them.
 */
export function resolveHosts(cluster: Pick<Cluster, 'provider' | 'ownership' | 'nodes'>): Disposable {
  // Names that the user has given already resolve, and the server may listen on only one of their addresses.
  if (isAddressedByUser(ownershipOf(cluster))) return UNCHANGED;
  // The address of a pod may belong to another host in this machine's network.
  if (traitsOfCluster(cluster.provider).pods === true) return UNCHANGED;
  if (!isInstalled) {
    isInstalled = true;
    dns.lookup = translating(dns.lookup);
    dns.promises.lookup = translating(dns.promises.lookup);
    syncBuiltinESMExports();
  }
  const entry = { nodes: cluster.nodes };
  clusters.add(entry);
  return { [Symbol.dispose]: () => void clusters.delete(entry) };
}

function translating<F extends (...args: never[]) => unknown>(lookup: F): F {
  return new Proxy(lookup, {
    apply: (target, self, [name, ...rest]: unknown[]): unknown =>
      Reflect.apply(target, self, [addressOf(name) ?? name, ...rest]),
  });
}

/** Prefers the container's own address, because an announced port is not the one that is published on the host. */
function addressOf(name: unknown): string | undefined {
  if (typeof name !== 'string' || isIP(name) !== 0) return undefined;
  const node = [...clusters]
    .flatMap(({ nodes }) => nodes)
    .find(({ instance }) => instance?.hosts().some((host) => host.toLowerCase() === name.toLowerCase()));
  return node?.instance?.hosts().find((host) => isIP(host) !== 0);
}
