import { describe, expect, it } from 'vitest';
import { History, NS_PER_MS, realClock, tableOf, transactionsOf, type Clock, type Op } from '../src/internal.js';
import { judgeLevel, LEVELS } from './consistency/index.js';
import { isLinearizable } from './consistency/stronger.js';
import { stepsOf } from './consistency/steps.js';
import { judged, logSample } from './delivery/testing/samples.js';
import { decideIsolation } from './isolation/decide.js';
import { implies, ISOLATION_LEVELS } from './isolation/levels.js';
import { STORE_MODES, storeHistory } from './isolation/testing/store.js';
import { checkPromise } from './library.js';
import { MODELS } from './model-table.js';
import { budgetOf } from './shared/budget.js';
import { longRun, registerService, type Service } from './testing/long-run.js';
import { Circumstances } from '../src/history/table/circumstances.js';
import { TableBuilder } from '../src/history/table/index.js';

const LIMITS = { timeLimitMs: 3_600_000, memoryLimitBytes: 2 ** 30 };

/** Time passes by a millisecond whenever somebody looks, so a limit allows the same work on every machine. */
function countingClock(): Clock {
  let looks = 0;
  return { ...realClock(), now: () => NS_PER_MS * looks++ };
}

/** Correct registers whose values repeat. The clients of all keys take turns. */
function registers(seed: number, keys: number, calls: number, crashes = 0): readonly Op[] {
  const runs = Array.from({ length: keys }, (_, key) =>
    [...longRun(registerService(10), { clients: 10, seed: seed + key, calls, crashes })].map((op) => ({
      ...op,
      key,
      process: Number(op.process) * keys + key,
    })),
  );
  return runs
    .flat()
    .sort((a, b) => a.index - b.index)
    .map((op, index) => ({ ...op, index, time: index }));
}

const operationsOf = (events: readonly Op[]) => History.from(events).clientOperations();

function tableWith(events: readonly Op[]) {
  const builder = Object.assign(new TableBuilder(), { circumstances: new Circumstances() });
  for (const event of events) builder.add(event);
  return builder.build();
}

describe('a weaker promise is no harder to check than a stronger one', () => {
  it.each(LEVELS)('%s holds for linearizable registers with repeated values', (level) => {
    for (const [seed, keys, crashes] of [
      [1, 3, 0],
      [5, 1, 0.002],
    ] as const) {
      const operations = operationsOf(registers(seed, keys, 600, crashes));
      expect(judgeLevel(level, operations, { timeLimitMs: 20_000, clock: countingClock() }).valid).toBe(true);
    }
  });

  it('in the library, and in a long file', async () => {
    expect(checkPromise('sequential', registers(1, 3, 600), LIMITS).valid).toBe(true);
    const table = tableWith([...longRun(registerService('unique'), { clients: 5, seed: 1, calls: 50_000 })]);
    const result = await MODELS['cas-register']?.promises['cache']?.checkTable?.(table, LIMITS);
    expect(result).toMatchObject({ valid: true, summary: expect.stringContaining('linearizable') as string });
  });

  it('takes linearizability for no proof if the operations of a session overlap', () => {
    const event = (index: number, type: Op['type'], f: string, value: unknown): Op => ({
      index,
      time: 0,
      process: 0,
      type,
      f,
      value,
    });
    const write = { invoke: event(0, 'invoke', 'write', 1), completion: event(2, 'ok', 'write', 1) };
    const read = { invoke: event(1, 'invoke', 'read', null), completion: event(3, 'ok', 'read', null) };
    expect(isLinearizable(stepsOf([write, read], null), budgetOf(LIMITS))).toBe(false);
  });

  it.each(STORE_MODES)('every level below %s holds, also if no brief search decides', (mode) => {
    const events = storeHistory({ mode, hasLists: false, blindWrites: true, transactions: 60, unknown: 0.05 });
    const transactions = transactionsOf(tableOf(operationsOf(events)), { hasLists: false });
    for (const level of ISOLATION_LEVELS) {
      const [usual, brief] = [1, 0].map((effort) => decideIsolation(transactions, level, budgetOf(LIMITS), { effort }));
      const verdict = usual && 'levels' in usual && usual.levels[level];
      expect(brief).toMatchObject({ levels: { [level]: verdict } });
      expect(implies(mode, level) ? [true] : [true, false]).toContain(verdict);
    }
  });

  const queue: Service<readonly number[]> = {
    init: [],
    ask: (serial, _, random) =>
      serial < 40 && random.int(2) ? { f: 'enqueue', value: serial } : { f: 'dequeue', value: null },
    answer: (state, f, value) =>
      f === 'enqueue'
        ? { result: value, state: [...state, value as number] }
        : { result: state[0] ?? null, state: state.slice(1) },
  };

  const parts = (name: string): readonly string[] =>
    name.replace('exactly-once', 'at-least-once+at-most-once').replace(/fifo$/, 'fifo+fifo-per-producer').split('+');

  it('a queue keeps each part of a promise that it keeps', async () => {
    for (let seed = 0; seed < 20; seed++) {
      const table = tableWith([...longRun(queue, { clients: 4, seed, calls: 40 + 2 * seed, crashes: 0.02 })]);
      const held: string[] = [];
      for (const [name, { checkTable }] of Object.entries(MODELS['queue']?.promises ?? {})) {
        if ((await checkTable?.(table, LIMITS))?.valid === true) held.push(name);
        else expect(held.filter((one) => parts(name).every((part) => parts(one).includes(part)))).toEqual([]);
      }
      expect(held).toContain('at-most-once');
    }
  });

  it.each([undefined, 'loses', 'skips', 'rewinds', 'repeats', 'reorders-a-producer', 'reorders-producers'] as const)(
    'a log keeps each part of a promise that it keeps, with the bug %s',
    async (bug) => {
      const held = new Set<string>();
      for (let seed = 0; seed < 10; seed++) {
        const sample = logSample(`weaker ${seed}`, { bugs: bug ? [bug] : [], doubt: 0.1 * (seed % 2) });
        const kept: string[] = [];
        for (const name of Object.keys(MODELS['log']?.promises ?? {})) {
          if ((await judged(sample, name)).valid === true) kept.push(name);
          else expect(kept.filter((one) => parts(name).every((part) => parts(one).includes(part)))).toEqual([]);
        }
        for (const name of kept) held.add(name);
      }
      expect(held.size).toBeGreaterThan(1);
    },
  );
});
