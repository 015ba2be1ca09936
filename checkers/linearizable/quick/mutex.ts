import { PENDING, type ObjectHistory, type Quick } from '../object-history.js';
import { about, invalid, nameOf, NONE, OpHeap, showOp } from './shared.js';

/**
 * Decides any history of a lock without owners exactly, in O(n log n). The algorithm is greedy: nothing takes effect
 * until a completion forces it. If the lock is in the wrong state for the completing operation, the open operation of
 * the other kind that ends first (indeterminate ones last) takes effect just before it. If there is none, the history
 * is invalid.
 *
 * Proof of exactness. If greedy finishes, it has built a linearization. Otherwise, compare it with any linearization L,
 * cut off at the same completion x, after all operations that had ended by then. Claim: greedy has executed no more
 * acquires and no more releases than L. The proof is by induction over forced steps. Take a step forced by an acquire x
 * (releases are symmetric).
 *
 * Let e be the last moment, if any, at which greedy executed an acquire that ends after x. The acquires executed since
 * e were forced by their own completions. Like x, they were invoked after e, because they end sooner and would have
 * been chosen instead had they been open at e. So L contains as many acquires as greedy had at e, plus all of these and
 * x, which is at least one more than greedy had before x. If there is no such e, everything that greedy executed has
 * ended, and L contains all of it plus x.
 *
 * If the lock is free, this proves the claim for x. If it is held, L needs matching releases. Acquires minus releases
 * is 0 or 1 in both orders, so L has at least one more release than greedy, and the claim holds after greedy takes one.
 * If greedy finds none, it has executed every release invoked so far, so L cannot have one more and does not exist.
 */
export function mutexQuick(history: ObjectHistory, initial: unknown): Quick {
  const { events, f, ret } = history;
  const acquire = nameOf(history, 'acquire');
  const open = [new OpHeap(ret), new OpHeap(ret)] as const;
  const done = new Uint8Array(history.size);
  let held = initial === true;
  let last = NONE;
  for (let position = 0; position < events.length; position++) {
    const event = events[position] as number;
    const op = event >> 1;
    const kind = f[op] === acquire ? 1 : 0;
    if ((event & 1) === 0) {
      open[kind].push(op);
      continue;
    }
    if (done[op] === 1) continue;
    if (held === (kind === 1)) {
      const helper = nextOpen(open[1 - kind] as OpHeap, done);
      if (helper === NONE) return refused(history, op, kind === 1, last);
      done[helper] = 1;
    } else held = !held;
    done[op] = 1;
    last = op;
  }
  return { kind: 'valid' };
}

function nextOpen(heap: OpHeap, done: Uint8Array): number {
  let op = heap.pop();
  while (op !== NONE && done[op] === 1) op = heap.pop();
  return op;
}

function refused(history: ObjectHistory, op: number, acquires: boolean, last: number): Quick {
  const atStart = acquires ? 'it was held from the start' : 'it was free from the start';
  const before = last === NONE ? atStart : `the previous operation was ${showOp(history, last)}`;
  const sometimes = history.ret.includes(PENDING) ? ', including those with an unknown outcome,' : '';
  return acquires
    ? invalid(
        'double-grant',
        about(history, op, '{node} granted the lock {on key} while it was already held.'),
        `The lock was granted while it was held: ${showOp(history, op)}; ` +
          `${before}, and all releases that began by then${sometimes} are needed by earlier grants.`,
        [last, op],
      )
    : invalid(
        'release-of-free',
        about(history, op, '{node} accepted a release of the lock {on key} while nobody held it.'),
        `The lock was released while it was free: ${showOp(history, op)}; ` +
          `${before}, and all grants that began by then${sometimes} are followed by other releases.`,
        [last, op],
      );
}
