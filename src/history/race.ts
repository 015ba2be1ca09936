import { isRecord } from './is-record.js';

/** The kinds of the built-in nemesis `race`. They tell its faults from those of a plug-in with the same name. */
export const RACE_KINDS = [
  'second-winner',
  'stale-votes',
  'half-repaired',
  'seesaw',
  'unheard-winner',
  'stale-acks',
  'half-caught-up',
  'comeback',
] as const;

/** The `stateLabel` of that nemesis. */
export const STEERED = 'in a steered election';

/** One stage of a steered election. It lasts until the next one begins. */
export interface RaceScene {
  /** When it began, in nanoseconds on the run's clock. */
  readonly timeNs: number;
  /** What happened, as a clause: "n2 won term 7 with the votes of n3 and n4". */
  readonly text: string;
  /** The directed links that carried messages, as `n1>n2`. All others between the targets held theirs back. */
  readonly open: readonly string[];
  /** The number of round trips, if the links were opened in one direction at a time. */
  readonly trips?: number;
  /** The nodes that were down. */
  readonly down?: readonly string[];
}

/** What a fault of the nemesis `race` did. Its stop records it as `race`. */
export interface RaceRecord {
  /** The nodes by their role in this round, such as `leader`, `winner` and `voters`. */
  readonly roles: Readonly<Record<string, readonly string[]>>;
  readonly scenes: readonly RaceScene[];
  /** How many elections the sequence needed a chosen node to win, and how many of them that node won. */
  readonly elections: { readonly tried: number; readonly won: number };
  /** Why the sequence did not reach its decisive moment. Such a round does not count as a test. */
  readonly failure?: string;
}

/** Reads the record in the value of a stop. */
export function raceIn(value: unknown): RaceRecord | undefined {
  const race = isRecord(value) ? value['race'] : undefined;
  const isWhole = isRecord(race) && isRecord(race['roles']) && isRecord(race['elections']);
  return isWhole && Array.isArray(race['scenes']) ? (race as unknown as RaceRecord) : undefined;
}
