/** What a workload declares so that its runs compare the nodes' own copies: see src/history/replicas.ts. */
import { READ_REPLICA, type TrialStep, type WorkloadOperation } from '../../src/internal.js';

export function replicaOperation(result: 'number' | 'list' | 'unordered'): WorkloadOperation {
  const meaning = "null -> like read, but from the node's own copy, which may lag";
  return { meaning, optional: true, parameters: ['key'], result };
}

export function replicaTrial(expected: unknown): TrialStep {
  const hint = `${READ_REPLICA} must return what read does. Leave it out unless every node with clients has every key.`;
  return { f: READ_REPLICA, value: null, expected: [expected], when: 'after a write', hint, needs: [READ_REPLICA] };
}
