// @module-tag long
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { historyOf, listMachine, operationsOf, registerMachine, type Machine } from '../testing/arbitrary.js';
import { bruteForce } from '../testing/brute-force.js';
import { listTxnMachine, queueMachine, stringMachine } from '../testing/machines.js';
import { longRun, registerService } from '../testing/long-run.js';
import { script } from '../testing/script.js';
import { stackMachine } from '../testing/stack-machines.js';
import { checkOperations } from './check.js';
import type { KeyFinding } from './judge.js';
import { modelOf } from './models/index.js';
import type { Op, Operation } from '../../src/internal.js';
import { firstInvalid } from '../testing/prefixes.js';

const LIMITS = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 29 };

function findingOf(ops: readonly Op[], model: string): KeyFinding | undefined {
  const { details } = checkOperations(operationsOf(ops), model, { ...LIMITS, results: 'judge' });
  return (details!.findings as readonly KeyFinding[])[0];
}

/** Whether the operations completed by an event are possible, given the later results of those still open. */
function possibleUntil(operations: readonly Operation[], end: number, model: ReturnType<typeof modelOf>): boolean {
  return bruteForce(
    operations.filter(({ invoke }) => invoke.index <= end),
    model,
    undefined,
    ({ completion }) => (completion?.index ?? Infinity) <= end,
    'judge',
  );
}

/** Whether some operations are possible when the outcomes of all others are treated as unknown. */
function possibleAlone(
  operations: readonly Operation[],
  known: (operation: Operation) => boolean,
  model: ReturnType<typeof modelOf>,
): boolean {
  const left = operations.filter(({ completion }) => completion?.type !== 'fail');
  return bruteForce(
    left.map((operation) => (known(operation) ? operation : { invoke: operation.invoke })),
    model,
    undefined,
    undefined,
    'judge',
  );
}

const MACHINES: readonly (readonly [string, string, unknown])[] = [
  ['cas-register', 'unique values', registerMachine('unique')],
  ['cas-register', 'repeated values', registerMachine('small')],
  ['append-list', 'unique elements', listMachine],
  ['append-string', 'two letters', stringMachine],
  ['list-append', 'two lists', listTxnMachine],
  ['fifo-queue', 'unique elements', queueMachine('unique')],
  ['stack', 'unique elements', stackMachine()],
];

describe.each(MACHINES)('an explanation, %s of %s', (name, _, machine) => {
  const model = modelOf(name);
  const edited = historyOf(machine as Machine<never>, { maxOps: 9, processes: 5, edited: true });

  it('names a mostly minimal set of impossible operations, and where every order ends', () => {
    const seen = { invalid: 0, minimal: 0, ends: 0 };
    fc.assert(
      fc.property(edited, (ops) => {
        const operations = operationsOf(ops);
        const { explained, algorithm } = findingOf(ops, name) ?? {};
        if (explained === undefined) return;
        seen.invalid++;
        if (explained.minimal) seen.minimal++;
        const core = new Set(explained.core);
        expect(bruteForce(operations, model, undefined, ({ invoke }) => core.has(invoke.index), 'judge')).toBe(false);
        // Writers are kept along with their readers. A read is included only if the rest would be possible without it.
        const isShrunk = algorithm === 'search' || name === 'append-list';
        if (isShrunk) {
          const isCore = ({ invoke }: Operation): boolean => core.has(invoke.index);
          expect(possibleAlone(operations, isCore, model)).toBe(false);
          for (const left of explained.minimal ? core : [])
            expect(
              possibleAlone(operations, (operation) => isCore(operation) && operation.invoke.index !== left, model),
            ).toBe(true);
          if (explained.blocked !== undefined) expect(explained.core).toEqual([explained.blocked]);
        }
        const reads =
          explained.minimal && !isShrunk
            ? operations.filter(({ invoke }) => core.has(invoke.index) && invoke.f === 'read')
            : [];
        for (const { invoke: left } of reads)
          expect(
            bruteForce(
              operations,
              model,
              undefined,
              ({ invoke }) => core.has(invoke.index) && invoke !== left,
              'judge',
            ),
          ).toBe(true);
        if (explained.prefix === undefined) return;
        seen.ends++;
        const end = explained.prefix.end ?? -1;
        // The prefix before `end` is possible, and the completion at `end` makes it impossible.
        expect(possibleUntil(operations, end - 1, model)).toBe(true);
        expect(possibleUntil(operations, end, model)).toBe(false);
      }),
      { numRuns: 2000 },
    );
    expect(seen.invalid).toBeGreaterThan(100);
    expect(seen.minimal).toBeGreaterThan(0.85 * seen.invalid);
    expect(seen.ends).toBeGreaterThan(0.5 * seen.invalid);
  });
});

describe('when values repeat constantly', () => {
  it('an explanation names the wrong result and omits the many writes that could be late', () => {
    const writes = Array.from({ length: 40 }, (_, i) => [`0 write ${i % 2}`, '0 ok null']).flat();
    const { explained } = findingOf(script(...writes, '0 read null', '0 ok 0'), 'register') ?? {};
    expect(explained).toMatchObject({
      core: [78, 80],
      minimal: true,
      prefix: { end: 81, completions: 40, states: ['1'] },
    });
    expect(explained?.message).toMatch(
      /^These two operations cannot both be right, unless another operation took effect after it had ended/,
    );
    expect(explained?.without.map(({ operation }) => operation)).toEqual([78, 80]);
  });

  it.each([3, 10, 50])('it stays small however many operations there are: %i clients', (clients) => {
    const ops = [...longRun(registerService(5), { clients, seed: 1, calls: 2000 })];
    const end = ops.length;
    const wrong = script('9000 write 1', '9000 ok null', '9000 read null', '9000 ok 2');
    const later = wrong.map((op) => ({ ...op, index: end + op.index, time: end + op.time }));
    const { explained } = findingOf([...ops, ...later], 'cas-register') ?? {};
    expect(explained).toMatchObject({ core: [end, end + 2], minimal: true });
  });
});

describe('minimal', () => {
  it('is true for a stale read together with the two writes', () => {
    const { explained } =
      findingOf(script('0 write 1', '0 ok 1', '1 write 2', '1 ok 2', '2 read null', '2 ok 1'), 'register') ?? {};
    expect(explained).toMatchObject({
      minimal: true,
      core: [0, 2, 4],
      blocked: 4,
      prefix: { end: 5, completions: 2, of: 3, states: ['2'] },
    });
  });
});

describe('the finding for a register', () => {
  it('is the first violation, unless a later one has a shorter proof', () => {
    let invalid = 0;
    fc.assert(
      fc.property(historyOf(registerMachine('unique'), { maxOps: 12, processes: 3, edited: true }), (ops) => {
        const [anomaly] = checkOperations(operationsOf(ops), 'cas-register', LIMITS).anomalies;
        const first = firstInvalid(ops, 'cas-register');
        if (anomaly === undefined) expect(first).toBe(-1);
        // A value that is read before it is written is reported with its later writer, even if that write fails.
        else if (
          !['future-read', 'aborted-write-seen', 'phantom-value'].includes(anomaly.kind) &&
          !anomaly.ops.includes(first)
        ) {
          const [earliest] = checkOperations(operationsOf(ops.slice(0, first + 1)), 'cas-register', LIMITS).anomalies;
          const size = (events: readonly number[] = []): number =>
            events.filter((at) => ops[at]?.type === 'invoke').length;
          expect(size(anomaly.ops)).toBeLessThan(size(earliest?.ops));
        }
        invalid += anomaly === undefined ? 0 : 1;
      }),
      { numRuns: 300 },
    );
    expect(invalid).toBeGreaterThan(50);
  });

  it('counts the reads that are stale by themselves, by node', () => {
    const ops = script(
      '1 write 7',
      '1 ok 7',
      '1 write 9',
      '1 ok 9',
      '3 read null',
      '3 ok 7',
      '4 read null',
      '4 ok 9',
      '5 read null',
      '5 ok 7',
      '3 read null',
      '3 ok null',
    ).map((op) => ({ ...op, node: `n${op.process}` }));
    const { anomalies } = checkOperations(operationsOf(ops), 'register', LIMITS);
    expect(anomalies[0]?.ops).toEqual([0, 1, 10, 11]);
    expect(anomalies[0]?.message).toContain(' 3 reads were stale: 2 at n3, 1 at n5.');
  });
});
