/** `Map.groupBy`, with a type that says that no group is empty. */
export function groupBy<T, Key>(items: Iterable<T>, keyOf: (item: T) => Key): ReadonlyMap<Key, readonly [T, ...T[]]> {
  return Map.groupBy(items, (item) => keyOf(item)) as Map<Key, [T, ...T[]]>;
}
