import { describe, expect, it } from 'vitest';
import { defineModel, Random, tableOf, type ModelOp, type Op, type SequentialModel } from '../../src/internal.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { budgetOf } from '../shared/budget.js';
import { operationsOf } from '../testing/arbitrary.js';
import { bruteObject } from '../testing/brute-force.js';
import { longRun } from '../testing/long-run.js';
import { checkOperations } from './check.js';
import { searchOf } from './decide.js';
import { Kinds } from './kinds.js';
import { modelOp, objectsOf, PENDING, type ObjectHistory } from './object-history.js';
import { orderOf } from './order.js';
import { States } from './states.js';
import { classify } from './timeline.js';

const LIMITS = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 29, explain: false, results: 'judge' } as const;
const RESULTS = 3;

interface Transition {
  readonly state: number;
  readonly result: number;
}

/** A random automaton. An operation may observe, overwrite, or change only some states, and be impossible in others. */
function tableFor(random: Random, operations: number): (Transition | undefined)[][] {
  const states = 2 + random.int(4);
  return Array.from({ length: operations }, () => {
    const overwritten = random.int(5) === 0 ? random.int(states) : undefined;
    const keeps = random.pick([0, 0.5, 0.8, 1]);
    return Array.from({ length: states }, (_, state) => {
      if (overwritten !== undefined) return { state: overwritten, result: 0 };
      if (random.int(10) === 0) return undefined;
      return { state: random.float() < keeps ? state : random.int(states), result: random.int(RESULTS) };
    });
  });
}

/** Each hint is given for only some of the operations to which it applies. */
function modelFor(table: ReturnType<typeof tableFor>, random: Random): SequentialModel<number> {
  const rowOf = ({ argument }: Pick<ModelOp, 'argument'>) => table[argument as number]!;
  const isHinted = table.map(() => random.int(2) === 0);
  const observes = (op: ModelOp): boolean =>
    isHinted[op.argument as number]! && rowOf(op).every((next, state) => (next?.state ?? state) === state);
  const overwrites = (op: ModelOp): boolean =>
    isHinted[op.argument as number]! &&
    rowOf(op).every((next) => next && next.state === rowOf(op)[0]?.state && next.result === (op.result ?? next.result));
  return defineModel<number>({
    name: 'random',
    operations: { call: 'a row of the table -> a number' },
    init: () => 0,
    apply: (state, op) => rowOf(op)[state],
    ...(random.int(3) === 0 && { observes }),
    ...(random.int(3) === 0 && { overwrites }),
  });
}

function caseOf(seed: number, calls: number, crashes: readonly number[]) {
  const random = Random.fromSeed(seed);
  const table = tableFor(random, 2 + random.int(2 * calls));
  const service = {
    init: 0,
    ask: () => ({ f: 'call', value: random.int(table.length) }),
    answer: (state: number, _f: string, row: unknown) => table[row as number]![state],
  };
  const run = { clients: 1 + random.int(5), seed, calls, crashes: random.pick(crashes) };
  const spoil = (op: Op): Op => (op.type === 'ok' && random.int(4) === 0 ? { ...op, value: random.int(RESULTS) } : op);
  return { model: modelFor(table, random), operations: operationsOf([...longRun(service, run)].map(spoil)) };
}

/** Whether the search's order has each completed operation once, respects real time, and fits the model. */
function hasLegalOrder(history: ObjectHistory, model: SequentialModel<number>): boolean {
  const kinds = new Kinds(model, history.values);
  const states = new States(model, kinds);
  const classified = classify(history, kinds);
  const whole = { begin: 0, end: history.positions };
  const { search, line } = searchOf(classified, { model, initial: undefined, kinds, states }, whole)!;
  search.run(budgetOf(LIMITS), Infinity);
  const order = orderOf(search.path(), line, kinds, states, classified.kind).map(({ op }) => op);
  let state: number | undefined = 0;
  let begun = -1;
  for (const op of order) {
    state = model.step(state, modelOp(history, op));
    if (state === undefined || history.ret[op]! < begun) return false;
    begun = Math.max(begun, history.inv[op]!);
  }
  const hasAll = history.ret.every((ret, op) => ret === PENDING || order.includes(op));
  return hasAll && new Set(order).size === order.length;
}

describe('the search with a random model', { ...BOTH_TIERS, timeout: 600_000 }, () => {
  it.each([
    { calls: 8, crashes: [0, 0.1, 0.3], count: cases(100_000, 1 / 16) },
    // These have more classes of indeterminate operations than one expansion tries.
    { calls: 16, crashes: [0.5], count: cases(1000) },
  ])('agrees with brute force on $calls calls', ({ calls, crashes, count }) => {
    let invalid = 0;
    for (let seed = 0; seed < count; seed++) {
      const { model, operations } = caseOf(seed, calls, crashes);
      const [history] = objectsOf(tableOf(operations), 'judge', []);
      if (history === undefined) continue;
      const expected = bruteObject(history, model);
      const algorithm = seed % 10 === 0 ? 'auto' : 'search';
      const { valid } = checkOperations(operations, model, { ...LIMITS, algorithm });
      expect(valid, `seed ${seed}`).toBe(expected);
      if (expected) expect(hasLegalOrder(history, model), `the order of seed ${seed}`).toBe(true);
      else invalid++;
    }
    expect(invalid).toBeGreaterThan(count / 50);
    expect(invalid).toBeLessThan(0.8 * count);
  });
});
