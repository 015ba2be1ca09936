import { gen, NS_PER_MS, type Generator, type GeneratorContext, type Key, type Op, type Run } from '../../src/index.js';

/**
 * A lock makes room for a fresh one after so many attempts to acquire it: one may stay locked for ever, by a grant
 * whose acknowledgement was lost.
 */
const ATTEMPTS_PER_KEY = 60;

/** So often a client tries to release a lock before it gives up. */
const MAX_RELEASES = 50;

/**
 * So many locks at most are in use at a time, if nobody says how many: about half as many as there are clients, so that
 * they meet.
 */
const MOST_LOCKS = 5;

/**
 * How long a few grants are held, nanoseconds: a lock that its holder can lose without asking (a lease that runs out)
 * shows only then. All others are released at the client's next turn.
 */
const LONG_HOLD_NS = 2500 * NS_PER_MS;

/**
 * This share of the attempts follows the operation before to the same lock: a service that looks whether a lock is
 * free, and takes it a moment later, gives it to two who ask at once.
 */
const FOLLOWS = 0.6;

/** A lock that a client holds, may hold, or asks for. */
interface Grant {
  readonly key: Key;
  readonly name: number;
  readonly releases: number;
  /** When it is to be released, nanoseconds of the run. */
  readonly until: number;
}

interface State {
  /** Locks in use, with the attempts to acquire each. */
  readonly window: readonly { readonly key: Key; readonly attempts: number }[];
  readonly keys: number;
  /** The lock of the latest operation. */
  readonly latest: Key | undefined;
  readonly grants: ReadonlyMap<gen.ThreadId, Grant>;
  /** When a grant may next be held for long, nanoseconds of the run. */
  readonly nextLong: number;
}

/** How the clients of a run hold locks. */
interface Habits {
  readonly concurrency: number;
  /** From the beginning of one long hold to the next, nanoseconds. */
  readonly longEveryNs: number;
}

/**
 * Every client by turns tries to acquire a lock and, if it was granted or may have been, to release it, until that
 * succeeds or it hears that it does not hold it. About half of the locks, and never all clients, are in a long hold at
 * a time; the others go on meanwhile, and try those locks too.
 */
export function lockLoad({
  concurrency,
  keys = Math.min(MOST_LOCKS, Math.ceil((concurrency + 1) / 2)),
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
  const followed = context.draw(2) < FOLLOWS ? window.find(({ key }) => key === latest) : undefined;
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
  const grants = new Map(state.grants);
  const grant = grants.get(thread);
  if (f === 'acquire') {
    if (type === 'invoke')
      return attempted(
        { ...state, latest: key, grants: grants.set(thread, { key, name: value as number, releases: 0, until: 0 }) },
        key,
        time,
      );
    if (type === 'fail') grants.delete(thread);
    // Nobody tries a lock any more that has made room for another.
    const isLong =
      type === 'ok' && grant !== undefined && time >= state.nextLong && state.window.some((lock) => lock.key === key);
    return isLong
      ? { ...state, grants: grants.set(thread, { ...grant, until: time + LONG_HOLD_NS }), nextLong: time + longEveryNs }
      : { ...state, grants };
  }
  if (type === 'invoke') return { ...state, latest: key };
  const isOver = type === 'ok' || event.error?.code === 'not-held';
  if (!isOver && grant !== undefined && grant.releases + 1 < MAX_RELEASES)
    grants.set(thread, { ...grant, releases: grant.releases + 1 });
  else grants.delete(thread);
  return { ...state, grants };
}

/**
 * Counts an attempt. A lock that somebody means to hold for long stays in use until then: that he loses it shows when
 * somebody else gets it.
 */
function attempted(state: State, key: Key, time: number): State {
  const at = state.window.findIndex((lock) => lock.key === key);
  const lock = state.window[at];
  if (lock === undefined) return state;
  const attempts = lock.attempts + 1;
  const isNeeded = [...state.grants.values()].some((grant) => grant.key === key && grant.until > time);
  if (attempts < ATTEMPTS_PER_KEY || isNeeded) return { ...state, window: state.window.with(at, { key, attempts }) };
  return { ...state, keys: state.keys + 1, window: state.window.with(at, { key: `k${state.keys}`, attempts: 0 }) };
}
