import type { BugInfo } from '../../src/internal.js';

/** Ways of using etcd that break guarantees a user may take for granted. etcd itself behaves as documented. */
export const ETCD_BUGS = [
  {
    name: 'serializable-reads',
    meaning:
      'Clients read with serializable=true and assume that the result is current, ' +
      'although the node answers from its local copy, which may lag.',
    part: 'reads',
    faults: ['partition', 'pause'],
    workloads: ['register', 'append', 'counter', 'set'],
    symptom: 'Stale reads at partitioned or slow nodes.',
    kind: 'safety',
  },
  {
    name: 'lease-lock',
    meaning:
      'Locks expire with their leases, and there is no fencing. A client that cannot renew its ' +
      'lease keeps acting as the holder while another client acquires the lock.',
    part: 'locks',
    faults: ['partition'],
    workloads: ['lock'],
    symptom: 'Two clients hold the same lock at once.',
    kind: 'safety',
    setting: { leaseSeconds: 1, heartbeatMs: 50, electionTimeoutMs: 500 },
  },
] as const satisfies readonly BugInfo[];
