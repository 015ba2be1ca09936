import {
  firstPosition,
  NS_PER_MS,
  phaseStart,
  showMs,
  type Anomaly,
  type History,
  type Operation,
  type OperationList,
} from '../../src/internal.js';
import { tooLittleEvidence, type StatedReason } from './reasons.js';

export const WAIT_LONGER = 'If the nodes may take longer to catch up, raise --liveness-bound.';

/** The phase of a run that follows the healing. In a history file, it is empty. */
export interface FinalPhase {
  readonly hasBegun: boolean;
  /** The event that began it, or Infinity. */
  readonly startIndex: number;
  /** The operations that it invoked. */
  readonly operations: OperationList;
  readonly includes: (operation: Operation) => boolean;
  /** Whether the operation began more than this long after the phase. */
  readonly beginsAfter: (operation: Operation, ms: number) => boolean;
  /** Whether the operation had succeeded when the phase began. */
  readonly follows: (operation: Operation) => boolean;
  /** Whether the operations cover every node that the phase asked. A silent one may be the only one up to date. */
  readonly isEveryNode: (operations: readonly Operation[]) => boolean;
}

export function finalPhaseOf(history: History): FinalPhase {
  const { index: start = Infinity, time: startNs = Infinity } = phaseStart(history.notes, 'final') ?? {};
  const includes = ({ invoke }: Operation): boolean => invoke.index > start;
  const nodesOf = (operations: readonly Operation[]) => new Set(operations.map(({ invoke }) => invoke.node));
  const { size, invoked, sentTo } = history.table;
  const ofPhase = history.clients.slice(firstPosition(size, (row) => (invoked[row] as number) > start));
  const asked = new Set<string | undefined>();
  for (const row of ofPhase.rows) asked.add(sentTo(row));
  return {
    hasBegun: start < Infinity,
    startIndex: start,
    operations: ofPhase,
    includes,
    beginsAfter: ({ invoke }, ms) => invoke.time > startNs + ms * NS_PER_MS,
    follows: ({ completion }) => completion?.type === 'ok' && completion.index < start,
    isEveryNode: (operations) => nodesOf(operations).size >= asked.size,
  };
}

/** The reason for no verdict if a run ended while its nodes may still have been catching up. */
export function stillBehind(sign: string, boundMs: number): StatedReason {
  return tooLittleEvidence(
    'The run ended before it could show whether missing writes are lost or only late.',
    `${sign}, but the nodes had less than ${showMs(boundMs)} (--liveness-bound) to catch up`,
    'Run the test again, and let it finish.',
  );
}

/** Adds to a finding that nodes which lag for longer than the bound would cause too. */
export function afterWaiting<T extends Anomaly>(finding: T, boundMs: number): T {
  const message = `${finding.message} The nodes had at least ${showMs(boundMs)} to catch up.`;
  return { ...finding, message, advice: WAIT_LONGER };
}
