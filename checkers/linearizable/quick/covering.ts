/** Tracks which gaps between positions are covered as zones are added. Gap i follows position i. */
export class Covering {
  /** An uncovered gap points to itself. A covered gap points toward the next uncovered one. */
  readonly #next: Int32Array;

  /** Creates `gaps` uncovered gaps. */
  constructor(gaps: number) {
    this.#next = new Int32Array(gaps + 1);
    for (let gap = 0; gap <= gaps; gap++) this.#next[gap] = gap;
  }

  /** Covers the gaps between two positions. */
  cover(from: number, to: number): void {
    for (let gap = this.#bareFrom(from); gap < to; gap = this.#bareFrom(gap)) this.#next[gap] = gap + 1;
  }

  /** Whether all gaps between two positions are covered. */
  covered(from: number, to: number): boolean {
    return this.#bareFrom(from) >= to;
  }

  #bareFrom(from: number): number {
    const next = this.#next;
    let bare = from;
    while (next[bare] !== bare) bare = next[bare] as number;
    for (let gap = from; gap !== bare;) {
      const following = next[gap] as number;
      next[gap] = bare;
      gap = following;
    }
    return bare;
  }
}

/**
 * Selects the fewest elements whose zones (cameBy to goesFrom) cover the range between two positions, in chronological
 * order. The given elements must cover that range together.
 */
export function coverOf(
  { cameBy, goesFrom }: { readonly cameBy: Int32Array; readonly goesFrom: Int32Array },
  elements: ArrayLike<number>,
  from: number,
  to: number,
): readonly number[] {
  const sorted = Array.from(elements)
    .filter(
      (element) =>
        (cameBy[element] as number) < to && (goesFrom[element] as number) > Math.max(from, cameBy[element] as number),
    )
    .sort((a, b) => (cameBy[a] as number) - (cameBy[b] as number));
  const chosen: number[] = [];
  let reached = from;
  for (let i = 0; reached < to && i < sorted.length;) {
    let best = sorted[i] as number;
    for (; i < sorted.length && (cameBy[sorted[i] as number] as number) <= reached; i++) {
      const element = sorted[i] as number;
      if ((goesFrom[element] as number) > (goesFrom[best] as number)) best = element;
    }
    chosen.push(best);
    reached = goesFrom[best] as number;
  }
  return chosen;
}
