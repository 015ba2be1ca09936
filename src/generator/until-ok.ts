import type { Op, ProcessId } from '../history/op.js';
import { ask, assign, DONE, pending, tell } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next } from './types.js';

/**
 * Runs the source until any of its operations succeeds. `untilOk(repeat({ f: 'read' }))` retries a read until it does.
 */
export function untilOk(source: Source): Generator {
  return new UntilOk({ child: lift(source), open: new Set(), succeeded: false, draws: 0 });
}

interface State {
  readonly child: Generator;
  /** The processes that are running an operation from the source. */
  readonly open: ReadonlySet<ProcessId>;
  readonly succeeded: boolean;
  readonly draws: number;
}

class UntilOk implements Generator {
  constructor(private readonly state: State) {}

  next(context: GeneratorContext): Next {
    const { child, open, succeeded, draws } = this.state;
    if (succeeded) return DONE;
    const next = ask(child, context.at(0));
    if (next.kind === 'done') return open.size === 0 ? DONE : pending(this);
    const op = next.kind === 'op' ? assign(next.op, context, draws) : undefined;
    if (next.kind === 'pending') return pending(new UntilOk({ ...this.state, child: next.rest }), next.until);
    if (op === undefined) return pending(this);
    const opened = new Set([...open, context.processOf(op.thread)]);
    return { kind: 'op', op, rest: new UntilOk({ child: next.rest, open: opened, succeeded, draws: draws + 1 }) };
  }

  update(context: GeneratorContext, event: Op): Generator {
    const { open } = this.state;
    const child = tell(this.state.child, context.at(0), event);
    const ends = event.type !== 'invoke' && open.has(event.process);
    if (!ends) return child === this.state.child ? this : new UntilOk({ ...this.state, child });
    const left = new Set([...open].filter((process) => process !== event.process));
    return new UntilOk({ ...this.state, child, open: left, succeeded: this.state.succeeded || event.type === 'ok' });
  }
}
