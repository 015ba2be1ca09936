import { groupBy } from '../../src/internal.js';

/** Sums are kept as bits up to this many, and while all shifts together move no more than `MAX_WORK` of them. */
const MAX_BITS = 1n << 26n;
const MAX_WORK = 1n << 32n;
/** Amounts that are too large for bits have their sums listed, in at most this many steps. */
const MAX_STEPS = 1 << 21;

/** The sums of any selection of some amounts. */
export interface Sums {
  readonly least: bigint;
  readonly most: bigint;
  /** Undefined if there are too many sums to tell. */
  has(sum: bigint): boolean | undefined;
}

export function sumsOf(amounts: readonly bigint[]): Sums {
  const least = amounts.reduce((sum, amount) => (amount < 0n ? sum + amount : sum), 0n);
  const most = amounts.reduce((sum, amount) => (amount > 0n ? sum + amount : sum), 0n);
  // Counting from the least sum, to leave out a negative amount is to add its size.
  const sizes = amounts.filter((amount) => amount !== 0n).map((amount) => (amount < 0n ? -amount : amount));
  const unit = sizes.reduce(gcd, 0n);
  let isReachable: ((sum: bigint) => boolean | undefined) | undefined;
  const has = (sum: bigint): boolean | undefined => {
    if (sum === least || sum === most || sum === 0n) return true;
    if (sum < least || sum > most || (sum - least) % unit !== 0n) return false;
    isReachable ??= reachable(bundled(sizes.map((size) => size / unit)), (most - least) / unit);
    return isReachable((sum - least) / unit);
  };
  return { least, most, has };
}

function gcd(a: bigint, b: bigint): bigint {
  return b === 0n ? a : gcd(b, a % b);
}

/** Replaces n equal sizes by bundles of 1, 2, 4 ... of them, which have the same sums. */
function bundled(sizes: readonly bigint[]): readonly bigint[] {
  return [...groupBy(sizes, String)].flatMap(([size, { length }]) => {
    const bundles = [];
    for (let left = length, count = 1; left > 0; left -= count, count *= 2)
      bundles.push(BigInt(size) * BigInt(Math.min(count, left)));
    return bundles;
  });
}

function reachable(sizes: readonly bigint[], total: bigint): (sum: bigint) => boolean | undefined {
  if (total <= MAX_BITS && total * BigInt(sizes.length) <= MAX_WORK) {
    const bits = sizes.reduce((sums, size) => sums | (sums << size), 1n);
    return (sum) => ((bits >> sum) & 1n) === 1n;
  }
  const sums = new Set([0n]);
  let steps = 0;
  for (const size of sizes) {
    steps += sums.size;
    if (steps > MAX_STEPS) return (sum) => sums.has(sum) || undefined;
    for (const sum of [...sums]) sums.add(sum + size);
  }
  return (sum) => sums.has(sum);
}
