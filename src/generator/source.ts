import type { Key } from '../history/op.js';
import { DONE, pending } from './ask.js';
import type { Generator, GeneratorContext, Next, OpDraft, ThreadId } from './types.js';

/** An operation literal. `value` defaults to null. */
export interface OpSpec {
  readonly f: string;
  readonly value?: unknown;
  readonly key?: Key;
  readonly thread?: ThreadId;
  readonly time?: number;
  readonly connection?: 'same' | 'new';
  readonly pauseMs?: number;
}

/**
 * A pure function that returns the next operation, or undefined when there are no more. Each call gets fresh random
 * draws, so `draw(0)` is a new number every time.
 */
export type OpFunction = (context: GeneratorContext) => OpSpec | undefined;

/** The input of every combinator: a generator, a single operation, or a function that produces operations. */
export type Source = Generator | OpSpec | OpFunction;

/** Converts a source to a generator. */
export function lift(source: Source): Generator {
  if (typeof source === 'function') return fromFunction(source);
  return 'next' in source ? source : op(source);
}

/** Emits a single operation. */
export function op(spec: OpSpec): Generator {
  return sameOp(spec, 1);
}

/** Emits operations until `make` returns undefined. It must be pure, and use `context.draw` for randomness. */
export function fromFunction(make: OpFunction): Generator {
  return new Made(
    (context) => {
      const spec = make(context);
      return spec === undefined ? undefined : draftOf(spec);
    },
    0,
    Infinity,
  );
}

/** Emits the same operation repeatedly. This is the fast path of `repeat`. */
export function sameOp(spec: OpSpec, times: number): Generator {
  const draft = draftOf(spec);
  return new Made(() => draft, 0, times);
}

/** Converts a spec to a draft, replacing a missing value with null. */
export function draftOf(spec: OpSpec): OpDraft {
  const { f, value, key, thread, time, connection, pauseMs } = spec;
  if (value !== undefined) return spec as OpDraft;
  if ((key ?? thread ?? time ?? connection ?? pauseMs) === undefined) return { f, value: null };
  return { ...spec, value: null };
}

/** Emits operations from a function, passing it child context n for operation n. */
class Made implements Generator {
  constructor(
    private readonly make: (context: GeneratorContext) => OpDraft | undefined,
    private readonly count: number,
    private readonly times: number,
  ) {}

  next(context: GeneratorContext): Next {
    if (this.count >= this.times) return DONE;
    const op = this.make(context.at(this.count));
    if (op === undefined) return DONE;
    if (context.free.length === 0 || (op.thread !== undefined && !context.free.includes(op.thread)))
      return pending(this);
    return { kind: 'op', op, rest: new Made(this.make, this.count + 1, this.times) };
  }
}

/** Provides pure, indexed access to an iterable by consuming it lazily and caching its latest `kept` items. */
export function lazily<T, U>(
  items: Iterable<T>,
  make: (item: T, index: number) => U,
  kept = 2 ** 30,
): (index: number) => U | undefined {
  const taken: U[] = [];
  let count = 0;
  let iterator: Iterator<T> | undefined;
  let exhausted = false;
  return (index) => {
    while (!exhausted && count <= index) {
      iterator ??= items[Symbol.iterator]();
      const result = iterator.next();
      if (result.done === true) exhausted = true;
      else {
        taken[count % kept] = make(result.value, count);
        count++;
      }
    }
    if (index < count - kept) throw new Error(`item ${index} of a stream is no longer kept`);
    return index < count ? taken[index % kept] : undefined;
  };
}
