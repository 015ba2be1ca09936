import type { BugInfo } from '../../src/index.js';

/** Ways of using etcd that break guarantees a user may take for granted. etcd itself behaves as documented. */
export const ETCD_BUGS = [
  {
    name: 'serializable-reads',
    meaning:
      'Clients read with serializable=true and take what they get for the latest state: ' +
      'the node answers from its own copy, which may be behind.',
    part: 'reads',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append', 'counter', 'set'],
    symptom: 'stale reads at nodes that are cut off or slow',
    kind: 'safety',
  },
  {
    name: 'lease-lock',
    meaning:
      'Locks hang on leases, and nothing but the lock protects what they guard: ' +
      'a client that cannot renew its lease goes on as the holder, while another gets the lock.',
    part: 'locks',
    faults: ['partition'],
    workloads: ['lock'],
    symptom: 'two clients hold one lock at the same time',
    kind: 'safety',
    setting: { leaseSeconds: 1, heartbeatMs: 50, electionTimeoutMs: 500 },
  },
] as const satisfies readonly BugInfo[];
