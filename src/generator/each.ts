import type { Op } from '../history/op.js';
import { hashString } from '../random/random.js';
import { assign, DONE, pending, soonest, tell, type Branch } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next, ThreadId, ThreadPredicate } from './types.js';

/** Runs a separate copy of the source on every thread, until all copies are done. */
export function eachThread(source: Source): Generator {
  return new Each({ original: lift(source), alone: singles() }, new Map(), 0);
}

interface Template {
  readonly original: Generator;
  /** Returns a cached predicate that matches one thread. */
  readonly alone: (thread: ThreadId) => ThreadPredicate;
}

/** The copies that have started, by thread. Finished ones are undefined. */
type Copies = ReadonlyMap<ThreadId, Generator | undefined>;

class Each implements Generator {
  constructor(
    private readonly template: Template,
    private readonly copies: Copies,
    private readonly draws: number,
  ) {}

  next(context: GeneratorContext): Next {
    const { alone } = this.template;
    const branches = context.free.map((thread): Branch => ({
      generator: this.copyOf(thread),
      context: context.on(alone(thread)).at(place(thread)),
      weight: 1,
    }));
    const result = soonest(branches, () => context.draw(this.draws));
    const copies = new Map(this.copies);
    for (const [i, thread] of context.free.entries())
      copies.set(thread, result.kind === 'done' ? undefined : result.rests[i]);
    if (result.kind === 'op') {
      const thread = context.free[result.index];
      const op = thread === undefined ? undefined : assign(result.op, context.on(alone(thread)), 0);
      return op === undefined ? pending(this) : { kind: 'op', op, rest: this.with(copies, this.draws + 1) };
    }
    const finished = context.threads.every((thread) => isFinished(copies, thread));
    return finished
      ? DONE
      : pending(this.with(copies, this.draws), result.kind === 'pending' ? result.until : undefined);
  }

  update(context: GeneratorContext, event: Op): Generator {
    const thread = context.threadOf(event.process);
    if (thread === undefined || this.template.original.update === undefined) return this;
    const copy = this.copyOf(thread);
    if (copy === undefined) return this;
    const updated = tell(copy, context.on(this.template.alone(thread)).at(place(thread)), event);
    return updated === copy ? this : this.with(new Map(this.copies).set(thread, updated), this.draws);
  }

  private copyOf(thread: ThreadId): Generator | undefined {
    return this.copies.has(thread) ? this.copies.get(thread) : this.template.original;
  }

  private with(copies: Copies, draws: number): Each {
    return new Each(this.template, copies, draws);
  }
}

function isFinished(copies: Copies, thread: ThreadId): boolean {
  return copies.has(thread) && copies.get(thread) === undefined;
}

/** Returns the position of a thread's copy in the generator tree. */
function place(thread: ThreadId): number {
  return typeof thread === 'number' ? thread : hashString(thread);
}

function singles(): (thread: ThreadId) => ThreadPredicate {
  const known = new Map<ThreadId, ThreadPredicate>();
  return (thread) => {
    const predicate = known.get(thread) ?? ((candidate: ThreadId) => candidate === thread);
    known.set(thread, predicate);
    return predicate;
  };
}
