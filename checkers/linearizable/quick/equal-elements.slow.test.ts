import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Op } from '../../../src/internal.js';
import { operationsOf } from '../../testing/arbitrary.js';
import { bruteObject } from '../../testing/brute-force.js';
import { longRun, type Service } from '../../testing/long-run.js';
import { script } from '../../testing/script.js';
import { anyHistory, historyColumns } from '../../testing/stack-machines.js';
import { budgetOf } from '../../shared/budget.js';
import { checkOperations } from '../check.js';
import { modelOf } from '../models/index.js';

const LIMITS = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 31 };
/** The number of histories per container. Set QUICK_RUNS for a longer run. */
const RUNS = Number(process.env.QUICK_RUNS ?? 2500);

/** A model, its operations, and which element is taken next. */
type Container = readonly [
  model: string,
  insert: string,
  remove: string,
  next: (elements: readonly number[]) => number,
];

const CONTAINERS: readonly Container[] = [
  ['fifo-queue', 'enqueue', 'dequeue', () => 0],
  ['unordered-queue', 'enqueue', 'dequeue', (elements) => elements.length >> 1],
  ['priority-queue', 'insert', 'extract-min', (elements) => elements.indexOf(Math.min(...elements))],
  ['stack', 'push', 'pop', (elements) => elements.length - 1],
];

/** A container into which numbers from `draw` are put. */
function containerOf(
  [, insert, remove, next]: Container,
  draw: (serial: number) => number,
): Service<readonly number[]> {
  return {
    init: [],
    ask: (serial, _state, random) =>
      random.int(2) === 0 ? { f: insert, value: draw(serial) } : { f: remove, value: null },
    answer: (state, f, value) => {
      if (f === insert) return { result: value, state: [...state, value as number] };
      return state.length === 0
        ? { result: null, state }
        : { result: state[next(state)], state: state.toSpliced(next(state), 1) };
    },
  };
}

function renumbered(ops: readonly Op[]): readonly Op[] {
  return ops.map((op, index) => ({ ...op, index, time: index * 1000 }));
}

describe.each(CONTAINERS)('a %s with equal elements', (...container) => {
  const [model, insert, remove] = container;

  it('is decided without a search if one element of a thousand comes back', () => {
    const head = script(
      `0 ${insert} 0`,
      '0 ok 0',
      `0 ${remove} null`,
      '0 ok 0',
      `0 ${insert} 0`,
      '0 ok 0',
      `0 ${remove} null`,
      '0 ok 0',
    );
    const ops = renumbered([
      ...head,
      ...longRun(
        containerOf(container, (serial) => serial),
        { clients: 10, seed: 1, calls: 1000 },
      ),
    ]);
    expect(checkOperations(operationsOf(ops), model, LIMITS)).toMatchObject({ valid: true, details: { searched: 0 } });
  });

  it('is decided without a search with few values and some indeterminate operations', () => {
    const ops = [
      ...longRun(
        containerOf(container, (serial) => (serial * 7) % 5),
        { clients: 3, seed: 2, calls: 300, crashes: 0.02 },
      ),
    ];
    expect(checkOperations(operationsOf(ops), model, LIMITS)).toMatchObject({ valid: true, details: { searched: 0 } });
  });

  it('agrees with brute force for arbitrary intervals and results', () => {
    const tested = modelOf(model);
    const seen = { valid: 0, invalid: 0 };
    fc.assert(
      fc.property(anyHistory(insert, remove, [1, 2, 1, 2, 1, 2, 1, 3, 1], { maxOps: 9, open: true }), (ops) => {
        const history = historyColumns(ops, tested.silent);
        const expected = bruteObject(history, tested) ? 'valid' : 'invalid';
        const first = tested.quick?.(history, undefined);
        const found =
          first?.kind === 'not-applicable' ? tested.thorough?.(history, undefined, budgetOf(LIMITS)) : first;
        // The stack algorithm falls back to the search if it misses an order.
        const isSearched = model === 'stack' && found?.kind === 'not-applicable';
        if (isSearched) expect(checkOperations(operationsOf(ops), model, LIMITS).valid).toBe(expected === 'valid');
        else expect(found?.kind).toBe(expected);
        seen[expected]++;
      }),
      { numRuns: RUNS },
    );
    expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(RUNS / 20);
  });

  it('never returns an element more often than it was inserted', () => {
    const lines = [
      `0 ${insert} 7`,
      '0 ok 7',
      `1 ${insert} 7`,
      '1 ok 7',
      ...[0, 1, 2].flatMap((client) => [`${client} ${remove} null`, `${client} ok 7`]),
    ];
    const result = checkOperations(operationsOf(script(...lines)), model, LIMITS);
    expect(result).toMatchObject({ valid: false, details: { searched: 0 } });
    expect(result.anomalies[0]?.ops.length).toBeGreaterThan(0);
  });
});

it.each([
  [
    'fifo-queue',
    [
      '0 enqueue 1',
      '0 ok 1',
      '0 enqueue 2',
      '0 ok 2',
      '0 enqueue 1',
      '0 ok 1',
      '0 dequeue null',
      '0 ok 1',
      '0 dequeue null',
      '0 ok 1',
    ],
  ],
  [
    'stack',
    ['0 push 1', '0 ok 1', '0 push 2', '0 ok 2', '0 push 1', '0 ok 1', '0 pop null', '0 ok 1', '0 pop null', '0 ok 1'],
  ],
  [
    'priority-queue',
    ['0 insert 2', '0 ok 2', '0 insert 1', '0 ok 1', '0 insert 2', '0 ok 2', '0 extract-min null', '0 ok 2'],
  ],
  [
    'unordered-queue',
    ['0 enqueue 1', '0 ok 1', '0 enqueue 1', '0 ok 1', '0 dequeue null', '0 ok 1', '0 dequeue null', '0 ok null'],
  ],
])('a %s keeps its order among equal elements', (model, lines) => {
  expect(checkOperations(operationsOf(script(...lines)), model, LIMITS)).toMatchObject({
    valid: false,
    details: { searched: 0 },
  });
});

it('finds the order in which two equal elements of a stack leave before the next one comes', () => {
  const lines = ['0 push 2', '0 ok 2', '1 push 1', '0 push 2', '0 ok 2', '2 pop null', '3 pop null'];
  const ends = ['1 ok 1', '2 ok 2', '3 ok 2', '0 pop null', '0 ok 1'];
  expect(checkOperations(operationsOf(script(...lines, ...ends)), 'stack', LIMITS)).toMatchObject({ valid: true });
});

it('accepts a stack in which an early pop lets an equal element be pushed above a later one', () => {
  const lines = ['0 push 2', '1 push 2', '2 pop null', '0 ok 2', '3 push 4', '1 ok 2', '3 ok 4'];
  const ends = ['4 pop null', '2 ok 2', '4 ok 2'];
  expect(checkOperations(operationsOf(script(...lines, ...ends)), 'stack', LIMITS)).toMatchObject({ valid: true });
});
