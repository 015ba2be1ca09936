/** The sets of states with which the search follows a model that allows several next states. */

const STATE_BYTES = 1000;
/** A set may always have this many states. */
const FEW = 1024;

/** Two or more states that the object may be in, ordered by their keys. */
export class Several {
  readonly states: readonly unknown[];
  readonly key: string;

  constructor(keyed: readonly { readonly state: unknown; readonly key: string }[]) {
    const sorted = keyed.toSorted((a, b) => Number(a.key > b.key) - Number(a.key < b.key));
    this.states = sorted.map(({ state }) => state);
    this.key = sorted.map(({ key }) => `\0${key.length}:${key}`).join('');
  }
}

/**
 * Limits the size of sets, which can grow exponentially. An order that fits some of the possible states is a real one,
 * so a search that leaves states out can still prove a history valid.
 */
export class Breadth {
  /** Whether a state has been left out since `allow` was called. */
  isCut = false;
  #spare = 0;

  /** Starts over, with this much memory for the large sets together. */
  allow(bytes: number): void {
    this.isCut = false;
    this.#spare = bytes / STATE_BYTES;
  }

  /** Whether a set of this size may get another state. */
  admits(size: number): boolean {
    if (size < FEW || this.#spare-- > 0) return true;
    this.isCut = true;
    return false;
  }
}
