import type { Op, Operation } from '../../../src/history/op.js';
import type { Stretch } from './lanes.js';

/** Time in which none of the operations was under way. */
export interface Fold extends Stretch {
  readonly ns: number;
}

/** An axis that keeps the order of events exact, however close or far apart they are. */
export interface FoldedTime {
  readonly folds: readonly Fold[];
  /** From invocation to completion, or to the end of the axis if there is none. */
  stretchOf(operation: Operation): Stretch;
  /** The place of any moment, in nanoseconds of the run. */
  placeOf(time: number): number;
}

/** Widths relative to the step between two events. */
const FOLD = 0.5;
const MARGIN = 0.08;

/**
 * Puts the events of the operations at equal distances, and closer together where nothing was under way. A completion
 * lies at least `widthOf` such distances after its invocation.
 */
export function foldTime(
  operations: readonly Operation[],
  widthOf: (operation: Operation) => number = () => 0,
): FoldedTime {
  const events = operations
    .flatMap(({ invoke, completion }) => (completion === undefined ? [invoke] : [invoke, completion]))
    .sort((a, b) => a.index - b.index);
  const offsets = new Map<Op, number>();
  const idle: (readonly [Op, Op])[] = [];
  let width = MARGIN;
  let running = 0;
  events.forEach((event, i) => {
    const next = events[i + 1];
    const ended = operations.find(({ completion }) => completion === event);
    if (ended !== undefined) width = Math.max(width, (offsets.get(ended.invoke) ?? 0) + widthOf(ended));
    offsets.set(event, width);
    running += event.type === 'invoke' ? 1 : -1;
    if (running === 0 && next !== undefined) idle.push([event, next]);
    if (running > 0) width += 1;
    else width += next === undefined ? MARGIN : FOLD;
  });
  const place = (event: Op | undefined): number => (event === undefined ? 1 : (offsets.get(event) ?? 0) / width);
  return {
    folds: idle.map(([last, next]) => ({ from: place(last), to: place(next), ns: next.time - last.time })),
    stretchOf: ({ invoke, completion }) => ({ from: place(invoke), to: place(completion) }),
    placeOf(time) {
      const i = events.findLastIndex((event) => event.time <= time);
      const last = events[i];
      const next = events[i + 1];
      if (last === undefined) return 0;
      if (next === undefined) return 1;
      return place(last) + ((place(next) - place(last)) * (time - last.time)) / (next.time - last.time);
    },
  };
}
