import { CHECK_EVERY, limitHit, type Budget, type Limit } from '../shared/budget.js';
import {
  Configurations,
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
  Uses,
} from './configurations.js';
import { RegisterLookAhead } from './register-look-ahead.js';
import type { Kinds } from './kinds.js';
import { pathTo, type Path } from './order.js';
import { Reach } from './reach.js';
import { IMPOSSIBLE, type States } from './states.js';
import { WORD, type OptionalClass, type Timeline } from './timeline.js';

/** Why a search stopped: it found an order, proved that there is none, made no progress, or hit a limit. */
export type Outcome = 'valid' | 'invalid' | 'stalled' | Limit;

/**
 * Moves are tried in tiers: the operation that completes next, then moves that enable it, then the rest. Within the
 * last two groups, ordinary operations come first, then overwrites, then indeterminate operations.
 */
const TIERS = 7;
/** The first tier of each group, and how far into its group an overwrite and an indeterminate operation come. */
const COMPLETING = 0;
const ENABLING = 1;
const OTHER = 4;
const OVERWRITE = 1;
const INDETERMINATE = 2;
/** With many open operations, a configuration is costly. The limits are then checked after this many slots. */
const SLOTS_PER_CHECK = 2 ** 22;

/**
 * Searches depth-first for an order, using just-in-time linearization (Lowe, "Testing for linearizability", CCPE 29(4),
 * 2017). An operation takes effect only when a completion forces it, so a configuration tracks only open operations and
 * its size depends on concurrency, not length. These rules are sound and complete for every model:
 * - An open observer that matches the state is satisfied immediately. It changes nothing, so going early is safe.
 * - A blind operation (a write, or an append with no result) that is open when a write takes effect can go unseen just
 *   before that write. It is free from then on, but may still take effect visibly.
 * - No write follows a blind operation until an observer has seen its effect or a completion has been passed. The write
 *   alone gets just as far and leaves the blind operation free.
 * - Open operations of one kind are interchangeable, so the one that completes first goes first.
 * - Indeterminate operations have no obligation and are counted by class. See Configurations for the pruning.
 * - With look-ahead, a branch ends once an operation cannot find what it needs. See RegisterLookAhead and Reach.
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
  readonly #stride: number;
  #stack: Int32Array;
  #depth = 0;
  /** The current configuration and its ID in `#visited`. */
  readonly #at: Int32Array;
  #id = -1;
  /** The operation in each slot (or -1) as of step `cursor`. */
  readonly #open: Int32Array;
  #cursor = 0;
  #progressAt = 0;
  /** Scratch space for one expansion: the bound and the free operation of each kind that complete first. */
  readonly #firstBound: Int32Array;
  readonly #firstFree: Int32Array;
  readonly #candidates: Int32Array;
  // The moves of one expansion (an operation, or -1 - class), with their resulting states and tiers.
  readonly #moves: Int32Array;
  readonly #nexts: Int32Array;
  readonly #tiers: Uint8Array;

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
    this.#uses = new Uses(line.classes.map(({ members }) => members.length));
    this.#words = Math.max(1, Math.ceil(line.width / WORD));
    this.#visited = new Configurations(this.#words, this.#uses);
    this.#stride = this.#visited.stride;
    this.#stack = new Int32Array(64 * this.#stride);
    this.#at = new Int32Array(this.#stride);
    this.#open = new Int32Array(line.width).fill(-1);
    this.#firstBound = new Int32Array(kinds.size).fill(-1);
    this.#firstFree = new Int32Array(kinds.size).fill(-1);
    this.#candidates = new Int32Array(line.width);
    const room = line.width + line.classes.length;
    this.#moves = new Int32Array(room);
    this.#nexts = new Int32Array(room);
    this.#tiers = new Uint8Array(room);
    this.#lookAhead = lookAhead ? lookAheadFor(line, kinds, states) : undefined;
    this.#begin(starts);
  }

  /** Configurations visited so far. */
  get visited(): number {
    return this.#visited.size;
  }

  /** Runs the search. Returns `stalled` after `stallAfter` configurations without progress; call again to resume. */
  run(budget: Budget, stallAfter: number): Outcome {
    this.#progressAt = this.visited;
    const slots = this.#moves.length;
    let work = 0;
    while (this.#depth > 0) {
      work += slots;
      if (work > SLOTS_PER_CHECK) {
        work = 0;
        const objectBytes = this.#states.bytes + this.#uses.bytes;
        const limit = limitHit(budget, objectBytes, this.#visited.bytes + this.#stack.byteLength);
        if (limit !== undefined) return limit;
      }
      this.#pop();
      let worthIt: boolean;
      // Simplifying may also discharge the next completion.
      do {
        if (!this.#settle()) return 'valid';
        worthIt = this.#lookAhead?.simplify(this.#at, this.#open, this.#uses, this.#leftState()) !== false;
      } while (worthIt && this.#isDischarged());
      if (!worthIt) continue;
      this.#id = this.#visited.add(this.#at, 0);
      if (this.#id < 0) continue;
      work += slots * this.#expand();
      const step = this.#at[STEP] as number;
      if (step > this.deepest) {
        this.deepest = step;
        this.#progressAt = this.#visited.size;
      }
      if (this.#visited.size % CHECK_EVERY === 0) work = SLOTS_PER_CHECK + 1;
      if (this.#visited.size - this.#progressAt > stallAfter && this.#depth > 0) return 'stalled';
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

  #begin(starts: readonly number[]): void {
    const { opened, slot } = this.#line;
    for (let op = 0; op < (opened[0] as number); op++) this.#open[slot[op] as number] = op;
    for (const start of [...starts].reverse()) {
      this.#at.fill(0);
      this.#at[STATE] = start;
      this.#at[USES] = this.#uses.none;
      this.#at[PARENT] = this.#at[MOVE] = -1;
      for (let op = 0; op < (opened[0] as number); op++) this.#welcome(op);
      this.#push(start, -2 - start);
    }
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

  /** Marks a newly invoked operation as free if it is optional or an already satisfied observer. */
  #welcome(op: number): void {
    const { optional, slot, kind } = this.#line;
    const of = kind[op] as number;
    const hasNoObligation =
      optional[op] === 1 ||
      (this.#observes[of] === 1 && this.#states.step(this.#at[STATE] as number, of) !== IMPOSSIBLE);
    if (hasNoObligation) markFree(this.#at, this.#words, slot[op] as number);
  }

  /** Pushes every configuration that one operation leads to, the most promising on top. Returns their number. */
  #expand(): number {
    const target = this.#line.returns[this.#at[STEP] as number] as number;
    const openMoves = this.#gatherOpen(target);
    const count = this.#gatherIndeterminate(target, openMoves);
    for (let tier = TIERS - 1; tier >= 0; tier--) {
      for (let i = count - 1; i >= 0; i--)
        if (this.#tiers[i] === tier) this.#pushMove(this.#moves[i] as number, this.#nexts[i] as number);
    }
    const slot = this.#line.slot[target] as number;
    // A free operation need not be seen to take effect.
    if (isFree(this.#at, this.#words, slot)) {
      const base = this.#push(this.#at[STATE] as number, -1);
      markUsed(this.#stack, this.#words, slot, base);
    }
    return count;
  }

  /** Collects the moves of open operations that are possible now, in order of completion. Returns their number. */
  #gatherOpen(target: number): number {
    const { kind } = this.#line;
    const state = this.#at[STATE] as number;
    const mayOverwrite = this.#at[UNSEEN] === 0;
    const candidates = this.#findCandidates();
    let count = 0;
    for (let i = 0; i < candidates; i++) {
      const op = this.#candidates[i] as number;
      const overwrites = this.#overwrites[kind[op] as number] === 1;
      if (overwrites && !mayOverwrite) continue;
      const next = this.#states.step(state, kind[op] as number);
      if (next === IMPOSSIBLE) continue;
      const withinGroup = overwrites ? OVERWRITE : 0;
      this.#moves[count] = op;
      this.#nexts[count] = next;
      this.#tiers[count] = op === target ? COMPLETING : this.#groupOf(next, target) + withinGroup;
      count++;
    }
    return count;
  }

  /** Adds a move for each class of indeterminate operations that can take effect now. Returns the new total. */
  #gatherIndeterminate(target: number, gathered: number): number {
    const { classes } = this.#line;
    const state = this.#at[STATE] as number;
    const step = this.#at[STEP] as number;
    const vector = this.#at[USES] as number;
    const mayOverwrite = this.#at[UNSEEN] === 0;
    let count = gathered;
    for (let i = 0; i < classes.length; i++) {
      const { kind, from } = classes[i] as OptionalClass;
      const next = this.#states.step(state, kind);
      if (next === IMPOSSIBLE) continue;
      const overwrites = this.#overwrites[kind] === 1;
      if (overwrites && !mayOverwrite) continue;
      // A move that changes nothing is useless, unless it can hide open blind writes.
      if (next === state && !overwrites) continue;
      const used = this.#uses.of(vector, i);
      const hasMemberReady = used < from.length && (from[used] as number) <= step;
      if (!hasMemberReady) continue;
      this.#moves[count] = -1 - i;
      this.#nexts[count] = next;
      this.#tiers[count] = this.#groupOf(next, target) + INDETERMINATE;
      count++;
    }
    return count;
  }

  /** The group of a move that leads to the state `next`, if `target` completes next. */
  #groupOf(next: number, target: number): number {
    return this.#states.step(next, this.#line.kind[target] as number) === IMPOSSIBLE ? OTHER : ENABLING;
  }

  /**
   * Finds the unused open mutators, in order of completion. For each kind, keeps only the first bound operation, plus
   * the first free one if it completes earlier.
   */
  #findCandidates(): number {
    const { kind } = this.#line;
    const mutators = this.#listUnusedMutators();
    let kept = 0;
    for (let i = 0; i < mutators; i++) {
      const op = this.#candidates[i] as number;
      if (this.#goesFirstOfKind(op)) this.#insertCandidate(op, kept++);
    }
    for (let slot = 0; slot < this.#open.length; slot++) {
      const op = this.#open[slot] as number;
      if (op < 0) continue;
      this.#firstBound[kind[op] as number] = -1;
      this.#firstFree[kind[op] as number] = -1;
    }
    return kept;
  }

  /** Lists them in `#candidates`, and fills in `#firstBound` and `#firstFree`. Returns their number. */
  #listUnusedMutators(): number {
    const { kind } = this.#line;
    const open = this.#open;
    let count = 0;
    for (let slot = 0; slot < open.length; slot++) {
      const op = open[slot] as number;
      if (op < 0) continue;
      const of = kind[op] as number;
      if (this.#observes[of] === 1 || isUsed(this.#at, slot)) continue;
      const first = isFree(this.#at, this.#words, slot) ? this.#firstFree : this.#firstBound;
      if (this.#completesBefore(op, first[of] as number)) first[of] = op;
      this.#candidates[count++] = op;
    }
    return count;
  }

  #goesFirstOfKind(op: number): boolean {
    const of = this.#line.kind[op] as number;
    const bound = this.#firstBound[of] as number;
    if (op === bound) return true;
    return op === this.#firstFree[of] && this.#completesBefore(op, bound);
  }

  /** `rival` may be -1, for none. */
  #completesBefore(op: number, rival: number): boolean {
    const { step } = this.#line;
    return rival < 0 || (step[op] as number) < (step[rival] as number);
  }

  /** Inserts an operation among the first `sorted` candidates. There are few, so insertion sort is enough. */
  #insertCandidate(op: number, sorted: number): void {
    const candidates = this.#candidates;
    let at = sorted;
    for (; at > 0 && this.#completesBefore(op, candidates[at - 1] as number); at--) {
      candidates[at] = candidates[at - 1] as number;
    }
    candidates[at] = op;
  }

  #pushMove(move: number, next: number): void {
    const { kind, classes, slot, op } = this.#line;
    const from = this.#at[STATE] as number;
    if (move < 0) {
      const { kind: effect, members } = classes[-1 - move] as OptionalClass;
      const vector = this.#at[USES] as number;
      const base = this.#push(next, members[this.#uses.of(vector, -1 - move)] as number);
      this.#stack[base + USES] = this.#uses.plusOne(vector, -1 - move);
      this.#freeOthers(base, effect, next, next !== from);
      return;
    }
    const base = this.#push(next, op[move] as number);
    markUsed(this.#stack, this.#words, slot[move] as number, base);
    this.#freeOthers(base, kind[move] as number, next, next !== from);
  }

  /** Frees the blind operations that the move can hide, and the observers that the new state satisfies. */
  #freeOthers(base: number, moved: number, state: number, changed: boolean): void {
    const overwritten = this.#overwrites[moved] === 1;
    this.#stack[base + UNSEEN] = this.#blind[moved] as number;
    if (!overwritten && !changed) return;
    const kind = this.#line.kind;
    const stack = this.#stack;
    for (let slot = 0; slot < this.#open.length; slot++) {
      const op = this.#open[slot] as number;
      if (op < 0) continue;
      const word = base + MASKS + (slot >>> 5);
      const bit = 1 << (slot & 31);
      if ((((stack[word] as number) | (stack[word + this.#words] as number)) & bit) !== 0) continue;
      const of = kind[op] as number;
      const free =
        this.#observes[of] === 1
          ? changed && this.#states.step(state, of) !== IMPOSSIBLE
          : overwritten && this.#blind[of] === 1;
      if (!free) continue;
      stack[word + this.#words] = (stack[word + this.#words] as number) | bit;
      if (this.#observes[of] === 1) stack[base + UNSEEN] = 0;
    }
  }

  /** Pushes a copy of the current configuration and returns its offset on the stack. */
  #push(state: number, move: number): number {
    const base = this.#depth * this.#stride;
    if (base + this.#stride > this.#stack.length) {
      const stack = new Int32Array(this.#stack.length * 2);
      stack.set(this.#stack);
      this.#stack = stack;
    }
    const stack = this.#stack;
    for (let i = 0; i < this.#stride; i++) stack[base + i] = this.#at[i] as number;
    stack[base + STATE] = state;
    stack[base + PARENT] = this.#id;
    stack[base + MOVE] = move;
    this.#depth++;
    return base;
  }

  #pop(): void {
    const base = --this.#depth * this.#stride;
    for (let i = 0; i < this.#stride; i++) this.#at[i] = this.#stack[base + i] as number;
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
