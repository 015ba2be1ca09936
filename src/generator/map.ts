import type { Op } from '../history/op.js';
import { ask, DONE, pending, tell } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next, OpDraft } from './types.js';

/** Transforms each operation with a pure function. */
export function map(change: (op: OpDraft) => OpDraft, source: Source): Generator {
  return new Mapped(change, lift(source));
}

class Mapped implements Generator {
  constructor(
    private readonly change: (op: OpDraft) => OpDraft,
    private readonly child: Generator,
  ) {}

  next(context: GeneratorContext): Next {
    const next = ask(this.child, context);
    if (next.kind === 'done') return DONE;
    const rest = new Mapped(this.change, next.rest);
    return next.kind === 'op' ? { kind: 'op', op: this.change(next.op), rest } : pending(rest, next.until);
  }

  update(context: GeneratorContext, event: Op): Generator {
    const child = tell(this.child, context, event);
    return child === this.child ? this : new Mapped(this.change, child);
  }
}
