import { describe, expect, it } from 'vitest';
import { defineModel, NS_PER_MS, realClock, tableOf, type Op } from '../../src/internal.js';
import { budgetOf } from '../shared/budget.js';
import { inTurns } from '../shared/turns.js';
import { operationsOf } from '../testing/arbitrary.js';
import { script } from '../testing/script.js';
import { checkTable } from './check.js';
import type { KeyFinding } from './judge.js';

/** Overlapping appends, and a read that shows them in an order, which the search has to find. */
function crowded(appends: number, shown: (values: number[]) => number[]): readonly string[] {
  const values = Array.from({ length: appends }, (_, n) => n + 1);
  const read = ['0 read null', `0 ok ${JSON.stringify(shown(values))}`];
  return [...values.map((n) => `${n} append ${n}`), ...values.map((n) => `${n} ok null`), ...read];
}

const HOPELESS = crowded(13, (values) => values.toReversed());
const SLOW = crowded(7, (values) => values.toReversed());
const WRONG = [...Array.from({ length: 30 }, () => ['0 read null', '0 ok []']).flat(), '0 read null', '0 ok [1]'];

/** Checks one key for each script. Only the model's steps take time, a millisecond each. */
function check(scripts: readonly (readonly string[])[], timeLimitMs: number, memoryLimitBytes = 2 ** 30) {
  let steps = 0;
  const model = defineModel<readonly unknown[]>({
    name: 'list',
    operations: { append: 'a number -> null', read: 'null -> the list' },
    init: () => [],
    apply: (list, { f, argument }) => {
      steps++;
      return f === 'read' ? { state: list, result: list } : { state: [...list, argument] };
    },
  });
  const ops = scripts.flatMap((lines, key) => script(...lines).map((op) => ({ ...op, key })));
  const table = tableOf(operationsOf(ops.map((op, index): Op => ({ ...op, index, time: index }))));
  const clock = { ...realClock(), now: () => steps * NS_PER_MS };
  const result = checkTable(table, model, { timeLimitMs, memoryLimitBytes, algorithm: 'search' }, clock);
  return { ...result, steps, findings: result.details?.findings as readonly KeyFinding[] };
}

describe('a hard key', () => {
  it('leaves time for the violation on a longer key', () => {
    const { valid, anomalies, extent } = check([HOPELESS, HOPELESS, WRONG], 20_000);
    expect({ valid, extent }).toMatchObject({ valid: false, extent: { affected: 1, undecided: 2 } });
    expect(anomalies).toMatchObject([{ key: 2 }]);
  });

  it('leaves time for a key that needs many turns', () => {
    const padded = [...WRONG.slice(0, 20), ...SLOW];
    const alone = check([padded], Infinity);
    expect(alone.steps).toBeGreaterThan(5000);
    expect(check([HOPELESS, padded], 4 * alone.steps).findings).toMatchObject([{ key: 0, valid: 'unknown' }]);
  });

  it('loses nothing by taking turns', () => {
    const other = crowded(6, (values) => values.toReversed());
    const apart = check([SLOW], Infinity).steps + check([other], Infinity).steps;
    const together = check([SLOW, other, SLOW], Infinity);
    expect(together.valid).toBe(true);
    expect(together.steps).toBeLessThanOrEqual(apart);
  });

  it('gets nearly all of the time if the others are easy', () => {
    const visited = (others: readonly (readonly string[])[]) =>
      check([HOPELESS, ...others], 20_000).findings[0]!.visited!;
    expect(visited([WRONG.slice(0, -2), WRONG.slice(0, -2)])).toBeGreaterThan(0.95 * visited([]));
  });

  it('gives its memory back when it has reached the limit', () => {
    const long = Array.from({ length: 300 }, (_, n) => [`0 append ${-n}`, '0 ok null']).flat();
    const { findings } = check([HOPELESS, HOPELESS, long], Infinity, 2 ** 21);
    expect(new Set(findings.map(({ key }) => key))).toEqual(new Set([0, 1]));
  });
});

it('doubles the turns, keeps a share for the later keys, and gives the last key the rest', () => {
  let now = 0;
  const clock = { ...realClock(), now: () => now * NS_PER_MS };
  const turnsOf = (needs: number[], timeLimitMs: number): readonly number[] => {
    const turns: number[] = [];
    const budget = budgetOf({ timeLimitMs, memoryLimitBytes: 0 }, clock);
    inTurns([...needs.keys()], needs.length, { budget, firstMs: 100 }, (key, { ms }) => {
      const used = Math.min(ms, needs[key]!);
      turns.push(ms);
      now += used;
      return (needs[key]! -= used) === 0;
    });
    return turns;
  };
  expect(turnsOf([5000, 1, 250], 60_000)).toEqual([100, 100, 100, 200, 200, Infinity]);
  expect(turnsOf([5000, 5000, 5000], 150)).toEqual([50, 50, 50]);
});
