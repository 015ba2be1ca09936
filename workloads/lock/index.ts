import { gen, type Workload } from '../../src/index.js';
import { finalValue } from '../shared/final-phase.js';
import { lockLoad } from './load.js';
import { lockProbe } from './probe.js';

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
