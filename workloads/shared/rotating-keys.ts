import type { Generator, GeneratorContext, Key, Next, Op, OpDraft, Run, ThreadPredicate } from '../../src/index.js';

/**
 * Operations over a window of keys that rotates: a few keys are in use at a time, so that clients meet on them, and
 * each is replaced by a fresh one after `opsPerKey` operations, so that a key's history stays short enough to be read
 * by a person, while the window goes on for as long as the run lasts.
 */
export interface RotatingKeys {
  /** Keys in use at a time. */
  readonly width: number;
  readonly opsPerKey: number;
  /** Values seen lately on a key that `choose` is given. Default: none. */
  readonly memory?: number;
  /**
   * Makes the next operation on a key. `serial` is a whole number from 1 that no other operation of the run gets: the
   * source of unique values. `seen` are the latest values that completions showed, newest first. `draw` is uniform in
   * [0, 1).
   */
  readonly choose: (input: {
    readonly serial: number;
    readonly seen: readonly unknown[];
    readonly draw: (i: number) => number;
  }) => Pick<OpDraft, 'f' | 'value'>;
  /** The current value of the key that a completion shows, or undefined. */
  readonly observe?: (event: Op) => { readonly value: unknown } | undefined;
  /** Threads that change things; the others only read. Left out: all. */
  readonly writers?: ThreadPredicate;
}

/** What `writersOf` comes to, for the description of a workload. */
export const ONE_READS = 'Of two clients of a node one only reads, unless there is no other node.';

/**
 * Of two clients of a node one only reads. On a node that is cut off a change waits until its time is up, and soon
 * every client that may try one hangs in it: nobody is left to see that the node still answers reads, with what is
 * stale. A node that is alone cannot be cut off, and changes that get in each other's way need two clients: there all
 * make them.
 */
export function writersOf({ cluster }: Pick<Run, 'cluster'>): ThreadPredicate {
  const { length } = cluster.nodes;
  return (thread) => length === 1 || Math.floor(Number(thread) / length) % 2 === 0;
}

/** Reads (four in ten) mixed with one kind of change that does not depend on what was read. */
export function readsAndChanges(run: Run, change: RotatingKeys['choose']): Generator {
  const choose: typeof change = (input) => (input.draw(0) < 0.4 ? { f: READ, value: null } : change(input));
  return rotatingKeys({ width: run.keys ?? 3, opsPerKey: 120, writers: writersOf(run), choose });
}

interface KeyState {
  readonly key: Key;
  readonly used: number;
  readonly seen: readonly unknown[];
}

const DRAWS_PER_OP = 4;
const READ = 'read';

type OpNext = Extract<Next, { readonly kind: 'op' }>;

/** The endless generator of a RotatingKeys plan. */
export function rotatingKeys(plan: RotatingKeys): Generator {
  const window = Array.from({ length: plan.width }, (_, i) => freshKey(i));
  return new RotatingKeysGenerator(plan, window, plan.width, 1);
}

/** Names of keys: k0, k1 ... */
function freshKey(i: number): KeyState {
  return { key: `k${i}`, used: 0, seen: [] };
}

class RotatingKeysGenerator implements Generator {
  /**
   * It is asked again and again before its operation is due, and all that it goes by is its place in the tree and
   * whether somebody is free who may change things.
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
    return thread === undefined ? this.#answer.next : { kind, op: { ...op, thread }, rest };
  }

  #next(context: GeneratorContext, mayChange: boolean): OpNext {
    const base = this.serial * DRAWS_PER_OP;
    const at = Math.floor(context.draw(base) * this.window.length);
    const state = this.window[at] ?? freshKey(0);
    const chosen = !mayChange
      ? { f: READ, value: null }
      : this.plan.choose({ serial: this.serial, seen: state.seen, draw: (i) => context.draw(base + 1 + i) });
    const spent = state.used + 1 >= this.plan.opsPerKey;
    const window = this.window.with(
      at,
      spent ? freshKey(this.nextKey) : { key: state.key, used: state.used + 1, seen: state.seen },
    );
    return {
      kind: 'op',
      op: { f: chosen.f, value: chosen.value, key: state.key },
      rest: new RotatingKeysGenerator(this.plan, window, this.nextKey + (spent ? 1 : 0), this.serial + 1),
    };
  }

  update(_context: GeneratorContext, event: Op): Generator {
    if (event.type !== 'ok' || event.key === undefined) return this;
    const at = this.window.findIndex((state) => state.key === event.key);
    const state = this.window[at];
    const observed = state === undefined ? undefined : this.plan.observe?.(event);
    if (state === undefined || observed === undefined) return this;
    const seen = [observed.value, ...state.seen].slice(0, this.plan.memory ?? 0);
    return new RotatingKeysGenerator(this.plan, this.window.with(at, { ...state, seen }), this.nextKey, this.serial);
  }
}
