import { expired, type Budget } from '../shared/budget.js';
import { searchOf, type Context, type Stuck } from './decide.js';
import { PENDING, type ObjectHistory } from './object-history.js';
import { orderOf } from './order.js';
import { partOf, withSources } from './part.js';
import { classify, type Classified } from './timeline.js';

/**
 * The heart of a violation: operations whose results cannot all be right whatever came of every other one, even if it
 * took effect long after it had ended, or never, or should have answered something else. So one of these is wrong, and
 * no other operation needs to be.
 */
export interface Core {
  /** Numbers of the operations, in order of invocation. */
  readonly operations: readonly number[];
  /** Whether each of them is needed (one-minimal); false if the effort allowed ran out before that was shown. */
  readonly minimal: boolean;
  /**
   * Set if they could be right should another operation have taken effect after it had ended: the position from which
   * none of them did. Where values come back, that leaves few operations instead of all that ever wrote one.
   */
  readonly onTimeSince?: number;
}

/** An order of operations (numbers in the history), each with the state after it. */
export type Order = readonly { readonly op: number; readonly state: string }[];

/** Operations among which a contradiction is looked for first. */
const FIRST_FEW = 8;
/** Configurations that one attempt may visit. */
const PATIENCE = 20_000;
/** Operations named at most to rule out that others took effect after they had ended. */
const MOST_LATE = 12;

/** Part of a history, to be searched. */
interface Part {
  readonly classified: Classified;
  /** The operations of the part: their numbers in the history. */
  readonly chosen: readonly number[];
  /** Those of the part that need not have happened; undefined: none. */
  readonly released?: Uint8Array;
  /** Whether the part may begin in any state. */
  readonly anywhere?: boolean;
}

/** What is searched to tell whether some operations are possible, whatever the others may have done. */
type Setting = (known: readonly number[]) => Part;

/**
 * Finds a core where no order goes on: among the operations that are open there, as their results may be what is wrong,
 * and those that completed before. Undefined if the effort was too little to find any.
 */
export function coreBefore(history: ObjectHistory, context: Context, stuck: Stuck, effort: Budget): Core | undefined {
  const begin = context.kinds.isRegister ? (stuck.piece?.begin ?? 0) : 0;
  const invoked = history.events.subarray(begin, stuck.end).filter((event) => (event & 1) === 0);
  return coreAmong(
    history,
    context,
    [...invoked].map((event) => event >> 1),
    effort,
    begin,
  );
}

/**
 * Finds a core among some operations that are impossible whatever came before a position; undefined if the effort was
 * too little. Of a register the others are first taken to have been on time: values that come back could otherwise be
 * the late work of any operation that ever wrote them, and to search for that takes long.
 */
export function coreAmong(
  history: ObjectHistory,
  context: Context,
  suspects: readonly number[],
  effort: Budget,
  begin = 0,
): Core | undefined {
  const find = (some: readonly number[], setting: Setting): Core | undefined =>
    fewest(history, some, (known) => isPossible(setting(known), context, effort), effort);
  const free = anytime(history, context);
  if (!context.kinds.isRegister) return find(suspects, free);
  const few = find(suspects, onTime(history, context, suspects, begin));
  if (few === undefined) return undefined;
  return find(withLate(history, context, few.operations, free, effort), free) ?? { ...few, onTimeSince: begin };
}

/**
 * The last of some operations that are not possible; undefined if all are, or the effort was too little to tell. The
 * fewest last ones that are impossible end, going back, with one without which the others would be possible. Given that
 * one, fewer are impossible, and so on.
 */
function fewest(
  { ret }: ObjectHistory,
  suspects: readonly number[],
  isPossible: (known: readonly number[]) => boolean | undefined,
  effort: Budget,
): Core | undefined {
  const end = (op: number): number => ret[op] as number;
  const last = [...new Set(suspects)].filter((op) => end(op) !== PENDING).sort((a, b) => end(b) - end(a));
  const needed: number[] = [];
  const possible = (few: number): boolean | undefined => isPossible([...needed, ...last.slice(0, few)]);
  let few = Math.min(FIRST_FEW, last.length);
  while (possible(few) !== false) {
    if (few === last.length || expired(effort)) return undefined;
    few = Math.min(2 * few, last.length);
  }
  for (let minimal = true; ; few--) {
    const alone = needed.length === 0 ? true : possible(0);
    const ended = few === 0 || expired(effort);
    if (alone === false || ended)
      return {
        operations: [...needed, ...(alone === false ? [] : last.slice(0, few))].sort((a, b) => a - b),
        minimal: minimal && alone === false,
      };
    let [fine, sure] = [0, alone === true];
    while (few - fine > 1) {
      const middle = (fine + few) >> 1;
      const outcome = possible(middle);
      if (outcome === false) few = middle;
      else [fine, sure] = [middle, outcome === true];
    }
    minimal &&= sure;
    needed.push(last[few - 1] as number);
  }
}

/** Some operations with those that must be known to have been on time, as far as these are few. */
function withLate(
  history: ObjectHistory,
  context: Context,
  some: readonly number[],
  setting: Setting,
  effort: Budget,
): readonly number[] {
  const known = new Set(some);
  while (known.size < some.length + MOST_LATE) {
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
 * An order in which some operations of a core are possible, with those of the others that it needs; undefined if none
 * was found with little effort.
 */
export function orderOfSome(
  history: ObjectHistory,
  context: Context,
  { operations, onTimeSince }: Core,
  known: readonly number[],
  budget: Budget,
): Order | undefined {
  const setting =
    onTimeSince === undefined ? anytime(history, context) : onTime(history, context, operations, onTimeSince);
  return orderIn(setting(known), context, budget);
}

function orderIn(part: Part, context: Context, budget: Budget): Order | undefined {
  const made = searchIn(part, context);
  if (made === undefined || made.search.run(budget, PATIENCE) !== 'valid') return undefined;
  const order = orderOf(made.search.way(), made.line, context.kinds, context.states, part.classified.kind);
  return order.map(({ op, state }) => ({ op: part.chosen[op] as number, state: context.states.show(state) }));
}

/**
 * Tells which operations can bear on some: those that made what they saw, if the model tells, or else all that began
 * before the last of them ended. Of a register no more of one kind than there are operations to explain: between two of
 * them it need not hold any value twice.
 */
function bearingOn(history: ObjectHistory, { model, kinds }: Context): (some: readonly number[]) => readonly number[] {
  const sources = model.sources?.(history);
  if (sources !== undefined) return (some) => withSources(some, sources);
  const kind = kinds.isRegister ? kinds.of(history) : undefined;
  return (some) => {
    const end = some.reduce((last, op) => Math.max(last, history.ret[op] as number), -1);
    const isKnown = isIn(some);
    const uses = new Map<number, number>();
    const chosen: number[] = [];
    for (let op = 0; op < history.size && (history.inv[op] as number) < end; op++) {
      const used = kind === undefined || isKnown(op) ? 0 : (uses.get(kind[op] as number) ?? 0);
      if (used > some.length) continue;
      if (kind !== undefined) uses.set(kind[op] as number, used + 1);
      chosen.push(op);
    }
    return chosen;
  };
}

/** The others may have taken effect at any time after they began, or never, and answered anything. */
function anytime(history: ObjectHistory, context: Context): Setting {
  const background = bearingOn(history, context);
  return (known) => {
    const chosen = background(known);
    return { classified: classify(partOf(history, chosen, isIn(known)), context.kinds), chosen };
  };
}

/** The others may have taken effect while they were open, or never. What came before the position may be anything. */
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

/** Whether a part of a history is possible. Undefined: the effort was too little to tell. */
function isPossible(part: Part, context: Context, effort: Budget): boolean | undefined {
  const quick = context.model.quick?.(part.classified.history, context.initial);
  if (quick !== undefined && quick.kind !== 'not-applicable') return quick.kind === 'valid';
  const outcome = searchIn(part, context)?.search.run(effort, PATIENCE);
  return outcome === 'valid' ? true : outcome === 'invalid' ? false : undefined;
}

function searchIn({ classified, released, anywhere }: Part, context: Context): ReturnType<typeof searchOf> {
  const piece = { begin: 0, end: classified.history.positions, ...(released === undefined ? {} : { released }) };
  return searchOf(classified, context, piece, true, anywhere);
}

function isIn(some: readonly number[]): (op: number) => boolean {
  const members = new Set(some);
  return (op) => members.has(op);
}
