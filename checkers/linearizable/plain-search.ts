import { OUTCOME } from '../../src/internal.js';
import { CHECK_EVERY, expired, type Budget } from '../shared/budget.js';
import type { Objects } from './object-history.js';
import { OBSERVES, REFUSED, type Steps } from './plain-steps.js';
import { IMPOSSIBLE } from './states.js';

/** A mask has a bit for each of 30 slots. */
const SLOTS = 2 ** 30 - 1;
/** Each choice costs a credit. A search earns credits with each new event, and saves up to about MAX_CREDIT. */
const FIRST_CREDIT = 2048;
const CREDIT_PER_EVENT = 16;
const MAX_CREDIT = 16_384;
/** How many choices can be taken back, and how many configurations are remembered. */
const FRAMES = 1024;
const REMEMBERED = 4096;

/** A frame stores a configuration at which a choice is made. These fields are copies of those of the search. */
const AT = 0;
const STATE = 1;
const OPEN = 2;
const UNKNOWNS = 3;
const WAITING = 4;
const SPARE = 5;
/** The bits of WAITING and SPARE that have not been chosen yet. */
const UNTRIED_WAITING = 6;
const UNTRIED_SPARE = 7;
const FIELDS = 8;

/** Why a walk over the events stopped: none are left, a completion forces a choice, or an operation gets no slot. */
type Stop = 'end' | 'choice' | 'refused';

/**
 * A depth-first search that needs no preparation: it walks the table's own columns, with a few small buffers for all
 * keys. It either finds an order, which proves the key valid, or gives up after work linear in the number of events.
 * Because giving up proves nothing, it may overlook orders: it remembers only hashes of recent configurations, takes
 * back only recent choices, and uses only the latest indeterminate operations.
 */
export class PlainSearch {
  /** The number of choices tried so far, for all keys. */
  tried = 0;
  /** After a search has run out of choices, the row of the first completion that it never got past. Otherwise -1. */
  stuck = -1;
  readonly #events: Int32Array;
  readonly #outcome: Uint8Array;
  readonly #steps: Steps;
  readonly #budget: Budget;
  /** For each row, the slot that it holds while it is open, and its role. */
  readonly #slotOf: Uint8Array;
  readonly #roleOf: Uint8Array;
  /** For each slot, the row that holds it. */
  readonly #rowIn = new Int32Array(32);
  /** The rows of the key's indeterminate operations, in order of invocation. */
  readonly #unknown: number[] = [];
  /** A ring that holds the frames from `#bottom` up to `#top`. */
  readonly #frames = new Int32Array(FRAMES * FIELDS);
  #bottom = 0;
  #top = 0;
  readonly #seen = new Int32Array(REMEMBERED);
  /** The furthest event that the search of this key has reached. */
  #furthest = 0;
  #credit = 0;

  // The current configuration.
  /** The next event. */
  #at = 0;
  #state = 0;
  /** The slots of the open operations, and of those that have not taken effect yet. */
  #open = 0;
  #waiting = 0;
  /** How many indeterminate operations have been invoked. */
  #unknowns = 0;
  /** Bit i is set if the i-th indeterminate operation from the last has not been used. */
  #spare = 0;

  constructor({ events, table }: Objects, steps: Steps, budget: Budget) {
    this.#events = events;
    this.#outcome = table.outcome;
    this.#steps = steps;
    this.#budget = budget;
    this.#slotOf = new Uint8Array(table.size);
    this.#roleOf = new Uint8Array(table.size);
  }

  /**
   * Whether it finds an order for the events of one key. Observers take effect as soon as they can, and the other
   * operations only once a completion forces a choice.
   */
  proves(from: number, to: number): boolean {
    this.#begin(from, to);
    for (;;) {
      const stop = this.#walk(to);
      if (stop !== 'choice') return stop === 'end';
      if (this.#isFirstVisit()) this.#pushFrame();
      if (!this.#choose()) return false;
      this.#satisfyObservers();
    }
  }

  #begin(from: number, to: number): void {
    this.stuck = -1;
    this.#bottom = 0;
    this.#top = 0;
    this.#furthest = from - 1;
    this.#credit = FIRST_CREDIT;
    this.#at = from;
    this.#state = this.#steps.begin(from, to);
    this.#open = 0;
    this.#waiting = 0;
    this.#unknowns = 0;
    this.#spare = 0;
  }

  /** Passes events up to the completion of an operation that has not taken effect. */
  #walk(to: number): Stop {
    const events = this.#events;
    const outcomes = this.#outcome;
    for (let at = this.#at; at < to; at++) {
      const event = events[at] as number;
      const row = event >> 1;
      const outcome = outcomes[row];
      if (outcome === OUTCOME.fail) continue;
      const isInvocation = (event & 1) === 0;
      if (at > this.#furthest) {
        this.#furthest = at;
        if (this.#credit < MAX_CREDIT) this.#credit += CREDIT_PER_EVENT;
        if (isInvocation && !this.#assignSlot(row)) return 'refused';
      }
      if (isInvocation) {
        if (outcome === OUTCOME.ok) this.#invoke(row);
        else this.#invokeIndeterminate(row);
      } else if (outcome === OUTCOME.ok) {
        const bit = 1 << (this.#slotOf[row] as number);
        if ((this.#waiting & bit) !== 0) {
          this.#at = at;
          return 'choice';
        }
        this.#open ^= bit;
      }
    }
    return 'end';
  }

  /** Returns false if the model refuses the operation, or if all slots are taken. */
  #assignSlot(row: number): boolean {
    const role = this.#steps.role(row);
    if (role === REFUSED || this.#open === SLOTS) return false;
    this.#slotOf[row] = lowest(~this.#open);
    this.#roleOf[row] = role;
    return true;
  }

  #invoke(row: number): void {
    const slot = this.#slotOf[row] as number;
    const state = this.#state;
    this.#rowIn[slot] = row;
    this.#open |= 1 << slot;
    const isSatisfied = this.#roleOf[row] === OBSERVES && this.#steps.step(state, row) === state;
    if (!isSatisfied) this.#waiting |= 1 << slot;
  }

  #invokeIndeterminate(row: number): void {
    if (this.#roleOf[row] === OBSERVES) return;
    this.#unknown[this.#unknowns++] = row;
    this.#spare = ((this.#spare << 1) | 1) & SLOTS;
  }

  /** Remembers the configuration, and returns whether it was not remembered already. */
  #isFirstVisit(): boolean {
    // With `#spare` in the hash, a dead end would be explored again for every set of indeterminate operations.
    const hash = mix(mix(mix(1, this.#at), this.#state), this.#waiting);
    const bucket = hash & (REMEMBERED - 1);
    if (this.#seen[bucket] === hash) return false;
    this.#seen[bucket] = hash;
    return true;
  }

  /** Stores the configuration. If the ring is full, the oldest frame is lost. */
  #pushFrame(): void {
    const frames = this.#frames;
    const frame = (this.#top % FRAMES) * FIELDS;
    this.#top++;
    if (this.#top - this.#bottom > FRAMES) this.#bottom++;
    frames[frame + AT] = this.#at;
    frames[frame + STATE] = this.#state;
    frames[frame + OPEN] = this.#open;
    frames[frame + UNKNOWNS] = this.#unknowns;
    frames[frame + WAITING] = this.#waiting;
    frames[frame + SPARE] = this.#spare;
    frames[frame + UNTRIED_WAITING] = this.#waiting;
    frames[frame + UNTRIED_SPARE] = this.#spare;
  }

  /** Applies the next possible choice of the latest frame that has one left. Returns false if the search gives up. */
  #choose(): boolean {
    const frames = this.#frames;
    while (this.#top > this.#bottom && this.#credit > 0) {
      this.#credit--;
      this.tried++;
      if (this.tried % CHECK_EVERY === 0 && expired(this.#budget)) return false;
      const frame = ((this.#top - 1) % FRAMES) * FIELDS;
      const isExhausted = frames[frame + UNTRIED_WAITING] === 0 && frames[frame + UNTRIED_SPARE] === 0;
      if (isExhausted) {
        this.#top--;
        continue;
      }
      this.#restore(frame);
      const row = this.#takeUntried(frame);
      if (this.#roleOf[row] === OBSERVES) continue;
      this.#state = this.#steps.step(frames[frame + STATE] as number, row);
      if (this.#state !== IMPOSSIBLE) return true;
    }
    this.stuck = (this.#events[this.#furthest] as number) >> 1;
    return false;
  }

  /** Goes back to the configuration of a frame, except for its state. Each event that is taken back costs a credit. */
  #restore(frame: number): void {
    const frames = this.#frames;
    const back = frames[frame + AT] as number;
    for (let at = this.#at - 1; at >= back; at--) {
      const row = (this.#events[at] as number) >> 1;
      if (this.#outcome[row] === OUTCOME.ok) this.#rowIn[this.#slotOf[row] as number] = row;
    }
    this.#credit -= this.#at - back;
    this.#at = back;
    this.#open = frames[frame + OPEN] as number;
    this.#unknowns = frames[frame + UNKNOWNS] as number;
    this.#waiting = frames[frame + WAITING] as number;
    this.#spare = frames[frame + SPARE] as number;
  }

  /**
   * Picks an operation that a frame has not tried, counts it as having taken effect, and returns its row. The operation
   * that completes comes first, then the other open ones, then the indeterminate ones.
   */
  #takeUntried(frame: number): number {
    const frames = this.#frames;
    const untried = frames[frame + UNTRIED_WAITING] as number;
    if (untried !== 0) {
      const completing = this.#slotOf[(this.#events[this.#at] as number) >> 1] as number;
      const slot = (untried & (1 << completing)) !== 0 ? completing : lowest(untried);
      frames[frame + UNTRIED_WAITING] = untried ^ (1 << slot);
      this.#waiting ^= 1 << slot;
      return this.#rowIn[slot] as number;
    }
    const untriedSpare = frames[frame + UNTRIED_SPARE] as number;
    const fromLast = lowest(untriedSpare);
    frames[frame + UNTRIED_SPARE] = untriedSpare ^ (1 << fromLast);
    this.#spare ^= 1 << fromLast;
    return this.#unknown[this.#unknowns - 1 - fromLast] as number;
  }

  /** Lets the waiting observers take effect that match the new state. */
  #satisfyObservers(): void {
    const state = this.#state;
    for (let rest = this.#waiting; rest !== 0; rest &= rest - 1) {
      const slot = lowest(rest);
      const row = this.#rowIn[slot] as number;
      const isSatisfied = this.#roleOf[row] === OBSERVES && this.#steps.step(state, row) === state;
      if (isSatisfied) this.#waiting ^= 1 << slot;
    }
  }
}

/** The index of the lowest bit that is set. */
function lowest(mask: number): number {
  return 31 - Math.clz32(mask & -mask);
}

function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x2c1b3c6d);
  return product ^ (product >>> 15);
}
