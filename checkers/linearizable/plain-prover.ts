import { expired, type Budget } from '../shared/budget.js';
import type { KeyFinding } from './judge.js';
import type { AnyModel } from './model.js';
import { models } from './models/index.js';
import type { Objects } from './object-history.js';
import { PlainSearch } from './plain-search.js';
import { ModelSteps, RegisterSteps } from './plain-steps.js';

type Algorithm = KeyFinding['algorithm'];

/** A near-linear algorithm beats any search on one key. Over many short keys, its set-up costs more than it saves. */
const MANY_KEYS = 64;
const SHORT_EVENTS = 512;
/** The longest key of a model other than a register. Its states may be large, and no memory limit applies to them. */
const MAX_EVENTS_OF_MODEL = 1024;
/** The plain search is abandoned once its failures outnumber its successes by this many. */
const MAX_DEFICIT = 16;

/** Returns a prover for the keys of a table, or undefined if a plain search would pay for none of them. */
export function plainProver(
  objects: Objects,
  model: AnyModel,
  initial: unknown,
  budget: Budget,
): PlainProver | undefined {
  if (isOwnAlgorithmFaster(objects, model, initial) || expired(budget)) return undefined;
  return new PlainProver(objects, model, initial, budget);
}

function isOwnAlgorithmFaster(objects: Objects, model: AnyModel, initial: unknown): boolean {
  if (model.quick === undefined) return false;
  if (!hasManyKeys(objects)) return true;
  // Stepping through copies of a queue or a set costs more than setting up the model's own algorithm.
  return typeof model.init(initial) === 'object';
}

function hasManyKeys({ table }: Objects): boolean {
  return table.keys.length >= MANY_KEYS;
}

/** Chooses the keys for which a plain search is the fastest way to a valid verdict, and searches them. */
export class PlainProver {
  /** For each key on which the search failed, the row whose completion it did not get past. */
  readonly reached = new Map<number, number>();
  readonly #objects: Objects;
  readonly #model: AnyModel;
  /** Undefined unless the model is a built-in register. */
  readonly #register: RegisterSteps | undefined;
  readonly #search: PlainSearch;
  /** Failures minus successes. */
  #deficit = 0;

  constructor(objects: Objects, model: AnyModel, initial: unknown, budget: Budget) {
    // A copy of a built-in register may have other rules, which only its own `step` knows.
    const isRegister = model.register !== undefined && models[model.name] === model;
    this.#objects = objects;
    this.#model = model;
    this.#register = isRegister ? new RegisterSteps(objects, model, initial) : undefined;
    this.#search = new PlainSearch(objects, this.#register ?? new ModelSteps(objects, model, initial), budget);
  }

  /**
   * Tries to prove a key valid. On success, returns the algorithm that would otherwise have judged it, for the counts
   * in the result.
   */
  prove(key: number): Algorithm | undefined {
    if (this.#deficit >= MAX_DEFICIT) return undefined;
    const from = this.#objects.starts[key] as number;
    const to = this.#objects.starts[key + 1] as number;
    const algorithm = this.#usualAlgorithm(from, to);
    if (!this.#mayBeat(algorithm, to - from)) return undefined;
    if (this.#search.proves(from, to)) {
      this.#deficit--;
      return algorithm;
    }
    this.#deficit++;
    if (this.#search.stuck >= 0) this.reached.set(key, this.#search.stuck);
    return undefined;
  }

  /** The algorithm that would judge the key with these events. Of a long register, only the beginning is examined. */
  #usualAlgorithm(from: number, to: number): Algorithm {
    if (this.#register === undefined) return this.#model.quick === undefined ? 'search' : 'quick';
    return this.#register.repeats(from, Math.min(to, from + SHORT_EVENTS)) ? 'search' : 'unique';
  }

  /** Whether the plain search is worth trying in place of an algorithm, on a key with this many events. */
  #mayBeat(algorithm: Algorithm, events: number): boolean {
    if (this.#register === undefined && events > MAX_EVENTS_OF_MODEL) return false;
    if (algorithm === 'search') return true;
    return hasManyKeys(this.#objects) && events <= SHORT_EVENTS;
  }
}
