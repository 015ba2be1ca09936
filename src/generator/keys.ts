import { FaultlineError } from '../errors.js';
import type { Key, Op } from '../history/op.js';
import { assign, DONE, pending, soonest, tell, withKey, type Branch } from './ask.js';
import { fromIterable } from './concat.js';
import { lazily, type Source } from './source.js';
import { map } from './map.js';
import { isClientThread } from './route.js';
import { none, splitter, tooFewThreads, type Split } from './split.js';
import type { Generator, GeneratorContext, Next, ThreadId } from './types.js';

/**
 * Runs `source(key)` for one key at a time on all threads, and adds the key to each operation. `keys` may be infinite.
 */
export function sequentialKeys(keys: Iterable<Key>, source: (key: Key) => Source): Generator {
  return fromIterable(mapped(keys, (key) => keyed(key, source(key))));
}

/**
 * Works on several keys at once. Client threads are divided into groups of `threadsPerKey`, with leftover threads
 * spread across the groups. Each group runs the source for one key, then takes the next key. A source receives only the
 * events for its key. `keys` may be infinite. Throws FaultlineError `generator-argument` for an invalid group size.
 * Polling throws `generator-no-thread` if there are too few client threads for one group.
 */
export function concurrentKeys(threadsPerKey: number, keys: Iterable<Key>, source: (key: Key) => Source): Generator {
  if (!Number.isInteger(threadsPerKey) || threadsPerKey < 1) {
    throw new FaultlineError(
      'generator-argument',
      `concurrentKeys: threadsPerKey must be a positive integer, not ${threadsPerKey}`,
    );
  }
  const groupsOf = splitter((threads) => divide(threadsPerKey, threads));
  const plan = { groupsOf, keyAt: lazily(keys, (key) => ({ key, generator: keyed(key, source(key)) })) };
  return new ConcurrentKeys(plan, undefined, 0, 0);
}

function keyed(key: Key, source: Source): Generator {
  return map((op) => withKey(op, key), source);
}

function* mapped<T, U>(items: Iterable<T>, change: (item: T) => U): Iterable<U> {
  for (const item of items) yield change(item);
}

function divide(threadsPerKey: number, threads: readonly ThreadId[]): readonly (readonly ThreadId[])[] {
  const available = threads.filter(isClientThread);
  const count = Math.floor(available.length / threadsPerKey);
  if (count === 0)
    throw tooFewThreads(`concurrentKeys: needs ${threadsPerKey} client threads per key`, available.length);
  return Array.from({ length: count }, (_, group) => available.filter((_thread, i) => i % count === group));
}

interface Plan {
  readonly groupsOf: Split;
  readonly keyAt: (index: number) => { readonly key: Key; readonly generator: Generator } | undefined;
}

/** The current work of one group. */
interface Assignment {
  /** The index of the key, which is also its position in the generator tree. */
  readonly index: number;
  /** Undefined if no keys are left for this group. */
  readonly generator: Generator | undefined;
}

class ConcurrentKeys implements Generator {
  constructor(
    private readonly plan: Plan,
    /** One assignment per group. Undefined until the first poll. */
    private readonly assignments: readonly Assignment[] | undefined,
    private readonly nextKey: number,
    private readonly draws: number,
  ) {}

  next(context: GeneratorContext): Next {
    const groups = this.plan.groupsOf(context.threads);
    if (this.assignments === undefined) return this.begin(groups.length).next(context);
    const assignments = this.assignments;
    const branches = groups.map((group, i): Branch => {
      const groupContext = context.on(group);
      return {
        generator: assignments[i]?.generator,
        context: groupContext.at(assignments[i]?.index ?? 0),
        weight: groupContext.threads.length,
      };
    });
    const result = soonest(branches, () => context.draw(2 * this.draws));
    const rests = assignments.map(({ index }, i): Assignment => ({
      index,
      generator: result.kind === 'done' ? undefined : result.rests[i],
    }));
    const fresh = this.replaceFinished(assignments, rests);
    // A group moved to a new key. Poll again so that its operations compete with the others.
    if (fresh !== undefined) return fresh.next(context);
    if (result.kind === 'done') return DONE;
    if (result.kind === 'pending') return pending(this.with(rests, this.draws), result.until);
    const op = assign(result.op, context.on(groups[result.index] ?? none), 2 * this.draws + 1);
    return op === undefined ? pending(this) : { kind: 'op', op, rest: this.with(rests, this.draws + 1) };
  }

  update(context: GeneratorContext, event: Op): Generator {
    const thread = context.threadOf(event.process);
    if (thread === undefined || this.assignments === undefined) return this;
    const groups = this.plan.groupsOf(context.threads);
    const at = groups.findIndex((group) => group(thread));
    const assignment = this.assignments[at];
    if (assignment?.generator?.update === undefined || this.plan.keyAt(assignment.index)?.key !== event.key)
      return this;
    const generator = tell(assignment.generator, context.on(groups[at] ?? none).at(assignment.index), event);
    return generator === assignment.generator
      ? this
      : this.with(this.assignments.with(at, { ...assignment, generator }), this.draws);
  }

  private begin(groups: number): ConcurrentKeys {
    const assignments = Array.from({ length: groups }, (_, index): Assignment => ({
      index,
      generator: this.plan.keyAt(index)?.generator,
    }));
    return new ConcurrentKeys(this.plan, assignments, groups, this.draws);
  }

  /** Assigns the next key to each group that has just finished. Returns undefined if none has. */
  private replaceFinished(before: readonly Assignment[], after: readonly Assignment[]): ConcurrentKeys | undefined {
    let nextKey = this.nextKey;
    const assignments = before.map((assignment, i): Assignment => {
      if (assignment.generator === undefined || after[i]?.generator !== undefined) return assignment;
      const index = nextKey++;
      return { index, generator: this.plan.keyAt(index)?.generator };
    });
    return nextKey === this.nextKey ? undefined : new ConcurrentKeys(this.plan, assignments, nextKey, this.draws);
  }

  private with(assignments: readonly Assignment[], draws: number): ConcurrentKeys {
    return new ConcurrentKeys(this.plan, assignments, this.nextKey, draws);
  }
}
