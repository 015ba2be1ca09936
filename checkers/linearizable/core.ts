import { groupBy } from '../../src/internal.js';
import { expired, type Budget } from '../shared/budget.js';
import { countBelow } from '../shared/sorted.js';
import { searchOf, type Context, type Stuck } from './decide.js';
import { PENDING, type ObjectHistory } from './object-history.js';
import { orderOf } from './order.js';
import { OtherOutcomes, unknownAllowsAll, type Scene } from './other-outcomes.js';
import { partOf, withSources } from './part.js';
import { argumentId } from './quick/shared.js';
import { classify, type Classified } from './timeline.js';

/**
 * A set of operations whose results cannot all be right, regardless of what the other operations did. The others may
 * have taken effect long after they completed, or never, or returned wrong results. So one operation in the core is
 * wrong, and none outside it needs to be.
 */
export interface Core {
  /** The operation indexes, in order of invocation. */
  readonly operations: readonly number[];
  /** Whether every operation is needed (one-minimal). False if the budget ran out before this was shown. */
  readonly minimal: boolean;
  /**
   * Set if the core could be explained by another operation taking effect after it completed. The core then assumes
   * that none did so from this position on. When values repeat, this keeps the core from including every writer of a
   * value.
   */
  readonly onTimeSince?: number;
  /** Set if the operations are only known to be impossible while the others keep their results. */
  readonly needsOthers?: true;
  /** Set if they were read off one order of the earlier operations, without a search of their own. */
  readonly isFromOrder?: true;
  /** Set if the others may have had only some results, because the model cannot list all that are possible. */
  readonly hasListedResults?: true;
  /** Set if orders have to be searched with these outcomes of the other operations. */
  readonly outcomes?: OtherOutcomes;
}

/** The limits of the search for a core. */
export interface Effort extends Budget {
  /** Set to stop at the first attempt that stays undecided. A small core is then unlikely, and slow to find. */
  readonly givesUpEarly?: boolean;
}

/** A sequence of operation indexes, each with the resulting state. */
export type Order = readonly { readonly op: number; readonly state: string }[];

/** How many operations the first attempt looks at. */
const FIRST_FEW = 8;
/** Configurations that one attempt may visit. */
const PATIENCE = 20_000;
/** A model without hints must try each other operation in each state. Beyond this many, that seldom ends in time. */
const MAX_WITHOUT_HINTS = 150;
/** With OtherOutcomes, one step may call the model once for each operation. */
const MAX_WITH_OTHER_OUTCOMES = 1000;
/** At most this many operations are added to rule out effects after completion. */
const MAX_LATE = 12;
/** The work allowed for an order to draw. A configuration costs the square of the kinds of indeterminate operations. */
const ORDER_WORK = 3e7;

/** Part of a history, to be searched. */
interface Part {
  readonly classified: Classified;
  /** The history indexes of the part's operations. */
  readonly chosen: readonly number[];
  /** Marks the operations that need not have happened, if any. */
  readonly released?: Uint8Array;
  /** Whether the part may begin in any state. */
  readonly anywhere?: boolean;
}

/** Builds the part to search to decide whether the `known` operations are possible, whatever the others did. */
type Setting = (known: readonly number[]) => Part;

/**
 * Finds a core that ends with the first answer that no order explains. Returns undefined if the budget is too small.
 * A core that was found by treating the other outcomes as unknown counts only if it also holds with their results.
 */
export function coreBefore(history: ObjectHistory, context: Context, stuck: Stuck, effort: Effort): Core | undefined {
  if (context.kinds.isRegister || unknownAllowsAll(context.model))
    return earliestCore({ history, context }, stuck, effort);
  const last = completionsUntilAllEnd(history, stuck.end).at(-1) ?? stuck.op;
  const begun = history.inv.subarray(0, countBelow(history.inv, history.ret[last] as number));
  const likely = begun.length > MAX_WITH_OTHER_OUTCOMES ? undefined : earliestCore({ history, context }, stuck, effort);
  if (likely === undefined) return undefined;
  const outcomes = new OtherOutcomes({ history: partOf(history, [...begun.keys()], () => true), context });
  const holds =
    lastEnd(history, likely) >= stuck.end - 1 &&
    isPossible(anytime(outcomes.history, outcomes.context)(likely.operations), outcomes.context, effort) === false;
  if (holds) return { ...likely, hasListedResults: true };
  const core = earliestCore(outcomes, stuck, effort);
  return core && { ...core, minimal: core.minimal && outcomes.isExact, hasListedResults: true, outcomes };
}

/**
 * The search holds open operations to their results, so one of them may be wrong where the search is stuck at a correct
 * answer. They are suspects too, but only as far as the earlier answers have no core. The writes of a register have no
 * result that could be wrong.
 */
function earliestCore({ history, context }: Scene, stuck: Stuck, effort: Effort): Core | undefined {
  const { isRegister } = context.kinds;
  const begin = isRegister ? (stuck.piece?.begin ?? 0) : 0;
  const invoked = [...history.events.subarray(begin, stuck.end)].filter((event) => (event & 1) === 0);
  if (context.model.observes === undefined && invoked.length > MAX_WITHOUT_HINTS) return undefined;
  const suspects = invoked.map((event) => event >> 1);
  const endedBefore = (end: number) => suspects.filter((op) => (history.ret[op] as number) < end);
  if (isRegister) return coreAmong(history, context, endedBefore(stuck.end), effort, begin);
  let core = coreAmong(history, context, suspects, effort);
  while (core !== undefined && lastEnd(history, core) >= stuck.end) {
    const end = lastEnd(history, core);
    const later = completionsUntilAllEnd(history, stuck.end).filter((op) => (history.ret[op] as number) < end);
    const earlier = coreAmong(
      history,
      context,
      [...endedBefore(stuck.end).slice(-MAX_WITHOUT_HINTS), ...later],
      effort,
    );
    if (earlier === undefined) break;
    core = earlier;
  }
  return core;
}

function lastEnd({ ret }: ObjectHistory, { operations }: Core): number {
  return operations.reduce((last, op) => Math.max(last, ret[op] as number), -1);
}

/** The operations that complete from a position on, in order, until all that are open there have completed. */
export function completionsUntilAllEnd({ inv, ret, events }: ObjectHistory, position: number): readonly number[] {
  const ends = ret.subarray(0, countBelow(inv, position));
  const last = ends.reduce((latest, end) => (end === PENDING ? latest : Math.max(latest, end)), -1);
  return [...events.subarray(position, last + 1)].filter((event) => (event & 1) === 1).map((event) => event >> 1);
}

/**
 * Finds a core among operations that are impossible regardless of what preceded `begin`. Returns undefined if the
 * budget is too small. For a register, the other operations are first assumed to have been on time. Otherwise a
 * repeated value could be the late effect of any operation that ever wrote it, which is slow to search.
 */
export function coreAmong(
  history: ObjectHistory,
  context: Context,
  suspects: readonly number[],
  effort: Effort,
  begin = 0,
): Core | undefined {
  let hasGivenUp = false;
  const attempt = (known: readonly number[], setting: Setting): boolean | undefined => {
    const outcome = hasGivenUp ? undefined : isPossible(setting(known), context, effort);
    hasGivenUp = outcome === undefined && effort.givesUpEarly === true;
    return outcome;
  };
  const find = (some: readonly number[], setting: Setting): Core | undefined =>
    fewest(history, some, (known) => attempt(known, setting), effort);
  const free = anytime(history, context);
  if (!context.kinds.isRegister) return find(suspects, free);
  const few = find(suspects, onTime(history, context, suspects, begin));
  if (few === undefined) return undefined;
  return find(withLate(history, context, few.operations, free, effort), free) ?? { ...few, onTimeSince: begin };
}

/**
 * Finds a small impossible subset of the suspects, preferring late ones. Returns undefined if the suspects are possible
 * or the budget is too small. The earliest operation of the shortest impossible suffix is needed, because the rest is
 * possible without it. With that operation fixed, a shorter suffix is impossible, and the process repeats.
 */
function fewest(
  { ret }: ObjectHistory,
  suspects: readonly number[],
  isPossible: (known: readonly number[]) => boolean | undefined,
  effort: Budget,
): Core | undefined {
  const end = (op: number): number => ret[op] as number;
  const latestFirst = [...new Set(suspects)].filter((op) => end(op) !== PENDING).sort((a, b) => end(b) - end(a));
  const needed: number[] = [];
  const isPossibleWith = (suffix: number): boolean | undefined =>
    isPossible([...needed, ...latestFirst.slice(0, suffix)]);
  // The length of a suffix that is impossible together with the needed operations.
  let suffix = Math.min(FIRST_FEW, latestFirst.length);
  while (isPossibleWith(suffix) !== false) {
    if (suffix === latestFirst.length || expired(effort)) return undefined;
    suffix = Math.min(2 * suffix, latestFirst.length);
  }
  let minimal = true;
  for (;;) {
    const alone = needed.length === 0 ? true : isPossibleWith(0);
    if (alone === false) return { operations: needed.sort((a, b) => a - b), minimal };
    if (suffix === 0 || expired(effort)) {
      return { operations: [...needed, ...latestFirst.slice(0, suffix)].sort((a, b) => a - b), minimal: false };
    }
    const shortest = shortestImpossible(isPossibleWith, suffix, alone);
    minimal &&= shortest.isSure;
    suffix = shortest.length - 1;
    needed.push(latestFirst[suffix] as number);
  }
}

/**
 * Bisects between the empty suffix, whose outcome is `ifEmpty`, and an impossible one. `isSure` is false if it is
 * undecided whether the next shorter suffix is possible.
 */
function shortestImpossible(
  isPossibleWith: (suffix: number) => boolean | undefined,
  impossible: number,
  ifEmpty: true | undefined,
): { readonly length: number; readonly isSure: boolean } {
  let length = impossible;
  let shorter = 0;
  let isSure = ifEmpty === true;
  while (length - shorter > 1) {
    const middle = (shorter + length) >> 1;
    const outcome = isPossibleWith(middle);
    if (outcome === false) {
      length = middle;
    } else {
      shorter = middle;
      isSure = outcome === true;
    }
  }
  return { length, isSure };
}

/** Adds the operations that must be known to have been on time, up to a limit. */
function withLate(
  history: ObjectHistory,
  context: Context,
  some: readonly number[],
  setting: Setting,
  effort: Budget,
): readonly number[] {
  const known = new Set(some);
  while (known.size < some.length + MAX_LATE) {
    const found = orderIn(setting([...known]), context, effort) ?? [];
    const before = known.size;
    let begun = -1;
    for (const { op } of found) {
      if ((history.ret[op] as number) < begun) known.add(op);
      begun = Math.max(begun, history.inv[op] as number);
    }
    if (known.size === before) break;
  }
  return [...known];
}

/**
 * Finds a legal order for part of a core, including any other operations that it needs. Returns undefined if a short
 * search finds none.
 */
export function orderOfSome(
  original: Scene,
  { operations, onTimeSince, outcomes }: Core,
  known: readonly number[],
  budget: Budget,
): Order | undefined {
  const { history, context } = outcomes ?? original;
  const setting =
    onTimeSince === undefined ? anytime(history, context) : onTime(history, context, operations, onTimeSince);
  const part = setting(known);
  const { indeterminate, kind } = part.classified;
  const patience = ORDER_WORK / new Set(indeterminate.map((op) => kind[op])).size ** 2;
  const order = patience < FIRST_FEW ? undefined : orderIn(part, context, budget, Math.min(PATIENCE, patience));
  return outcomes?.isExact === false ? undefined : order;
}

function orderIn(part: Part, context: Context, budget: Budget, patience = PATIENCE): Order | undefined {
  const made = searchIn(part, context);
  if (made === undefined || made.search.run(budget, patience) !== 'valid') return undefined;
  const order = orderOf(made.search.path(), made.line, context.kinds, context.states, part.classified.kind);
  return order.map(({ op, state }) => ({ op: part.chosen[op] as number, state: context.states.show(state) }));
}

/**
 * Returns a function that selects the operations that can affect a given set. These are the sources of the observed
 * values if the model knows them, and otherwise operations that began before the last of the set ended. Of those that
 * do the same, the earliest can stand in for the others, and the model says how many can matter. A register need not
 * hold any value twice between two operations of the set.
 */
function bearingOn(history: ObjectHistory, context: Context): (some: readonly number[]) => readonly number[] {
  const { model, kinds, initial } = context;
  const sources = model.sources?.(history);
  if (sources !== undefined) return (some) => withSources(some, sources);
  const kind = kinds.isRegister ? kinds.of(history) : undefined;
  const call = (op: number): number => argumentId(history, op) * history.names.length + (history.f[op] as number);
  const alike = groupBy(history.f.keys(), (op) => kind?.[op] ?? call(op));
  return (some) => {
    const end = some.reduce((last, op) => Math.max(last, history.ret[op] as number), -1);
    const isKnown = isIn(some);
    const quota = model.bearing?.(history, some, initial) ?? (() => (kind === undefined ? Infinity : some.length + 1));
    const chosen = [...some];
    for (const ops of alike.values()) {
      const full = chosen.length + quota(ops[0]);
      for (const op of ops) {
        if (chosen.length === full || (history.inv[op] as number) >= end) break;
        if (!isKnown(op)) chosen.push(op);
      }
    }
    return chosen.sort((a, b) => a - b);
  };
}

/** Assumes that other operations may take effect at any time after they begin, or never, with any result. */
function anytime(history: ObjectHistory, context: Context): Setting {
  const background = bearingOn(history, context);
  return (known) => {
    const chosen = background(known);
    return { classified: classify(partOf(history, chosen, isIn(known)), context.kinds), chosen };
  };
}

/** Assumes that other operations take effect while they are open, or never. Anything may precede `begin`. */
function onTime(history: ObjectHistory, context: Context, some: readonly number[], begin: number): Setting {
  const { inv, ret } = history;
  const end = some.reduce((last, op) => (ret[op] === PENDING ? last : Math.max(last, ret[op] as number)), -1);
  const chosen: number[] = [];
  for (let op = 0; op < history.size && (inv[op] as number) < end; op++) {
    if ((ret[op] as number) >= begin) chosen.push(op);
  }
  const classified = classify(
    partOf(history, chosen, () => true),
    context.kinds,
  );
  return (known) => {
    const isKnown = isIn(known);
    const released = Uint8Array.from(chosen, (op) => (isKnown(op) ? 0 : 1));
    return { classified, chosen, released, anywhere: begin > 0 };
  };
}

/** Whether a part of a history is possible. Returns undefined if the budget is too small to decide. */
function isPossible(part: Part, context: Context, effort: Budget): boolean | undefined {
  const quick = context.model.quick?.(part.classified.history, context.initial);
  if (quick !== undefined && quick.kind !== 'not-applicable') return quick.kind === 'valid';
  const outcome = searchIn(part, context)?.search.run(effort, PATIENCE);
  if (outcome === 'valid') return true;
  return outcome === 'invalid' ? false : undefined;
}

function searchIn({ classified, released, anywhere }: Part, context: Context): ReturnType<typeof searchOf> {
  const piece = { begin: 0, end: classified.history.positions, ...(released === undefined ? {} : { released }) };
  return searchOf(classified, context, piece, true, anywhere);
}

function isIn(some: readonly number[]): (op: number) => boolean {
  const members = new Set(some);
  return (op) => members.has(op);
}
