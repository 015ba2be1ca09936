import { FaultlineError } from '../errors.js';
import type { Op } from '../history/op.js';
import { ask, assign, DONE, pending, tell } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next, ThreadId, ThreadPredicate } from './types.js';

/** Restricts the source to the matching threads and their events. It is done immediately if no thread matches. */
export function onThreads(threads: ThreadPredicate, source: Source): Generator {
  return new Routed({ threads, missing: () => DONE }, lift(source), 0);
}

/** Restricts the source to client threads. */
export function clients(source: Source): Generator {
  return onThreads(isClientThread, source);
}

/**
 * Restricts the source to the thread of the named nemesis, such as `partition`. Polling throws FaultlineError
 * `generator-no-thread` if the run has no such nemesis.
 */
export function onNemesis(name: string, source: Source): Generator {
  const threadId = nemesisThread(name);
  const isOwn: ThreadPredicate = (thread) => thread === threadId;
  const missing = (): Next => {
    throw new FaultlineError('generator-no-thread', `onNemesis: this run has no nemesis "${name}"`, {
      hint: 'Add the nemesis to the run, or remove its generator.',
    });
  };
  return new Routed({ threads: isOwn, missing }, lift(source), 0);
}

/** Returns the thread ID of a nemesis, such as `nemesis/partition`. */
export function nemesisThread(name: string): string {
  return `nemesis/${name}`;
}

export function isClientThread(thread: ThreadId): thread is number {
  return typeof thread === 'number';
}

interface Route {
  readonly threads: ThreadPredicate;
  /** Returns the result to use if no thread matches. */
  readonly missing: () => Next;
}

class Routed implements Generator {
  constructor(
    private readonly route: Route,
    private readonly child: Generator,
    private readonly draws: number,
  ) {}

  next(context: GeneratorContext): Next {
    const narrowed = context.on(this.route.threads);
    if (narrowed.threads.length === 0) return this.route.missing();
    const next = ask(this.child, narrowed.at(0));
    if (next.kind === 'done') return DONE;
    if (next.kind === 'pending')
      return pending(next.rest === this.child ? this : new Routed(this.route, next.rest, this.draws), next.until);
    const op = assign(next.op, narrowed, this.draws);
    return op === undefined
      ? pending(this)
      : { kind: 'op', op, rest: new Routed(this.route, next.rest, this.draws + 1) };
  }

  update(context: GeneratorContext, event: Op): Generator {
    if (this.child.update === undefined) return this;
    const thread = context.threadOf(event.process);
    if (thread === undefined || !this.route.threads(thread)) return this;
    const child = tell(this.child, context.on(this.route.threads).at(0), event);
    return child === this.child ? this : new Routed(this.route, child, this.draws);
  }
}
