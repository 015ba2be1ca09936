/** Separates what a run has failed to test from what it was never meant to. */
import { defined } from '../../shared/defined.js';
import type { PlayedRounds, Untested } from '../../store/rounds.js';
import type { Plan, StoredResults } from '../../store/schema.js';

/** The fields of the results that describe the rounds. */
export function roundsAndPortion(
  plan: Plan,
  rounds: PlayedRounds | undefined,
): Pick<StoredResults, 'rounds' | 'portion'> {
  const { part, elsewhere } = plan;
  if (rounds === undefined || part === undefined || elsewhere === undefined) return defined({ rounds });
  const { untested } = rounds;
  const portion = { part, unfinished: unfinishedIn(plan, untested), ...defined({ untested }) };
  const unreached = rounds.unreached?.filter((name) => !elsewhere.nemeses.includes(name));
  const own = untested && ownGaps(untested, elsewhere.sequences);
  return { rounds: { ...rounds, ...defined({ unreached, untested: own }) }, portion };
}

function unfinishedIn({ rounds = [] }: Plan, untested: Untested | undefined): string[] {
  const owed = new Set(rounds.filter((round) => round.owed === 'once').map(({ sequence }) => sequence));
  return [...owed].filter((name) => untested?.sequences.includes(name));
}

/** The longest pause, the longest lag and the changes of members are known only for all parts together. */
function ownGaps(untested: Untested, elsewhere: readonly string[]): Untested {
  const { longestPauseMs: _pause, leaseMs: _lease, longestLag: _lag, membership: _membership, ...own } = untested;
  return { ...own, sequences: own.sequences.filter((name) => !elsewhere.includes(name)) };
}
