import type { BugInfo } from '../../src/internal.js';

/** Ways of using JetStream that break guarantees a user may take for granted. */
export const NATS_BUGS = [
  {
    name: 'direct-reads',
    meaning:
      'Clients read with direct get, the default for NATS buckets, and assume that the result is ' +
      'current, although any replica can answer from its local copy, which may lag.',
    part: 'reads',
    faults: ['partition', 'pause'],
    workloads: ['register'],
    symptom: 'Stale reads at partitioned or slow nodes.',
    kind: 'safety',
  },
] as const satisfies readonly BugInfo[];
