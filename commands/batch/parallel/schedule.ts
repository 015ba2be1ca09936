export interface Work<Item> {
  /** The most items that may be in progress while this one is, including itself. */
  limitOf(item: Item): number;
  /** Asked when there is room for the item with this number, from 0. If it returns false, no further item starts. */
  mayStart(number: number): boolean;
  perform(item: Item, number: number): Promise<void>;
}

/**
 * Starts the items in order, each as soon as its limit and those of the items in progress allow, and settles when none
 * is in progress. If one throws, no further item starts, and the error is rethrown at the end.
 */
export async function inParallel<Item>(items: readonly Item[], work: Work<Item>): Promise<void> {
  const limits = new Map<Promise<void>, number>();
  const errors: unknown[] = [];
  for (const [number, item] of items.entries()) {
    const limit = work.limitOf(item);
    while (limits.size >= Math.min(limit, ...limits.values())) await Promise.race(limits.keys());
    if (errors.length > 0 || !work.mayStart(number)) break;
    const done: Promise<void> = work
      .perform(item, number)
      .catch((error: unknown) => void errors.push(error))
      .finally(() => limits.delete(done));
    limits.set(done, limit);
  }
  await Promise.all(limits.keys());
  if (errors.length > 0) throw errors[0];
}
