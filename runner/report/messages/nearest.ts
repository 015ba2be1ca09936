/** Returns the `most` cheapest items, in their original order. Of equally cheap ones, the first are kept. */
export function nearest<T>(items: readonly T[], most: number, cost: (item: T) => number): readonly T[] {
  if (items.length <= most) return items;
  const cheapestFirst = items.map((item, i) => ({ i, cost: cost(item) })).sort((a, b) => a.cost - b.cost);
  const kept = new Set(cheapestFirst.slice(0, most).map(({ i }) => i));
  return items.filter((_, i) => kept.has(i));
}

/** The distance to the nearest of `others`. */
export function distance(value: number, others: readonly number[]): number {
  return others.reduce((least, other) => Math.min(least, Math.abs(other - value)), Infinity);
}
