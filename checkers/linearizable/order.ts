import { MOVE, PARENT, STEP, type Configurations } from './configurations.js';
import type { Kinds } from './kinds.js';
import { IMPOSSIBLE, type States } from './states.js';
import type { Timeline } from './timeline.js';

/** A path through the search, as a sequence of configurations and the operations that led to them. */
export interface Way {
  /** The starting state. */
  readonly start: number;
  /** The number of completions that each configuration has passed. */
  readonly steps: readonly number[];
  /** The history index of the operation that led to each configuration, or -1 if none was visible. Ignore the first. */
  readonly moves: readonly number[];
}

/** One operation in an order, and the resulting state. */
export interface Placed {
  /** Its index in the history. */
  readonly op: number;
  readonly state: number;
}

/** `at` is the number of operations invoked by then. */
type Place = Placed & { readonly overwrites: boolean; readonly at: number };

/**
 * Reconstructs a full order from a search path, which records only visible state changes. An observer is placed at the
 * first point where it is open and its result matches. An unseen blind operation is placed just before the last write
 * that took effect while it was open. If there is none, it is placed at its completion, and nothing saw the resulting
 * state.
 */
export function orderOf(way: Way, line: Timeline, kinds: Kinds, states: States, kind: Int32Array): readonly Placed[] {
  const order: Place[] = [];
  const waiting = new Set<number>();
  const placed = new Set<number>();
  let [state, at, step] = [way.start, 0, 0];
  const place = (op: number, after: number, before = order.length): void => {
    order.splice(before, 0, {
      op,
      state: after,
      overwrites: kinds.overwrites[kind[op] as number] === 1 && before === order.length,
      at,
    });
    placed.add(op);
  };
  const observe = (): void => {
    for (const number of waiting) {
      if (states.step(state, line.kind[number] as number) === IMPOSSIBLE) continue;
      place(line.op[number] as number, state);
      waiting.delete(number);
    }
  };
  const welcome = (): void => {
    for (; at < (line.opened[step] as number); at++)
      if (kinds.observes[line.kind[at] as number] === 1 && line.optional[at] === 0) waiting.add(at);
    observe();
  };
  const complete = (number: number): void => {
    const op = line.op[number] as number;
    if (line.optional[number] === 1 || placed.has(op)) return;
    const last = order.findLastIndex(({ overwrites }) => overwrites);
    const isHidden = (order[last]?.at ?? 0) > number;
    const after = states.step(isHidden ? (order[last - 1]?.state ?? way.start) : state, line.kind[number] as number);
    place(op, after, isHidden ? last : order.length);
    if (!isHidden) state = after;
  };
  for (const [i, until] of way.steps.entries()) {
    const move = i === 0 ? -1 : (way.moves[i] as number);
    if (move >= 0) {
      state = states.step(state, kind[move] as number);
      place(move, state);
    }
    welcome();
    for (; step < until; welcome()) complete(line.returns[step++] as number);
  }
  return order.map(({ op, state }) => ({ op, state }));
}

/** Returns the path to `final`, which completes an order, or else to the last configuration at step `deepest`. */
export function wayTo(visited: Configurations, deepest: number, final: Int32Array | undefined): Way {
  const [steps, moves]: [number[], number[]] = [[], []];
  let id = visited.size - 1;
  if (final !== undefined) {
    steps.push(final[STEP] as number);
    moves.push(final[MOVE] as number);
    id = final[PARENT] as number;
  } else while (id >= 0 && visited.field(id, STEP) !== deepest) id--;
  for (; id >= 0; id = visited.field(id, PARENT)) {
    steps.push(visited.field(id, STEP));
    moves.push(visited.field(id, MOVE));
  }
  return { start: -2 - (moves.at(-1) as number), steps: steps.reverse(), moves: moves.reverse() };
}
