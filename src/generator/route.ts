import { FaultlineError } from '../errors.js';
import type { Op, ProcessId } from '../history/op.js';
import { ask, assign, DONE, pending, tell } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next, ThreadId, ThreadPredicate } from './types.js';

/** Restricts the source to the matching threads and their events. It is done immediately if no thread matches. */
export function onThreads(threads: ThreadPredicate, source: Source): Generator {
  const route = byThread(threads, () => DONE);
  return new Routed(route, lift(source), 0);
}

/** Restricts the source to threads whose current process matches the predicate. */
export function onProcesses(processes: (process: ProcessId) => boolean, source: Source): Generator {
  const route: Route = {
    narrow: (context) => context.on((thread) => processes(context.processOf(thread))),
    hears: (_, process) => processes(process),
  };
  return new Routed(route, lift(source), 0);
}

/** Restricts the source to client threads. */
export function clients(source: Source): Generator {
  return onThreads(isClientThread, source);
}

/** Restricts the source to nemesis threads. */
export function nemeses(source: Source): Generator {
  return onThreads(isNemesisThread, source);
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
  return new Routed(byThread(isOwn, missing), lift(source), 0);
}

/** Returns the thread ID of a nemesis, such as `nemesis/partition`. */
export function nemesisThread(name: string): string {
  return `nemesis/${name}`;
}

export function isClientThread(thread: ThreadId): thread is number {
  return typeof thread === 'number';
}

export function isNemesisThread(thread: ThreadId): thread is string {
  return typeof thread === 'string';
}

interface Route {
  readonly narrow: (context: GeneratorContext) => GeneratorContext;
  /** Whether the source receives the events of this process. */
  readonly hears: (context: GeneratorContext, process: ProcessId) => boolean;
  /** Returns the result to use if no thread matches. Without it, the source is polled anyway. */
  readonly missing?: () => Next;
}

function byThread(threads: ThreadPredicate, missing: () => Next): Route {
  const hears: Route['hears'] = (context, process) => {
    const thread = context.threadOf(process);
    return thread !== undefined && threads(thread);
  };
  return { narrow: (context) => context.on(threads), hears, missing };
}

class Routed implements Generator {
  constructor(
    private readonly route: Route,
    private readonly child: Generator,
    private readonly draws: number,
  ) {}

  next(context: GeneratorContext): Next {
    const narrowed = this.route.narrow(context);
    if (narrowed.threads.length === 0 && this.route.missing !== undefined) return this.route.missing();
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
    if (this.child.update === undefined || !this.route.hears(context, event.process)) return this;
    const child = tell(this.child, this.route.narrow(context).at(0), event);
    return child === this.child ? this : new Routed(this.route, child, this.draws);
  }
}
