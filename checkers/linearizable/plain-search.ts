import { OUTCOME } from '../../src/index.js';
import { CHECK_EVERY, expired, type Budget } from '../shared/budget.js';
import type { KeyFinding } from './judge.js';
import type { AnyModel } from './model.js';
import { models } from './models/index.js';
import type { Objects } from './object-history.js';
import { ModelSteps, OBSERVES, REFUSED, RegisterSteps, type Steps } from './plain-steps.js';
import { IMPOSSIBLE } from './states.js';

/** A near-linear algorithm beats any search on one key. Over many short keys, its set-up costs more than it saves. */
const MANY_KEYS = 64;
const SHORT_EVENTS = 512;
/** The longest key of a model other than a register. Its states may be large, and no memory limit applies to them. */
const MAX_EVENTS_OF_MODEL = 1024;
/** The plain search is abandoned once its failures outnumber its successes by this many. */
const MAX_DEFICIT = 16;

/**
 * Returns a function that tries to prove a key valid by a plain search. On success, it returns the algorithm that would
 * otherwise have judged the key, for the counts in the result. On failure, `reached` maps the key to the row whose
 * completion the search did not get past.
 */
export function plainProver(
  objects: Objects,
  model: AnyModel,
  initial: unknown,
  budget: Budget,
  reached = new Map<number, number>(),
): ((key: number) => KeyFinding['algorithm'] | undefined) | undefined {
  const { starts, table } = objects;
  const hasMany = table.keys.length >= MANY_KEYS;
  // Stepping through copies of a queue or a set costs more than setting up the model's own algorithm.
  const isOutdone = model.quick !== undefined && (!hasMany || typeof model.init(initial) === 'object');
  if (isOutdone || expired(budget)) return undefined;
  // A copy of a built-in register may have other rules, which only its own `step` knows.
  const isRegister = model.register !== undefined && models[model.name] === model;
  const register = isRegister ? new RegisterSteps(objects, model, initial) : undefined;
  const search = new PlainSearch(objects, register ?? new ModelSteps(objects, model, initial), budget);
  const usual = register ? 'unique' : model.quick === undefined ? 'search' : 'quick';
  let deficit = 0;
  return (key) => {
    const from = starts[key] as number;
    const to = starts[key + 1] as number;
    if (deficit >= MAX_DEFICIT || (register === undefined && to - from > MAX_EVENTS_OF_MODEL)) return undefined;
    const algorithm = register?.repeats(from, Math.min(to, from + SHORT_EVENTS)) === true ? 'search' : usual;
    if (algorithm !== 'search' && !(hasMany && to - from <= SHORT_EVENTS)) return undefined;
    const isProved = search.proves(from, to);
    deficit += isProved ? -1 : 1;
    if (!isProved && search.stuck >= 0) reached.set(key, search.stuck);
    return isProved ? algorithm : undefined;
  };
}

/** A mask has a bit for each of 30 slots. */
const SLOTS = 2 ** 30 - 1;
/** Each choice costs a credit. A search earns credits with each new event, and saves up to about MAX_CREDIT. */
const FIRST_CREDIT = 2048;
const CREDIT_PER_EVENT = 16;
const MAX_CREDIT = 16_384;
/** How many choices can be taken back, how many numbers each one stores, and how many configurations are remembered. */
const FRAMES = 1024;
const FRAME = 8;
const REMEMBERED = 4096;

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
  /** For each row, twice the slot that it holds while it is open, plus 1 if it only observes. */
  readonly #marks: Uint8Array;
  readonly #rowIn = new Int32Array(32);
  /** The rows of the key's indeterminate operations, in order of invocation. */
  readonly #unknown: number[] = [];
  readonly #frames = new Int32Array(FRAMES * FRAME);
  readonly #seen = new Int32Array(REMEMBERED);

  constructor({ events, table }: Objects, steps: Steps, budget: Budget) {
    this.#events = events;
    this.#outcome = table.outcome;
    this.#steps = steps;
    this.#budget = budget;
    this.#marks = new Uint8Array(table.size);
  }

  /** Whether it finds an order for the events of one key. */
  proves(from: number, to: number): boolean {
    const events = this.#events;
    const outcome = this.#outcome;
    const steps = this.#steps;
    const marks = this.#marks;
    const rowIn = this.#rowIn;
    const frames = this.#frames;
    let state = steps.begin(from, to);
    let at = from;
    let furthest = from - 1;
    let credit = FIRST_CREDIT;
    // The slots of the open operations, and of those that have not taken effect yet.
    let open = 0;
    let waiting = 0;
    // Bit i is set if the i-th indeterminate operation from the last has not been used.
    let spare = 0;
    let unknowns = 0;
    let top = 0;
    let bottom = 0;
    this.stuck = -1;
    for (;;) {
      // Observers take effect as soon as they can, and the others only once a completion forces a choice.
      for (; ; at++) {
        if (at === to) return true;
        const event = events[at] as number;
        const row = event >> 1;
        const how = outcome[row];
        if (how === OUTCOME.fail) continue;
        if (at > furthest) {
          furthest = at;
          if (credit < MAX_CREDIT) credit += CREDIT_PER_EVENT;
          if ((event & 1) === 0) {
            const role = steps.role(row);
            if (role === REFUSED || open === SLOTS) return false;
            marks[row] = 2 * lowest(~open) + (role === OBSERVES ? 1 : 0);
          }
        }
        const mark = marks[row] as number;
        const bit = 1 << (mark >> 1);
        if ((event & 1) === 1) {
          if (how !== OUTCOME.ok) continue;
          if ((waiting & bit) !== 0) break;
          open ^= bit;
        } else if (how === OUTCOME.ok) {
          rowIn[mark >> 1] = row;
          open |= bit;
          if ((mark & 1) === 0 || steps.step(state, row) !== state) waiting |= bit;
        } else if ((mark & 1) === 0) {
          this.#unknown[unknowns++] = row;
          spare = ((spare << 1) | 1) & SLOTS;
        }
      }
      // With `spare` in the hash, a dead end would be explored again for every set of indeterminate operations.
      const hash = mix(mix(mix(1, at), state), waiting);
      if (this.#seen[hash & (REMEMBERED - 1)] !== hash) {
        this.#seen[hash & (REMEMBERED - 1)] = hash;
        const frame = (top++ % FRAMES) * FRAME;
        if (top - bottom > FRAMES) bottom++;
        frames[frame] = at;
        frames[frame + 1] = state;
        frames[frame + 2] = open;
        frames[frame + 3] = unknowns;
        // The second copies are the choices that have not been tried.
        frames[frame + 4] = frames[frame + 6] = waiting;
        frames[frame + 5] = frames[frame + 7] = spare;
      }
      // Make the next possible choice of the latest configuration that has one left.
      for (state = IMPOSSIBLE; state === IMPOSSIBLE;) {
        if (top === bottom || --credit < 0) {
          this.stuck = (events[furthest] as number) >> 1;
          return false;
        }
        if (++this.tried % CHECK_EVERY === 0 && expired(this.#budget)) return false;
        const frame = ((top - 1) % FRAMES) * FRAME;
        const untried = frames[frame + 6] as number;
        const unused = frames[frame + 7] as number;
        if ((untried | unused) === 0) {
          top--;
          continue;
        }
        for (const back = frames[frame] as number; at > back; credit--) {
          const row = (events[--at] as number) >> 1;
          if (outcome[row] === OUTCOME.ok) rowIn[(marks[row] as number) >> 1] = row;
        }
        open = frames[frame + 2] as number;
        unknowns = frames[frame + 3] as number;
        // The operation that completes comes first, then the other open ones, then the indeterminate ones.
        const due = 1 << ((marks[(events[at] as number) >> 1] as number) >> 1);
        const bit = untried & due || untried & -untried;
        const spent = bit === 0 ? unused & -unused : 0;
        frames[frame + 6] = untried ^ bit;
        frames[frame + 7] = unused ^ spent;
        waiting = (frames[frame + 4] as number) ^ bit;
        spare = (frames[frame + 5] as number) ^ spent;
        const row = (bit === 0 ? this.#unknown[unknowns - 1 - lowest(spent)] : rowIn[lowest(bit)]) as number;
        if (((marks[row] as number) & 1) === 0) state = steps.step(frames[frame + 1] as number, row);
      }
      for (let rest = waiting; rest !== 0; rest &= rest - 1) {
        const row = rowIn[lowest(rest)] as number;
        if (((marks[row] as number) & 1) === 1 && steps.step(state, row) === state) waiting ^= rest & -rest;
      }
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
