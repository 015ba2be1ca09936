import { CHECK_EVERY, limitHit, type Budget, type Limit } from '../shared/budget.js';
import {
  Configurations,
  isBound,
  isFree,
  isUsed,
  markFree,
  markUsed,
  MASKS,
  MOVE,
  PARENT,
  STATE,
  STEP,
  UNSEEN,
  USES,
} from './configurations.js';
import { RegisterLookAhead } from './register-look-ahead.js';
import type { Kinds } from './kinds.js';
import { Moves } from './moves.js';
import { pathTo, type Path } from './order.js';
import { Reach } from './reach.js';
import { IMPOSSIBLE, type States } from './states.js';
import { ACTION, Tasks } from './tasks.js';
import { WORD, type OptionalClass, type Timeline } from './timeline.js';
import { Uses } from './uses.js';

/** Why a search stopped: it found an order, proved that there is none, made no progress, or hit a limit. */
export type Outcome = 'valid' | 'invalid' | 'stalled' | Limit;

/** With many open operations, a configuration is costly. The limits are then checked after this much work. */
const WORK_PER_CHECK = 2 ** 20;

/**
 * Searches depth-first for an order, using just-in-time linearization (Lowe, "Testing for linearizability", CCPE 29(4),
 * 2017). An operation takes effect only when a completion forces it, so a configuration tracks only open operations and
 * its size depends on concurrency, not length. These rules are sound and complete for every model:
 * - An open observer that matches the state is satisfied immediately. It changes nothing, so going early is safe.
 * - Any other open operation that fits the state and leaves it unchanged is free. It may still take effect later.
 * - A blind operation (a write, or an append with no result) that is open when a write takes effect can go unseen just
 *   before that write. It is free from then on, but may still take effect visibly.
 * - No write follows a blind operation until an observer has seen its effect or a completion has been passed. The write
 *   alone gets just as far and leaves the blind operation free.
 * - Open operations of one kind are interchangeable, so the one that completes first goes first.
 * - Indeterminate operations have no obligation and are counted by class. See Configurations for the pruning.
 * - With look-ahead, a branch ends once an operation cannot find what it needs. See RegisterLookAhead and Reach.
 *
 * See Moves for the order in which the rest is tried.
 */
export class Search {
  /** The most completions ordered so far. */
  deepest = 0;
  readonly #line: Timeline;
  readonly #states: States;
  readonly #observes: readonly number[];
  readonly #overwrites: readonly number[];
  readonly #blind: readonly number[];
  readonly #uses: Uses;
  readonly #visited: Configurations;
  readonly #lookAhead: RegisterLookAhead | Reach | undefined;
  readonly #words: number;
  readonly #tasks: Tasks;
  readonly #moves: Moves;
  /** The current configuration. */
  readonly #at: Int32Array;
  /** The operation in each slot (or -1) as of step `cursor`. */
  readonly #open: Int32Array;
  #cursor = 0;
  #progressAt = 0;
  #stalledAt = 0;

  /**
   * `starts` lists the states in which the piece may begin. `lookAhead` prunes register values that cannot come back
   * and states that have grown too far, if the model supports it. The verdict is the same, but doomed branches end
   * early, so the search no longer finds the longest prefix.
   */
  constructor(line: Timeline, kinds: Kinds, states: States, starts: readonly number[], lookAhead = false) {
    this.#line = line;
    this.#states = states;
    this.#observes = kinds.observes;
    this.#overwrites = kinds.overwrites;
    this.#blind = kinds.blind;
    this.#uses = new Uses(line.classes.length);
    this.#words = Math.max(1, Math.ceil(line.width / WORD));
    this.#visited = new Configurations(this.#words, this.#uses);
    this.#at = new Int32Array(this.#visited.stride);
    this.#open = new Int32Array(line.width).fill(-1);
    this.#lookAhead = lookAhead ? lookAheadFor(line, kinds, states) : undefined;
    this.#tasks = new Tasks(line.returns.length + 1);
    this.#moves = new Moves({ line, kinds, states, uses: this.#uses, at: this.#at, open: this.#open }, this.#tasks);
    for (let op = 0; op < (line.opened[0] as number); op++) this.#open[line.slot[op] as number] = op;
    for (const start of starts.toReversed()) this.#tasks.add(line.returns.length, ACTION.start, -1, 0, start);
  }

  /** Configurations visited so far. */
  get visited(): number {
    return this.#visited.size;
  }

  /** The memory in use, apart from the states. */
  get bytes(): number {
    return this.#visited.bytes + this.#uses.bytes + this.#tasks.bytes;
  }

  /** Configurations visited since it got as deep as it is. */
  get sinceProgress(): number {
    return this.visited - this.#progressAt;
  }

  /** Whether a search that has found no order has visited the longest prefix, in all its states. */
  get isExhaustive(): boolean {
    return this.#lookAhead === undefined && this.#tasks.size === 0;
  }

  /**
   * Runs the search. Returns `stalled` after `stallAfter` configurations without progress. After that or a limit, call
   * it again to resume.
   */
  run(budget: Budget, stallAfter: number): Outcome {
    const tasks = this.#tasks;
    const moves = this.#moves;
    let checkedAt = this.visited;
    while (tasks.size > 0) {
      moves.work += this.#open.length;
      if (moves.work > WORK_PER_CHECK || this.visited - checkedAt >= CHECK_EVERY) {
        moves.work = 0;
        checkedAt = this.visited;
        const limit = limitHit(budget, this.#states.bytes, this.bytes);
        if (limit !== undefined) return limit;
      }
      if (this.#doNextTask()) return 'valid';
      const idle = Math.min(this.sinceProgress, this.visited - this.#stalledAt);
      if (idle > stallAfter && tasks.size > 0) {
        this.#stalledAt = this.visited;
        return 'stalled';
      }
    }
    return 'invalid';
  }

  /** States seen at the deepest step. */
  deepestStates(): readonly number[] {
    return this.#visited.statesAt(this.deepest);
  }

  /** Returns the path to the order found (after `valid`), or to a deepest configuration. See orderOf. */
  path(): Path {
    return pathTo(this.#visited, this.deepest, this.#at[STEP] === this.#line.returns.length ? this.#at : undefined);
  }

  #leftState(): number {
    const parent = this.#at[PARENT] as number;
    return parent < 0 ? (this.#at[STATE] as number) : this.#visited.field(parent, STATE);
  }

  /** Returns true if that completes an order. */
  #doNextTask(): boolean {
    this.#tasks.take();
    const { action, configuration, subject, next, rank } = this.#tasks;
    if (action === ACTION.start) {
      this.#start(next);
      return this.#arrive(rank);
    }
    this.#visited.load(configuration, this.#at);
    this.#moveTo(this.#at[STEP] as number);
    if (action === ACTION.expand || action === ACTION.scan) {
      if (action === ACTION.expand) this.#moves.expand(configuration, rank);
      else this.#moves.scan(configuration, rank, subject);
      return false;
    }
    this.#at[PARENT] = configuration;
    if (action === ACTION.skip) this.#skip(subject);
    else if (action === ACTION.applyOpen) this.#applyOpen(subject, next);
    else this.#applyIndeterminate(subject, next);
    return this.#arrive(rank);
  }

  /** Goes on from a move as far as no choice is needed, and visits that configuration. Returns true at the end. */
  #arrive(rank: number): boolean {
    const at = this.#at;
    const left = at[STEP] as number;
    // Simplifying may also discharge the next completion.
    do {
      if (!this.#settle()) return true;
      if (this.#lookAhead?.simplify(at, this.#open, this.#uses, this.#leftState()) === false) return false;
    } while (this.#isDischarged());
    const id = this.#visited.add(at);
    if (id < 0) return false;
    const step = at[STEP] as number;
    const isProgress = step > this.deepest;
    if (isProgress) {
      this.deepest = step;
      this.#progressAt = this.visited;
    }
    // Progress pays for the guesses that have led to it.
    this.#moves.complete(id, isProgress ? this.#line.returns.length - step : rank - (step - left));
    return false;
  }

  #start(state: number): void {
    const at = this.#at;
    this.#moveTo(0);
    at.fill(0);
    at[STATE] = state;
    at[USES] = this.#uses.none;
    at[PARENT] = -1;
    at[MOVE] = -2 - state;
    for (let op = 0; op < (this.#line.opened[0] as number); op++) this.#welcome(op);
  }

  #skip(op: number): void {
    this.#at[MOVE] = -1;
    markUsed(this.#at, this.#words, this.#line.slot[op] as number);
  }

  #applyOpen(op: number, next: number): void {
    const line = this.#line;
    this.#at[MOVE] = line.op[op] as number;
    markUsed(this.#at, this.#words, line.slot[op] as number);
    this.#enter(next, line.kind[op] as number);
  }

  #applyIndeterminate(index: number, next: number): void {
    const { kind, members } = this.#line.classes[index] as OptionalClass;
    const vector = this.#at[USES] as number;
    this.#at[MOVE] = members[this.#uses.of(vector, index)] as number;
    this.#at[USES] = this.#uses.plusOne(vector, index);
    this.#enter(next, kind);
  }

  /** Changes the state. Frees the blind operations that the move can hide, and the others that the state satisfies. */
  #enter(state: number, moved: number): void {
    const at = this.#at;
    const isChanged = state !== at[STATE];
    const isOverwritten = this.#overwrites[moved] === 1;
    at[STATE] = state;
    at[UNSEEN] = this.#blind[moved] as number;
    if (!isOverwritten && !isChanged) return;
    for (let slot = 0; slot < this.#open.length; slot++) {
      const op = this.#open[slot] as number;
      if (op < 0 || !isBound(at, this.#words, slot)) continue;
      const kind = this.#line.kind[op] as number;
      if (isChanged && this.#isSatisfied(kind)) {
        markFree(at, this.#words, slot);
        at[UNSEEN] = 0;
      } else if (isOverwritten && this.#blind[kind] === 1 && this.#observes[kind] === 0)
        markFree(at, this.#words, slot);
    }
  }

  /** Whether an operation can have its result in the current state, and leaves that as it is. */
  #isSatisfied(kind: number): boolean {
    const state = this.#at[STATE] as number;
    if (this.#observes[kind] === 1) return this.#states.step(state, kind) !== IMPOSSIBLE;
    return this.#blind[kind] === 0 && this.#states.step(state, kind) === state;
  }

  /** Skips discharged completions. Returns false if none are left, which means that an order was found. */
  #settle(): boolean {
    const { returns, opened, slot } = this.#line;
    const at = this.#at;
    const words = this.#words;
    for (;;) {
      const step = at[STEP] as number;
      if (step === returns.length) return false;
      this.#moveTo(step);
      if (!this.#isDischarged()) return true;
      const place = slot[returns[step] as number] as number;
      const word = MASKS + (place >>> 5);
      const bit = 1 << (place & 31);
      at[word] = (at[word] as number) & ~bit;
      at[word + words] = (at[word + words] as number) & ~bit;
      at[STEP] = step + 1;
      at[UNSEEN] = 0;
      this.#moveTo(step + 1);
      for (let i = opened[step] as number; i < (opened[step + 1] as number); i++) this.#welcome(i);
    }
  }

  /** Whether the operation that completes next has taken effect, or has seen its result. */
  #isDischarged(): boolean {
    const { returns, slot, kind } = this.#line;
    const op = returns[this.#at[STEP] as number] as number;
    if (this.#observes[kind[op] as number] === 1) return isFree(this.#at, this.#words, slot[op] as number);
    return isUsed(this.#at, slot[op] as number);
  }

  /** Marks a newly invoked operation as free if it is optional or already satisfied. */
  #welcome(op: number): void {
    const { optional, slot, kind } = this.#line;
    const hasNoObligation = optional[op] === 1 || this.#isSatisfied(kind[op] as number);
    if (hasNoObligation) markFree(this.#at, this.#words, slot[op] as number);
  }

  /** Moves the table of open operations forward or backward to a step. */
  #moveTo(step: number): void {
    if (this.#cursor === step) return;
    const { returns, opened, slot } = this.#line;
    const open = this.#open;
    for (; this.#cursor < step; this.#cursor++) {
      open[slot[returns[this.#cursor] as number] as number] = -1;
      for (let i = opened[this.#cursor] as number; i < (opened[this.#cursor + 1] as number); i++)
        open[slot[i] as number] = i;
    }
    while (this.#cursor > step) {
      this.#cursor--;
      for (let i = opened[this.#cursor] as number; i < (opened[this.#cursor + 1] as number); i++)
        open[slot[i] as number] = -1;
      const op = returns[this.#cursor] as number;
      open[slot[op] as number] = op;
    }
  }
}

function lookAheadFor(line: Timeline, kinds: Kinds, states: States): RegisterLookAhead | Reach | undefined {
  if (states.grows) return new Reach(line, kinds, states);
  return kinds.isRegister ? new RegisterLookAhead(line, states) : undefined;
}
