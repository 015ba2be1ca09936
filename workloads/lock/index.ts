import { gen, type Workload, type Generator, type Key, type Op } from '../../src/index.js';
import { finalValue } from '../shared/final-phase.js';
import { lockLoad } from './load.js';

/**
 * Locks: clients try to acquire them, hold them, some for long, and release them. Every grant has a name of its own, so
 * that nothing but its own release can end it. Each lock must be held by one grant at a time.
 */
export const lockWorkload: Workload = {
  name: 'lock',
  description: 'Grants and releases of several locks: one that two clients hold at the same time shows.',
  operations: {
    acquire:
      'a grant, a whole number of 32 bits that is used once -> anything; ' +
      'fails if somebody else holds the lock, it does not wait',
    release: 'a grant -> anything; fails with not-held if the lock is not held by that grant',
  },
  generator: lockLoad,
  final: ({ concurrency }, _keys, round = 0) =>
    gen.any(
      ...Array.from({ length: concurrency }, (_, thread) =>
        gen.onThreads(
          (candidate) => candidate === thread,
          lockProbe(`final-${round}-${thread}`, (attempt) => finalValue(round, attempt * concurrency + thread)),
        ),
      ),
    ),
  checkers: [{ checker: 'linearizable', options: { model: 'owner-mutex' } }],
};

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
function lockProbe(key: Key, grantOf: (attempt: number) => number): Generator {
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
