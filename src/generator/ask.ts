import type { Key, Op } from '../history/op.js';
import type { Generator, GeneratorContext, Next, OpDraft, ThreadId } from './types.js';

/** The result of an exhausted generator. */
export const DONE: Next = { kind: 'done' };

export const NS_PER_MS = 1e6;

/** Creates a pending result. `until` is the latest time to poll again, in nanoseconds. */
export function pending(rest: Generator, until?: number): Next {
  return until === undefined ? { kind: 'pending', rest } : { kind: 'pending', rest, until };
}

/** Returns the same result with another rest. */
export function withRest(next: Exclude<Next, { readonly kind: 'done' }>, rest: Generator): Next {
  return next.kind === 'op' ? { kind: 'op', op: next.op, rest } : pending(rest, next.until);
}

/** Returns the earlier of two optional times. */
export function earlier(a: number | undefined, b: number | undefined): number | undefined {
  if (a === undefined) return b;
  return b === undefined || a <= b ? a : b;
}

/**
 * Polls a generator. An operation that is not due yet is returned as pending, so combinators see only operations that
 * can start now.
 */
export function ask(generator: Generator, context: GeneratorContext): Next {
  const next = generator.next(context);
  if (next.kind !== 'op' || next.op.time === undefined || next.op.time <= context.time) return next;
  return { kind: 'pending', rest: generator, until: next.op.time };
}

/** Passes an event to a generator. Returns the same object if the generator ignores it. */
export function tell(generator: Generator, context: GeneratorContext, event: Op): Generator {
  return generator.update === undefined ? generator : generator.update(context, event);
}

/**
 * Passes an event to each child `i` with `context.at(i)`, skipping finished (undefined) children. Returns the same
 * array if no child changed.
 */
export function tellAll<T extends Generator | undefined>(
  children: readonly T[],
  context: GeneratorContext,
  event: Op,
): readonly T[] {
  let updatedChildren: T[] | undefined;
  for (let i = 0; i < children.length; i++) {
    const child = children[i];
    if (child?.update === undefined) continue;
    const updated = child.update(context.at(i), event);
    if (updated === child) continue;
    updatedChildren ??= [...children];
    updatedChildren[i] = updated as T;
  }
  return updatedChildren ?? children;
}

/** An operation that has been assigned to a thread. */
export type AssignedDraft = OpDraft & { readonly thread: ThreadId };

/** Assigns an unassigned operation to a free thread, using draw `k`. Returns undefined if no thread is free. */
export function assign(op: OpDraft, context: GeneratorContext, k: number): AssignedDraft | undefined {
  if (op.thread !== undefined) return op as AssignedDraft;
  const { free } = context;
  const thread = free.length === 1 ? free[0] : free[Math.floor(context.draw(k) * free.length)];
  return thread === undefined ? undefined : withThread(op, thread);
}

// The next two functions run for every operation, and an object literal is several times faster than a spread.

/** Returns a copy of the operation with the given thread. */
export function withThread(op: OpDraft, thread: ThreadId): AssignedDraft {
  const { f, value, key, time } = op;
  if (time !== undefined || op.connection !== undefined || op.pauseMs !== undefined) return { ...op, thread };
  return key === undefined ? { f, value, thread } : { f, value, key, thread };
}

/** Returns a copy of the operation with the given key. */
export function withKey(op: OpDraft, key: Key): OpDraft {
  const { f, value, thread, time } = op;
  if (time !== undefined || op.connection !== undefined || op.pauseMs !== undefined) return { ...op, key };
  return thread === undefined ? { f, value, key } : { f, value, key, thread };
}

/** One of several generators that are polled side by side. */
export interface Branch {
  /** Undefined once it has finished. */
  readonly generator: Generator | undefined;
  readonly context: GeneratorContext;
  /** Its relative chance of being chosen when several branches are ready. */
  readonly weight: number;
}

/** The result of polling branches. `rests` holds their next generators, with undefined for finished ones. */
export type Soonest =
  | {
      readonly kind: 'op';
      readonly op: OpDraft;
      readonly index: number;
      readonly rests: readonly (Generator | undefined)[];
    }
  | { readonly kind: 'pending'; readonly until: number | undefined; readonly rests: readonly (Generator | undefined)[] }
  | { readonly kind: 'done' };

/** Polls all branches and picks a ready one by weight. `drawn` returns a random number in [0, 1). */
export function soonest(branches: readonly Branch[], drawn: () => number): Soonest {
  const rests: (Generator | undefined)[] = [];
  const ready: { readonly index: number; readonly op: OpDraft; readonly rest: Generator }[] = [];
  let until: number | undefined;
  let waiting = false;
  for (let index = 0; index < branches.length; index++) {
    const { generator, context } = branches[index] as Branch;
    rests.push(generator);
    if (generator === undefined) continue;
    const next = ask(generator, context);
    if (next.kind === 'done') rests[index] = undefined;
    else if (next.kind === 'op') ready.push({ index, op: next.op, rest: next.rest });
    else {
      waiting = true;
      rests[index] = next.rest;
      until = earlier(until, next.until);
    }
  }
  const chosen =
    ready.length <= 1
      ? ready[0]
      : ready[
          weighted(
            ready.map(({ index }) => branches[index]?.weight ?? 0),
            drawn(),
          )
        ];
  if (chosen === undefined) return waiting ? { kind: 'pending', until, rests } : { kind: 'done' };
  rests[chosen.index] = chosen.rest;
  return { kind: 'op', op: chosen.op, index: chosen.index, rests };
}

/** Picks an index in proportion to its weight, using `drawn` in [0, 1). Returns -1 if all weights are zero. */
export function weighted(weights: readonly number[], drawn: number): number {
  let total = 0;
  for (const weight of weights) total += weight;
  let left = drawn * total;
  for (let i = 0; i < weights.length; i++) {
    left -= weights[i] ?? 0;
    if (left < 0) return i;
  }
  // Rounding may leave a small remainder.
  return weights.findLastIndex((weight) => weight > 0);
}
