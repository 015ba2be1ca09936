import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tableOf, type Op } from '../src/internal.js';
import { modelOf } from './linearizable/models/index.js';
import { objectsOf } from './linearizable/object-history.js';
import { historyOf, operationsOf, type Machine } from './testing/arbitrary.js';
import { bruteObject } from './testing/brute-force.js';
import { findingsOf, parseCalls } from './testing/findings.js';
import { listTxnMachine } from './testing/machines.js';
import { script } from './testing/script.js';

/** Transactions that all begin before the first ends, so that transaction n is event n. */
function concurrent(...transactions: readonly string[]): readonly Op[] {
  const asked = (steps: string): string => steps.replace(/(\["r","\w",)(\[.*?\]|\w+)/g, '$1null');
  return script(
    ...transactions.map((steps, n) => `${n} txn [${asked(steps)}]`),
    ...transactions.map((steps, n) => `${n} ok [${steps}]`),
  );
}

async function edgesOf(name: string, ops: readonly Op[]): Promise<readonly string[] | undefined> {
  return (await findingsOf(name, ops))[0]?.edges?.map(({ from, to, reason }) => `${from}→${to} ${reason}`);
}

type Step = readonly [f: string, key: string, value: unknown];

/** Transactions on two registers with unique values. A wrong read returns an earlier value, or the initial one. */
const registers: Machine<Readonly<Record<string, unknown>>> = {
  init: {},
  draw: (serial) =>
    fc
      .shuffledSubarray<Step>(
        [
          ['r', 'x', null],
          ['r', 'y', null],
          ['w', 'x', serial],
          ['w', 'y', serial],
        ],
        { minLength: 1 },
      )
      .map((value) => ({ f: 'txn', value })),
  apply: (before, _, steps) => {
    const state = { ...before };
    const result = (steps as readonly Step[]).map(([f, key, value]) => [
      f,
      key,
      f === 'w' ? (state[key] = value) : (state[key] ?? null),
    ]);
    return { result, state };
  },
  edit: ({ result }, salt) =>
    (result as readonly Step[]).map(([f, key, value]) => [f, key, f === 'r' ? salt % 4 || null : value]),
};

describe('the edges between transactions', () => {
  it('show both halves of a write skew', async () => {
    const ops = concurrent('["r","x",[]],["append","y",1]', '["r","y",[]],["append","x",2]');
    expect(await edgesOf('list-append', ops)).toEqual([
      "0→1 #0 read x = [], without #1's 2",
      "1→0 #1 read y = [], without #0's 1",
    ]);
  });

  it('lead through the writers that a single impossible read saw', async () => {
    const both = (n: number): string => `["append","x",${n}],["append","y",${n}]`;
    expect(await edgesOf('list-append', concurrent(both(1), both(2), '["r","x",[1,2]],["r","y",[2,1]]'))).toEqual([
      "0→1 #0's 1 precedes #1's 2 in x, as #2's read shows",
      "1→0 #1's 2 precedes #0's 1 in y, as #2's read shows",
    ]);
  });

  it('blame a transaction on the cycle, not the later read that reveals it', async () => {
    const overlapping = concurrent('["append","x",1],["append","y",1]', '["r","x",[]],["append","y",2]');
    const read = script('5 txn [["r","y",null]]', '5 ok [["r","y",[1,2]]]');
    const [finding] = await findingsOf(
      'list-append',
      [...overlapping, ...read].map((op, index) => ({ ...op, index })),
    );
    expect(finding).toMatchObject({ culprit: 1, ops: [1, 3, 4, 5] });
    expect(finding?.brief).toContain('r(x)=[]');
  });

  it('show a lost update', async () => {
    const ops = concurrent('["w","x",1]', '["r","x",1],["w","x",2]', '["r","x",1],["w","x",3]');
    expect(await edgesOf('multi-register', ops)).toEqual([
      "1→2 #1 read x = 1, older than #2's 3, since #2 read 1 before it wrote",
      "2→1 #2 read x = 1, older than #1's 2, since #1 read 1 before it wrote",
    ]);
  });

  it('include real time', async () => {
    expect(await edgesOf('multi-register', parseCalls('txn [["w","x",5]]; txn [["r","x",null]]').ops)).toEqual([
      '0→2 #0 had finished before #2 began',
      "2→0 #2 read x = null, older than #0's 5, since null is the initial value",
    ]);
  });

  const SIZE = { maxOps: 7, processes: 4, edited: true };
  it.each([
    ['list-append', historyOf(listTxnMachine, SIZE)],
    ['multi-register', historyOf(registers, SIZE)],
  ])('of %s form a cycle only if no order is legal', (name, histories) => {
    const model = modelOf(name);
    const withCycle = fc
      .sample(histories, { seed: 1, numRuns: 600 })
      .flatMap((ops) => objectsOf(tableOf(operationsOf(ops)), 'judge', []))
      .filter((object) => model.cycle?.(object, [...object.inv.keys()], undefined)[0] !== undefined);
    expect(withCycle.length).toBeGreaterThan(10);
    expect(withCycle.filter((object) => bruteObject(object, model))).toEqual([]);
  });
});

describe('the edges between operations on registers', () => {
  it('show a cycle across keys', async () => {
    const events = script('0 write 1', '0 ok 1', '1 write 2', '1 ok 2', '0 read', '0 ok', '1 read', '1 ok');
    const ops = events.map((op) => ({ ...op, key: 'xyyx'.charAt(op.index >> 1) }));
    expect(await edgesOf('sequential', ops)).toEqual([
      '0→4 the same client ran #0 and then #4',
      '4→2 #4 read null on y, which #2 overwrote',
      '2→6 the same client ran #2 and then #6',
      '6→0 #6 read null on x, which #0 overwrote',
    ]);
  });

  it.each([
    [
      'cache',
      'write 1; write 2; read = 1',
      [
        '2→4 the same client ran #2 and then #4',
        '4→2 1 (#4) is older than 2 (#2)',
        '0→2 the same client ran #0 and then #2, so 1 is older than 2',
      ],
    ],
    [
      'read-your-writes',
      'write 1; read = null',
      ['0→2 the same client ran #0 and then #2', '2→0 the initial value null (#2) is older than 1 (#0)'],
    ],
    [
      'writes-follow-reads',
      'read = 1; write 1',
      ['0→2 the same client ran #0 and then #2', '2→0 #0 saw the value that #2 wrote'],
    ],
    [
      'cas-register',
      'write 1; write 2; cas [1,3]',
      [
        '2→4 #2 ended before #4 began',
        '4→2 1 (#4) is older than 2 (#2)',
        '0→2 #0 ended before #2 began, so 1 is older than 2',
      ],
    ],
    ['cas-register', 'write 1; read = null', undefined],
  ])('of %s explain %s', async (name, calls, edges) => {
    expect(await edgesOf(name, parseCalls(calls).ops)).toEqual(edges);
  });
});

it.each([
  ['cas-register', 'write 1; write 2; read = 1', 4],
  ['cas-register', 'read = 5; write 5', 0],
  ['append-list', 'append 5; append 6; read = [6,5]', 4],
  ['fifo-queue', 'dequeue = 5; enqueue 5', 0],
  ['cache', 'write 1; cas [1,2]; read = 1', 4],
])('the culprit of %s in "%s" is event %i', async (name, calls, culprit) => {
  expect((await findingsOf(name, parseCalls(calls).ops))[0]?.culprit).toBe(culprit);
});
