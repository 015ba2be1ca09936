import {
  changesData,
  clientNodes,
  EVENTUAL,
  withThread,
  type Disruptions,
  type Generator,
  type GeneratorContext,
  type Key,
  type Next,
  type Op,
  type OpDraft,
  type Run,
  type ThreadPredicate,
} from '../../src/internal.js';

/**
 * A load on a rotating window of keys. Only a few keys are in use at a time, so that clients compete for them. Each key
 * is replaced after `opsPerKey` operations, so that its history stays readable however long the run is.
 *
 * A wide load has dozens of keys instead. It also revisits the keys on which a write had an unknown outcome, and stops
 * writing to half of them, because the next write would hide what the interrupted one has done. Afterward it revisits
 * them once more, because a node that was paused or cut off may only then finish the write.
 *
 * With `disruptions`, the half of the keys that was written last before a crash or a failover is revisited too, and
 * never written again. The other half stays in use, so that a new leader changes what the old one has stored. Before
 * a disk error, all keys are replaced, because the loss of the failed write shows only after a restart.
 */
export interface RotatingKeys {
  /** The number of keys in use at a time. */
  readonly width: number;
  readonly opsPerKey: number;
  /** The same for a wide load, if it differs. It holds until a fault has made keys doubtful, which keeps them few. */
  readonly opsPerWideKey?: number;
  /** The number of keys that a wide load adds. Defaults to 32. */
  readonly wideKeys?: number;
  /** Set if the load must never be wide. */
  readonly staysNarrow?: true;
  /** Returns the operation that shows the state of a key. Defaults to a read. */
  readonly look?: (serial: number) => Pick<OpDraft, 'f' | 'value'>;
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
    readonly isWide: boolean;
    readonly draw: (i: number) => number;
  }) => Pick<OpDraft, 'f' | 'value'>;
  /** Returns the key's value if the completion reveals it. */
  readonly observe?: (event: Op) => { readonly value: unknown } | undefined;
  /** The threads that may write. The others only read. Defaults to all threads. */
  readonly writers?: ThreadPredicate;
  /** See Run.rereads. */
  readonly rereads?: boolean | undefined;
  /** See Run.disruptions. Set it if a write can hide the loss of an earlier one. */
  readonly disruptions?: Run['disruptions'] | undefined;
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

const WIDE_KEYS = 32;
/** A slow system has this many unknown outcomes even before a fault has begun. */
const FEW_DOUBTS = 12;
/** Every fourth operation revisits a doubtful key until it has had its answers. At most 64 keys wait. */
const REVISITS = { every: 4, answers: 3, answersAfterward: 2, keys: 64 };

type OpNext = Extract<Next, { readonly kind: 'op' }>;

/** A key whose last write may or may not be there, and the number of operations that must yet succeed on it. */
interface Doubt {
  readonly key: Key;
  readonly answers: number;
}

interface State {
  /** The keys in use. There are more than `width` during a wide load. */
  readonly window: readonly KeyState[];
  readonly nextKey: number;
  /** The number of keys that have been used outside of wide loads. */
  readonly narrowKeys: number;
  readonly serial: number;
  readonly doubts: readonly Doubt[];
  /** The first keys that have become doubtful in the present wide load. */
  readonly doubted: readonly Key[];
  /** The keys of the last acknowledged writes since the latest disruption, newest first. */
  readonly lastWritten: readonly Key[];
  /** The disruptions that this state has taken into account. */
  readonly disruptions: Disruptions | undefined;
}

/** The endless generator of a RotatingKeys plan. */
export function rotatingKeys(plan: RotatingKeys): Generator {
  const { width } = plan;
  const state = { window: freshKeys(0, width), nextKey: width, narrowKeys: width, serial: 1, doubts: [], doubted: [] };
  return new RotatingKeysGenerator(plan, { ...state, lastWritten: [], disruptions: plan.disruptions?.() });
}

/** Creates the state of a new key, named k0, k1 and so on. */
function freshKey(i: number): KeyState {
  return { key: `k${i}`, used: 0, spared: 0, seen: [] };
}

function freshKeys(first: number, count: number): readonly KeyState[] {
  return Array.from({ length: count }, (_, i) => freshKey(first + i));
}

/** Adds new keys to the window, or drops its last ones. */
function resized(state: State, width: number): State {
  const { window, nextKey } = state;
  if (window.length === width) return state;
  if (window.length > width) return { ...doubtingAgain(state), window: window.slice(0, width) };
  const added = freshKeys(nextKey, width - window.length);
  return { ...state, window: [...window, ...added], nextKey: nextKey + added.length };
}

function doubtingAgain(state: State): State {
  const answeredKeys = state.doubted.filter((key) => !state.doubts.some((doubt) => doubt.key === key));
  const again = answeredKeys.map((key) => ({ key, answers: REVISITS.answersAfterward }));
  return { ...state, doubts: [...state.doubts, ...again], doubted: [] };
}

/** Replaces a key with a new one, if it is in use. */
function retired(state: State, key: Key): State {
  const { window, nextKey } = state;
  const at = window.findIndex((inUse) => inUse.key === key);
  return at < 0 ? state : { ...state, window: window.with(at, freshKey(nextKey)), nextKey: nextKey + 1 };
}

/** Retires the keys that were written last, and has them revisited. */
function keepingLastWrites(state: State): State {
  const { lastWritten, doubts } = state;
  const others = doubts.filter(({ key }) => !lastWritten.includes(key));
  const added = lastWritten.map((key) => ({ key, answers: REVISITS.answers }));
  return { ...lastWritten.reduce(retired, state), doubts: [...others, ...added], lastWritten: [] };
}

/**
 * Returns the place in the window of the next operation's key. A starting fault may already have struck, and a client
 * may hold a write back until the node returns. So the key that was written last is skipped, if there is another.
 */
function placeOfNext({ window, lastWritten, disruptions }: State, drawn: number): number {
  const at = Math.floor(drawn * window.length);
  const isSkipped = disruptions?.isStarting === true && window[at]?.key === lastWritten[0];
  return isSkipped ? (at + 1) % window.length : at;
}

class RotatingKeysGenerator implements Generator {
  /**
   * Caches the result, because the generator is polled many times before its operation is due. The result depends only
   * on the path, on the width of the load and on whether a writer is free.
   */
  #answer:
    | { readonly path: number; readonly mayChange: boolean; readonly isWide: boolean; readonly next: OpNext }
    | undefined;

  constructor(
    private readonly plan: RotatingKeys,
    private readonly state: State,
  ) {}

  next(context: GeneratorContext): Next {
    const current = this.#afterDisruptions();
    if (current !== this) return current.next(context);
    const { writers, staysNarrow } = this.plan;
    const { path } = context;
    const free = writers === undefined ? undefined : context.on(writers).free;
    const mayChange = free === undefined || free.length > 0;
    const isWide = context.isWide === true && staysNarrow !== true;
    if (this.#answer?.path !== path || this.#answer.mayChange !== mayChange || this.#answer.isWide !== isWide)
      this.#answer = { path, mayChange, isWide, next: this.#next(context, mayChange, isWide) };
    const { kind, op, rest } = this.#answer.next;
    const thread =
      free === undefined || op.f === READ
        ? undefined
        : free[Math.floor(context.draw(this.state.serial * DRAWS_PER_OP + DRAWS_PER_OP - 1) * free.length)];
    return thread === undefined ? this.#answer.next : { kind, op: withThread(op, thread), rest };
  }

  #afterDisruptions(): RotatingKeysGenerator {
    const { state } = this;
    const disruptions = this.plan.disruptions?.();
    if (disruptions === state.disruptions) return this;
    const hasStruck = disruptions?.count !== state.disruptions?.count;
    const keptKeys = disruptions?.keeps === state.disruptions?.keeps ? [] : state.window.map(({ key }) => key);
    return this.#with({ ...keptKeys.reduce(retired, hasStruck ? keepingLastWrites(state) : state), disruptions });
  }

  #next(context: GeneratorContext, mayChange: boolean, isWide: boolean): OpNext {
    const { plan } = this;
    const state = resized(this.state, isWide ? plan.width + (plan.wideKeys ?? WIDE_KEYS) : plan.width);
    const { nextKey, narrowKeys, serial, doubts, doubted, lastWritten, disruptions } = state;
    const base = serial * DRAWS_PER_OP;
    const drawn = context.draw(base);
    const earlierKey = this.#keyToLookAt(state, drawn);
    if (earlierKey !== undefined) {
      const { f, value } = plan.look?.(serial) ?? { f: READ, value: null };
      return { kind: 'op', op: { f, value, key: earlierKey }, rest: this.#with({ ...state, serial: serial + 1 }) };
    }
    const at = placeOfNext(state, drawn);
    const { key, used, spared, seen } = state.window[at] ?? freshKey(0);
    const draw = (i: number): number => context.draw(base + 1 + i);
    const { f, value } = mayChange
      ? plan.choose({ serial, nth: used + 1, seen, isWide, draw })
      : { f: READ, value: null };
    const isSpent = used - spared + 1 >= this.#lifeOfKey(isWide);
    const rest = this.#with({
      window: state.window.with(at, isSpent ? freshKey(nextKey) : { key, used: used + 1, spared, seen }),
      nextKey: nextKey + Number(isSpent),
      narrowKeys: narrowKeys + Number(isSpent && !isWide),
      serial: serial + 1,
      doubts,
      doubted,
      lastWritten,
      disruptions,
    });
    return { kind: 'op', op: { f, value, key }, rest };
  }

  /** Returns a doubtful or a recent key, if it is the turn of one. */
  #keyToLookAt({ window, nextKey, serial, doubts }: State, drawn: number): Key | undefined {
    if (doubts.length > 0 && serial % REVISITS.every === 1) return doubts[Math.floor(drawn * doubts.length)]?.key;
    if (this.plan.rereads !== true || serial % REREADS.every !== 0) return undefined;
    const addedKeys = window.length - this.plan.width;
    const age = Math.floor(drawn * Math.min(REREADS.keys + addedKeys, nextKey));
    return freshKey(nextKey - 1 - age).key;
  }

  #lifeOfKey(isWide: boolean): number {
    const { opsPerKey, opsPerWideKey, rereads } = this.plan;
    if (isWide && this.state.doubted.length < FEW_DOUBTS && opsPerWideKey !== undefined) return opsPerWideKey;
    return rereads === true && this.state.narrowKeys < BRIEF_KEYS ? opsPerKey / 3 : opsPerKey;
  }

  update(context: GeneratorContext, event: Op): Generator {
    if (event.type === 'invoke' || event.key === undefined) return this;
    const current = this.#afterDisruptions();
    if (current !== this) return current.update(context, event);
    const state = event.type === 'info' ? this.#doubting(event, event.key) : this.#learning(event, event.key);
    return state === this.state ? this : this.#with(state);
  }

  #doubting(event: Op, key: Key): State {
    const { state, plan } = this;
    const { window, serial, doubts } = state;
    const isWide = window.length > plan.width;
    if (!isWide || !changesData(event) || doubts.length >= REVISITS.keys) return state;
    if (doubts.some((doubt) => doubt.key === key)) return state;
    const doubted = [...new Set([...state.doubted, key])].slice(0, REVISITS.keys);
    const doubting = { ...state, doubts: [...doubts, { key, answers: REVISITS.answers }], doubted };
    return serial % 2 === 0 ? doubting : retired(doubting, key);
  }

  #learning(event: Op, key: Key): State {
    const { state } = this;
    const window = this.#windowAfter(event);
    const doubts = event.type === 'ok' ? answered(state.doubts, key) : state.doubts;
    const lastWritten = this.#lastWrittenAfter(event, key);
    if (window === state.window && doubts === state.doubts && lastWritten === state.lastWritten) return state;
    const { nextKey, narrowKeys, serial, doubted, disruptions } = state;
    return { window, nextKey, narrowKeys, serial, doubts, doubted, lastWritten, disruptions };
  }

  #lastWrittenAfter(event: Op, key: Key): readonly Key[] {
    const { lastWritten, disruptions } = this.state;
    if (disruptions === undefined || event.type !== 'ok' || !changesData(event)) return lastWritten;
    const earlier = lastWritten.filter((other) => other !== key);
    return [key, ...earlier].slice(0, Math.ceil(this.plan.width / 2));
  }

  #windowAfter(event: Op): readonly KeyState[] {
    const { spareFailures = 0, memory = 0, observe } = this.plan;
    const { window } = this.state;
    const at = window.findIndex(({ key }) => key === event.key);
    const inUse = window[at];
    if (inUse === undefined) return window;
    const { key, used, spared, seen } = inUse;
    if (event.type === 'fail')
      return spared < spareFailures ? window.with(at, { key, used, spared: spared + 1, seen }) : window;
    const observed = observe?.(event);
    if (observed === undefined) return window;
    return window.with(at, { key, used, spared, seen: [observed.value, ...seen].slice(0, memory) });
  }

  #with(state: State): RotatingKeysGenerator {
    return new RotatingKeysGenerator(this.plan, state);
  }
}

/** Counts a success on a key. Returns the same list if the key is not in it. */
function answered(doubts: readonly Doubt[], key: Key): readonly Doubt[] {
  const doubt = doubts.find((each) => each.key === key);
  if (doubt === undefined) return doubts;
  const others = doubts.filter((each) => each !== doubt);
  return doubt.answers === 1 ? others : [...others, { ...doubt, answers: doubt.answers - 1 }];
}
