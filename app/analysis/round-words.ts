/** Phrases about rounds that both the stored results and the reports use. */
import { plural, showTime } from '../shared/text.js';
import type { PlayedRounds } from '../store/rounds.js';

/** The length of a fault or an election: "3.2 s". */
export function showSpan(ms: number): string {
  return ms < 50 ? 'an instant' : showTime(ms * 1e6, 1);
}

export function failoversText(failovers: number, rounds: number): string {
  return `${failovers === 0 ? 'no round' : `${failovers} of ${plural(rounds, 'round')}`} replaced the leader`;
}

/** "3 of 4 attempts to steer elections worked. The chosen node won 5 of 6 elections." */
export function racesText({ rounds, steered, elections, won }: NonNullable<PlayedRounds['races']>): string {
  const wins = elections === 0 ? '' : ` The chosen node won ${won} of ${plural(elections, 'election')}.`;
  return `${steered} of ${plural(rounds, 'attempt')} to steer elections worked.${wins}`;
}
