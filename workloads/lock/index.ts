import { gen, type Generator, type Key, type Op, type Run, type Workload } from '../../src/internal.js';
import { finalValue, perClient } from '../shared/final-phase.js';
import { A, B, decides } from '../shared/trial.js';
import { lockLoad } from './load.js';

/**
 * Acquires and releases locks, holding some for a long time. Every grant has a unique ID, so only its own release can
 * end it. Each lock must be held by at most one grant at a time.
 */
export const lockWorkload: Workload = {
  name: 'lock',
  description: 'Acquires and releases several locks. Detects a lock that two clients hold at once.',
  operations: {
    acquire: {
      meaning: 'a grant (a unique 32-bit integer) -> anything; fails without waiting if another client holds the lock',
      parameters: ['key', 'owner'],
      refusal: 'held',
    },
    release: {
      meaning: 'a grant -> anything; fails with not-held if the lock is not held by that grant',
      parameters: ['key', 'owner'],
      refusal: 'not-held',
    },
    renew: {
      meaning: 'a grant -> anything; restarts its lease, or fails with not-held; used only with leaseMs',
      optional: true,
      parameters: ['key', 'owner'],
      refusal: 'not-held',
      follows: 'acquire',
    },
  },
  generator: (run) => lockLoad(run, renewableLeaseMs(run)),
  final: (run, _keys, round = 0) =>
    perClient(run, (thread) =>
      lockProbe(`final-${round}-${thread}`, (attempt) => finalValue(round, attempt * run.concurrency + thread)),
    ),
  checkers: [{ checker: 'linearizable', options: { model: 'owner-mutex' } }],
  trial: [
    decides('acquire', A, true, 'for a free lock'),
    { ...decides('acquire', B, false, 'for a lock that is held'), byRival: true },
    { ...decides('release', B, false, 'for the lock of another owner'), byRival: true },
    { ...decides('renew', B, false, 'for the lock of another owner'), byRival: true, needs: ['renew'] },
    { ...decides('renew', A, true, 'for its own lock'), needs: ['renew'] },
    decides('release', A, true, 'for its own lock'),
    decides('acquire', B, true, 'after release'),
    decides('release', B, true, 'for its own lock'),
  ],
};

function renewableLeaseMs({ leaseMs, system }: Run): number | undefined {
  return leaseMs !== undefined && system.client.operations?.includes('renew') === true ? leaseMs : undefined;
}

interface State {
  readonly f: 'acquire' | 'release';
  /** The number of the current or latest attempt to acquire the lock, starting at 0. */
  readonly attempt: number;
  /** Whether that attempt currently holds the lock. */
  readonly holds: boolean;
  /** Attempts with an unknown outcome, which may hold the lock now or later. The first is released next. */
  readonly doubted: readonly number[];
  readonly done: boolean;
}

/**
 * Shows that one client can work again by acquiring and releasing a private lock, retrying each until it succeeds.
 * Every attempt uses a new grant from `grantOf`. Grants that may be left over are released between attempts.
 */
function lockProbe(key: Key, grantOf: (attempt: number) => number): Generator {
  const start: State = { f: 'acquire', attempt: 0, holds: false, doubted: [], done: false };
  return gen.withState(start, after, ({ f, attempt, holds, doubted, done }) => {
    const released = holds ? attempt : (doubted[0] ?? attempt);
    return done ? undefined : { f, value: grantOf(f === 'acquire' ? attempt : released), key };
  });
}

function after(state: State, event: Op): State {
  if (event.type === 'invoke') return state;
  if (event.f === 'acquire') return afterAcquire(state, event);
  return state.holds ? afterRelease(state, event) : afterReleaseOfDoubted(state, event);
}

function afterAcquire(state: State, { type }: Op): State {
  if (type === 'ok') return { ...state, f: 'release', holds: true };
  const doubted = type === 'info' ? [state.attempt, ...state.doubted] : state.doubted;
  return doubted.length === 0 ? nextAttempt(state) : { ...state, f: 'release', doubted };
}

function afterRelease(state: State, { type, error }: Op): State {
  if (type === 'ok') return { ...state, done: true };
  return error?.code === 'not-held' ? nextAttempt(state) : state;
}

/** A grant that could not be released may still take effect, so it goes to the end of the line. */
function afterReleaseOfDoubted(state: State, { type }: Op): State {
  const [first = state.attempt, ...others] = state.doubted;
  return { ...nextAttempt(state), doubted: type === 'ok' ? others : [...others, first] };
}

function nextAttempt(state: State): State {
  return { ...state, f: 'acquire', attempt: state.attempt + 1, holds: false };
}
