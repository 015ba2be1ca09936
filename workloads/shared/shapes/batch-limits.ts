/**
 * Many systems limit the size of a batch, and do not say how. So the load learns a limit from its failures, separately
 * for each length of keys and values.
 */
import type { KeyFamily } from '../../../src/internal.js';

interface Limit {
  /** The steps of the largest batch that has succeeded, and of the largest that may be tried. */
  readonly proven: number;
  readonly steps: number;
}

export type BatchLimits = Readonly<Record<string, Limit>>;

const UNKNOWN: Limit = { proven: 0, steps: Infinity };
/** A limit grows by this factor with each batch that succeeds, because a failure may have had another cause. */
const REGROWTH = 1.005;
const SIMILAR_LENGTHS = 20;

function sortOf({ name, valueBytes }: KeyFamily): string {
  return `${Math.floor(name.length / SIMILAR_LENGTHS)} ${valueBytes}`;
}

export function mostSteps(limits: BatchLimits, family: KeyFamily): number {
  return (limits[sortOf(family)] ?? UNKNOWN).steps;
}

/** The failure of a batch that is no larger than a successful one says nothing about its size. */
export function afterBatch(limits: BatchLimits, family: KeyFamily, size: number, isOk: boolean): BatchLimits {
  const { proven, steps } = limits[sortOf(family)] ?? UNKNOWN;
  if (!isOk && size <= proven) return limits;
  const limit = isOk
    ? { proven: Math.max(proven, size), steps: REGROWTH * steps }
    : { proven, steps: Math.min(steps, Math.max(proven, size / 2)) };
  return { ...limits, [sortOf(family)]: limit };
}
