import { gen, NS_PER_MS, type Generator, type GeneratorContext, type Key, type Op, type Run } from '../../src/index.js';

/** A lock is replaced after this many attempts, because a grant with a lost acknowledgment can block it forever. */
const ATTEMPTS_PER_KEY = 60;

/** The maximum number of attempts to release a lock. */
const MAX_RELEASES = 50;

/** The cap on the default number of locks, which is about half the number of clients so that they compete. */
const MAX_LOCKS = 5;

/**
 * How long the occasional long hold lasts. Only long holds reveal a lock that is lost silently, as when a lease
 * expires. All other grants are released on the client's next turn.
 */
const LONG_HOLD_NS = 2500 * NS_PER_MS;

/**
 * The fraction of attempts that target the same lock as the previous operation. This exposes services that check
 * whether a lock is free and take it in a separate step.
 */
const SAME_LOCK_RATE = 0.6;

/** A lock that a client holds, may hold, or is requesting. */
interface Grant {
  readonly key: Key;
  readonly name: number;
  readonly releases: number;
  /** When to release it, in nanoseconds on the run's clock. */
  readonly until: number;
}

interface State {
  /** The locks in use, each with its number of acquire attempts. */
  readonly window: readonly { readonly key: Key; readonly attempts: number }[];
  readonly keys: number;
  /** The lock of the latest operation. */
  readonly latest: Key | undefined;
  readonly grants: ReadonlyMap<gen.ThreadId, Grant>;
  /** When the next long hold may begin, in nanoseconds on the run's clock. */
  readonly nextLong: number;
}

/** How the clients of a run hold locks. */
interface Habits {
  readonly concurrency: number;
  /** The time between the starts of two long holds. */
  readonly longEveryNs: number;
}

/**
 * Each client tries to acquire a lock. If it succeeded or may have, the client retries the release until that succeeds
 * or fails with `not-held`. About half of the locks, but never all clients, are in a long hold at any time. The other
 * clients keep working, and try those locks too.
 */
export function lockLoad({
  concurrency,
  keys = Math.min(MAX_LOCKS, Math.ceil((concurrency + 1) / 2)),
}: Pick<Run, 'keys' | 'concurrency'>): Generator {
  const window = Array.from({ length: keys }, (_, i) => ({ key: `k${i}`, attempts: 0 }));
  const habits = { concurrency, longEveryNs: (2 * LONG_HOLD_NS) / (Math.min(keys + 1, concurrency) - 1) };
  const start: State = { window, keys, latest: undefined, grants: new Map(), nextLong: habits.longEveryNs / 2 };
  return gen.withState(start, (state, event) => after(state, event, habits), next);
}

function next({ grants, window, latest }: State, context: GeneratorContext, serial: number): gen.OpSpec | 'pending' {
  const dueOf = (thread: gen.ThreadId): number => grants.get(thread)?.until ?? 0;
  const due = context.free.filter((thread) => dueOf(thread) <= context.time);
  const thread =
    due.length > 0
      ? due[Math.floor(context.draw(0) * due.length)]
      : [...context.free].sort((a, b) => dueOf(a) - dueOf(b))[0];
  const followed = context.draw(2) < SAME_LOCK_RATE ? window.find(({ key }) => key === latest) : undefined;
  const lock = followed ?? window[Math.floor(context.draw(1) * window.length)];
  if (thread === undefined || lock === undefined) return 'pending';
  const grant = grants.get(thread);
  return grant === undefined
    ? { f: 'acquire', value: serial + 1, key: lock.key, thread }
    : { f: 'release', value: grant.name, key: grant.key, thread, time: grant.until };
}

function after(state: State, event: Op, { concurrency, longEveryNs }: Habits): State {
  const { process, key, f, type, value, time } = event;
  if (typeof process !== 'number' || key === undefined) return state;
  const thread = process % concurrency;
  if (type !== 'invoke')
    return f === 'acquire' ? afterAcquire(state, thread, event, longEveryNs) : afterRelease(state, thread, event);
  if (f !== 'acquire') return { ...state, latest: key };
  const grant = { key, name: value as number, releases: 0, until: 0 };
  return attempted({ ...withGrant(state, thread, grant), latest: key }, key, time);
}

function afterAcquire(state: State, thread: number, { type, key, time }: Op, longEveryNs: number): State {
  if (type === 'fail') return withoutGrant(state, thread);
  const grant = state.grants.get(thread);
  if (type !== 'ok' || grant === undefined || time < state.nextLong) return state;
  // A long hold on a replaced lock is pointless, because no client will try it again.
  const isInUse = state.window.some((lock) => lock.key === key);
  if (!isInUse) return state;
  return { ...withGrant(state, thread, { ...grant, until: time + LONG_HOLD_NS }), nextLong: time + longEveryNs };
}

function afterRelease(state: State, thread: number, { type, error }: Op): State {
  const grant = state.grants.get(thread);
  const isOver = type === 'ok' || error?.code === 'not-held';
  if (isOver || grant === undefined) return withoutGrant(state, thread);
  const releases = grant.releases + 1;
  return releases < MAX_RELEASES ? withGrant(state, thread, { ...grant, releases }) : withoutGrant(state, thread);
}

function withGrant(state: State, thread: number, grant: Grant): State {
  return { ...state, grants: new Map(state.grants).set(thread, grant) };
}

function withoutGrant(state: State, thread: number): State {
  const grants = new Map(state.grants);
  grants.delete(thread);
  return { ...state, grants };
}

/** Counts an attempt. A lock stays in use during a long hold, because its loss shows only if another client gets it. */
function attempted(state: State, key: Key, time: number): State {
  const at = state.window.findIndex((lock) => lock.key === key);
  const lock = state.window[at];
  if (lock === undefined) return state;
  const attempts = lock.attempts + 1;
  const isNeeded = [...state.grants.values()].some((grant) => grant.key === key && grant.until > time);
  if (attempts < ATTEMPTS_PER_KEY || isNeeded) return { ...state, window: state.window.with(at, { key, attempts }) };
  return { ...state, keys: state.keys + 1, window: state.window.with(at, { key: `k${state.keys}`, attempts: 0 }) };
}
