import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import { isIP } from 'node:net';
import type { Cluster } from '../../src/control/cluster.js';

const clusters = new Set<Pick<Cluster, 'nodes'>>();
let isInstalled = false;

/**
 * Makes the host names of the nodes resolve in this process until the result is disposed. Many drivers connect to names
 * that the server tells them.
 */
export function resolveHosts({ provider, nodes }: Pick<Cluster, 'provider' | 'nodes'>): Disposable {
  // The names of --at already resolve, and the server may listen on only one of their addresses.
  // The address of a pod may belong to another host in this machine's network.
  if (provider === 'at' || provider === 'kube') return { [Symbol.dispose]: () => undefined };
  if (!isInstalled) {
    isInstalled = true;
    dns.lookup = translating(dns.lookup);
    dns.promises.lookup = translating(dns.promises.lookup);
    syncBuiltinESMExports();
  }
  const cluster = { nodes };
  clusters.add(cluster);
  return { [Symbol.dispose]: () => void clusters.delete(cluster) };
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
