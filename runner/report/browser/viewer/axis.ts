/** A stretch of the run, in microseconds. */
export interface Range {
  readonly from: number;
  readonly to: number;
}

/** More folds than this would leave no room between them. */
const MAX_FOLDS = 12;
/** Shorter operations get as much room as one of this length, in microseconds. */
const SHORTEST = 100;
/** In lengths of the shortest operation: a proof that needs no folds, a gap that needs none, and a fold's margin. */
const SHORT_PROOF = 12;
const SHORT_GAP = 4;
const MARGIN = 0.75;

/** A time axis on which some stretches are folded. Outside the folds, a microsecond is one unit of position. */
export class Axis {
  /** In order of time, without overlap. */
  readonly folds: readonly Range[];
  /** The room that each fold takes, in units of position. */
  readonly foldLength: number;

  constructor(folds: readonly Range[] = [], foldLength = 0) {
    this.folds = folds;
    this.foldLength = foldLength;
  }

  position(time: number): number {
    let saved = 0;
    for (const { from, to } of this.folds) {
      if (time <= from) break;
      if (time < to) return from - saved + ((time - from) / (to - from)) * this.foldLength;
      saved += to - from - this.foldLength;
    }
    return time - saved;
  }

  time(position: number): number {
    let time = position;
    for (const { from, to } of this.folds) {
      if (time <= from) break;
      if (time < from + this.foldLength) return from + ((time - from) / this.foldLength) * (to - from);
      time += to - from - this.foldLength;
    }
    return time;
  }

  /** The room that a range takes. */
  length({ from, to }: Range): number {
    return this.position(to) - this.position(from);
  }

  /** The parts of a range that are not folded. */
  unfolded({ from, to }: Range): readonly Range[] {
    return [from, ...this.folds.map((fold) => fold.to)]
      .map((start, n) => ({ from: Math.max(from, start), to: Math.min(to, this.folds[n]?.from ?? to) }))
      .filter((part) => part.from < part.to);
  }
}

export const LINEAR = new Axis();

/**
 * A range that holds all the operations, and an axis on which the shortest is still visible: long stretches in which
 * none of them begins or ends are folded.
 */
export function fitAll(operations: readonly Range[]): Range & { readonly axis: Axis } {
  const moments = operations.flatMap(({ from, to }) => [from, to]).sort((a, b) => a - b);
  const all = { from: moments[0] ?? 0, to: moments.at(-1) ?? 0 };
  const gaps = moments.slice(1).map((to, n) => ({ from: moments[n] ?? to, to }));
  const shortest = operations.reduce((least, { from, to }) => Math.min(least, to - from), Infinity);
  const longestUnfolded = gaps.map(({ from, to }) => to - from).sort((a, b) => b - a)[MAX_FOLDS] ?? 0;
  const unit = Math.max(SHORTEST, shortest, longestUnfolded / SHORT_GAP);
  const folds = gaps
    .filter(({ from, to }) => to - from > unit * SHORT_GAP)
    .map(({ from, to }) => ({ from: from + unit * MARGIN, to: to - unit * MARGIN }));
  const axis = all.to - all.from <= unit * SHORT_PROOF ? LINEAR : new Axis(folds, unit);
  const margin = Math.max(SHORTEST, axis.length(all) * 0.06);
  return { from: all.from - margin, to: all.to + margin, axis };
}
