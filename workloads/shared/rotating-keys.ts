import {
  clientNodes,
  type Generator,
  type GeneratorContext,
  type Key,
  type Next,
  type Op,
  type OpDraft,
  type Run,
  type ThreadPredicate,
} from '../../src/index.js';
import { EVENTUAL, withThread } from '../../src/internal.js';

/**
 * A load on a rotating window of keys. Only a few keys are in use at a time, so that clients compete for them. Each key
 * is replaced after `opsPerKey` operations, so that its history stays readable however long the run is.
 */
export interface RotatingKeys {
  /** The number of keys in use at a time. */
  readonly width: number;
  readonly opsPerKey: number;
  /** How many failed operations of a key do not count. At a high rate, an outage would otherwise use up many keys. */
  readonly spareFailures?: number;
  /** How many recently seen values of a key are passed to `choose`. Defaults to 0. */
  readonly memory?: number;
  /**
   * Returns the next operation on a key. `serial` is a unique positive integer, for creating unique values. `nth`
   * counts the key's operations from 1. `seen` lists its recently observed values, newest first. `draw` returns uniform
   * numbers in [0, 1).
   */
  readonly choose: (input: {
    readonly serial: number;
    readonly nth: number;
    readonly seen: readonly unknown[];
    readonly draw: (i: number) => number;
  }) => Pick<OpDraft, 'f' | 'value'>;
  /** Returns the key's value if the completion reveals it. */
  readonly observe?: (event: Op) => { readonly value: unknown } | undefined;
  /** The threads that may write. The others only read. Defaults to all threads. */
  readonly writers?: ThreadPredicate;
  /** See Run.rereads. */
  readonly rereads?: boolean | undefined;
}

/** Describes the effect of `writersOf`, for workload descriptions. */
export const ONE_READS = 'Half of the clients at a node only read, except on single-node clusters.';

/**
 * Selects the threads that may write, so that every second client of a node only reads. On a partitioned node, writes
 * hang until they time out, and without a dedicated reader no client would notice stale reads. On a single-node cluster
 * all clients write, because it cannot be partitioned and conflicts need two writers.
 */
export function writersOf({ cluster }: Pick<Run, 'cluster'>): ThreadPredicate {
  const { length } = clientNodes(cluster);
  return (thread) => length === 1 || Math.floor(Number(thread) / length) % 2 === 0;
}

/** Mixes 40% reads with one kind of write that does not depend on the values read. */
export function readsAndChanges(run: Run, change: RotatingKeys['choose']): Generator {
  const choose: typeof change = (input) => (input.draw(0) < 0.4 ? { f: READ, value: null } : change(input));
  // A lag can be measured only while its key is read, and the final reads see every loss.
  const life = run.promise === EVENTUAL ? { opsPerKey: 600 } : { opsPerKey: 120, rereads: run.rereads };
  // After a slow failover, the rereads must still reach the keys that were written last.
  const spareFailures = run.rereads === true && run.system.detectionMs !== undefined ? Infinity : 0;
  return rotatingKeys({ width: run.keys ?? 3, ...life, spareFailures, writers: writersOf(run), choose });
}

interface KeyState {
  readonly key: Key;
  readonly used: number;
  readonly spared: number;
  readonly seen: readonly unknown[];
}

const DRAWS_PER_OP = 4;
const READ = 'read';
/** With `rereads`, every sixth operation reads one of the latest 24 keys. */
const REREADS = { every: 6, keys: 24 };
/** With `rereads`, this many keys get a third of their operations. The limit keeps the final reads of long runs few. */
const BRIEF_KEYS = 200;

type OpNext = Extract<Next, { readonly kind: 'op' }>;

/** The endless generator of a RotatingKeys plan. */
export function rotatingKeys(plan: RotatingKeys): Generator {
  const window = Array.from({ length: plan.width }, (_, i) => freshKey(i));
  return new RotatingKeysGenerator(plan, window, plan.width, 1);
}

/** Creates the state of a new key, named k0, k1 and so on. */
function freshKey(i: number): KeyState {
  return { key: `k${i}`, used: 0, spared: 0, seen: [] };
}

class RotatingKeysGenerator implements Generator {
  /**
   * Caches the result, because the generator is polled many times before its operation is due. The result depends only
   * on the path and on whether a writer is free.
   */
  #answer: { readonly path: number; readonly mayChange: boolean; readonly next: OpNext } | undefined;

  constructor(
    private readonly plan: RotatingKeys,
    private readonly window: readonly KeyState[],
    private readonly nextKey: number,
    private readonly serial: number,
  ) {}

  next(context: GeneratorContext): Next {
    const { writers } = this.plan;
    const free = writers === undefined ? undefined : context.on(writers).free;
    const mayChange = free === undefined || free.length > 0;
    if (this.#answer?.path !== context.path || this.#answer.mayChange !== mayChange)
      this.#answer = { path: context.path, mayChange, next: this.#next(context, mayChange) };
    const { kind, op, rest } = this.#answer.next;
    const thread =
      free === undefined || op.f === READ
        ? undefined
        : free[Math.floor(context.draw(this.serial * DRAWS_PER_OP + DRAWS_PER_OP - 1) * free.length)];
    return thread === undefined ? this.#answer.next : { kind, op: withThread(op, thread), rest };
  }

  #next(context: GeneratorContext, mayChange: boolean): OpNext {
    const base = this.serial * DRAWS_PER_OP;
    const { rereads = false, opsPerKey } = this.plan;
    if (rereads && this.serial % REREADS.every === 0) {
      const age = Math.floor(context.draw(base) * Math.min(REREADS.keys, this.nextKey));
      const rest = new RotatingKeysGenerator(this.plan, this.window, this.nextKey, this.serial + 1);
      return { kind: 'op', op: { f: READ, value: null, key: freshKey(this.nextKey - 1 - age).key }, rest };
    }
    const at = Math.floor(context.draw(base) * this.window.length);
    const state = this.window[at] ?? freshKey(0);
    const chosen = !mayChange
      ? { f: READ, value: null }
      : this.plan.choose({
          serial: this.serial,
          nth: state.used + 1,
          seen: state.seen,
          draw: (i) => context.draw(base + 1 + i),
        });
    const { key, used, spared, seen } = state;
    const isBrief = rereads && this.nextKey < BRIEF_KEYS;
    const spent = used - spared + 1 >= (isBrief ? opsPerKey / 3 : opsPerKey);
    const window = this.window.with(at, spent ? freshKey(this.nextKey) : { key, used: used + 1, spared, seen });
    return {
      kind: 'op',
      op: { f: chosen.f, value: chosen.value, key },
      rest: new RotatingKeysGenerator(this.plan, window, this.nextKey + (spent ? 1 : 0), this.serial + 1),
    };
  }

  update(_context: GeneratorContext, event: Op): Generator {
    if (event.type === 'invoke' || event.type === 'info' || event.key === undefined) return this;
    const at = this.window.findIndex((state) => state.key === event.key);
    const state = this.window[at];
    if (state === undefined) return this;
    const { plan, window, nextKey, serial } = this;
    const { key, used } = state;
    const changed = (spared: number, seen: readonly unknown[]): Generator =>
      new RotatingKeysGenerator(plan, window.with(at, { key, used, spared, seen }), nextKey, serial);
    if (event.type === 'fail')
      return state.spared < (plan.spareFailures ?? 0) ? changed(state.spared + 1, state.seen) : this;
    const observed = plan.observe?.(event);
    return observed === undefined
      ? this
      : changed(state.spared, [observed.value, ...state.seen].slice(0, plan.memory ?? 0));
  }
}
