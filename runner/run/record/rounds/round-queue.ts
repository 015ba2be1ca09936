import type { Family } from '../../../store/families.js';
import { nemesesIn, type Round } from '../../../store/rounds.js';
import type { Review } from './goals.js';
import type { Place } from './places.js';
import type { Probe, RunningRound } from './round.js';

/** A round, and where it plays. */
export interface PlacedRound {
  readonly round: Round;
  readonly place: Place;
  readonly probe?: Probe;
}

/** How a round went. */
export interface Outcome {
  readonly running: RunningRound;
  readonly review: Review;
  /** Whether a client succeeded afterward. */
  readonly hasRecovered: boolean;
}

/** The rounds of one family, in the order in which they are played. */
export interface RoundQueue {
  /** The rounds that the run still owes the family, which has had `spentMs` so far. */
  owed(spentMs: number): readonly PlacedRound[];
  /** The round to play if none is owed. */
  further(): PlacedRound | undefined;
  played(placed: PlacedRound, outcome: Outcome): Promise<void> | void;
}

/** What a queue needs to know about the run. The answers change while it goes on. */
export interface QueueContext {
  /** The places in each of which a round must play. There is none if it does not fit the system. */
  placesFor(round: Round): readonly Place[];
  hasTakenEffect(nemesis: string): boolean;
  /** How often a round is played in all, if it keeps going as it just has. */
  triesAfter(review: Review): number;
}

/** A round that some of its places have had is owed to the others for up to this multiple of the budget. */
const BUDGET_TO_FINISH = 2;

/** Plays the planned rounds of a family in order, and then starts over. */
export class PlannedQueue implements RoundQueue {
  readonly #plays = new Map<Round, number>();
  /** How often each round has been played in vain since it last counted, or was given up. */
  readonly #misses = new Map<Round, number>();

  constructor(
    private readonly family: Family,
    private readonly context: QueueContext,
  ) {}

  owed(spentMs: number): readonly PlacedRound[] {
    const { family, context } = this;
    const { budgetMs = Infinity } = family;
    return family.rounds.flatMap((round) => {
      const plays = this.#playsOf(round);
      const limitMs = plays === 0 || family.isCapped === true ? budgetMs : BUDGET_TO_FINISH * budgetMs;
      if (spentMs >= limitMs || !this.#isOwed(round)) return [];
      const places = context.placesFor(round).slice(plays);
      return places.map((place) => ({ round, place }));
    });
  }

  further(): PlacedRound | undefined {
    if (this.family.isCapped === true) return undefined;
    let next: PlacedRound | undefined;
    let fewestPasses = Infinity;
    for (const round of this.family.rounds) {
      const places = this.context.placesFor(round);
      const plays = this.#playsOf(round);
      const place = places[plays % places.length];
      const passes = Math.floor(plays / places.length);
      if (place === undefined || passes >= fewestPasses) continue;
      next = { round, place };
      fewestPasses = passes;
    }
    return next;
  }

  played({ round }: PlacedRound, { review }: Outcome): void {
    const tries = (this.#misses.get(round) ?? 0) + 1;
    const staysOwed = round.owed === 'once' && tries < this.context.triesAfter(review);
    this.#misses.set(round, staysOwed ? tries : 0);
    if (!staysOwed) this.#plays.set(round, this.#playsOf(round) + 1);
  }

  #isOwed(round: Round): boolean {
    if (round.owed !== 'until-effective') return round.owed === 'once';
    return [...nemesesIn([round])].some((name) => !this.context.hasTakenEffect(name));
  }

  #playsOf(round: Round): number {
    return this.#plays.get(round) ?? 0;
  }
}
