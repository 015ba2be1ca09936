/** What the deployments of the recorded cases consist of. */
import type { DatabaseFacts, Instance } from '../../src/internal.js';

export type Project = keyof typeof PROJECTS;

function servers(...names: readonly string[]): readonly Instance[] {
  return names.map((service) => ({ service, label: service, hasClients: true }));
}

function tier(service: string, more: Partial<Instance> = {}): Instance {
  return { service, label: service, tier: service, hasClients: false, ...more };
}

export const PROJECTS = {
  etcd: servers('etcd1', 'etcd2', 'etcd3'),
  postgres: servers('primary', 'standby'),
  redis: servers('redis'),
  store: servers('store1', 'store2', 'store3'),
  shop: [
    tier('api', { hasClients: true, isStateless: true }),
    tier('db'),
    tier('cache', { whyNotStopped: 'it keeps its data in memory' }),
    tier('worker', { isStateless: true }),
  ],
} as const;

/** The answers of the projects that run a known database. */
export const DATABASE_FACTS: Readonly<Record<string, DatabaseFacts>> = {
  etcd: {
    summary: 'etcd with 3 members.',
    settings: {
      electionMs: 1000,
      hasRaftStatus: true,
      seats: [1, 2, 3].map((n) => ({ name: `etcd${n}`, peerURLs: [`http://etcd${n}:2380`] })),
      canRejoin: true,
      survivesPower: true,
    },
  },
  postgres: {
    summary: 'PostgreSQL with a standby.',
    settings: {
      lagging: 'replicas',
      hasPrimary: true,
      failover: true,
      durable: true,
      transactions: { product: 'PostgreSQL', isolation: 'read-committed', reads: 'own', layout: 'replicas' },
    },
  },
  redis: {
    summary: 'Redis without appendonly.',
    settings: { ports: { n1: 6379 }, sentinels: [], failover: false, appendOnly: false },
  },
};
