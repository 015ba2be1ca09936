/**
 * For each share, the smallest number that at least this share of all does not exceed. The shares must be in ascending
 * order, and there must be a number. Takes linear time, and changes the order of the numbers.
 */
export function quantiles(numbers: Float64Array, shares: readonly number[]): number[] {
  // Each selection leaves the larger numbers after its rank.
  let smaller = 0;
  return shares.map((share) => {
    const rank = Math.ceil(share * numbers.length) - 1;
    const number = select(numbers.subarray(smaller), rank - smaller);
    smaller = rank;
    return number;
  });
}

/**
 * The number that would be at `rank` if they were sorted, in linear time. Changes their order. The `quickselect` of
 * d3-array takes twice as long.
 */
function select(numbers: Float64Array, rank: number): number {
  for (let low = 0, high = numbers.length - 1; low < high;) {
    const pivot = numbers[(low + high) >> 1] as number;
    let left = low;
    let right = high;
    while (left <= right) {
      while ((numbers[left] as number) < pivot) left++;
      while ((numbers[right] as number) > pivot) right--;
      if (left > right) break;
      const larger = numbers[left] as number;
      numbers[left++] = numbers[right] as number;
      numbers[right--] = larger;
    }
    if (rank <= right) high = right;
    else low = rank < left ? high : left;
  }
  return numbers[rank] as number;
}
