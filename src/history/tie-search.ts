/** Finds out whether a history that is valid in the default order of its ties is valid in a possible order too. */
import { plural } from '../text.js';
import { NS_PER_MS, realClock } from '../time/clock.js';
import { Ties, type TiePlan } from './ties.js';

/** The search checks the history again at most this often, and at most this many operations in all. */
const MAX_PROBES = 256;
const MAX_OPERATIONS = 200_000;
/** It begins no check after this time. */
const MAX_MS = 10_000;

export interface TieOutcome {
  /** Set if the history is invalid. The violation shows in the order of this plan. */
  readonly plan?: TiePlan;
  /** What the verdict has to add. */
  readonly remark?: string;
}

/** Yields the Ties with which to read the history again, and takes whether it is valid, or undefined if undecided. */
type Probing<T> = Generator<Ties, T, boolean | undefined>;

/** `first` has ordered a history of `size` operations, which was then valid. */
export function* searchTies(first: Ties, size: number): Probing<TieOutcome> {
  const { loosened, simultaneous, loosenedClients } = first;
  if (loosened === 0) return unordered(simultaneous);
  const prober = new Prober(size);
  const strict = { isStrict: true };
  if (yield* prober.isValid(new Ties(strict))) return unordered(simultaneous);
  // Most violations depend on the order of only one client.
  for (const favored of loosenedClients)
    if ((yield* prober.isValid(new Ties({ favored }))) === false) return { plan: { favored } };

  const isValid = loosened <= prober.left ? yield* prober.hasValidOrder([], first.alternatives) : undefined;
  if (isValid === false) return { plan: strict, remark: 'every order of the equal times has a violation' };
  return unordered(isValid === true ? simultaneous : Math.max(loosened, simultaneous));
}

function unordered(count: number): TieOutcome {
  return count === 0 ? {} : { remark: `equal times leave the order of ${plural(count, 'operation')} open` };
}

class Prober {
  /** How many more checks it may ask for. */
  left: number;
  readonly #clock = realClock();

  constructor(size: number) {
    this.left = Math.min(MAX_PROBES, Math.floor(MAX_OPERATIONS / size));
  }

  *isValid(ties: Ties): Probing<boolean | undefined> {
    if (this.left === 0 || this.#clock.now() > MAX_MS * NS_PER_MS) return undefined;
    this.left--;
    return yield ties;
  }

  /** A depth-first search. A violation after some picks remains with any further ones, which only add to the order. */
  *hasValidOrder(earlier: readonly number[], alternatives: number): Probing<boolean | undefined> {
    if (alternatives === 0) return true;
    for (let pick = 0; pick < alternatives; pick++) {
      const picks = [...earlier, pick];
      const ties = new Ties({ picks });
      const isValid = (yield* this.isValid(ties)) && (yield* this.hasValidOrder(picks, ties.alternatives));
      if (isValid !== false) return isValid;
    }
    return false;
  }
}
