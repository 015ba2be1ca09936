import type { Op } from '../history/op.js';
import { FaultlineError } from '../errors.js';
import { ask, DONE, pending, tell, earlier, NS_PER_MS } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next } from './types.js';

/**
 * Emits at most `count` operations. Throws FaultlineError `generator-argument` if `count` is negative or fractional.
 */
export function limit(count: number, source: Source): Generator {
  if (!(count >= 0) || (Number.isFinite(count) && !Number.isInteger(count))) {
    throw new FaultlineError('generator-argument', `limit: the count must be a non-negative integer, not ${count}`);
  }
  return new Limit(count, lift(source));
}

class Limit implements Generator {
  constructor(
    private readonly left: number,
    private readonly child: Generator,
  ) {}

  next(context: GeneratorContext): Next {
    if (this.left <= 0) return DONE;
    const next = ask(this.child, context);
    if (next.kind === 'done') return DONE;
    if (next.kind === 'op') return { kind: 'op', op: next.op, rest: new Limit(this.left - 1, next.rest) };
    return pending(next.rest === this.child ? this : new Limit(this.left, next.rest), next.until);
  }

  update(context: GeneratorContext, event: Op): Generator {
    const child = tell(this.child, context, event);
    return child === this.child ? this : new Limit(this.left, child);
  }
}

/**
 * Runs the source for `ms` milliseconds from the first poll, then ends even if the source is pending. No operation
 * starts at or after the deadline. Operations in progress are not canceled.
 */
export function timeLimit(ms: number, source: Source): Generator {
  return new TimeLimit(ms * NS_PER_MS, undefined, lift(source));
}

class TimeLimit implements Generator {
  constructor(
    private readonly durationNs: number,
    /** Undefined until the first poll. */
    private readonly end: number | undefined,
    private readonly child: Generator,
  ) {}

  next(context: GeneratorContext): Next {
    const end = this.end ?? context.time + this.durationNs;
    if (context.time >= end) return DONE;
    const next = ask(this.child, context);
    if (next.kind === 'done') return DONE;
    if (next.kind === 'op') return { kind: 'op', op: next.op, rest: new TimeLimit(this.durationNs, end, next.rest) };
    const same = next.rest === this.child && end === this.end;
    return pending(same ? this : new TimeLimit(this.durationNs, end, next.rest), earlier(next.until, end));
  }

  update(context: GeneratorContext, event: Op): Generator {
    const child = tell(this.child, context, event);
    return child === this.child ? this : new TimeLimit(this.durationNs, this.end, child);
  }
}
