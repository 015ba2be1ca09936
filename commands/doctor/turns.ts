import { ask, tell, withThread } from '../../src/generator/ask.js';
import { withBusy } from '../../src/generator/context.js';
import type { Generator, GeneratorContext, Next } from '../../src/generator/types.js';
import type { Op } from '../../src/history/op.js';

/** The saved position of a generator that will be resumed. */
export interface Bookmark {
  current: Generator;
}

/** How many operations to perform, and how to schedule them. */
export interface TurnOptions {
  readonly count: number;
  /** The thread that performs all of them. By default, the threads take turns. */
  readonly thread?: number;
  /** Whether the operations may run concurrently. */
  readonly together?: boolean;
}

/**
 * Hands a generator's next operations to the clients in turn. The next call resumes where this one ended, so that
 * generated values stay unique.
 */
export function turns(bookmark: Bookmark, options: TurnOptions): Generator {
  return new Turns(bookmark, bookmark.current, options, 0);
}

class Turns implements Generator {
  constructor(
    private readonly bookmark: Bookmark,
    private readonly generator: Generator,
    private readonly options: TurnOptions,
    private readonly done: number,
  ) {}

  next(context: GeneratorContext): Next {
    const { count, thread, together = false } = this.options;
    this.bookmark.current = this.generator;
    if (this.done >= count) return { kind: 'done' };
    const { free, threads } = context;
    const taker = thread ?? threads[this.done % threads.length] ?? 0;
    const mayStart = together ? free.includes(taker) : free.length >= threads.length;
    if (!mayStart) return { kind: 'pending', rest: this };
    let next = ask(this.generator, context);
    // An operation that is tied to a connection cannot be handed to another client.
    if (next.kind === 'op' && next.op.connection !== undefined) {
      next = ask(
        this.generator,
        withBusy(context, (other) => other !== taker),
      );
    }
    if (next.kind === 'done') return next;
    if (next.kind !== 'op') return { ...next, rest: new Turns(this.bookmark, next.rest, this.options, this.done) };
    const rest = new Turns(this.bookmark, next.rest, this.options, this.done + 1);
    return { ...next, op: withThread(next.op, taker), rest };
  }

  update(context: GeneratorContext, event: Op): Generator {
    const updated = tell(this.generator, context, event);
    return updated === this.generator ? this : new Turns(this.bookmark, updated, this.options, this.done);
  }
}
