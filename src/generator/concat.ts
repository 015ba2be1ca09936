import { FaultlineError } from '../errors.js';
import type { Op } from '../history/op.js';
import { ask, DONE, pending, tell } from './ask.js';
import { lift, type Source, lazily } from './source.js';
import type { Generator, GeneratorContext, Next } from './types.js';

/** A poll whose result is dropped may have looked a few sources ahead. */
const KEPT_SOURCES = 100;

/** This many empty sources in a row count as an infinite loop. */
const MAX_EMPTY = 100_000;

/**
 * Runs sources in sequence. Each starts once the previous one is exhausted, even if operations are still in progress.
 */
export function concat(...sources: readonly Source[]): Generator {
  return fromIterable(sources);
}

/** Like `concat`, but takes an array. */
export function fromArray(sources: readonly Source[]): Generator {
  return fromIterable(sources);
}

/**
 * Like `concat`, but takes any iterable, even an infinite one. Items are consumed lazily and only once. Polling throws
 * FaultlineError `generator-empty` after 100,000 empty sources in a row.
 */
export function fromIterable(sources: Iterable<Source>): Generator {
  return new Concat(lazily(sources, lift), 0, undefined);
}

/**
 * Like `fromIterable`, but it forgets the sources that are long done, of which a night has millions. It can therefore
 * be played only once.
 */
export function streamed(sources: Iterable<Source>): Generator {
  return new Concat(lazily(sources, lift, KEPT_SOURCES), 0, undefined);
}

/** Like `concat`, but keeps no source. `sourceAt` must be pure, and returns undefined after the last. */
export function numbered(sourceAt: (index: number) => Generator | undefined): Generator {
  return new Concat(sourceAt, 0, undefined);
}

class Concat implements Generator {
  constructor(
    private readonly item: (index: number) => Generator | undefined,
    private readonly index: number,
    /** The item at `index`, once it has started. */
    private readonly current: Generator | undefined,
  ) {}

  next(context: GeneratorContext): Next {
    let index = this.index;
    for (let child = this.current ?? this.item(index); child !== undefined; child = this.item(++index)) {
      const next = ask(child, context.at(index));
      if (next.kind === 'op') return { kind: 'op', op: next.op, rest: new Concat(this.item, index, next.rest) };
      if (next.kind === 'pending') return pending(new Concat(this.item, index, next.rest), next.until);
      if (index - this.index >= MAX_EMPTY)
        throw new FaultlineError('generator-empty', `concat: ${MAX_EMPTY} sources in a row were empty`);
    }
    return DONE;
  }

  update(context: GeneratorContext, event: Op): Generator {
    if (this.current === undefined) return this;
    const current = tell(this.current, context.at(this.index), event);
    return current === this.current ? this : new Concat(this.item, this.index, current);
  }
}

/** Waits until all of its threads are free, then runs the source. */
export function synchronize(source: Source): Generator {
  return new Synchronize(lift(source));
}

/** Runs sources in sequence. Each starts once all earlier operations have completed. */
export function phases(...sources: readonly Source[]): Generator {
  return concat(...sources.map(synchronize));
}

class Synchronize implements Generator {
  constructor(private readonly child: Generator) {}

  next(context: GeneratorContext): Next {
    return context.free.length === context.threads.length ? this.child.next(context) : pending(this);
  }
}
