import type { History, Operation } from '../../src/index.js';
import { phaseStart } from '../../src/internal.js';

/** The phase of a run that follows the healing. In a history file, it is empty. */
export interface FinalPhase {
  readonly includes: (operation: Operation) => boolean;
  /** Whether the operation had succeeded when the phase began. */
  readonly follows: (operation: Operation) => boolean;
  /** Whether the operations cover every node that the phase asked. A silent one may be the only one up to date. */
  readonly isEveryNode: (operations: readonly Operation[]) => boolean;
}

export function finalPhaseOf(history: History): FinalPhase {
  const start = phaseStart(history.ops, 'final')?.index ?? Infinity;
  const includes = ({ invoke }: Operation): boolean => invoke.index > start;
  const nodesOf = (operations: readonly Operation[]) => new Set(operations.map(({ invoke }) => invoke.node));
  const asked = nodesOf(history.clientOperations().filter(includes));
  return {
    includes,
    follows: ({ completion }) => completion?.type === 'ok' && completion.index < start,
    isEveryNode: (operations) => nodesOf(operations).size >= asked.size,
  };
}
