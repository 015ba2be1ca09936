import { counterexample, type Counterexample } from './counterexample.js';
import { collisionOdds, Fingerprint } from './fingerprint.js';
import type { Model } from './model.js';
import { StateTable } from './state-table.js';

/** Limits that stop an exploration early. There are none by default. */
export interface ExploreLimits {
  /** The maximum number of distinct states. */
  readonly maxStates?: number;
  readonly timeMs?: number;
  /** The maximum memory of the whole process, as reported by `Surroundings.memoryBytes`. */
  readonly memoryBytes?: number;
}

/** Measures time and memory. An exploration uses these values only to decide when to stop. */
export interface Surroundings {
  /** A monotonic clock, in milliseconds. */
  now(): number;
  /** Returns the memory usage of the process. */
  memoryBytes(): number;
}

/** The progress of an exploration. */
export interface ExploreProgress {
  readonly distinct: number;
  /** The number of steps taken plus the number of initial states. */
  readonly generated: number;
  /** The number of states on the longest shortest path. As in TLC, initial states have depth 1. */
  readonly depth: number;
  /** The number of states that were found but not yet expanded. */
  readonly queue: number;
  readonly elapsedMs: number;
}

/**
 * The result of an exploration. `complete` means that every state in scope satisfies the invariants, `violated` comes
 * with a shortest counterexample, and `limited` means that a limit was reached first.
 */
export interface ExploreResult extends ExploreProgress {
  readonly outcome: 'complete' | 'violated' | 'limited';
  readonly limit?: keyof ExploreLimits;
  readonly counterexample?: Counterexample;
  /** The probability that two different states had the same fingerprint. */
  readonly collisionOdds: number;
  /** The size of the fingerprint table. */
  readonly tableBytes: number;
}

/** The number of states expanded between checks of the limits. */
const LOOK_EVERY = 2048;

/**
 * Explores a model breadth-first, so the first violation found has the fewest steps. Yields its progress every few
 * thousand states, so that the caller can display it or stop. Only the fingerprint table and two levels of states are
 * kept in memory.
 */
export function* explore<S>(
  model: Model<S>,
  limits: ExploreLimits,
  surroundings: Surroundings,
): Generator<ExploreProgress, ExploreResult> {
  const search = new Search(model);
  const start = surroundings.now();
  const at = (): ExploreProgress => ({ ...search.progress(), elapsedMs: surroundings.now() - start });
  search.begin();
  for (let looked = 1; search.queue > 0 && search.violated === undefined; looked++) {
    search.expandNext();
    if (search.queue > 0 && search.table.size > (limits.maxStates ?? Infinity)) return ended(search, at(), 'maxStates');
    if (looked % LOOK_EVERY !== 0) continue;
    const progress = at();
    if (progress.elapsedMs >= (limits.timeMs ?? Infinity)) return ended(search, progress, 'timeMs');
    if (surroundings.memoryBytes() >= (limits.memoryBytes ?? Infinity)) return ended(search, progress, 'memoryBytes');
    yield progress;
  }
  return ended(search, at());
}

/** Runs an exploration to completion, ignoring its progress. */
export function exploreToEnd(exploration: Generator<ExploreProgress, ExploreResult>): ExploreResult {
  for (;;) {
    const turn = exploration.next();
    if (turn.done === true) return turn.value;
  }
}

function ended<S>(search: Search<S>, progress: ExploreProgress, limit?: keyof ExploreLimits): ExploreResult {
  return {
    ...progress,
    ...outcomeOf(search, limit),
    collisionOdds: collisionOdds(progress.distinct, progress.generated),
    tableBytes: search.table.bytes,
  };
}

function outcomeOf<S>(
  { model, table, violated }: Search<S>,
  limit: keyof ExploreLimits | undefined,
): Pick<ExploreResult, 'outcome' | 'limit' | 'counterexample'> {
  if (violated !== undefined)
    return { outcome: 'violated', counterexample: counterexample(model, table, violated.state, violated.invariant) };
  return limit === undefined ? { outcome: 'complete' } : { outcome: 'limited', limit };
}

/** States are numbered and expanded in the order they are found, so the states of a level have consecutive numbers. */
class Search<S> {
  readonly table = new StateTable();
  violated: { readonly state: number; readonly invariant: string } | undefined;
  readonly #hash = new Fingerprint();
  #level: S[] = [];
  #next: S[] = [];
  #position = 0;
  /** The number of the state being expanded. The table stores -1 as NO_PARENT. */
  #parent = -1;
  #generated = 0;
  #depth = 1;

  constructor(readonly model: Model<S>) {}

  get queue(): number {
    return this.#level.length - this.#position + this.#next.length;
  }

  progress(): Omit<ExploreProgress, 'elapsedMs'> {
    return {
      distinct: this.table.size,
      generated: this.#generated,
      depth: this.#depth + (this.#next.length > 0 ? 1 : 0),
      queue: this.queue,
    };
  }

  begin(): void {
    for (const state of this.model.initial()) this.#see(state);
    this.#level = this.#next;
    this.#next = [];
  }

  /** Expands the oldest state in the queue. */
  expandNext(): void {
    if (this.#position === this.#level.length) {
      this.#level = this.#next;
      this.#next = [];
      this.#position = 0;
      this.#depth++;
    }
    const state = this.#level[this.#position++] as S;
    this.#parent++;
    this.model.successors(state, this.#see);
  }

  readonly #see = (state: S): void => {
    const { model, table } = this;
    const hash = this.#hash;
    this.#generated++;
    hash.begin();
    model.fingerprint(model.canonical === undefined ? state : model.canonical(state), hash);
    if (!table.add(hash.low, hash.high, this.#parent)) return;
    this.#next.push(state);
    if (this.violated !== undefined) return;
    const invariant = model.violation(state);
    if (invariant !== undefined) this.violated = { state: table.size - 1, invariant };
  };
}
