import { atMost, expired, type Budget, type Limit } from '../shared/budget.js';
import { countBelow } from '../shared/sorted.js';
import type { Kinds } from './kinds.js';
import type { AnyModel } from './model.js';
import type { ObjectHistory } from './object-history.js';
import { obstacleOf, type Obstacle } from './obstacle.js';
import { orderOf, type Placed } from './order.js';
import { Search, type Outcome } from './search.js';
import type { States } from './states.js';
import { classify, layOut, type Classified, type Piece, type Timeline } from './timeline.js';

/** The result of a search. Progress is measured in completions of operations that definitely happened. */
export type Decision = {
  readonly visited: number;
  /** The total number of completions. `ordered` is the most that could be ordered. */
  readonly completions: number;
  readonly ordered: number;
} & (
  | { readonly valid: true }
  | { readonly valid: false; /** Undefined unless requested. */ readonly stuck: Stuck | undefined }
  | { readonly valid: 'unknown'; readonly limit: Limit; readonly obstacle: Obstacle }
);

/** The point that no order of the history gets past. */
export interface Stuck {
  /** The operation whose completion fits no order. */
  readonly op: number;
  /** The contradiction is complete before this position. */
  readonly end: number;
  /** The number of earlier completions that were ordered. */
  readonly steps: number;
  /** States possible before it, as text, at most `STATES_SHOWN` of them. */
  readonly states: readonly string[];
  /** Why the model refuses the operation in those states, if it says so. */
  readonly reasons?: readonly string[];
  /** The tail of one order of the longest linearizable prefix, with the state after each operation. */
  readonly order: readonly { readonly op: number; readonly state: string }[];
  /** All of that order, if it includes every earlier completion. */
  readonly wholeOrder?: readonly Placed[];
  /** A piece of the history that is impossible whatever came before it, if one was found. */
  readonly piece: Piece | undefined;
}

/** What a search needs besides the history. */
export interface Context {
  readonly model: AnyModel;
  readonly initial: unknown;
  readonly kinds: Kinds;
  readonly states: States;
}

const STATES_SHOWN = 8;
const ORDER_SHOWN = 40;
/**
 * After this many configurations without progress, a piece of the history is searched in isolation. The number grows
 * with every unsuccessful attempt.
 */
const FIRST_PATIENCE = 2_000;
const LATER_PATIENCE = 4;
/** The corresponding limit for the search of one piece. */
const PIECE_PATIENCE = 20_000;
/** The time limit for ordering the operations before a contradiction, in milliseconds. */
const PREFIX_MS = 5000;
/** The range of piece lengths, in events. */
const SHORTEST_PIECE = 32;
const LONGEST_PIECE = 2048;

/** Decides one object in a single turn. See Decider. */
export function decide(history: ObjectHistory, context: Context, budget: Budget, explain = true): Decision {
  return new Decider(history, context).run(budget, explain ? { budget } : undefined);
}

/** How to explain a violation. `onInvalid` is called first. */
export interface Explaining {
  readonly budget: Budget;
  readonly onInvalid?: () => void;
}

/**
 * Decides one object by search, with look-ahead if the model supports it. When the search stalls, it tries pieces of
 * the history in isolation. This refutes most invalid histories locally, however long they are.
 */
export class Decider {
  readonly history: ObjectHistory;
  readonly #context: Context;
  readonly #classified: Classified;
  readonly #line: Timeline;
  readonly #search: Search;
  #patience = FIRST_PATIENCE;
  /** Set while the search has stalled, and pieces are being tried. */
  #pieces: Pieces | undefined;

  constructor(history: ObjectHistory, context: Context) {
    this.history = history;
    this.#context = context;
    this.#classified = classify(history, context.kinds);
    this.#line = layOut(this.#classified, { begin: 0, end: history.positions });
    this.#search = new Search(this.#line, context.kinds, context.states, [startOf(context)], true);
  }

  /** The memory of its searches, apart from the states. */
  get bytes(): number {
    return this.#search.bytes + (this.#pieces?.bytes ?? 0);
  }

  /** Searches until it reaches a verdict or a limit of `turn`. After a limit, call it again to resume. */
  run(turn: Budget, explaining?: Explaining): Decision {
    for (; ; this.#patience *= LATER_PATIENCE) {
      if (this.#pieces === undefined) {
        const outcome = this.#search.run(turn, this.#patience);
        if (outcome === 'valid') return { ...this.#progress(), ordered: this.#line.returns.length, valid: true };
        if (outcome === 'invalid') return this.#refuted(explaining);
        if (isLimit(outcome)) return this.#undecided(outcome);
        this.#pieces = this.#piecesAtObstacle();
      }
      const piece = this.#pieces.impossible(turn);
      if (piece !== undefined) return this.#refuted(explaining, piece);
      if (expired(turn)) return this.#undecided('time');
      this.#pieces = undefined;
    }
  }

  /** The order that was found, after a valid verdict. */
  order(): readonly Placed[] {
    const { kinds, states } = this.#context;
    return orderOf(this.#search.path(), this.#line, kinds, states, this.#classified.kind);
  }

  #progress(): Pick<Decision, 'visited' | 'completions' | 'ordered'> {
    return { visited: this.#search.visited, completions: this.#line.returns.length, ordered: this.#search.deepest };
  }

  #undecided(limit: Limit): Decision {
    const obstacle = obstacleOf(this.#search, this.#line, this.#classified);
    return { ...this.#progress(), valid: 'unknown', limit, obstacle };
  }

  #piecesAtObstacle(): Pieces {
    const blocked = this.#line.op[this.#line.returns[this.#search.deepest] as number] as number;
    return new Pieces(this.#classified, this.#context, (this.history.ret[blocked] as number) + 1, this.#patience);
  }

  /** `found` is the impossible piece, unless the search of the whole history has failed. */
  #refuted(explaining: Explaining | undefined, found?: Piece): Decision {
    if (explaining === undefined) return { ...this.#progress(), valid: false, stuck: undefined };
    const { budget, onInvalid } = explaining;
    onInvalid?.();
    const piece = found ?? this.#piecesAtObstacle().impossible(budget) ?? { begin: 0, end: this.history.positions };
    const stuck = stuckAt(this.#classified, this.#context, piece, budget, { search: this.#search, line: this.#line });
    return { ...this.#progress(), ordered: stuck.steps, valid: false, stuck };
  }
}

function isLimit(outcome: Outcome): outcome is Limit {
  return outcome === 'time' || outcome === 'memory' || outcome === 'heap';
}

/**
 * Tries to refute a history at the completion of `op`, by a short piece that ends there. Everything earlier must be
 * known to have an order, so nothing else is searched, and the result has no order or states to show.
 */
export function refutedAt(history: ObjectHistory, context: Context, budget: Budget, op: number): Stuck | undefined {
  const end = (history.ret[op] as number) + 1;
  const piece = new Pieces(classify(history, context.kinds), context, end, FIRST_PATIENCE, end).impossible(budget);
  return piece && { op, end, piece, steps: completionsBefore(history, end), order: [], states: [] };
}

/** Counts the completions before the one that ends at `end`. Every position that is not an invocation is one. */
function completionsBefore(history: ObjectHistory, end: number): number {
  return end - 1 - countBelow(history.inv, end);
}

function startOf({ model, initial, states }: Context): number {
  return states.id(model.init(initial));
}

/**
 * Looks for a piece of the history around a position that is impossible from every starting state. Operations that are
 * open when the piece begins may have taken effect before it, and those that complete after it have no obligation. If
 * no order exists even then, the whole history has none, however long it is.
 */
class Pieces {
  readonly #classified: Classified;
  readonly #context: Context;
  readonly #around: number;
  readonly #patience: number;
  readonly #last: number;
  #length = SHORTEST_PIECE;
  /** The search of the piece of that length, if the time ran out during it. */
  #search: Search | undefined;

  constructor(
    classified: Classified,
    context: Context,
    around: number,
    patience: number,
    last = classified.history.positions,
  ) {
    this.#classified = classified;
    this.#context = context;
    this.#around = around;
    this.#patience = patience;
    this.#last = last;
  }

  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  /** Tries longer and longer pieces. If the time runs out, call it again to resume. */
  impossible(budget: Budget): Piece | undefined {
    const around = this.#around;
    for (; this.#length <= LONGEST_PIECE && this.#length < around && !expired(budget); this.#length *= 2) {
      const piece = { begin: around - this.#length, end: Math.min(this.#last, around + this.#length / 4) };
      this.#search ??= searchOf(this.#classified, this.#context, piece)?.search;
      const outcome = this.#search?.run(budget, this.#patience);
      if (outcome === undefined || outcome === 'time') return undefined;
      if (outcome === 'invalid') return piece;
      this.#search = undefined;
    }
    return undefined;
  }
}

/** A search of the whole history that found no order. */
interface FailedSearch {
  readonly search: Search;
  readonly line: Timeline;
}

/** Finds where a piece becomes impossible, truncates it there, and reports what was possible up to that point. */
function stuckAt(classified: Classified, context: Context, piece: Piece, budget: Budget, failed: FailedSearch): Stuck {
  const reached = failed.line.op[failed.line.returns[failed.search.deepest] as number] as number;
  // To refute a prefix, a search has to go back over everything that the failed one visited.
  const patience = PIECE_PATIENCE + (piece.begin === 0 ? failed.search.visited : 0);
  const ordered = classified.history.ret[reached] as number;
  const isKnown = piece.begin === 0 && failed.search.isExhaustive;
  const end = isKnown ? ordered + 1 : firstImpossibleEnd(classified, context, piece, ordered, patience, budget);
  const op = (classified.history.events[end - 1] as number) >> 1;
  const prefix = { begin: 0, end: end - 1 };
  // The failed search often stopped exactly here, so it need not be repeated.
  const before =
    reached === op ? { ...failed, steps: failed.search.deepest } : orderPrefix(classified, context, prefix, budget);
  // The prefix has an earlier contradiction that this piece does not show. Report that one instead.
  if (before === undefined) return stuckAt(classified, context, prefix, budget, failed);
  const order = orderOf(before.search.path(), before.line, context.kinds, context.states, classified.kind);
  const states = isKnown
    ? failed.search.deepestStates()
    : statesBefore(classified, context, { begin: piece.begin, end }, budget);
  const kind = classified.kind[op] as number;
  return {
    op,
    end,
    piece: piece.begin === 0 ? undefined : { begin: piece.begin, end },
    steps: before.steps,
    ...(before.steps === completionsBefore(classified.history, end) && { wholeOrder: order }),
    order: order.slice(-ORDER_SHOWN).map(({ op, state }) => ({ op, state: context.states.show(state) })),
    states: states.slice(0, STATES_SHOWN).map((state) => context.states.show(state)),
    reasons: context.states.reasons([...order.slice(-1).map(({ state }) => state), ...states], kind),
  };
}

/** Orders as many `steps` of a prefix as a short time allows. Returns undefined if the prefix is impossible. */
function orderPrefix(
  classified: Classified,
  context: Context,
  prefix: Piece,
  budget: Budget,
): { readonly search: Search; readonly line: Timeline; readonly steps: number } | undefined {
  const line = layOut(classified, prefix);
  const search = new Search(line, context.kinds, context.states, [startOf(context)], true);
  const outcome = search.run(atMost(budget, PREFIX_MS), Infinity);
  if (outcome === 'invalid') return undefined;
  return { search, line, steps: outcome === 'valid' ? line.returns.length : search.deepest };
}

/**
 * Finds the earliest end at which a piece is impossible. Bisection works because extending it keeps it impossible. The
 * history has an order up to the position `ordered`, and seldom much further, so the probes move away from there.
 */
function firstImpossibleEnd(
  classified: Classified,
  context: Context,
  { begin, end }: Piece,
  ordered: number,
  patience: number,
  budget: Budget,
): number {
  let possible = Math.max(begin, Math.min(ordered, end - 1));
  let impossible = end;
  for (let stride = 1; impossible - possible > 1 && !expired(budget); stride *= 4) {
    const middle = Math.min(possible + stride, (possible + impossible) >>> 1);
    if (tryPiece(classified, context, { begin, end: middle }, patience, budget) === 'invalid') impossible = middle;
    else possible = middle;
  }
  return impossible;
}

/** Lists the states that a search without look-ahead reaches just before the last completion of an impossible piece. */
function statesBefore(classified: Classified, context: Context, piece: Piece, budget: Budget): readonly number[] {
  const made = searchOf(classified, context, piece, false);
  made?.search.run(budget, PIECE_PATIENCE);
  if (made === undefined || made.search.deepest !== made.line.returns.length - 1) return [];
  return made.search.deepestStates();
}

/** Searches a piece in isolation. Returns undefined if it starts mid-history and its states cannot be listed. */
function tryPiece(
  classified: Classified,
  context: Context,
  piece: Piece,
  patience: number,
  budget: Budget,
): Outcome | undefined {
  return searchOf(classified, context, piece)?.search.run(budget, patience);
}

/**
 * Creates the search and the timeline for a piece. With `anywhere`, the piece may begin in any state, and the result is
 * undefined if the model cannot list those states.
 */
export function searchOf(
  classified: Classified,
  context: Context,
  piece: Piece,
  lookAhead = true,
  anywhere = piece.begin > 0,
): { readonly search: Search; readonly line: Timeline } | undefined {
  const { model, initial, kinds, states } = context;
  const line = layOut(classified, piece);
  if (!anywhere) return { line, search: new Search(line, kinds, states, [startOf(context)], lookAhead) };
  const present = new Set([...line.kind, ...line.classes.map(({ kind }) => kind)]);
  const starts = model.representatives?.(
    [...present].flatMap((kind) => kinds.ops[kind] ?? []),
    initial,
  );
  if (starts === undefined) return undefined;
  return {
    line,
    search: new Search(line, kinds, states, [...new Set(starts.map((start) => states.id(start)))], lookAhead),
  };
}
