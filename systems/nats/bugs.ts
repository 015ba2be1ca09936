import type { BugInfo } from '../../src/index.js';

/** Ways of using JetStream that break guarantees a user may take for granted. */
export const NATS_BUGS = [
  {
    name: 'direct-reads',
    meaning:
      'Clients read by direct get, as buckets of NATS do by default, and take what they get for the latest state: ' +
      'any replica answers from its own copy, which may be behind.',
    part: 'reads',
    faults: ['partition', 'pause'],
    workloads: ['register'],
    symptom: 'stale reads at nodes that are cut off or slow',
    kind: 'safety',
  },
] as const satisfies readonly BugInfo[];
