/** Chooses between `enqueue` and `dequeue`. */
import type { gen, Op } from '../../src/internal.js';

/** More than half, so that faults hit a queue that holds elements. */
const ENQUEUE_SHARE = 2 / 3;
/** Beyond this many elements the shares are swapped, so that the final phase can drain the queue after any load. */
const FULL_BACKLOG = 200;

export function enqueueOrDequeue(backlog: number, context: gen.GeneratorContext, serial: number): gen.OpSpec {
  const share = backlog < FULL_BACKLOG ? ENQUEUE_SHARE : 1 - ENQUEUE_SHARE;
  return context.draw(0) < share ? { f: 'enqueue', value: serial + 1 } : { f: 'dequeue', value: null };
}

/** Estimates how many elements the queue holds after an event. An empty answer corrects it for those that were lost. */
export function backlogAfter(backlog: number, { f, type, value }: Op, removal: 'dequeue' | 'ack'): number {
  if (type !== 'ok') return backlog;
  if (f === 'enqueue') return backlog + 1;
  if (f === 'dequeue' && value === null) return 0;
  return f === removal ? backlog - 1 : backlog;
}
