/** Generators that wait for a condition. They poll, because neither a fault nor another client wakes them. */
import { DONE, earlier } from '../../src/generator/ask.js';
import * as gen from '../../src/generator/index.js';
import { NS_PER_MS } from '../../src/time/clock.js';

export const POLL_MS = 50;
const POLL_NS = POLL_MS * NS_PER_MS;

/** Waits for the calls of its clients to end. */
export const ALL_ENDED = gen.synchronize(gen.concat());

/** Ends a generator as soon as the condition holds. From then on it must hold, because a poll may be repeated. */
export function until(isOver: (timeNs: number) => boolean, calls: gen.Generator): gen.Generator {
  return {
    next(context) {
      const next = isOver(context.time) ? DONE : gen.ask(calls, context);
      if (next.kind === 'done') return next;
      const rest = until(isOver, next.rest);
      return next.kind === 'op' ? { ...next, rest } : gen.pending(rest, earlier(next.until, context.time + POLL_NS));
    },
    update: (context, event) => until(isOver, gen.tell(calls, context, event)),
  };
}

export function waitUntil(isOver: (timeNs: number) => boolean): gen.Generator {
  const idle: gen.Generator = { next: () => gen.pending(idle) };
  return until(isOver, idle);
}

/** Makes these calls in order, each as soon as fewer than `limit` clients are busy. */
export function atMost(limit: () => number, calls: readonly gen.OpSpec[]): gen.Generator {
  return gen.withState(
    null,
    () => null,
    (_state, { threads, free }, begun) => {
      if (begun === calls.length) return undefined;
      return threads.length - free.length < limit() ? calls[begun] : 'pending';
    },
  );
}
