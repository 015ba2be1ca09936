import type { Op, ProcessId } from '../history/op.js';
import { ask, assign, DONE, pending, tell } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next } from './types.js';

/**
 * Runs the source until any of its operations succeeds. `untilOk(repeat({ f: 'read' }))` retries a read until it does.
 */
export function untilOk(source: Source): Generator {
  return new UntilOk(lift(source), new Set(), false, 0);
}

class UntilOk implements Generator {
  constructor(
    private readonly child: Generator,
    /** The processes that are running an operation from the source. */
    private readonly open: ReadonlySet<ProcessId>,
    private readonly succeeded: boolean,
    private readonly draws: number,
  ) {}

  next(context: GeneratorContext): Next {
    const { child, open, succeeded, draws } = this;
    if (succeeded) return DONE;
    const next = ask(child, context.at(0));
    if (next.kind === 'done') return open.size === 0 ? DONE : pending(this);
    const op = next.kind === 'op' ? assign(next.op, context, draws) : undefined;
    if (next.kind === 'pending') return pending(this.#with(next.rest), next.until);
    if (op === undefined) return pending(this);
    const opened = new Set([...open, context.processOf(op.thread)]);
    return { kind: 'op', op, rest: new UntilOk(next.rest, opened, succeeded, draws + 1) };
  }

  update(context: GeneratorContext, event: Op): Generator {
    const { open, succeeded, draws } = this;
    const child = tell(this.child, context.at(0), event);
    const ends = event.type !== 'invoke' && open.has(event.process);
    if (!ends) return this.#with(child);
    const left = new Set([...open].filter((process) => process !== event.process));
    return new UntilOk(child, left, succeeded || event.type === 'ok', draws);
  }

  #with(child: Generator): Generator {
    return child === this.child ? this : new UntilOk(child, this.open, this.succeeded, this.draws);
  }
}
