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

export function racesText({ rounds, steered }: NonNullable<PlayedRounds['races']>): string {
  return `Messages were held back to steer leader elections. That worked in ${steered} of ${plural(rounds, 'round')}.`;
}
