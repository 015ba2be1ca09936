import type { Op } from '../history/op.js';
import { FaultlineError } from '../errors.js';
import { ask, DONE, NS_PER_MS, pending, tell } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next } from './types.js';

/** The smallest catch-up window. It covers coarse timers, but is too short to cause a burst after a stall. */
const MIN_CATCH_UP_NS = 20 * NS_PER_MS;

/** The gap between operations that start together, so that a replay can recover their order from their times. */
const APART_NS = 1000;

/**
 * Spaces operations randomly, on average `meanGapMs` milliseconds apart across all threads. The gaps are exponential (a
 * Poisson process), and one precedes the first operation. It catches up after short delays to keep the mean rate. With
 * `together`, operations start in groups of that size at the same overall rate.
 */
export function stagger(meanGapMs: number, source: Source, together = 1): Generator {
  return staggerWithBurst(() => undefined, meanGapMs, source, together);
}

/** Returns the higher rate that applies at a time on the run's clock, if any, in operations a second. */
export type BurstRate = (timeNs: number) => number | undefined;

export function staggerWithBurst(burstRate: BurstRate, meanGapMs: number, source: Source, together = 1): Generator {
  const mean = positive('stagger', meanGapMs) * NS_PER_MS * together;
  const meanAt = (timeNs: number): number => {
    const rate = burstRate(timeNs);
    return rate === undefined ? mean : (1000 / rate) * NS_PER_MS * together;
  };
  const gap = (context: GeneratorContext, k: number): number =>
    k % together === 0 ? -Math.log(1 - context.draw(k)) * meanAt(context.time) : APART_NS;
  return new Paced({ gap, first: gap, catchUpNs: Math.max(MIN_CATCH_UP_NS, mean) }, undefined, 0, lift(source));
}

/** Spaces operations `gapMs` milliseconds apart, starting immediately. It catches up after short delays. */
export function delay(gapMs: number, source: Source): Generator {
  const gap = positive('delay', gapMs) * NS_PER_MS;
  return new Paced(
    { gap: () => gap, first: () => 0, catchUpNs: Math.max(MIN_CATCH_UP_NS, gap) },
    undefined,
    0,
    lift(source),
  );
}

function positive(name: string, ms: number): number {
  if (!(ms >= 0) || !Number.isFinite(ms))
    throw new FaultlineError('generator-argument', `${name}: the gap must be a non-negative number, not ${ms}`);
  return ms;
}

interface Pace {
  /** Returns the gap before operation `k`, in nanoseconds. */
  readonly gap: (context: GeneratorContext, k: number) => number;
  readonly first: (context: GeneratorContext, k: number) => number;
  readonly catchUpNs: number;
}

class Paced implements Generator {
  constructor(
    private readonly pace: Pace,
    /** When the next operation may start. Undefined until the first poll. */
    private readonly due: number | undefined,
    private readonly draws: number,
    private readonly child: Generator,
  ) {}

  next(context: GeneratorContext): Next {
    if (this.due === undefined) {
      const due = context.time + this.pace.first(context, this.draws);
      return new Paced(this.pace, due, this.draws + 1, this.child).next(context);
    }
    const next = ask(this.child, context.at(0));
    if (next.kind === 'done') return DONE;
    if (next.kind === 'pending') {
      return pending(
        next.rest === this.child ? this : new Paced(this.pace, this.due, this.draws, next.rest),
        next.until,
      );
    }
    if (context.time < this.due) return pending(this, this.due);
    const from = Math.max(this.due, context.time - this.pace.catchUpNs);
    const due = from + this.pace.gap(context, this.draws);
    return { kind: 'op', op: next.op, rest: new Paced(this.pace, due, this.draws + 1, next.rest) };
  }

  update(context: GeneratorContext, event: Op): Generator {
    const child = tell(this.child, context.at(0), event);
    return child === this.child ? this : new Paced(this.pace, this.due, this.draws, child);
  }
}

/** Waits for `ms` milliseconds from the first poll, without occupying a thread. */
export function sleep(ms: number): Generator {
  return new Sleep(ms * NS_PER_MS, undefined);
}

class Sleep implements Generator {
  constructor(
    private readonly durationNs: number,
    /** Undefined until the first poll. */
    private readonly end: number | undefined,
  ) {}

  next(context: GeneratorContext): Next {
    const end = this.end ?? context.time + this.durationNs;
    if (context.time >= end) return DONE;
    return pending(this.end === undefined ? new Sleep(this.durationNs, end) : this, end);
  }
}
