/** Long readers wait for seconds within a transaction, so they need versions that the system may have cleaned up. */
import {
  ask,
  clientNodes,
  NS_PER_MS,
  tell,
  withRest,
  type Generator,
  type GeneratorContext,
  type Next,
  type Op,
  type OpDraft,
  type Run,
} from '../../src/internal.js';

type Bounds = readonly [leastMs: number, mostMs: number];

const PAUSE_MS: Bounds = [1000, 6000];
/** A short load has time for only one long reader. */
const FIRST_PAUSE_MS: Bounds = [4000, 6000];
const FIRST_AFTER_MS = 300;
/** The time from the end of one pause to the next long reader. */
const GAP_MS: Bounds = [3000, 8000];
/** The last pause ends this long before the load does. */
const MARGIN_MS = 1000;

/**
 * Returns the transaction of a long reader, if this operation of the load is a good one to precede. The transaction
 * must only read, and the load must be about to overwrite what it reads after its first step.
 */
export type ReaderBefore = (op: OpDraft) => OpDraft | undefined;

interface Plan {
  readonly readerBefore: ReaderBefore;
  readonly timeMs: number;
  /** The threads below this are the first clients of their nodes. They never pause, so that no node is left idle. */
  readonly firstThread: number;
}

interface Timing {
  /** When the next long reader may begin, and when the last one must end, in milliseconds on the run's clock. */
  readonly dueMs: number;
  readonly endMs: number;
  readonly count: number;
}

/** Adds a long reader to a load every few seconds, one at a time, if the system's client `pauses`. */
export function withLongReaders(run: Run, load: Generator, readerBefore: ReaderBefore): Generator {
  if (run.system.client.pauses?.(run) !== true) return load;
  const plan = { readerBefore, timeMs: run.timeMs, firstThread: clientNodes(run.cluster).length };
  return new LongReaders(plan, load, undefined);
}

class LongReaders implements Generator {
  constructor(
    private readonly plan: Plan,
    private readonly load: Generator,
    /** Undefined until the first operation. */
    private readonly timing: Timing | undefined,
  ) {}

  next(context: GeneratorContext): Next {
    const next = ask(this.load, context.at(0));
    if (next.kind === 'done') return next;
    const timing = this.timing ?? this.#timingFrom(context.time / NS_PER_MS);
    const reader = next.kind === 'op' ? this.#reader(next.op, timing, context) : undefined;
    return reader ?? withRest(next, new LongReaders(this.plan, next.rest, timing));
  }

  update(context: GeneratorContext, event: Op): Generator {
    const load = tell(this.load, context.at(0), event);
    return load === this.load ? this : new LongReaders(this.plan, load, this.timing);
  }

  #timingFrom(startMs: number): Timing {
    return { dueMs: startMs + FIRST_AFTER_MS, endMs: startMs + this.plan.timeMs - MARGIN_MS, count: 0 };
  }

  /** Starts a long reader if one is due. The load keeps its place, so its own operation comes next. */
  #reader(before: OpDraft, { dueMs, endMs, count }: Timing, context: GeneratorContext): Next | undefined {
    const nowMs = context.time / NS_PER_MS;
    if (nowMs < dueMs || endMs - nowMs < PAUSE_MS[0]) return undefined;
    const draw = (i: number): number => context.draw(3 * count + i);
    const threads = context.free.filter((thread) => Number(thread) >= this.plan.firstThread);
    const thread = threads[Math.floor(draw(0) * threads.length)];
    const op = this.plan.readerBefore(before);
    if (thread === undefined || op === undefined) return undefined;
    const wantedMs = between(count === 0 ? FIRST_PAUSE_MS : PAUSE_MS, draw(1));
    const pauseMs = Math.floor(Math.min(wantedMs, endMs - nowMs));
    const timing = { dueMs: nowMs + pauseMs + between(GAP_MS, draw(2)), endMs, count: count + 1 };
    return { kind: 'op', op: { ...op, thread, pauseMs }, rest: new LongReaders(this.plan, this.load, timing) };
  }
}

function between([leastMs, mostMs]: Bounds, draw: number): number {
  return leastMs + draw * (mostMs - leastMs);
}
