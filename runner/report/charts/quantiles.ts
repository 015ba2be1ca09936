/** For each share, the value that this share of all values lies below. Reorders `values`, which must not be empty. */
export function quantiles(values: Float64Array, shares: readonly number[]): readonly number[] {
  values.sort();
  return shares.map((share) => values[Math.min(values.length - 1, Math.floor(share * values.length))] as number);
}
