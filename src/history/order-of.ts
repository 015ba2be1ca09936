/** A shorter range is sorted by insertion. */
const SHORT = 16;

/**
 * The indices of `keys`, sorted by their keys. It takes linear time if each is near its place. Equal keys stay as they
 * are in `order`, which is sorted in place.
 */
export function orderOf(keys: Float64Array, order: Int32Array = indicesOf(keys)): Int32Array {
  const spare = new Int32Array(order.length);
  sortShortRanges(keys, order);
  for (let width = SHORT; width < order.length; width *= 2) mergePairs(keys, order, spare, width);
  return order;
}

/** How many of some increasing numbers are less than a limit. */
export function countBelow(sorted: ArrayLike<number>, limit: number, length = sorted.length): number {
  let low = 0;
  for (let high = length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as number) < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

function indicesOf(keys: Float64Array): Int32Array {
  const indices = new Int32Array(keys.length);
  for (let n = 0; n < indices.length; n++) indices[n] = n;
  return indices;
}

function sortShortRanges(keys: Float64Array, order: Int32Array): void {
  for (let from = 0; from < order.length; from += SHORT) insertEach(keys, order, from, from + SHORT);
}

function mergePairs(keys: Float64Array, order: Int32Array, spare: Int32Array, width: number): void {
  for (let middle = width; middle < order.length; middle += 2 * width) merge(keys, order, spare, middle, width);
}

function insertEach(keys: Float64Array, order: Int32Array, from: number, to: number): void {
  for (let n = from + 1; n < to && n < order.length; n++) {
    const index = order[n] as number;
    const key = keys[index] as number;
    let at = n;
    for (; at > from && (keys[order[at - 1] as number] as number) > key; at--) order[at] = order[at - 1] as number;
    order[at] = index;
  }
}

/** Merges the sorted ranges of this width on both sides of `middle`. It touches only the part in which they overlap. */
function merge(keys: Float64Array, order: Int32Array, spare: Int32Array, middle: number, width: number): void {
  const least = keys[order[middle] as number] as number;
  const end = Math.min(middle + width, order.length);
  let at = middle;
  let waiting = 0;
  // The spare list is a stack, with the least key on top.
  while (waiting < width && (keys[order[at - 1] as number] as number) > least) spare[waiting++] = order[--at] as number;
  for (let right = middle; waiting > 0; at++) {
    const left = spare[waiting - 1] as number;
    const takesRight = right < end && (keys[order[right] as number] as number) < (keys[left] as number);
    if (takesRight) order[at] = order[right++] as number;
    else order[at] = spare[--waiting] as number;
  }
}
