import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BOTH_TIERS, cases } from '../../../tests/support/long-runs.js';
import { historyOf, operationsOf, type Machine } from '../../testing/arbitrary.js';
import {
  bagMachine,
  consensusMachine,
  fencedMachine,
  idMachine,
  memberSetMachine,
  mutexMachine,
  ownerMachine,
  queueMachine,
  readSetMachine,
  txnMachine,
} from '../../testing/machines.js';
import { script } from '../../testing/script.js';
import { checkOperations } from '../check.js';
import { modelOf } from './index.js';

const LIMITS = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 29 };

const MACHINES: readonly (readonly [string, string, unknown])[] = [
  ['fifo-queue', 'unique elements', queueMachine('unique')],
  ['fifo-queue', 'repeated elements', queueMachine('repeated')],
  ['unordered-queue', 'unique elements', bagMachine('unique')],
  ['unordered-queue', 'repeated elements', bagMachine('repeated')],
  ['set', 'whole reads', readSetMachine],
  ['set', 'questions', memberSetMachine],
  ['mutex', 'anybody', mutexMachine],
  ['owner-mutex', 'owners', ownerMachine],
  ['fenced-mutex', 'tokens', fencedMachine('either')],
  ['unique-ids', 'numbers', idMachine],
  ['multi-register', 'two registers', txnMachine],
  ['consensus', 'few values', consensusMachine],
];

// checkers/oracle.slow.test.ts compares the verdicts with brute force.
describe.each(MACHINES)('linearizable as %s (%s)', BOTH_TIERS, (name, _, of) => {
  const machine = of as Machine<never>;
  const judged = modelOf(name);

  it('accepts the histories of its reference machine', () => {
    fc.assert(
      fc.property(historyOf(machine, { maxOps: 30, processes: 6, edited: false, spread: 5 }), (ops) => {
        expect(checkOperations(operationsOf(ops), judged, { ...LIMITS, results: 'judge' }).valid).toBe(true);
      }),
      { numRuns: cases(200) },
    );
  });
});

describe('violations', () => {
  it.each([
    ['fifo-queue', 'never-added', ['0 dequeue null', '0 ok 5']],
    [
      'fifo-queue',
      'duplicate-delivery',
      ['0 enqueue 5', '1 dequeue null', '2 dequeue null', '0 ok 5', '1 ok 5', '2 ok 5'],
    ],
    ['fifo-queue', 'too-early', ['0 dequeue null', '0 ok 5', '0 enqueue 5', '0 ok 5']],
    [
      'fifo-queue',
      'out-of-order',
      ['0 enqueue 1', '0 ok 1', '0 enqueue 2', '0 ok 2', '1 dequeue null', '1 ok 2', '1 dequeue null', '1 ok 1'],
    ],
    ['fifo-queue', 'lost-element', ['0 enqueue 1', '0 ok 1', '0 enqueue 2', '0 ok 2', '1 dequeue null', '1 ok 2']],
    ['fifo-queue', 'false-empty', ['0 enqueue 1', '0 ok 1', '1 dequeue null', '1 ok null', '1 dequeue null', '1 ok 1']],
    [
      'unordered-queue',
      'false-empty',
      ['0 enqueue 1', '0 ok 1', '1 dequeue null', '2 enqueue 2', '2 ok 2', '3 dequeue null', '3 ok 1', '1 ok null'],
    ],
    ['set', 'lost-element', ['0 add 1', '0 ok 1', '1 read null', '1 ok []']],
    ['set', 'stale-read', ['0 add 1', '1 read null', '1 ok [1]', '0 ok 1', '2 read null', '2 ok []']],
    [
      'set',
      'incomparable-reads',
      ['0 add 1', '1 add 2', '2 read null', '3 read null', '2 ok [1]', '3 ok [2]', '0 ok 1', '1 ok 2'],
    ],
    ['set', 'reordered', ['2 read null', '0 add 1', '0 ok 1', '1 add 2', '1 ok 2', '2 ok [2]']],
    ['set', 'duplicate-element', ['0 add 1', '1 read null', '1 ok [1,1]']],
    ['set', 'never-added', ['1 contains 1', '1 ok true']],
    ['set', 'wrong-answer', ['0 add 1', '0 ok false', '1 read null', '1 ok [1]']],
    ['set', 'wrong-answer', ['0 add 1', '0 ok false', '1 add 1', '1 ok true']],
    ['set', 'wrong-answer', ['0 add 1', '0 ok null', '1 add 1', '1 ok true', '1 read null', '1 ok [1]']],
    ['set', 'wrong-answer', ['0 add 1', '1 add 1', '0 ok true', '1 ok true', '1 read null', '1 ok [1]']],
    ['set', 'lost-element', ['0 add 1', '1 add 1', '0 ok true', '1 ok false', '2 read null', '2 ok []']],
    ['set', 'lost-element', ['0 add 1', '0 ok true', '1 contains 1', '1 ok false']],
    ['mutex', 'double-grant', ['0 acquire null', '0 ok null', '1 acquire null', '1 ok null']],
    ['mutex', 'release-of-free', ['0 release null', '0 ok null']],
    ['unique-ids', 'duplicate-id', ['0 generate null', '0 ok 7', '0 generate null', '0 ok 7']],
    ['grow-only-counter', 'lost-add', ['0 add 2', '0 ok null', '0 read null', '0 ok 0']],
    ['grow-only-counter', 'over-count', ['0 add 2', '0 ok null', '0 read null', '0 ok 4']],
    ['fenced-mutex', 'double-grant', ['0 acquire null', '0 ok 1', '1 acquire null', '1 ok 2']],
    [
      'fenced-mutex',
      'duplicate-token',
      ['0 acquire null', '0 ok 1', '0 release 1', '0 ok null', '1 acquire null', '1 ok 1'],
    ],
    [
      'fenced-mutex',
      'double-release',
      ['0 acquire null', '0 ok 1', '0 release 1', '0 ok null', '0 release 1', '0 ok null'],
    ],
    ['fenced-mutex', 'never-granted', ['0 release [3]', '0 ok null']],
    [
      'fenced-mutex',
      'tokens-against-time',
      ['0 acquire null', '0 ok 2', '0 release 2', '0 ok null', '0 acquire null', '0 ok 1', '0 release 1', '0 ok null'],
    ],
    ['multi-register', 'never-written', ['0 txn [["r","x",null]]', '0 ok [["r","x",1]]']],
    ['multi-register', 'internal', ['0 txn [["w","x",1],["r","x",null]]', '0 ok [["w","x",1],["r","x",null]]']],
  ])('of a %s are named %s', (name, kind, lines) => {
    const result = checkOperations(operationsOf(script(...lines)), modelOf(name), { ...LIMITS, results: 'judge' });
    expect(result.anomalies.map((anomaly) => anomaly.kind)).toEqual([kind]);
  });

  it('are described in plain words', () => {
    const ops = script('0 enqueue 1', '0 ok 1', '1 enqueue 2', '1 ok 2', '2 dequeue null', '2 ok 2');
    expect(checkOperations(operationsOf(ops), modelOf('fifo-queue'), LIMITS).anomalies[0]?.message).toBe(
      '1 is lost: enqueue 1 (#0–#1, process 0) had ended before enqueue 2 (#2–#3, process 1) began, ' +
        'and dequeue 2 (#4–#5, process 2) returned the later element. No dequeue can have taken the earlier one.',
    );
  });
});

describe('an element that several clients add to a set that is read whole', () => {
  it.each([
    [
      'refused before the other addition succeeds',
      ['0 add 1', '1 add 1', '0 ok false', '1 ok true', '2 read null', '2 ok [1]'],
    ],
    ['refused while the other addition is open', ['0 add "a"', '1 add "a"', '1 ok false', '2 read null', '2 ok ["a"]']],
    [
      'refused as the other addition took effect, though its outcome is unknown',
      ['0 add 1', '0 info 1', '1 add 1', '1 ok false', '1 read null', '1 ok [1]'],
    ],
    [
      'added once more after it was read',
      [
        '0 add 1',
        '0 ok true',
        '1 read null',
        '1 ok [1]',
        '0 add 1',
        '0 ok false',
        '0 add 2',
        '0 ok true',
        '1 add 1',
        '1 ok null',
        '1 read null',
        '1 ok [1,2]',
      ],
    ],
    ['never read', ['0 add [1,2]', '1 add [1,2]', '0 ok false', '1 ok true']],
  ])('may be %s', (_, lines) => {
    for (const algorithm of ['auto', 'search'] as const) {
      expect(
        checkOperations(operationsOf(script(...lines)), modelOf('set'), { ...LIMITS, algorithm, results: 'judge' }),
      ).toMatchObject({ valid: true, details: { searched: algorithm === 'auto' ? 0 : 1 } });
    }
  });
});

describe('input that a model rejects', () => {
  it.each([
    ['fifo-queue', ['0 enqueue null']],
    ['grow-only-counter', ['0 add -1']],
    ['multi-register', ['0 txn [["q","x",null]]']],
    ['multi-register', ['0 txn [["r","x",null]]', '0 ok [["r","y",null]]']],
    ['set', ['0 contains 1', '0 ok 1']],
    ['fenced-mutex', ['0 acquire null', '0 ok 1.5']],
    ['owner-mutex', ['0 acquire null']],
  ])('%s: %j is a usage error', (name, lines) => {
    expect(() => checkOperations(operationsOf(script(...lines)), modelOf(name), LIMITS)).toThrow(
      /not an operation of the model/,
    );
  });
});

describe('numbers that a double cannot hold', () => {
  it.each([
    ['fenced-mutex', '0 acquire;0 ok BIG0;0 release BIG0;0 ok;1 acquire', 'BIG1', '90071992547409909'],
    ['fenced-mutex', '0 acquire;1 release BIG1;1 ok;1 acquire', 'BIG2', 'BIG0'],
    ['priority-queue', '0 insert BIG1;0 ok;0 insert [BIG0,1];0 ok;1 extract-min', '[BIG0,1]', 'BIG1'],
    ['priority-queue', '0 insert BIG1;0 ok;2 insert BIG1;2 ok;0 insert BIG0;0 ok;1 extract-min', 'BIG0', 'BIG1'],
    ['counter', '0 add 1152921504606846999;0 ok;0 add 1;0 ok;1 read', '1152921504606847000', '1152921504606846999'],
  ])('are exact in a %s: after %s comes %s, not %s', (name, before, right, wrong) => {
    for (const algorithm of ['auto', 'search'] as const) {
      const validWith = (answer: string): unknown => {
        const lines = `${before};1 ok ${answer}`.replaceAll('BIG', '9007199254740991').split(';');
        return checkOperations(operationsOf(script(...lines)), name, { ...LIMITS, algorithm, results: 'judge' }).valid;
      };
      expect([validWith(right), validWith(wrong)]).toEqual([true, false]);
    }
  });
});

describe('operations that a model does not know', () => {
  it.each([
    ['register', ['0 write 1', '1 cas [1,2]'], 'Models that support all operations of this history: cas-register.'],
    ['register', ['0 Write 3', '0 ok 3'], 'It supports read (null -> the value'],
    ['mutex', ['0 acquire 1', '1 launch 1'], 'No built-in model supports all operations of this history.'],
  ])('of a %s: %j produces a list of the models that do', (name, lines, hint) => {
    const errorWithHint = expect.objectContaining({ hint: expect.stringContaining(hint) as string }) as Error;
    expect(() => checkOperations(operationsOf(script(...lines)), name, LIMITS)).toThrow(errorWithHint);
  });
});

describe('initial states', () => {
  it.each([
    ['fifo-queue', [1], ['0 dequeue null', '0 ok 1']],
    ['unordered-queue', [1, 2], ['0 dequeue null', '0 ok 2']],
    ['set', [1], ['0 read null', '0 ok [1]']],
    ['mutex', true, ['0 release null', '0 ok null']],
    ['owner-mutex', 'a', ['0 release "a"', '0 ok null']],
    ['fenced-mutex', 7, ['0 acquire null', '0 ok 8']],
    [
      'multi-register',
      { x: 1, 2: 5 },
      ['0 txn [["r","x",null],["r",2,null],["r","y",null]]', '0 ok [["r","x",1],["r",2,5],["r","y",null]]'],
    ],
    ['multi-register', 0, ['0 txn [["r","x",null]]', '0 ok [["r","x",0]]']],
  ])('of a %s are respected', (name, initial, lines) => {
    const operations = operationsOf(script(...lines));
    expect(checkOperations(operations, modelOf(name), { ...LIMITS, initial, results: 'judge' }).valid).toBe(true);
    expect(checkOperations(operations, modelOf(name), { ...LIMITS, results: 'judge' }).valid).toBe(
      name === 'fenced-mutex',
    );
  });
});
