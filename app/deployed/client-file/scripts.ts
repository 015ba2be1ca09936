/** One call of the trial. */
export interface Step {
  readonly f: string;
  readonly value: unknown;
  /** The correct results, with `true` and `false` for an operation that may be refused. Absent if any will do. */
  readonly expected?: readonly unknown[];
  /** The situation, for the message about a wrong result. */
  readonly when?: string;
  readonly hint?: string;
  /** Whether a second client makes the call. */
  readonly byRival?: boolean;
}

// Workloads also write large and negative numbers. These are not sorted, either as numbers or as text.
const [A, B, C] = [7, -101, 2_000_003];

const unwritten = (...expected: unknown[]): Step => ({
  f: 'read',
  value: null,
  expected,
  when: 'for a key that was never written',
  hint: "Use the key, and return null if it is missing. Note that Number(null) and Number('') are 0.",
});
const readBack = (expected: unknown, f: string, more: string): Step => ({
  f: 'read',
  value: null,
  expected: [expected],
  when: `after ${f}`,
  hint: `Check that read has a return, that no await is missing, and that ${more}.`,
});
const decides = (f: string, value: unknown, expected: boolean, when: string): Step => ({
  f,
  value,
  expected: [expected],
  when,
  hint: `${f} must check its condition, and return true if it took effect and false if not.`,
});
const calls = (f: string, ...values: number[]): Step[] => values.map((value) => ({ f, value }));
const transacts = (steps: readonly (readonly unknown[])[]): Step => ({
  f: 'txn',
  value: steps.map(([f, list, value]) => [f, list, f === 'r' ? null : value]),
  expected: [steps],
  when: 'without any concurrency',
  hint: "Run the steps in order and commit them. For each 'r', return the list with its oldest element first.",
});
const TAKES = 'It must remove what it takes from the queue named by key, and return it.';
const DECIDES = 'propose must store the value only if the key has none, and return what is stored.';

/** For each workload, calls on one fresh key that every correct client passes. */
export const SCRIPTS: Readonly<Record<string, readonly Step[]>> = {
  register: [
    unwritten(null),
    ...calls('write', A),
    readBack(A, 'write', 'write creates the key'),
    ...calls('write', B),
    readBack(B, 'a second write', 'write replaces the value'),
  ],
  append: [unwritten([]), ...calls('append', A, B, C), readBack([A, B, C], 'append', 'the oldest element comes first')],
  set: [unwritten([]), ...calls('add', A, B), readBack([B, A], 'add', 'add keeps the other elements')],
  counter: [unwritten(null, 0), ...calls('add', 2, 2, 3), readBack(7, 'adding 2, 2 and 3', 'add uses its amount')],
  'list-append': [
    transacts([
      ['r', 'a', []],
      ['append', 'a', A],
      ['append', 'b', B],
    ]),
    transacts([
      ['append', 'a', B],
      ['r', 'a', [A, B]],
      ['r', 'b', [B]],
    ]),
  ],
  lock: [
    decides('acquire', A, true, 'for a free lock'),
    { ...decides('acquire', B, false, 'for a lock that is held'), byRival: true },
    { ...decides('release', B, false, 'for the lock of another owner'), byRival: true },
    decides('release', A, true, 'for its own lock'),
    decides('acquire', B, true, 'after release'),
    decides('release', B, true, 'for its own lock'),
  ],
  consensus: [
    { f: 'propose', value: B, expected: [B], when: 'for a new key', hint: DECIDES },
    { f: 'propose', value: A, expected: [B], when: 'for a decided key', hint: DECIDES },
  ],
  queue: [
    ...calls('enqueue', A),
    { f: 'dequeue', value: null, expected: [A], when: 'after enqueue', hint: TAKES },
    ...calls('enqueue', B),
    { f: 'drain', value: null, expected: [[B], [A, B], [B, A]], when: 'after enqueue', hint: TAKES },
    { f: 'drain', value: null, expected: [[]], when: 'for an empty queue', hint: TAKES },
    { f: 'dequeue', value: null, expected: [null], when: 'for an empty queue', hint: TAKES },
  ],
};

/** Continues the script for registers. */
export const CAS_SCRIPT: readonly Step[] = [
  decides('cas', [A, A + 1], false, 'when the value was not `from`'),
  decides('cas', [B, C], true, 'when the value was `from`'),
  readBack(C, 'cas', 'cas stores `to`'),
];
