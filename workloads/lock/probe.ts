import { gen, type Generator, type Key, type Op } from '../../src/index.js';

interface State {
  readonly f: 'acquire' | 'release';
  /** The attempt to acquire that is made now or was made last, from 0. */
  readonly attempt: number;
  /** Whether it was granted, and not released since. */
  readonly holds: boolean;
  /** Attempts of unknown outcome: each may hold the lock, or will yet. The first is released next. */
  readonly doubted: readonly number[];
  readonly done: boolean;
}

/**
 * Shows that a client can work again, for one thread and on a lock of its own: it tries to acquire the lock until it is
 * granted, and then to release it until that succeeds. Every attempt has a grant of its own, `grantOf(0)` and so on;
 * what an earlier one may have left behind is released between them.
 */
export function lockProbe(key: Key, grantOf: (attempt: number) => number): Generator {
  const start: State = { f: 'acquire', attempt: 0, holds: false, doubted: [], done: false };
  return gen.withState(start, after, ({ f, attempt, holds, doubted, done }) => {
    const released = holds ? attempt : (doubted[0] ?? attempt);
    return done ? undefined : { f, value: grantOf(f === 'acquire' ? attempt : released), key };
  });
}

function after(state: State, { type, f, error }: Op): State {
  if (type === 'invoke') return state;
  const { attempt, holds, doubted } = state;
  const next: State = { ...state, f: 'acquire', attempt: attempt + 1, holds: false };
  if (f === 'acquire') {
    if (type === 'ok') return { ...state, f: 'release', holds: true };
    const left = type === 'info' ? [attempt, ...doubted] : doubted;
    return left.length === 0 ? next : { ...state, f: 'release', doubted: left };
  }
  if (holds) return type === 'ok' ? { ...state, done: true } : error?.code === 'not-held' ? next : state;
  const [first = attempt, ...others] = doubted;
  return { ...next, doubted: type === 'ok' ? others : [...others, first] };
}
