/**
 * Narrows a violation for which no core can be found, such as one late in a long history. It follows the order that the
 * search has found for the earlier operations, so it is quick, but it has to rely on their results.
 */
import { expired, type Budget } from '../shared/budget.js';
import { countBelow } from '../shared/sorted.js';
import { completionsUntilAllEnd, type Core } from './core.js';
import { searchOf, type Stuck } from './decide.js';
import { PENDING } from './object-history.js';
import type { Placed } from './order.js';
import { OtherOutcomes, type Scene } from './other-outcomes.js';
import { partOf } from './part.js';
import { IMPOSSIBLE } from './states.js';
import { classify } from './timeline.js';

/** How many of the latest operations may be reordered, and the configurations that one such search may visit. */
const REORDERED = 40;
const PATIENCE = 2000;
/** How many of the latest changes are left out, one at a time. */
const LEFT_OUT = 64;

/** A history with a legal order up to the operation `op`, which cannot follow it. */
interface Lead extends Scene {
  readonly op: number;
  readonly order: readonly Placed[];
  /** The state before each place of the order, and after the last. */
  readonly before: readonly number[];
  readonly kind: Int32Array;
}

/** The operation at which the search is stuck, together with one or two that it conflicts with, if any stand out. */
export function conflictAt(scene: Scene, stuck: Stuck, effort: Budget): Core | undefined {
  const { op, wholeOrder: order } = stuck;
  if (order === undefined) return undefined;
  const { model, initial, kinds, states } = scene.context;
  const before = [states.id(model.init(initial)), ...order.map(({ state }) => state)];
  const lead = { ...scene, op, order, before, kind: kinds.of(scene.history) };
  const suspects = laterAnswer(lead, effort) ?? lastObstacle(lead, effort) ?? missingEffect(lead, effort) ?? [];
  const others = suspects.filter((other) => scene.history.ret[other] !== PENDING);
  if (others.length === 0) return undefined;
  return { operations: [...others, op].sort((a, b) => a - b), minimal: false, needsOthers: true, isFromOrder: true };
}

/**
 * The search holds open operations to their results, so it may be stuck at a correct answer that has seen the effect
 * of a wrong one. If so, this returns the first later answer that no order explains.
 */
function laterAnswer({ history, context, op, order, before }: Lead, effort: Budget): readonly number[] | undefined {
  const { inv, ret } = history;
  const end = ret[op] as number;
  const answers = [op, ...completionsUntilAllEnd(history, end + 1)];
  if (answers.length === 1) return undefined;
  const firstOpen = order.findIndex((placed) => (ret[placed.op] as number) > end && ret[placed.op] !== PENDING);
  const cut = Math.min(Math.max(0, order.length - REORDERED), firstOpen < 0 ? Infinity : firstOpen);
  const settled = new Set(order.slice(0, cut).map((placed) => placed.op));
  const begun = inv.subarray(0, countBelow(inv, ret[answers.at(-1) as number] as number));
  const rest = [...begun.keys()].filter((other) => !settled.has(other));
  const tail = new OtherOutcomes({ history: partOf(history, rest, () => true), context }, before[cut]);
  const isExplained = (answer: number): boolean => {
    const known = (i: number): boolean => (ret[rest[i] as number] as number) <= (ret[answer] as number);
    const part = partOf(tail.history, [...rest.keys()], known);
    const made = searchOf(classify(part, tail.context.kinds), tail.context, { begin: 0, end: part.positions });
    return made?.search.run(effort, PATIENCE) === 'valid';
  };
  const first = answers.find((answer) => !isExplained(answer));
  return first === undefined || first === op ? undefined : [first];
}

/** The change before which the result was last possible, and if need be, an operation that proves it was over. */
function lastObstacle({ history, context, op, order, before, kind }: Lead, effort: Budget): number[] | undefined {
  const isPossible = (one: number, place: number): boolean =>
    context.states.step(before[place] as number, kind[one] as number) !== IMPOSSIBLE;
  const precedes = (one: number): boolean => (history.ret[one] as number) < (history.inv[op] as number);
  for (let place = order.length - 1; place >= 0 && !expired(effort); place--) {
    if (before[place] === before[place + 1] || !isPossible(op, place)) continue;
    const change = (order[place] as Placed).op;
    if (precedes(change)) return [change];
    const witness = order.slice(place + 1).find((later) => precedes(later.op) && !isPossible(later.op, place));
    return witness === undefined ? [change] : [change, witness.op];
  }
  return undefined;
}

/** A recent change without which the result would be right, such as a lost write. */
function missingEffect({ context, op, order, before, kind }: Lead, effort: Budget): number[] | undefined {
  const { states } = context;
  const changes = [...order.keys()].filter((place) => before[place] !== before[place + 1]).slice(-LEFT_OUT);
  const opAt = (place: number): number => (order[place] as Placed).op;
  const after = (state: number, place: number): number => {
    const next = states.step(state, kind[opAt(place)] as number);
    return next === IMPOSSIBLE ? state : next;
  };
  const lost = changes.findLast((place, i) => {
    if (expired(effort)) return false;
    const state = changes.slice(i + 1).reduce(after, before[place] as number);
    return states.step(state, kind[op] as number) !== IMPOSSIBLE;
  });
  return lost === undefined ? undefined : [opAt(lost)];
}
