import { isRunnerNote, roundEndNote, type Anomaly, type History } from '../../src/internal.js';
import type { Leadership } from './failovers.js';
import { countBelow } from '../shared/sorted.js';

/** What the rounds of a run did to its leader. */
export interface RoundsReview {
  /** The number of rounds with a failover. Undefined if the system names no leader. */
  readonly withFailover: number | undefined;
  /** Whether a fault was kept in force so that another node would take over. */
  readonly waited: boolean;
}

/** Returns undefined if the faults were independent. A round lasts until the next one has found its leader. */
export function reviewRounds(history: History, { reigns, failovers }: Leadership): RoundsReview | undefined {
  const starts = history.notes.filter((op) => isRunnerNote(op, 'round')).map(({ time }) => time);
  if (starts.length === 0) return undefined;
  const waited = history.notes.some((op) => (roundEndNote(op)?.elections.length ?? 0) > 0);
  if (reigns.length === 0) return { withFailover: undefined, waited };
  // The rounds are numbered from 1.
  const rounds = failovers.map(({ time }) => countBelow(starts, time)).filter((round) => round > 0);
  return { withFailover: new Set(rounds).size, waited };
}

/** Notes that the leader stayed the same. It is a warning only if a round tried to replace it. */
export function noFailover({ withFailover, waited }: RoundsReview): readonly Anomaly[] {
  if (withFailover !== 0) return [];
  const note = { kind: 'leader-not-replaced', message: 'no round replaced the leader', ops: [] };
  const brief = 'No round replaced the leader, so failover was not tested.';
  return [waited ? { ...note, brief } : note];
}
