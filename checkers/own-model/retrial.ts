/** Tests what a search with hints has found against the model's `step` alone. */
import type { Context, Stuck } from '../linearizable/decide.js';
import { Kinds } from '../linearizable/kinds.js';
import type { AnyModel } from '../linearizable/model.js';
import { PENDING, type ObjectHistory } from '../linearizable/object-history.js';
import type { Placed } from '../linearizable/order.js';
import { partOf } from '../linearizable/part.js';
import { Search, type Outcome } from '../linearizable/search.js';
import { IMPOSSIBLE, States } from '../linearizable/states.js';
import { classify, layOut } from '../linearizable/timeline.js';
import { budgetOf, CHECK_EVERY, workClock, type Budget } from '../shared/budget.js';

export const HINTS = ['observes', 'overwrites', 'leadsTo'] as const;
export type Hint = (typeof HINTS)[number];

/** Each search visits this many configurations, and some more for each operation. */
const CONFIGURATIONS = { least: 16_384, perOperation: 32 };
/** Each search takes back this many times as much of the order as the last. */
const GROWTH = 4;

export function withoutHints(model: AnyModel, hints: readonly Hint[]): AnyModel {
  return { ...model, ...Object.fromEntries(hints.map((hint) => [hint, undefined])) };
}

/** Whether each operation of an order is possible after those before it. */
export function replays(order: readonly Placed[], history: ObjectHistory, context: Context): boolean {
  return statesAlong(order, history, context).at(-1) !== IMPOSSIBLE;
}

/** The initial state and the state after each operation, up to the first that is impossible. */
function statesAlong(order: readonly Placed[], history: ObjectHistory, context: Context): readonly number[] {
  const { model, initial, kinds, states } = context;
  const kind = kinds.of(history);
  let state = states.id(model.init(initial));
  const passed = [state];
  for (const { op } of order) {
    state = states.step(state, kind[op] as number);
    passed.push(state);
    if (state === IMPOSSIBLE) break;
  }
  return passed;
}

/**
 * Looks for an order that gets past the point at which a search was stuck. If that is too hard without hints, it tries
 * again with only what they say about other operations than the one that fits no order.
 */
export function retrial(
  stuck: Stuck,
  history: ObjectHistory,
  context: Context,
  budget: Budget,
): 'proved' | 'overturned' | 'open' {
  const { model } = context;
  const bare = searchBackward(stuck, history, contextFor(withoutHints(model, HINTS), context), budget);
  if (bare === 'invalid') return 'proved';
  if (bare === 'valid') return 'overturned';
  if (model.leadsTo === undefined) return 'open';
  const leadsTo: AnyModel['leadsTo'] = (state, op) => op === blocked || model.leadsTo?.(state, op) !== false;
  const lenient = contextFor({ ...model, leadsTo }, context);
  const blocked = lenient.kinds.ops[lenient.kinds.of(history)[stuck.op] as number];
  return searchBackward(stuck, history, lenient, budget) === 'valid' ? 'overturned' : 'open';
}

function contextFor(model: AnyModel, { initial, kinds: { values } }: Context): Context {
  const kinds = new Kinds(model, values);
  return { model, initial, kinds, states: new States(model, kinds) };
}

/**
 * Keeps less and less of the order that leads to the stuck operation, and searches the rest. The effort is thus spent
 * near that operation, however long the history is. The outcome is `invalid` only once none of the order is kept.
 */
function searchBackward(stuck: Stuck, history: ObjectHistory, context: Context, budget: Budget): Outcome {
  const order = stuck.wholeOrder ?? [];
  const passed = statesAlong(order, history, context);
  const usable = passed.at(-1) === IMPOSSIBLE ? passed.length - 2 : order.length;
  for (let undone = GROWTH; ; undone *= GROWTH) {
    const kept = Math.max(0, usable - undone);
    const placed = new Set(order.slice(0, kept).map(({ op }) => op));
    const rest = [...history.inv.keys()].filter((op) => (history.inv[op] as number) < stuck.end && !placed.has(op));
    const completed = rest.filter((op) => history.ret[op] !== PENDING && (history.ret[op] as number) < stuck.end);
    const part = partOf(history, rest, () => true);
    const outcome = searchFrom(passed[kept] as number, part, rest.length + completed.length, context, budget);
    if (outcome !== 'invalid' || kept === 0) return outcome;
  }
}

/** Searches a history up to the position `end`, with a limit on work. */
function searchFrom(start: number, history: ObjectHistory, end: number, context: Context, budget: Budget): Outcome {
  const { model, kinds, states } = context;
  const timeLimitMs = (CONFIGURATIONS.least + CONFIGURATIONS.perOperation * history.size) / CHECK_EVERY;
  const work = budgetOf({ timeLimitMs, memoryLimitBytes: budget.memoryBytes }, workClock());
  const line = layOut(classify(history, kinds), { begin: 0, end });
  const outcome = new Search(line, kinds, states, [start], true).run(work, Infinity);
  if (model.breadth?.isCut !== true) return outcome;
  // Only this search has left states out, so the one that it tests need not be repeated.
  model.breadth.isCut = false;
  return outcome === 'invalid' ? 'memory' : outcome;
}
