/** Finds what a run has left out, so that VALID does not seem to say more than it does. */
import type { RecordedFault } from '../../../src/history/faults.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { Untested } from '../../store/rounds.js';
import type { StoredPlan } from '../../store/schema.js';

/** A round as the history shows it. */
interface PlayedRound {
  readonly sequence: string;
  readonly faults: readonly RecordedFault[];
  readonly cutShort?: true;
}

/** `writesMissedIn` counts the writes that were acknowledged while a fault kept its targets away. */
export function untestedIn(
  rounds: readonly PlayedRound[],
  plan: StoredPlan,
  writesMissedIn: (fault: RecordedFault) => number,
): Untested {
  const { sequences = [], compactsAfter = Infinity, timing, nodes, app } = plan;
  const whole = rounds.filter(({ faults, cutShort }) => cutShort !== true && faults.some(tookEffect));
  const played = new Set(whole.map(({ sequence }) => sequence));
  const faults = rounds.flatMap((round) => round.faults).filter(tookEffect);
  const pauses = faults.filter(({ nemesis, undoing }) => nemesis === 'pause' && Number.isFinite(undoing));
  const longestPauseMs = greatest(pauses.map(({ from, undoing }) => Math.round((undoing - from) / NS_PER_MS)));
  const longestLag = greatest(faults.map(writesMissedIn));
  const isReplicated = timing?.failover === true && app === undefined;
  const changedMembers = faults.some(({ nemesis }) => nemesis === 'members');
  return {
    sequences: sequences.filter((name) => !played.has(name)),
    allSequences: sequences.length,
    ...(nodes > 1 && { longestPauseMs }),
    ...(isReplicated && longestLag < compactsAfter && { longestLag }),
    ...(isReplicated && !changedMembers && { membership: true }),
  };
}

function tookEffect({ effect }: RecordedFault): boolean {
  return effect?.observed === true;
}

function greatest(values: readonly number[]): number {
  return values.reduce((a, b) => Math.max(a, b), 0);
}
