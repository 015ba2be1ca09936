import {
  gen,
  NS_PER_MS,
  type Generator,
  type GeneratorContext,
  type Key,
  type Op,
  type Run,
} from '../../src/internal.js';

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
/** A long hold that is renewed outlasts its first lease by this much, so that a whole failover fits into it. */
const RENEWED_HOLD_MS = 15_000;
const RENEWALS_PER_LEASE = 4;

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
  /** When to renew it next, or Infinity. */
  readonly renewal: number;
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
  readonly longHoldNs: number;
  /** Infinity if they do not renew. */
  readonly renewEveryNs: number;
}

/**
 * Each client tries to acquire a lock. If it succeeded or may have, the client retries the release until that succeeds
 * or fails with `not-held`. About half of the locks, but never all clients, are in a long hold at any time. The other
 * clients keep working, and try those locks too. With `leaseMs`, the long holds are renewed.
 */
export function lockLoad(
  { concurrency, keys = Math.min(MAX_LOCKS, Math.ceil((concurrency + 1) / 2)) }: Pick<Run, 'keys' | 'concurrency'>,
  leaseMs?: number,
): Generator {
  const window = Array.from({ length: keys }, (_, i) => ({ key: `k${i}`, attempts: 0 }));
  const longHoldNs = leaseMs === undefined ? LONG_HOLD_NS : (leaseMs + RENEWED_HOLD_MS) * NS_PER_MS;
  const longEveryNs = (2 * longHoldNs) / (Math.min(keys + 1, concurrency) - 1);
  const renewEveryNs = ((leaseMs ?? Infinity) * NS_PER_MS) / RENEWALS_PER_LEASE;
  const habits = { concurrency, longHoldNs, longEveryNs, renewEveryNs };
  const nextLong = leaseMs === undefined ? longEveryNs / 2 : 0;
  const start: State = { window, keys, latest: undefined, grants: new Map(), nextLong };
  return gen.withState(start, (state, event) => after(state, event, habits), next);
}

function next({ grants, window, latest }: State, context: GeneratorContext, serial: number): gen.OpSpec | 'pending' {
  const dueOf = (thread: gen.ThreadId): number => nextCallOf(grants.get(thread));
  const due = context.free.filter((thread) => dueOf(thread) <= context.time);
  const thread =
    due.length > 0
      ? due[Math.floor(context.draw(0) * due.length)]
      : [...context.free].sort((a, b) => dueOf(a) - dueOf(b))[0];
  const followed = context.draw(2) < SAME_LOCK_RATE ? window.find(({ key }) => key === latest) : undefined;
  const lock = followed ?? window[Math.floor(context.draw(1) * window.length)];
  if (thread === undefined || lock === undefined) return 'pending';
  const grant = grants.get(thread);
  if (grant === undefined) return { f: 'acquire', value: serial + 1, key: lock.key, thread };
  const f = grant.renewal < grant.until ? 'renew' : 'release';
  return { f, value: grant.name, key: grant.key, thread, time: nextCallOf(grant) };
}

function nextCallOf(grant: Grant | undefined): number {
  return grant === undefined ? 0 : Math.min(grant.renewal, grant.until);
}

function after(state: State, event: Op, habits: Habits): State {
  const { process, key, f, type, value, time } = event;
  if (typeof process !== 'number' || key === undefined) return state;
  const thread = process % habits.concurrency;
  if (type !== 'invoke' && f === 'renew') return afterRenewal(state, thread, event, habits);
  if (type !== 'invoke')
    return f === 'acquire' ? afterAcquire(state, thread, event, habits) : afterRelease(state, thread, event);
  if (f !== 'acquire') return { ...state, latest: key };
  const grant = { key, name: value as number, releases: 0, until: 0, renewal: Infinity };
  return attempted({ ...withGrant(state, thread, grant), latest: key }, key, time);
}

function afterAcquire(state: State, thread: number, { type, key, time }: Op, habits: Habits): State {
  if (type === 'fail') return withoutGrant(state, thread);
  const grant = state.grants.get(thread);
  if (type !== 'ok' || grant === undefined || time < state.nextLong) return state;
  // A long hold on a replaced lock is pointless, because no client will try it again.
  const isInUse = state.window.some((lock) => lock.key === key);
  if (!isInUse) return state;
  const held = { ...grant, until: time + habits.longHoldNs, renewal: time + habits.renewEveryNs };
  return { ...withGrant(state, thread, held), nextLong: time + habits.longEveryNs };
}

function afterRenewal(state: State, thread: number, { error, time }: Op, { renewEveryNs }: Habits): State {
  const grant = state.grants.get(thread);
  if (grant === undefined) return state;
  const renewal = time + renewEveryNs;
  // A lock that was lost stays in use for a moment, so that another client gets it.
  const until = error?.code === 'not-held' ? renewal : grant.until;
  return withGrant(state, thread, { ...grant, renewal, until });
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
