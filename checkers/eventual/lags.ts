import { NS_PER_MS, showMs, type Operation } from '../../src/internal.js';
import { quantiles } from '../shared/quantiles.js';
import { endOf, readerOf, type Done, type Setting } from './final-reads.js';
import type { Healing } from './healing.js';
import type { Part } from './keys.js';
import type { Lag } from './subject.js';

export type Quantiles = Readonly<Record<'p50' | 'p99' | 'max', number>>;

/** A write that some reader lacked to the last never became visible. */
export function lagsOf({ subject: { lags = [] }, ending }: Part): readonly Lag[] {
  const last = new Set<Operation | undefined>([...ending.final, ...ending.early]);
  return lags.filter(({ lacking }) => !last.has(lacking));
}

/** The longest that a write stayed unseen and yet arrived, not counting the time from the first fault to the last. */
export function usualLag(lags: readonly Lag[], { first, last }: Healing): number {
  return lags.reduce((longest, { write, lacking }) => {
    if (lacking === undefined) return longest;
    const isBeforeFaults = lacking.invoke.index < (first?.index ?? Infinity);
    const healedAt = isBeforeFaults ? 0 : (last?.time ?? 0);
    return Math.max(longest, lacking.invoke.time - Math.max(endOf(write), healedAt));
  }, 0);
}

/**
 * Collects the times until writes were visible, in milliseconds. The load of a run moves on to new keys, so a write
 * that was still missing then may have been missing for much longer. Its time counts only if it is above the median of
 * the rest.
 */
export class Visibility {
  /** Whether the reads of every key tell which writes they contain. */
  isMeasurable = true;
  readonly #measured: number[] = [];
  readonly #cutShort: number[] = [];

  add(part: Part, { run }: Setting): void {
    this.isMeasurable &&= part.subject.lags !== undefined;
    const lastOfLoad = new Set<Operation | undefined>(run === undefined ? [] : lastReadsBefore(run.from, part.reads));
    for (const lag of lagsOf(part)) (lastOfLoad.has(lag.lacking) ? this.#cutShort : this.#measured).push(msOf(lag));
  }

  quantiles(): Quantiles | undefined {
    const measured = quantilesOf(this.#measured);
    const long = this.#cutShort.filter((ms) => ms > (measured?.p50 ?? 0));
    return long.length === 0 ? measured : quantilesOf(this.#measured.concat(long));
  }
}

/** The last read of each reader that began before this time. */
function lastReadsBefore(time: number, reads: readonly Done[]): readonly Done[] {
  const earlier = reads.filter(({ invoke }) => invoke.time < time);
  return [...new Map(earlier.map((read) => [readerOf(read), read])).values()];
}

export function visibleWords({ p50, p99, max }: Quantiles): string {
  if (max === 0) return 'no read lagged behind a write';
  return `visible after ${showMs(p50)} (median), ${showMs(p99)} (99 %), ${showMs(max)} (worst)`;
}

function msOf({ write, lacking }: Lag): number {
  return lacking === undefined ? 0 : (lacking.invoke.time - endOf(write)) / NS_PER_MS;
}

function quantilesOf(times: readonly number[]): Quantiles | undefined {
  if (times.length === 0) return undefined;
  const [p50 = 0, p99 = 0, max = 0] = quantiles(new Float64Array(times), [0.5, 0.99, 1]);
  return { p50, p99, max };
}
