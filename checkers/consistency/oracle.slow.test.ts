import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Op } from '../../src/internal.js';
import { BOTH_TIERS, cases } from '../../tests/support/long-runs.js';
import { historyOf, operationsOf, registerMachine } from '../testing/arbitrary.js';
import { budgetOf, type Budget } from '../shared/budget.js';
import { blocksOf } from './blocks.js';
import { demandGraph } from './demands.js';
import { judgeLevel, LEVELS, weakerPromises, type Level } from './index.js';
import { GUARANTEES } from './levels.js';
import { guaranteeFault } from './session-guarantees.js';
import { saturate } from './saturate.js';
import { stepsOf, type Steps } from './steps.js';
import { oracle } from './testing/oracle.js';
import { findWitness } from './witness.js';
import { litmusHistories, weakHistories } from './testing/machines.js';

const LIMITS = { timeLimitMs: 20_000 };
const unique = weakHistories({ maxOps: 7, processes: 3, keys: 2, values: 'unique', edited: true });
const narrow = weakHistories({ minOps: 4, maxOps: 8, processes: 3, keys: 1, values: 'unique', edited: true });
const budget = (): Budget => budgetOf({ ...LIMITS, memoryLimitBytes: 2 ** 28 });
const small = weakHistories({ maxOps: 6, processes: 3, keys: 2, values: 'small', edited: true });

function agree(
  histories: fc.Arbitrary<readonly Op[]>,
  level: Level,
  numRuns: number,
): { readonly valid: number; readonly invalid: number } {
  const seen = { valid: 0, invalid: 0 };
  fc.assert(
    fc.property(histories, (ops) => {
      const operations = operationsOf(ops);
      const expected = oracle(level, operations);
      const { valid, anomalies } = judgeLevel(level, operations, LIMITS);
      expect(valid).toBe(expected);
      expect(anomalies.length > 0).toBe(!expected);
      seen[expected ? 'valid' : 'invalid']++;
    }),
    { numRuns },
  );
  return seen;
}

describe.each(LEVELS)('%s', BOTH_TIERS, (level) => {
  it('agrees with the definition on two keys', () => {
    const { valid, invalid } = agree(unique, level, cases(3000));
    expect(valid).toBeGreaterThan(cases(300));
    expect(invalid).toBeGreaterThan(cases(150));
  });

  it('agrees with the definition on one key', () => {
    const { valid, invalid } = agree(narrow, level, cases(3000));
    expect(valid).toBeGreaterThan(cases(300));
    expect(invalid).toBeGreaterThan(cases(150));
  });
});

describe('sequential consistency when each key is consistent by itself', BOTH_TIERS, () => {
  const litmus = litmusHistories({ minOps: 9, maxOps: 12, processes: 5, keys: 2 });
  const replicas = weakHistories({
    minOps: 8,
    maxOps: 10,
    processes: 3,
    keys: 2,
    values: 'unique',
    edited: false,
    faults: false,
    weakness: { fallsBack: false, catchesUp: true },
  });
  it.each([
    ['reads of any value', litmus, 20],
    ['replicas that lag', replicas, 20],
  ])('agrees with the definition: %s', (_, histories, enough) => {
    let contradictions = 0;
    fc.assert(
      fc.property(histories, (ops) => {
        const operations = operationsOf(ops);
        const { valid } = judgeLevel('sequential', operations, LIMITS);
        expect(valid).toBe(oracle('sequential', operations));
        if (valid === false && judgeLevel('cache', operations, LIMITS).valid === true) contradictions++;
      }),
      { numRuns: cases(2000) },
    );
    expect(contradictions).toBeGreaterThan(cases(enough));
  });

  it('gets the same verdict from the search alone as after deriving all constraints', () => {
    fc.assert(
      fc.property(litmus, (ops) => {
        const history = stepsOf(operationsOf(ops), null);
        const blocks = blocksOf(history);
        const alone = findWitness(demandGraph(history, blocks), history, blocks, budget());
        const graph = demandGraph(history, blocks);
        saturate(graph, history, blocks, budget(), Infinity);
        const cycle = graph.cycle();
        expect(alone.kind).toBe(cycle === undefined ? findWitness(graph, history, blocks, budget()).kind : 'invalid');
        if (alone.kind === 'valid') expectLegal(alone.order, history);
      }),
      { numRuns: cases(2000) },
    );
  });
});

describe.each(['sequential', 'cache'] as const)('%s with repeated values', BOTH_TIERS, (level) => {
  it('agrees with the definition', () => {
    const { valid, invalid } = agree(small, level, cases(2000));
    expect(valid).toBeGreaterThan(cases(300));
    expect(invalid).toBeGreaterThan(cases(150));
  });
});

describe('session guarantees', BOTH_TIERS, () => {
  it('get the same verdicts without the shortcut through cache consistency', () => {
    fc.assert(
      fc.property(narrow, (ops) => {
        const operations = operationsOf(ops);
        const history = stepsOf(operations, null);
        for (const guarantee of GUARANTEES) {
          expect(
            history.registers.every((register) => guaranteeFault(guarantee, history, register) === undefined),
          ).toBe(oracle(guarantee, operations));
        }
      }),
      { numRuns: cases(2000) },
    );
  });
});

describe('the levels', BOTH_TIERS, () => {
  it('are implied by stronger ones', () => {
    fc.assert(
      fc.property(fc.oneof(unique, small), (ops) => {
        const verdicts = LEVELS.map((level) => judgeLevel(level, operationsOf(ops), LIMITS).valid);
        const [sequential, cache, ...guarantees] = verdicts;
        if (sequential === true) expect(cache).toBe(true);
        if (cache === true) expect(guarantees).toEqual([true, true, true, true]);
      }),
      { numRuns: cases(2000) },
    );
  });

  it('get the same verdicts together as separately', () => {
    fc.assert(
      fc.property(fc.oneof(unique, small), (ops) => {
        const { levels } = weakerPromises(operationsOf(ops), LIMITS);
        for (const level of LEVELS)
          expect(levels[level].valid).toBe(judgeLevel(level, operationsOf(ops), LIMITS).valid);
      }),
      { numRuns: cases(2000) },
    );
  });

  it.each(['unique', 'small'] as const)('hold in every linearizable history of %s values', (values) => {
    fc.assert(
      fc.property(
        historyOf(registerMachine(values), { maxOps: values === 'unique' ? 40 : 12, processes: 4, edited: false }),
        (ops) => {
          for (const level of LEVELS) expect(judgeLevel(level, operationsOf(ops), LIMITS).valid).toBe(true);
        },
      ),
      { numRuns: cases(2000) },
    );
  });
});

/** Replays an order and checks that every step finds the value it needs and that session order is preserved. */
function expectLegal(order: readonly number[], { steps, registers }: Steps): void {
  const values = registers.map(({ versions }) => versions[0]);
  const last = new Map<number, number>();
  for (const id of order) {
    const { register, needs, makes, session, certain } = steps[id] as Steps['steps'][number];
    if (needs >= 0) expect(values[register]).toBe(needs);
    if (makes >= 0) values[register] = makes;
    expect(id).toBeGreaterThan(last.get(session) ?? -1);
    if (certain) last.set(session, id);
  }
  expect(new Set(order).size).toBe(steps.length);
}
