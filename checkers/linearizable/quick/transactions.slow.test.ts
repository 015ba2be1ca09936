import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tableOf, type Op, type Random } from '../../../src/internal.js';
import { realClock } from '../../../src/time/clock.js';
import { BOTH_TIERS, cases } from '../../../tests/support/long-runs.js';
import { historyOf, operationsOf, type Machine } from '../../testing/arbitrary.js';
import { bruteObject } from '../../testing/brute-force.js';
import { longRun, type Service } from '../../testing/long-run.js';
import { wildHistoryOf } from '../../testing/machines.js';
import { script } from '../../testing/script.js';
import { checkOperations, checkTable } from '../check.js';
import type { KeyFinding } from '../judge.js';
import { modelOf } from '../models/index.js';
import { objectsOf } from '../object-history.js';

/** The number of histories of each kind. Set QUICK_RUNS for a longer run. */
const RUNS = Number(process.env.QUICK_RUNS ?? cases(1500));
const LIMITS = { timeLimitMs: 60_000, memoryLimitBytes: 2 ** 29 };
/** Shrinking a counterexample has a short time limit, which a busy machine would reach. */
const STOPPED_CLOCK = { ...realClock(), now: () => 0 };

type Micro = readonly [f: string, key: string, value: unknown];
type Store = Readonly<Record<string, unknown>>;

/** Executes a transaction and returns its result and the new state. */
function carryOut(store: Store, value: unknown): { readonly result: readonly Micro[]; readonly state: Store } {
  const state = { ...store };
  const result = (value as readonly Micro[]).map(([f, key, argument]): Micro => {
    if (f === 'append') state[key] = [...((state[key] ?? []) as readonly unknown[]), argument];
    else if (f === 'w') state[key] = argument;
    else return [f, key, state[key] ?? null];
    return [f, key, argument];
  });
  return { result, state };
}

/** Transactions of up to three steps on two keys, which may repeat. Values are either unique or often repeated. */
function machineOf(change: 'append' | 'w', values: 'unique' | 'repeated'): Machine<Store> {
  const micro = fc.record({ reads: fc.boolean(), key: fc.constantFrom('x', 'y') });
  const fresh = (serial: number, i: number): number | null =>
    values === 'unique' ? 10 * serial + i : ([null, 1, 2, 3, 4][(3 * serial + i) % 5] ?? null);
  return {
    init: {},
    draw: (serial) =>
      fc.array(micro, { minLength: 1, maxLength: 3 }).map((micros) => ({
        f: 'txn',
        value: micros.map(({ reads, key }, i) => (reads ? ['r', key, null] : [change, key, fresh(serial, i)])),
      })),
    apply: (state, _, value) => carryOut(state, value),
    edit: ({ result }, salt) => {
      const seen = fresh(1 + (salt % 5), salt % 3);
      const list = (value: unknown): unknown => {
        const known = (value ?? []) as readonly unknown[];
        return salt % 4 === 0
          ? known.slice(0, -1)
          : salt % 4 === 1
            ? known.toReversed()
            : salt % 4 === 2
              ? [...known, seen]
              : known.slice(1);
      };
      const other = (value: unknown): unknown => (change === 'append' ? list(value) : salt === 0 ? null : seen);
      return (result as readonly Micro[]).map(([f, key, value], i) => [
        f,
        key,
        f === 'r' && i === salt % 3 ? other(value) : value,
      ]);
    },
  };
}

const CASES = [
  ['list-append', 'append', 'unique'],
  ['list-append', 'append', 'repeated'],
  ['multi-register', 'w', 'unique'],
  ['multi-register', 'w', 'repeated'],
] as const;

describe.each(CASES)('transactions of %s (%s %s values)', BOTH_TIERS, (name, change, values) => {
  const model = modelOf(name);
  const machine = machineOf(change, values);
  const size = { maxOps: 8, processes: 5 };

  it('agree with brute force, without a search if the values are unique', () => {
    const seen = { valid: 0, invalid: 0, undecided: 0 };
    fc.assert(
      fc.property(fc.oneof(historyOf(machine, { ...size, edited: true }), wildHistoryOf(machine, size)), (ops) => {
        const [history] = objectsOf(tableOf(operationsOf(ops)), 'judge', []);
        if (history === undefined) return;
        const quick = model.quick?.(history, undefined).kind;
        const expected = bruteObject(history, model) ? 'valid' : 'invalid';
        if (quick === 'not-applicable') seen.undecided++;
        else expect(quick).toBe(expected);
        if (quick === 'not-applicable')
          expect(checkOperations(operationsOf(ops), name, LIMITS).valid).toBe(expected === 'valid');
        seen[expected]++;
      }),
      { numRuns: RUNS },
    );
    expect(seen.undecided > 0).toBe(values === 'repeated');
    expect(Math.min(seen.valid, seen.invalid)).toBeGreaterThan(RUNS / 20);
  });
});

it.each([
  ['never read', ['0 ok [["r","y",2]]'], 'valid'],
  ['read, beside a stale read', ['0 ok [["r","y",null]]', '0 txn [["r","x",null]]', '0 ok [["r","x",1]]'], 'invalid'],
  ['read', ['0 ok [["r","y",2]]', '0 txn [["r","x",null]]', '0 ok [["r","x",1]]'], 'not-applicable'],
])('a repeated value that is %s needs a search only if all other reads fit', (_, rest, kind) => {
  const writes = ['[["w","x",1]]', '[["w","x",1],["w","y",2]]'].flatMap((steps) => [`0 txn ${steps}`, `0 ok ${steps}`]);
  const [history] = objectsOf(tableOf(operationsOf(script(...writes, '0 txn [["r","y",null]]', ...rest))), 'judge', []);
  expect(history && modelOf('multi-register').quick?.(history, undefined).kind).toBe(kind);
});

it('finds an element that was never appended behind repeated ones', () => {
  const twice = '[["append","x",1],["append","x",1]]';
  const ops = script(`0 txn ${twice}`, `0 ok ${twice}`, '0 txn [["r","x",null]]', '0 ok [["r","x",[1,7,1]]]');
  expect(checkOperations(operationsOf(ops), 'list-append', LIMITS)).toMatchObject({
    anomalies: [{ kind: 'never-written', ops: [2, 3] }],
    details: { searched: 0 },
  });
});

/** Transactions of one to three steps on ten keys. */
function serviceOf(change: 'append' | 'w'): Service<Store> {
  const micro = (id: number, random: Random): Micro =>
    random.int(2) === 0 ? ['r', String(random.int(10)), null] : [change, String(random.int(10)), id];
  return {
    init: {},
    ask: (serial, _, random) => ({
      f: 'txn',
      value: Array.from({ length: 1 + random.int(3) }, (_unused, i) => micro(4 * serial + i, random)),
    }),
    answer: (state, _, value) => carryOut(state, value),
  };
}

describe.each([
  ['list-append', 'append'],
  ['multi-register', 'w'],
] as const)('long histories of %s', (name, change) => {
  const runOf = (clients: number, calls: number): readonly Op[] => [
    ...longRun(serviceOf(change), { clients, seed: clients, crashes: 0.05, calls }),
  ];

  it('with many indeterminate transactions are decided without a search', () => {
    for (const ops of [runOf(8, 1000), runOf(20, 2000)]) {
      expect(ops.filter(({ type }) => type === 'info').length).toBeGreaterThan(50);
      expect(checkOperations(operationsOf(ops), name, LIMITS)).toMatchObject({
        valid: true,
        details: { quick: 1, searched: 0 },
      });
    }
  });

  it('with one wrong read are invalid, and it is among the few operations that are named', () => {
    for (const ops of [runOf(8, 400), runOf(20, 400)]) {
      const wrong = ops.findIndex(
        ({ type, value }, i) => i > ops.length / 2 && type === 'ok' && (value as readonly Micro[])[0]?.[0] === 'r',
      );
      const [, key] = ((ops[wrong] as Op).value as readonly Micro[])[0] as Micro;
      // A value from much earlier in the history.
      const old = ops
        .flatMap(({ type, value }) => (type === 'ok' ? (value as readonly Micro[]) : []))
        .find(([f, other, read]) => f === 'r' && other === key && read !== null);
      const stale = ops.map((op, i) =>
        i === wrong
          ? { ...op, value: (op.value as readonly Micro[]).map((micro, at) => (at === 0 ? old : micro)) }
          : op,
      );
      const { valid, anomalies, details } = checkTable(tableOf(operationsOf(stale)), name, LIMITS, STOPPED_CLOCK);
      expect(valid).toBe(false);
      expect(anomalies[0]?.ops).toContain(wrong);
      expect((details!.findings as readonly KeyFinding[])[0]?.counterexample?.length).toBeLessThan(10);
    }
  });
});
