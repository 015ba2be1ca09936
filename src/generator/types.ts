import type { Key, Op, ProcessId } from '../history/op.js';

/** An operation that a generator has requested. It has no index, start time or outcome yet. */
export interface OpDraft {
  readonly f: string;
  readonly value: unknown;
  readonly key?: Key;
  /** The thread, as set by a routing combinator. Defaults to any of the generator's free threads. */
  readonly thread?: ThreadId;
  /**
   * The earliest start time, in nanoseconds on the run's clock. Until then the generator counts as pending and is
   * polled again. Defaults to now.
   */
  readonly time?: number;
  /**
   * With `same`, the operation makes sense only on the current connection of its `thread`. With `new`, the thread first
   * closes its client, and continues as a new process.
   */
  readonly connection?: 'same' | 'new';
  /**
   * Makes a transaction a long reader: see `Call.pauseMs`. Its time limit grows by as much, and it is
   * interrupted if the generator ends first.
   */
  readonly pauseMs?: number;
}

/**
 * Identifies a worker. Client threads are numbered from 0 to concurrency - 1, and each nemesis has a named thread such
 * as `nemesis/partition`. A thread keeps its number when its process is retired.
 */
export type ThreadId = number | string;

/** Selects threads. It must be pure, because its results are cached. */
export type ThreadPredicate = (thread: ThreadId) => boolean;

/** The immutable input of a generator. The same context always produces the same result. */
export interface GeneratorContext {
  /** The current time, in nanoseconds on the run's clock. */
  readonly time: number;
  /** The threads that this generator may use, in ascending order with nemeses last. Combinators narrow this list. */
  readonly threads: readonly ThreadId[];
  /** The subset of `threads` that is currently free. */
  readonly free: readonly ThreadId[];
  /** Set while faults hit operations midway. A workload should then spread its operations over many keys. */
  readonly isWide?: boolean;
  /** Set while many clients contend without faults. A workload should then keep its usual operations on few keys. */
  readonly isContended?: boolean;
  /** Set during a period without faults that belongs to the load of changing shapes. */
  readonly isShaping?: boolean;
  /** Returns a thread's current process. */
  processOf(thread: ThreadId): ProcessId;
  /** Returns the thread of a process, or undefined if the process has been retired. */
  threadOf(process: ProcessId): ThreadId | undefined;
  /** Identifies this position in the generator tree. The path and a draw's index determine each random number. */
  readonly path: number;
  /** Returns the context for child `i`, with its own path. Use it in combinators that draw or have several children. */
  at(i: number): GeneratorContext;
  /** Returns this position's k-th random number in [0, 1), as a pure function of the seed, the path and k. */
  draw(k: number): number;
  /** Returns this context restricted to the matching threads. */
  on(threads: ThreadPredicate): GeneratorContext;
}

export type Next =
  /** Run `op`, then continue with `rest`. */
  | { readonly kind: 'op'; readonly op: OpDraft; readonly rest: Generator }
  /**
   * Nothing is ready. Poll `rest` after the next completion, or at `until` (in nanoseconds) at the latest. The caller
   * must keep `rest`, because it may record when the wait began.
   */
  | { readonly kind: 'pending'; readonly rest: Generator; readonly until?: number }
  /** The generator is exhausted. */
  | { readonly kind: 'done' };

/** An immutable schedule of operations. See the introduction in generator/index.ts. */
export interface Generator {
  next(context: GeneratorContext): Next;
  /** Receives an invocation or completion and returns the updated generator. If absent, events are ignored. */
  update?(context: GeneratorContext, event: Op): Generator;
}
