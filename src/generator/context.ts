import { childPath, drawAt } from '../random/draw.js';
import type { ProcessId } from '../history/op.js';
import type { GeneratorContext, ThreadId, ThreadPredicate } from './types.js';

/** The flags with which the runner asks a workload for another kind of load. */
export type LoadFlag = 'isWide' | 'isContended' | 'isShaping';

/** An immutable snapshot of all threads. */
export interface World extends Readonly<Partial<Record<LoadFlag, true>>> {
  /** All free threads, in the order of `Scope.threads`. */
  readonly free: readonly ThreadId[];
  /** The process of each client thread: thread + n * the number of client threads. */
  readonly processes: readonly number[];
}

/** A set of threads that caches its subsets, so that narrowing is a single lookup. */
export class Scope {
  readonly threads: readonly ThreadId[];
  readonly #members: ReadonlySet<ThreadId>;
  readonly #subsets = new WeakMap<ThreadPredicate, Scope>();
  /** Caches the latest call to `of`, because many generators in a tree make the same one. */
  #latest: { readonly threads: readonly ThreadId[]; readonly own: readonly ThreadId[] } | undefined;

  constructor(threads: readonly ThreadId[]) {
    this.threads = threads;
    this.#members = new Set(threads);
  }

  narrow(predicate: ThreadPredicate): Scope {
    const known = this.#subsets.get(predicate);
    if (known !== undefined) return known;
    const threads = this.threads.filter(predicate);
    const subset = threads.length === this.threads.length ? this : new Scope(threads);
    this.#subsets.set(predicate, subset);
    return subset;
  }

  /** Returns the given threads that are in this scope. */
  of(threads: readonly ThreadId[]): readonly ThreadId[] {
    // The scope of each nemesis has one thread.
    if (this.threads.length === 1) return threads.includes(this.threads[0] as ThreadId) ? this.threads : [];
    if (this.#latest?.threads !== threads)
      this.#latest = { threads, own: threads.filter((thread) => this.#members.has(thread)) };
    return this.#latest.own;
  }
}

/** Creates the context for the root of the generator tree. */
export function rootContext(time: number, world: World, scope: Scope, path: number): GeneratorContext {
  return new Context(time, world, scope, path, world.free);
}

/** Returns a context in which the matching threads count as busy, so that they get no operation. */
export function withBusy(context: GeneratorContext, busy: ThreadPredicate): GeneratorContext {
  return context instanceof Context ? context.withBusy(busy) : context;
}

/** Returns a context in which this flag is set. */
export function flagged(context: GeneratorContext, flag: LoadFlag): GeneratorContext {
  return context instanceof Context ? context.flagged(flag) : context;
}

/** Returns a context that asks for a wide load. */
export function widened(context: GeneratorContext): GeneratorContext {
  return flagged(context, 'isWide');
}

class Context implements GeneratorContext {
  readonly time: number;
  readonly path: number;
  private readonly world: World;
  private readonly scope: Scope;
  /** The free threads, computed lazily. */
  private known: readonly ThreadId[] | undefined;

  constructor(time: number, world: World, scope: Scope, path: number, free: readonly ThreadId[] | undefined) {
    this.time = time;
    this.world = world;
    this.scope = scope;
    this.path = path;
    this.known = free;
  }

  get threads(): readonly ThreadId[] {
    return this.scope.threads;
  }

  get free(): readonly ThreadId[] {
    return (this.known ??= this.scope.of(this.world.free));
  }

  get isWide(): boolean {
    return this.world.isWide === true;
  }

  get isContended(): boolean {
    return this.world.isContended === true;
  }

  get isShaping(): boolean {
    return this.world.isShaping === true;
  }

  processOf(thread: ThreadId): ProcessId {
    return typeof thread === 'string' ? thread : (this.world.processes[thread] ?? thread);
  }

  threadOf(process: ProcessId): ThreadId | undefined {
    if (typeof process === 'string') return process;
    const thread = process % this.world.processes.length;
    return this.world.processes[thread] === process ? thread : undefined;
  }

  at(i: number): GeneratorContext {
    return new Context(this.time, this.world, this.scope, childPath(this.path, i), this.known);
  }

  draw(k: number): number {
    return drawAt(this.path, k);
  }

  withBusy(busy: ThreadPredicate): GeneratorContext {
    const world = { ...this.world, free: this.world.free.filter((thread) => !busy(thread)) };
    return new Context(this.time, world, this.scope, this.path, undefined);
  }

  flagged(flag: LoadFlag): GeneratorContext {
    return new Context(this.time, { ...this.world, [flag]: true }, this.scope, this.path, this.known);
  }

  on(threads: ThreadPredicate): GeneratorContext {
    const scope = this.scope.narrow(threads);
    return scope === this.scope ? this : new Context(this.time, this.world, scope, this.path, undefined);
  }
}
