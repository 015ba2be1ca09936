/** Data may expire. So a state that was first seen late is wrong only if the right one is known to last that long. */
import type { Operation } from '../../src/history/op.js';
import type { Fit, Misfit } from './fit.js';
import { changedNsOf, lateReadsOf, type References } from './references.js';

type Read = Pick<Fit, 'round' | 'read'>;

export class Ages {
  /** By its mask, the longest that a right state has been seen to last. */
  readonly #lastedNs = new Map<unknown, number>();

  constructor(
    fits: readonly Fit[],
    private readonly references: References,
  ) {
    for (const one of [...references.all, ...fits.filter(({ verdict }) => verdict === 'fits')]) {
      const mask = references.maskOf(one.read);
      this.#lastedNs.set(mask, Math.max(ageNsOf(one), this.#lastedNs.get(mask) ?? 0));
    }
  }

  /** How long after its calls a misfit was first seen in its state. */
  firstSeenNs({ round, read }: Misfit): number {
    const reads = lateReadsOf(round);
    const lastOther = reads.findLastIndex((one) => !this.references.areAlike(one, read));
    return ageNsOf({ round, read: reads[lastOther + 1] as Operation });
  }

  /** Whether time alone may have led to its state. */
  mayHaveExpired(misfit: Misfit): boolean {
    const ageNs = this.firstSeenNs(misfit);
    const masks = misfit.candidates.map(({ reference }) => this.references.maskOf(reference.read));
    return masks.every((mask) => (this.#lastedNs.get(mask) ?? 0) < ageNs);
  }
}

function ageNsOf({ round, read }: Read): number {
  return read.invoke.time - changedNsOf(round);
}
